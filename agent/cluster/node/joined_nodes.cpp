#include "agent/cluster/node/joined_nodes.hpp"

#include "agent/cluster/ocf/barred_nodes.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/system/config/node_names.hpp"

#include <algorithm>

namespace xvm::agent {

std::vector<std::string> JoinedNodes::of(const Options& o) const {
  const std::vector<std::string> known =
      pacemaker::recall_nodes(LocalFolder(o.state_folder, o.resource));
  const auto new_ones = [&](std::string_view constraints) {
    std::vector<std::string> nodes = pacemaker::nodes_for(status_, o.resource, constraints);
    for (const std::string& name : known) std::erase(nodes, name);
    return nodes;
  };
  if (known.empty() || new_ones({}).empty()) return {};
  if (!constraints_) constraints_ = pacemaker::ask_constraints(1'000);
  return new_ones(*constraints_);
}

void JoinedNodes::remember(const Options& o) const {
  const std::vector<std::string> joined = of(o);
  const LocalFolder folder(o.state_folder, o.resource);
  std::vector<std::string> nodes = pacemaker::recall_nodes(folder);
  // Pacemaker lists a node that is only offline.
  if (status_.is_quorate == true)
    std::erase_if(nodes, [this](const std::string& name) {
      return name_in_cluster(name, status_.node_names()).empty();
    });
  add_joined(nodes, joined);
  pacemaker::remember_nodes(folder, nodes);
}

}  // namespace xvm::agent
