// What a failing run leaves behind: a scenario file, shrunk, that fails in the same way. While it
// is shrunk, a terminal shows how far it is.
//
//   fmt::print("{}", save_failure(options, watch.done(), result, "failures"));
#pragma once

#include "sim/scenario/scenario.hpp"
#include "sim/shrink/shrink.hpp"
#include "sim/timed/run.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::sim {

// A seeded run as a scenario that anybody can read, replay and shrink: its seed and all that was
// drawn from it in the header, then every fault, repair and command with its moment. Latencies come
// from dice of their own, so that the scenario is the same run, event by event.
//
//   const SavedRun saved = save_run(options, watch.done(), result);
//   failure_of(saved.scenario).kind == saved.kind

// Looks on while a seeded run goes and keeps what did not come from the cluster itself: faults,
// repairs and commands, each with its moment. It must not outlive the run.
//
//   DeedWatch<World33> watch;
//   course.watch(&watch);  course.go();
//   saved_run(options, watch.done());
struct Done {
  std::int64_t at_us = 0;
  Choice choice{};
};

// Whatever the machines, the guests and the cluster manager do by themselves is none.
constexpr bool is_deed(const Choice& c) {
  if (is_repair(c)) return true;
  switch (c.kind) {
    case Kind::lose:
    case Kind::agent_killed:
    case Kind::data_cut:
    case Kind::command:
    case Kind::by_hand:
    case Kind::hand_migrate:
    case Kind::behaviour:
    case Kind::plugin:
    case Kind::name_taken:
    case Kind::obstacle:
    case Kind::outpaces:
    case Kind::claim_torn:
    case Kind::claim_rolled_back:
    case Kind::declare_dead:
    case Kind::fencing_fails:
    case Kind::crash_host:
    case Kind::freeze_host:
    case Kind::kill_daemon:
    case Kind::freeze_daemon:
    case Kind::cut:
    case Kind::isolate:
    case Kind::admin:
    case Kind::admin_lost_here:
    case Kind::admin_stale:
    case Kind::admin_emptied:
    case Kind::kill_corosync:
    case Kind::respawn: return true;
    case Kind::life: {
      const auto ask = static_cast<fakes::Ask>(c.detail);
      return ask != fakes::Ask::boot_done && ask != fakes::Ask::guest_obeys &&
             ask != fakes::Ask::teardown_done;
    }
    default: return false;
  }
}

template <class W>
class DeedWatch final : public RunWatch<W> {
 public:
  void before(std::int64_t at_us, const Choice& choice, const W& world) override {
    if (choice.kind == Kind::give_up) gave_up_us_ = at_us;
    if (!is_deed(choice)) return;
    may_split_a_moment_ = may_split_a_moment_ || at_us == gave_up_us_;
    if (is_repeated(choice, world)) {
      ++repeated_;
    } else {
      done_.push_back({at_us, choice});
    }
  }
  void after(std::int64_t, const Choice&, const W&, const Deeds&, const Verdict&) override {}
  void stepped(const SteppedRun&) override {}

  const std::vector<Done>& done() const { return done_; }
  // Events that changed nothing, and are not kept.
  std::uint64_t repeated() const { return repeated_; }
  // Something was done in the moment in which a call was given up. Calls that were begun together
  // are given up together, and a scenario has no word for what is done in between: there it is
  // last.
  bool may_split_a_moment() const { return may_split_a_moment_; }

 private:
  // It is so already: the fault struck nothing.
  static bool is_repeated(const Choice& c, const W& world) {
    return c.kind == Kind::admin_lost_here && world.no_admin.contains(c.node);
  }

  std::vector<Done> done_;
  std::uint64_t repeated_ = 0;
  std::int64_t gave_up_us_ = -1;
  bool may_split_a_moment_ = false;
};

struct SavedRun {
  Scenario scenario;
  std::string kind;          // what fails, as sim/shrink/shrink.hpp says it
  std::size_t unspoken = 0;  // deeds for which the language has no words: they are left out
};

// The header alone.
Scenario header_of(const RunOptions& options);

SavedRun save_run(const RunOptions& options, const std::vector<Done>& done, const RunResult& r);

// Scenarios in files: read with errors of one line, written old or new, never half.
//
//   std::string trouble;
//   const auto scenario = read_scenario("a.scn", trouble);   // nullopt: "a.scn:7: found ..."
//   trouble = write_scenario("failures/seed-17.scn", *scenario);
std::optional<Scenario> read_scenario(const std::string& path, std::string& trouble);

// Makes the folder when there is none. Empty: it is written; else why not, in one line.
std::string write_scenario(const std::string& path, const Scenario& scenario);

// Shrinks with a line of progress; the description of what is left says of how much.
Shrunk shrink_shown(const Scenario& scenario, std::uint64_t most_tries);

// Writes FOLDER/seed-17-3x3.scn; says where it is, in a line or two.
std::string save_failure(const RunOptions& options, const std::vector<Done>& done,
                         const RunResult& result, const std::string& folder);
// The same for a run that was drawn in another way: to this file.
std::string save_failure(const SavedRun& saved, const std::string& path);

}  // namespace xvm::sim
