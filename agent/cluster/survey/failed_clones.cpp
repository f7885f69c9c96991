#include "agent/cluster/survey/failed_clones.hpp"

#include "agent/pacemaker/dependencies.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

bool is_our_guest(const CrmStatus& status, const std::string& id) {
  const CrmResource* resource = status.resource(id);
  return resource != nullptr && resource->is_guest();
}

}  // namespace

bool may_have_failed_clones(const CrmStatus& status) {
  return std::ranges::any_of(status.history, [&](const CrmHistory& one) {
    return one.is_banned && !is_our_guest(status, one.resource);
  });
}

std::vector<FailedClone> failed_clones(const CrmStatus& status, pugi::xml_node configuration) {
  const Dependencies dependencies = read_dependencies(configuration);
  std::vector<FailedClone> all;
  for (const CrmHistory& one : status.history) {
    FailedClone failed{one.resource.substr(0, one.resource.find(':')), one.node};
    const std::size_t position = dependencies.position_of(failed.resource);
    if (!one.is_banned || position == dependencies.primitives.size() ||
        !dependencies.primitives[position].select_node("ancestor::clone | ancestor::master"))
      continue;
    for (const pugi::xml_node later : dependencies.with_later(failed.resource)) {
      const std::string id = later.attribute("id").value();
      if (is_our_guest(status, id)) failed.guests.insert(id);
    }
    if (!failed.guests.empty()) all.push_back(std::move(failed));
  }
  return all;
}

}  // namespace xvm::agent
