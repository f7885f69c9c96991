// Takes a hold, with the guest's dependencies, if model/node/dependency_hold.hpp allows it. Any
// thread; each call of a tool is bounded.
//
//   const HoldResult hold = take_hold(crm, {.resource = "web", .home = "n1"});
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/node/dependency_hold.hpp"

#include <cstdint>
#include <string>

namespace xvm::agent::pacemaker {

struct NewHold {
  std::string resource{};
  node::HoldCause cause = node::HoldCause::interruption;
  std::string home{};           // where the guest runs; empty: where Pacemaker says
  std::string failed_target{};  // of its migration
  Reason reason = Reason::none;
  // For repeats: the CIB takes no change while a new DC is elected, as after the target's death.
  std::int64_t timeout_ms = 5'000;
};

struct HoldResult {
  std::string error{};     // why the guest is not held; empty: it is
  bool is_unsafe = false;  // ... although the cluster answers
};

// An administrator's is-managed=false is left as it is.
HoldResult take_hold(const CrmClient& crm, const NewHold& hold);

// Takes it if model/node/hold.hpp says so. Returns a line for the log, or nothing.
std::string hold_after_migration(const CrmClient& crm, const NewHold& hold, node::MigrationEnd end,
                                 const std::string& state_folder,
                                 const std::string& systemctl = "/usr/bin/systemctl");

// For `xvm history`.
void record_not_held(const std::string& state_folder, const std::string& resource,
                     const std::string& node, const std::string& why);

}  // namespace xvm::agent::pacemaker
