#include "agent/cluster/access/guest_access.hpp"

#include "agent/cluster/access/guest_rates.hpp"
#include "agent/cluster/access/migration_abort.hpp"
#include "agent/cluster/access/migration_outlook.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/config/node_names.hpp"

#include <algorithm>
#include <thread>

namespace xvm::agent {
namespace {

Seen observe_guest(Options resource, const std::string& node) {
  if (!complete(resource).empty()) return Seen::unknown;
  for (const Situation& s : survey({resource}, 5'000)) {
    const auto there = std::ranges::find(s.nodes, node, &NodeSituation::node);
    if (there != s.nodes.end()) return classify(there->seen);
  }
  return Seen::unknown;
}

using HypervisorCall = std::function<Called(Hypervisor&, const DomainKey&)>;

std::string call_on(Options resource, const std::string& node, const HypervisorCall& call) {
  if (std::string error = complete(resource); !error.empty()) return error;
  const Prepared p = prepare_for_reading(resource);
  if (!p.errors.empty()) return p.errors.front();
  const FoundDomain found = find_domain(p, make_hypervisor);
  if (found.key.uuid.empty()) return found.why;
  const NodeId id = node_called(node, p.resource->nodes);
  const auto there =
      id == NodeId::none ? nullptr : Hypervisors(*p.resource, make_hypervisor).at(id);
  if (!there) return "cannot reach libvirt on " + node + "; repeat the command there";
  const Called called = call(*there, found.key);
  // A refusal means that there is nothing to do.
  return called.outcome == CallOutcome::unknown ? "libvirt does not confirm it: " + called.detail
                                                : "";
}

std::string destroy_guest(const Options& resource, const std::string& node) {
  return call_on(resource, node, [&](Hypervisor& h, const DomainKey& key) {
    Called end = h.act(Verb::destroy, key);
    if (end.outcome != CallOutcome::ok) return end;
    HistoryLog::of(resource.state_folder)
        .append({.type = EventType::power_cut,
                 .node = node,
                 .resource = resource.resource,
                 .text = "--force was given",
                 .reason = requested_power_cut});
    return end;
  });
}

std::string abort_libvirt_job(const Options& resource, const std::string& node) {
  return call_on(resource, node,
                 [](Hypervisor& h, const DomainKey& key) { return h.abort_job(key); });
}

std::string send_guest_shutdown(const Options& resource, const std::string& node) {
  return call_on(resource, node,
                 [](Hypervisor& h, const DomainKey& key) { return h.send_shutdown(key); });
}

bool could_boot_guest(Options resource, const std::string& from, const std::string& to) {
  if (!complete(resource).empty()) return false;
  const Prepared p = prepare_for_reading(resource);
  return p.errors.empty() && could_boot_on(p, from, to);
}

std::string obstacle_for_guest(Options resource, const std::string& node) {
  if (std::string error = complete(resource); !error.empty()) return error;
  const Prepared p = prepare_for_reading(resource);
  return p.errors.empty() ? obstacle_on_target(p, node) : p.errors.front();
}

}  // namespace

GuestAccess libvirt_access() {
  return {observe_guest,       abort_migration,  destroy_guest,      abort_libvirt_job,
          send_guest_shutdown, could_boot_guest, obstacle_for_guest, measure_guest_rates};
}

PowerOff power_off(const std::string& uri, const std::string& domain,
                   const node::GuestOnStorage& guest, Deadline grace_end) {
  const auto there = make_hypervisor(uri, !guest.is_here);
  const Resolved found = there->resolve(domain);
  if (found.outcome != CallOutcome::ok)
    return found.outcome == CallOutcome::refused ? PowerOff::clean : PowerOff::unknown;
  std::int64_t answered_s = uptime_s();
  for (int look = 0;; ++look, std::this_thread::sleep_for(std::chrono::seconds(1))) {
    const Observation seen = there->observe(found.key).seen;
    if (seen.activity != Activity::unknown) answered_s = uptime_s();
    const bool has_time = std::chrono::steady_clock::now() < grace_end;
    switch (judge_before_storage(guest, seen, has_time, uptime_s() - answered_s)) {
      case node::PowerMove::done: return PowerOff::clean;
      case node::PowerMove::give_up: return PowerOff::unknown;
      case node::PowerMove::resume:
        (void)there->act(Verb::resume, found.key);
        look = -1;
        break;
      case node::PowerMove::ask:
        // A guest misses a request that comes while it boots.
        if (look % 10 == 0) (void)there->send_shutdown(found.key);
        break;
      case node::PowerMove::cut:
        if (there->act(Verb::destroy, found.key).outcome == CallOutcome::ok) return PowerOff::cut;
        return proves_inactive(classify(there->observe(found.key).seen)) ? PowerOff::clean
                                                                         : PowerOff::unknown;
    }
  }
}

bool send_shutdown_here(const std::string& domain) {
  const auto here = make_hypervisor(default_uri(), false);
  const Resolved found = here->resolve(domain);
  return found.outcome == CallOutcome::ok &&
         here->send_shutdown(found.key).outcome == CallOutcome::ok;
}

}  // namespace xvm::agent
