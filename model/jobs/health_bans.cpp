#include "model/jobs/health_bans.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

// pcs disables a guest, removes its constraints and then deletes it, which fails if a ban is back.
// So a disabled guest is banned only when the configuration has not changed for so long.
constexpr std::int64_t deletion_s = 10;

class HealthBans {
 public:
  HealthBans(const Snapshot& s, Node sick, Configuration& next) : s_(s), sick_(sick), next_(next) {}

  void update(bool bans_disabled) {
    // The trials are costly, and say little in the middle of a transition.
    const bool tries = is_quiet(s_) && next_ == s_.configuration;
    for (Resource r = 0; r < count(); ++r) {
      ResourceSettings& guest = next_.resources[r];
      if (tries && (bans_disabled || guest.role != TargetRole::stopped))
        guest.health_bans |= only(sick_);
      if (!has(guest.effective_health_bans(), sick_) || !has_better_node(r)) lift(next_, r);
    }
    lift_harmful([](Configuration&) {});
    if (!tries) return;
    for (std::size_t n = 0; n < s_.nodes.size(); ++n) {
      if (n != sick_ && s_.is_open(static_cast<Node>(n)))
        lift_harmful([n](Configuration& c) { c.nodes[n].is_in_standby = true; });
    }
    lift_harmful([](Configuration& c) {
      for (ResourceSettings& one : c.resources) one.set_role(TargetRole::started);
    });
  }

 private:
  std::size_t count() const { return s_.resources.size(); }
  void lift(Configuration& c, Resource r) const { c.resources[r].health_bans &= ~only(sick_); }
  Configuration without_bans(Configuration c) const {
    for (Resource r = 0; r < count(); ++r) lift(c, r);
    return c;
  }

  bool has_better_node(Resource guest) const {
    const Nodes active = s_.resources[guest].nodes;
    const node::FaultSet here = s_.faults_on(guest, sick_);
    if (has(active, sick_) || s_.resources[guest].kind != ResourceKind::guest) return false;
    for (std::size_t i = 0; i < s_.nodes.size(); ++i) {
      const auto n = static_cast<Node>(i);
      if (s_.is_open(n) && !has(active, n) && node::is_healthier(s_.faults_on(guest, n), here))
        return true;
    }
    return false;
  }

  // By resource. 2: it is down afterwards; 1: it is a guest that is rebooted.
  std::vector<int> harms_of(const Configuration& c) const {
    const Plan plan = s_.forecast(c);
    std::vector<int> harms(count());
    for (Resource r = 0; r < count(); ++r) {
      if (c.resources[r].role != TargetRole::started) continue;
      if (plan[r].shuts_down() && s_.resources[r].is_any_guest()) harms[r] = 1;
      if (s_.destination_of(r, plan) == 0) harms[r] = 2;
    }
    return harms;
  }

  // If one still suffers without its own ban, it suffers from another one's, and all are lifted.
  template <class Event>
  void lift_harmful(const Event& happen) {
    for (const bool lifts_all : {false, true}) {
      Configuration tried = next_;
      happen(tried);
      const Configuration unbanned = without_bans(tried);
      if (tried == unbanned) return;
      const std::vector<int> harms = harms_of(tried);
      if (std::ranges::max(harms) == 0) return;
      const std::vector<int> unavoidable = harms_of(unbanned);
      for (Resource r = 0; r < count(); ++r) {
        if (harms[r] <= unavoidable[r]) continue;
        lift(next_, r);
        if (lifts_all) next_ = without_bans(next_);
      }
    }
  }

  const Snapshot& s_;
  Node sick_;
  Configuration& next_;
};

}  // namespace

void update_health_bans(const Snapshot& s, Host& host, Decision& decision, Configuration& next) {
  Nodes kept = 0;
  for (std::size_t i = 0; i < s.nodes.size(); ++i) {
    const auto n = static_cast<Node>(i);
    if (n != host.self && s.has_service(n)) kept |= only(n);
  }
  for (Resource r = 0; r < s.resources.size() && s.has_service(host.self); ++r) {
    if (s.faults_on(r, host.self) != 0) kept |= only(host.self);
  }
  for (ResourceSettings& guest : next.resources) guest.health_bans &= kept;
  if (!has(kept, host.self)) return;
  NodeMemory& memory = host.memory;
  if (std::exchange(memory.bans_version, s.version) != s.version)
    memory.bans_s = host.now_s + deletion_s;
  if (host.now_s < memory.bans_s) decision.wake_at(memory.bans_s);
  HealthBans(s, host.self, next).update(host.now_s >= memory.bans_s);
}

}  // namespace xvm::jobs
