// One method of one resource from its options to its end: configuration, identity, state, tools,
// driver. What control_xvm does; other engines call the same.
//
//   CallResult r = call_method(options);
//   if (!r.errors.empty()) complain(r.errors); else return exit_code_of(r.finish);
#pragma once

#include "agent/guest/control/options.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "model/machine/context.hpp"
#include "model/trace/trace.hpp"

#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// A method's end as the exit code that GDS expects: start, stop, validate 0 or 1;
// a probe 0 healthy, 1..100 severity, 201 immediate failover.
//
//   exit_code_of({Result::not_running, Reason::shut_off, self}) == 100
int exit_code_of(const Finish& finish);

// Where the NDJSON trace of a method goes when debug is on. A trace that cannot be written is
// missed, but never stops a method.
std::string trace_path(const Options& options, const NodeState& state);

class TraceFile {
 public:
  // Empty path: no trace. Otherwise lines are appended, beginning with a header.
  TraceFile(const std::string& path, const Options& options);

  trace::Writer* writer() { return writer_ ? &*writer_ : nullptr; }

 private:
  std::ofstream stream_;
  std::optional<trace::Writer> writer_;
};

// Why a method was never begun.
enum class Obstacle : std::uint8_t {
  none,
  settings,  // wrong, or of no use on this node
  domain,    // nobody can tell which domain is meant
  silence,   // nobody can tell, and somebody who may know gave no answer
  lock,      // another method runs
};

struct CallResult {
  Finish finish{Result::failed, Reason::none, NodeId::none};
  std::vector<std::string> errors{};  // not empty: the method was never begun
  Obstacle obstacle = Obstacle::none;
  // A stop or a probe that cannot tell which guest is meant, on a node where none of it can be.
  bool nothing_is_here = false;
  std::shared_ptr<const Resource> resource{};  // none: it could not be set up
  std::vector<std::string> nodes{};            // the node list: Finish names a position in it
  std::string
      because{};  // what others said to it (agent/guest/driver/method_recorder.hpp); empty: nothing
  Observation here{};       // what this node's hypervisor said last
  Claim claim{};            // the newest that this node knew when the method began
  std::string power_cut{};  // why a stop had to destroy a live guest; empty: it had not
};

// Puts something between the driver and the production jobs: tests kill the agent there.
using JobsBetween = std::function<std::unique_ptr<JobMaker>(JobMaker& production)>;

// As which method this one takes the resource's lock (method_lock.hpp). A monitor that meets a
// start fails, and Pacemaker, which calls none during its own starts, would restart the guest. What
// is adopted runs already: a monitor may say so, and a stop ends the adoption as it ends a
// reconcile.
Method lock_of(const Options& options);

CallResult call_method(const Options& options, const JobsBetween& between = {});

}  // namespace xvm::agent
