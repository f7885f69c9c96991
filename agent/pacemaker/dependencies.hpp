// Which primitive needs which, by the orders, mandatory colocations and groups of a configuration.
// Groups, clones, tags and templates stand for their primitives. Pure; the document must outlive
// the result.
//
//   for (const node::Dependency& d : read_dependencies(configuration).all) ...
#pragma once

#include "agent/pacemaker/crm_mon.hpp"
#include "model/node/dependency_hold.hpp"

#include <pugixml.hpp>

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct Dependencies {
  std::vector<pugi::xml_node> primitives{};
  std::vector<node::Dependency> all{};  // by positions in `primitives`

  // The number of primitives: there is none.
  std::size_t position_of(std::string_view resource) const;
  // It needs a resource, or one needs it.
  bool involve(std::string_view resource) const;
  // Of a primitive, group or clone.
  std::vector<pugi::xml_node> primitives_of(std::string_view resource) const;
  // Those, and all that start before or after them through any chain of orders.
  std::vector<pugi::xml_node> with_earlier(std::string_view resource) const;
  std::vector<pugi::xml_node> with_later(std::string_view resource) const;
  // It needs a clone that is not started on that node, as in standby or just after a boot.
  bool awaits_clone(std::string_view resource, std::string_view node,
                    const CrmStatus& status) const;
};

Dependencies read_dependencies(pugi::xml_node configuration);

// The primitives that need a ticket (booth) which this site does not have. A site without quorum
// cannot keep one. What loss-policy=freeze leaves running is not among them.
std::set<std::string> resources_without_ticket(pugi::xml_node cib);

}  // namespace xvm::agent
