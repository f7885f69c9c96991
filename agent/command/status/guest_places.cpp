#include "agent/command/status/guest_places.hpp"

#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/shared_definition.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/process/background_call.hpp"

namespace xvm::agent {

Checked<DefinitionPlaces, std::string> find_places(const Options& o) {
  const Prepared p = prepare_for_reading(o);
  if (!p.errors.empty()) return p.errors.front();
  const FoundDomain found = find_domain(p, make_hypervisor, CallTime(), Method::reconcile);
  if (found.key.uuid.empty()) return found.why;
  p.resource->key = found.key;
  DefinitionPlaces places = places_of(p, make_hypervisor);
  const auto claim = bounded(5'000, [places] {
    return ClaimStore(places.exports(), places.names, {places.resource, places.key.uuid, {}})
        .read()
        .read;
  });
  if (claim && claim->outcome == StoreOutcome::ok) places.claim = claim->newest;
  return places;
}

std::vector<std::string> uris_of_nodes(const Options& o) {
  const Prepared p = prepare_for_reading(o);
  if (!p.errors.empty()) return {};
  const Hypervisors nodes(*p.resource, nullptr);
  std::vector<std::string> uris;
  for (const NodeId node : p.resource->node_set()) uris.push_back(nodes.uri_of(node));
  return uris;
}

}  // namespace xvm::agent
