#include "agent/command/cli/commands/typed_options.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/system/config/node_names.hpp"
#include "model/text/typed_values.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

std::string in_seconds_as_typed(std::string& word) {
  const text::Amount ms = text::parse_duration_ms(word);
  if (!ms) return ms.error();
  word = fmt::format("{}.{:03}", *ms / 1'000, *ms % 1'000);
  return {};
}

std::string in_whole_seconds(std::string& word) {
  const text::Amount ms = text::parse_duration_ms(word);
  if (!ms) return ms.error();
  word = std::to_string((*ms + 999) / 1'000);
  return {};
}

std::string in_mib(std::string& word) {
  const text::Amount mib = text::parse_size_mib(word);
  if (!mib) return mib.error();
  word = std::to_string(*mib);
  return {};
}

std::string as_on_or_off(std::string& word) {
  const std::optional<bool> is_on = text::parse_boolean(word);
  if (!is_on) return text::in_quotes(word) + " is neither on nor off";
  word = *is_on ? "on" : "off";
  return {};
}

std::string as_name_among(std::string& word, const std::vector<std::string>& nodes) {
  if (std::string name = name_in_cluster(word, nodes); !name.empty()) {
    word = std::move(name);
    return {};
  }
  std::vector<std::string> fitting = nodes;
  std::erase_if(fitting, [&](const std::string& node) { return !same_node(node, word); });
  if (fitting.empty()) return {};
  return fmt::format("{} can mean {}", text::in_quotes(word), fmt::join(fitting, " or "));
}

std::string as_node_name(std::string& word) { return as_name_among(word, known_nodes()); }

// Open HA Cluster tells them only for a resource.
std::vector<std::string> known_nodes() {
  std::vector<std::string> nodes = configured_nodes();
  if (!nodes.empty()) return nodes;
  for (const std::string& resource : known_resources(Options().state_folder)) {
    Options o;
    o.resource = resource;
    if (!complete(o).empty()) continue;
    for (const std::string& node : settings_of(o).nodelist) {
      if (std::ranges::count(nodes, node) == 0) nodes.push_back(node);
    }
  }
  return nodes;
}

}  // namespace xvm::agent
