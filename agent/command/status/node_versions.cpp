#include "agent/command/status/node_versions.hpp"

#include "agent/guest/store/node_version.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

namespace xvm::agent {

std::string_view own_version() { return XVM_VERSION; }

NodeVersions ask_node_versions(std::uint32_t bound_ms) {
  const auto values = bounded(bound_ms, [] { return published_versions(); });
  NodeVersions versions;
  for (const NodeValue& one : values.value_or(NodeValues{}).all) versions[one.node] = one.value;
  return versions;
}

void add_versions(std::vector<Situation>& all, const NodeVersions& versions) {
  std::vector<std::string> names;
  for (const auto& [name, version] : versions) names.push_back(name);
  for (Situation& s : all) {
    for (NodeSituation& n : s.nodes) {
      const auto published = versions.find(name_in_cluster(n.node, names));
      if (published != versions.end()) n.version = published->second;
      if (n.node == s.asked_on) n.version = own_version();
    }
  }
}

std::string versions_text(const std::vector<NodeSituation>& nodes) {
  std::vector<std::string> parts;
  parts.reserve(nodes.size());
  for (const NodeSituation& n : nodes) {
    const char* why_none = n.member == false ? "offline" : "older or unknown";
    if (n.is_unclean) why_none = "unclean";
    if (n.is_pending) why_none = "without Pacemaker";
    parts.push_back(n.node + " " + (n.version.empty() ? why_none : n.version));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace xvm::agent
