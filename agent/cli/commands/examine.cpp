#include "agent/cli/commands/examine.hpp"

#include "agent/certificates/tls_examination.hpp"
#include "agent/cli/commands/resource_options.hpp"
#include "agent/service/host_programs.hpp"
#include "agent/terminal/terminal.hpp"
#include "model/text/json_parse.hpp"

#include <iostream>

namespace xvm::agent {

ServiceReply examine_in_child(const NodeQuestion& question, const std::string& state_folder) {
  const Descriptor input = text_as_input(json::dump(question));
  CommandRun run =
      run_command({.program = HostPrograms().xvm,
                   .words = {"examine", "--state-dir", state_folder},
                   .timeout_ms = static_cast<std::uint32_t>(longest_answer_ms(question)),
                   .environment = own_environment(),
                   .kept_bytes = std::size_t{8} * 1024 * 1024,
                   .input = input.get()});
  return run.succeeded() ? ServiceReply(std::move(run.output)) : Problem{.text = run.note};
}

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
