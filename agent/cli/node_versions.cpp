#include "agent/cli/node_versions.hpp"

#include "agent/control/node_names.hpp"
#include "agent/process/command_run.hpp"

#include <fmt/format.h>

#include <sstream>

namespace xvm::agent {
namespace {

CommandRun ask_version_attribute(std::vector<std::string> words, std::uint32_t bound_ms) {
  words.insert(words.begin(), {"--name", "ha-xvm-version"});
  return run_command({.program = "/usr/sbin/attrd_updater",
                      .words = std::move(words),
                      .timeout_ms = bound_ms,
                      .environment = own_environment()});
}

// Neither node names nor versions contain quotes.
std::string quoted_field(const std::string& line, const std::string& name) {
  const std::size_t at = line.find(" " + name + "=\"");
  if (at == std::string::npos) return {};
  const std::size_t begin = line.find('"', at) + 1;
  return line.substr(begin, line.find('"', begin) - begin);
}

}  // namespace

std::string_view own_version() { return XVM_VERSION; }

bool publish_own_version() {
  return ask_version_attribute({"--private", "--update", XVM_VERSION}, 10'000).succeeded();
}

NodeVersions ask_node_versions(std::uint32_t bound_ms) {
  const CommandRun run = ask_version_attribute({"--query", "--all"}, bound_ms);
  return run.succeeded() ? read_node_versions(run.output) : NodeVersions{};
}

NodeVersions read_node_versions(std::string_view printed) {
  NodeVersions versions;
  std::istringstream lines{std::string(printed)};
  for (std::string line; std::getline(lines, line);) {
    const std::string node = quoted_field(line, "host");
    const std::string version = quoted_field(line, "value");
    if (!node.empty() && !version.empty()) versions[node] = version;
  }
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
    parts.push_back(n.node + " " + (n.version.empty() ? "older or unknown" : n.version));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace xvm::agent
