// What a probe says of an observation, and why (2008 design, section 6: acceptable and restartable
// run states; docs/developers/methods.md; R2, R13).
//
//   judge_health(setting, {.activity = Activity::crashed}) -> {finish, unhealthy, guest_crashed}
#pragma once

#include "model/ports/cluster.hpp"
#include "model/ports/hypervisor.hpp"
#include "model/vocabulary/method.hpp"

#include <optional>

namespace xvm {

enum class ProbeMove : std::uint8_t {
  finish,
  ask_witness,
  run_plugin,
  look_again,
  ask_claim,
  examine,
  resume
};

struct ProbeVerdict {
  ProbeMove move = ProbeMove::finish;
  Result result = Result::degraded;
  Reason reason = Reason::none;
  std::uint8_t plugin = 0;
  friend constexpr bool operator==(const ProbeVerdict&, const ProbeVerdict&) = default;
};

// A Xen guest that reboots is no domain for a moment: the first look at a node without it is
// followed by a second one.
enum class ProbeLook : std::uint8_t { first, second };

// All three: neither success nor degraded where Setting::starting says that a start is not over,
// except for Pacemaker's recurring monitor.
ProbeVerdict judge_health(const Setting& setting, const Observation& here,
                          ProbeLook look = ProbeLook::first);

// The guest is paused, and no method of this node ever made it its own: somebody paused it, or it
// is half of a migration whose method died. Or Pacemaker's probe finds a guest that this node
// remembers as another's. ADMIN is asked, and not needed (R1).
ProbeVerdict judge_claimed(const Setting& setting, Seen here, const ClaimRead& claim);

// The hypervisor was silent and the second witness has spoken (R1, R2).
ProbeVerdict judge_witness(const Setting& setting, Witness witness);

// The plugin's exit status, passed through as GDS understands it: 0 healthy, 1..100 severity, 201
// immediate failover only where allowed, everything else complete failure. A failure that leaves
// retries is only degraded.
ProbeVerdict judge_plugin(const Setting& setting, const PluginReturned& plugin);

// What a run of the plugin leaves on its node, for Setting::plugin_failures and
// Facts::last_plugin_ok.
struct PluginNote {
  std::uint8_t failures = 0;
  std::optional<bool> is_ok{};  // none: as before, so a tolerated failure bars no migration
  friend constexpr bool operator==(const PluginNote&, const PluginNote&) = default;
};
PluginNote note_plugin(const Setting& setting, const PluginReturned& plugin);

// A guest that boots, or returns to a node, has all its retries again.
constexpr bool clears_plugin_failures(Method method) {
  return method == Method::start || method == Method::take_over;
}

}  // namespace xvm
