#include "agent/command/cli/commands/examine.hpp"

#include "agent/cluster/rehearsal/node_examination.hpp"
#include "agent/command/certificates/tls_examination.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/system/terminal/terminal.hpp"
#include "model/text/json_parse.hpp"

#include <iostream>

namespace xvm::agent {

Subcommand add_examine_command(CLI::App& app) {
  auto locations = std::make_shared<Options>();
  CLI::App* command = add_command(app, "examine",
                                  "Answer what xvm check asks of this node, as JSON. The service\n"
                                  "ha-xvm runs this.",
                                  "xvm examine < question.json");
  add_state_directory_option(*command, locations->state_folder);
  return {command, [locations] {
            const auto question = json::parse<NodeQuestion>(
                std::string(std::istreambuf_iterator<char>(std::cin), {}));
            if (!question) return complain("cannot parse the question on standard input");
            NodeFacts facts = examine_node(*question, locations->state_folder);
            facts.tls = certificates::examine_own_tls();
            print_exactly(json::dump(facts));
            return all_is_well;
          }};
}

}  // namespace xvm::agent
