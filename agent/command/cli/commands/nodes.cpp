#include "agent/command/cli/commands/nodes.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/nodes/node_survey.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <algorithm>

namespace xvm::agent {

Subcommand add_nodes_command(CLI::App& app) {
  auto as_json = std::make_shared<bool>(false);
  CLI::App* command = add_command(
      app, "nodes",
      "Show each host's state, guests, memory and faults, and whether it is safe to reboot.",
      "xvm nodes");
  add_json_option(*command, *as_json);
  return {
      command, [as_json]() -> int {
        const std::optional<NodeList> list = ask_nodes(default_state_folder);
        if (!list)
          return complain("Pacemaker does not answer on this node; see systemctl status pacemaker");
        *as_json ? print_json(*list) : print_exactly(to_text(*list));
        const bool is_well =
            list->is_quorate && std::ranges::none_of(list->nodes, &ListedNode::needs_attention);
        return is_well ? all_is_well : somebody_should_look;
      }};
}

}  // namespace xvm::agent
