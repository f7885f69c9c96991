#include "agent/operations/guest_access.hpp"

#include "agent/control/find_domain.hpp"
#include "agent/control/node_names.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/driver/production_jobs.hpp"
#include "agent/history/history_log.hpp"
#include "agent/operations/migration_cancel.hpp"
#include "agent/operations/migration_outlook.hpp"
#include "agent/status/known_resources.hpp"
#include "agent/status/survey.hpp"
#include "agent/xen/domain0_hypervisor.hpp"

#include <algorithm>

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

}  // namespace

GuestAccess libvirt_access() {
  return {observe_guest,     abort_migration,     destroy_guest,
          abort_libvirt_job, send_guest_shutdown, could_boot_guest};
}

}  // namespace xvm::agent
