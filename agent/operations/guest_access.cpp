#include "agent/operations/guest_access.hpp"

#include "agent/control/find_domain.hpp"
#include "agent/control/node_names.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/driver/production_jobs.hpp"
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

using HypervisorCall = Called (*)(Hypervisor&, const DomainKey&);

std::string call_on(Options resource, const std::string& node, HypervisorCall call) {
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
  return call_on(resource, node,
                 [](Hypervisor& h, const DomainKey& key) { return h.act(Verb::destroy, key); });
}

std::string abort_libvirt_job(const Options& resource, const std::string& node) {
  return call_on(resource, node,
                 [](Hypervisor& h, const DomainKey& key) { return h.abort_job(key); });
}

std::string send_guest_shutdown(const Options& resource, const std::string& node) {
  return call_on(resource, node,
                 [](Hypervisor& h, const DomainKey& key) { return h.send_shutdown(key); });
}

node::RebootCheck check_guest_reboot(Options resource, const GuestToReboot& guest) {
  if (std::ranges::count(guest.targets, guest.node) > 0) return {.has_target = true};
  const Seen there = observe_guest(resource, guest.node);
  if (!is_active(there) || !complete(resource).empty()) return {there};
  const Prepared p = prepare_for_reading(resource);
  const auto could_boot = std::bind_front(could_boot_on, std::cref(p), guest.node);
  return {there, p.errors.empty() && std::ranges::any_of(guest.targets, could_boot)};
}

}  // namespace

GuestAccess libvirt_access() {
  return {observe_guest,     abort_migration,     destroy_guest,
          abort_libvirt_job, send_guest_shutdown, check_guest_reboot};
}

}  // namespace xvm::agent
