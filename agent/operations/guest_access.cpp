#include "agent/operations/guest_access.hpp"

#include "agent/control/find_domain.hpp"
#include "agent/control/node_names.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/driver/production_jobs.hpp"
#include "agent/operations/migration_cancel.hpp"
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

std::string destroy_guest(Options resource, const std::string& node) {
  if (std::string error = complete(resource); !error.empty()) return error;
  const Prepared p = prepare_resource(resource);
  if (!p.errors.empty()) return p.errors.front();
  const FoundDomain found = find_domain(p, make_hypervisor);
  if (found.key.uuid.empty()) return found.why;
  const NodeId id = node_called(node, p.resource->nodes);
  const auto there =
      id == NodeId::none ? nullptr : Hypervisors(*p.resource, make_hypervisor).at(id);
  if (!there) return "cannot reach libvirt on " + node + "; repeat the command there";
  const Called called = there->act(Verb::destroy, found.key);
  // A refusal means that it is off already.
  return called.outcome == CallOutcome::unknown ? "cannot destroy it: " + called.detail : "";
}

}  // namespace

GuestAccess libvirt_access() { return {observe_guest, abort_migration, destroy_guest}; }

}  // namespace xvm::agent
