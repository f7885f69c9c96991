// The production jobs of a method on a real node, which wait where a scenario speaks of the moment:
// "when stop of web asks destroy", "... did migrate". So a deed comes at the same step of the
// method on real nodes as in the simulator. A held job blocks its own worker.
//
//   FOLDER/hold.WORK.REQUEST.asks|did     made by the performance: calls like this wait
//   FOLDER/hold.WORK.begins               ... such methods wait before they do anything
//   FOLDER/go.NODE.PID.NUMBER             made by the performance: this one goes on; with the text
//                                         "lose" the method never gets its answer
#pragma once

#include "agent/guest/control/method_call.hpp"
#include "agent/guest/driver/job.hpp"
#include "sim/scenario/words.hpp"
#include "sim/world/call.hpp"

#include <atomic>
#include <string>
#include <vector>

namespace xvm::lab {

// What the agents of a real cluster tell a performance: a method began, waits at a request because
// the scenario speaks of that moment, or ended, and how. One line each, in one file. Writers are
// processes on any node: a line is one write(2). One reader.
//
//   begin n1 web stop 4711
//   held n1 web stop 4711 3 8 0 1 255 2            call 3: asked, stage, node, other, detail
//   end n1 web stop 4711 success migrated-away
enum class Moment : std::uint8_t { begin, held, end };

struct StageLine {
  Moment moment = Moment::begin;
  std::string node;
  std::string domain;
  sim::Work work = sim::Work::start;
  int pid = 0;  // on the node
  // held
  unsigned number = 0;  // of the call, in its process
  sim::Call call{};
  // end
  Result result = Result::failed;
  Reason reason = Reason::none;
};

std::string line_of(const StageLine& entry);
std::optional<StageLine> entry_of(const std::string& line);

// Never throws: what cannot be written is missed by the performance, not by the agent.
void append(const std::string& file, const StageLine& entry);

// The lines that came since the last call.
class JournalReader {
 public:
  explicit JournalReader(std::string file) : file_(std::move(file)) {}
  std::vector<StageLine> news();

 private:
  std::string file_;
  std::streamoff read_ = 0;
};

struct Stage {
  std::string folder;
  std::string node;
  std::string domain;
  sim::Work work = sim::Work::start;
};

std::string journal_of(const std::string& folder);
std::string hold_name(sim::Work work, sim::Request request, bool did);
std::string hold_name(sim::Work work);  // at its begin
std::string go_name(const StageLine& held);

// Waits when the performance asked for the moment of this entry. False: its answer is lost.
bool wait_for_go(const Stage& stage, const std::string& hold, const StageLine& held);

class StagedJobs final : public agent::JobMaker {
 public:
  StagedJobs(agent::JobMaker& production, Stage stage)
      : jobs_(production), stage_(std::move(stage)) {}

  agent::Job job_for(const Action& action) override;
  void gave_up(const Action& action) override { jobs_.gave_up(action); }
  void watch(NodeId node, std::function<void()> nudge) override {
    jobs_.watch(node, std::move(nudge));
  }
  void unwatch(NodeId node) override { jobs_.unwatch(node); }

 private:
  agent::JobMaker& jobs_;
  Stage stage_;
  unsigned numbers_ = 0;
};

// A method of the production agent that tells a performance when it begins and how it ends, and
// waits where the scenario speaks of the moment.
//
//   StagedMethod method({folder, "n1", "web", sim::Work::start});     // it begins
//   const agent::CallResult result = method.carry_out(options);
//   method.end(result.finish.result, result.finish.reason);
class StagedMethod {
 public:
  explicit StagedMethod(Stage stage);

  agent::CallResult carry_out(const agent::Options& options);
  void end(Result result, Reason reason);

 private:
  Stage stage_;
  StageLine entry_;
};

std::string host_name();

}  // namespace xvm::lab
