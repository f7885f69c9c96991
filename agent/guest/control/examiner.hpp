// Answers a probe's question about the guest's storage and heartbeat (model/ports/examination.hpp).
// One for each probe; any thread.
//
//   tools.examine = [examiner](const Examine& asked) { return examiner->examine(asked); };
#pragma once

#include "agent/guest/control/method_lock.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "model/node/permission.hpp"

#include <mutex>
#include <optional>
#include <string>

namespace xvm::agent {

class Examiner {
 public:
  // Without `care` Pacemaker is asked: it does not tell a monitor that its guest became unmanaged.
  Examiner(Prepared prepared, Hypervisors::Make make, const CallTime& time,
           std::optional<node::Care> care = {});

  // If the guest may be resumed, this object holds the resource's lock from then on.
  Examined examine(const Examine& asked);
  void note_resume();

  // What it found, as the reason for the probe's verdict; empty: nothing.
  std::string explain(const Finish& finish) const;

 private:
  Examined examine_running(bool asks_guest);
  Examined examine_paused();
  // Says why not.
  std::string lock_for_resume();
  void note(std::string finding);
  void forget_outage() const;

  const Prepared prepared_;
  const Hypervisors::Make make_;
  const CallTime time_;
  const std::optional<node::Care> care_;
  MethodLock lock_;
  mutable std::mutex mutex_;
  std::string finding_;
  std::string sequel_;  // of a guest that stays paused
};

}  // namespace xvm::agent
