#include "agent/command/cli/commands/completion.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/cli/commands/explain.hpp"
#include "agent/command/cli/commands/rule.hpp"
#include "agent/command/cli/commands/template.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/system/process/command_run.hpp"

#include <algorithm>
#include <sstream>

namespace xvm::agent {
namespace {

using Candidates = std::vector<std::string>;

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

const CLI::App* command_called(const CLI::App& app, const std::string& name) {
  for (const CLI::App* command : app.all_subcommands()) {
    if (command->get_name() == name || std::ranges::count(command->get_aliases(), name) > 0) {
      return command;
    }
  }
  return nullptr;
}

// As its help shows it: "  --timeout,--patience SECONDS".
bool takes_a_value(const CLI::App& command, const std::string& option) {
  std::istringstream lines(command.help());
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("  -")) continue;
    const std::size_t end = std::min(line.find(' ', 2), line.size());
    if (("," + line.substr(2, end - 2) + ",").find("," + option + ",") == std::string::npos)
      continue;
    const std::string_view rest = std::string_view(line).substr(end);
    return rest.size() > 1 && rest[1] != ' ' && !rest.starts_with(" Excludes:") &&
           !rest.starts_with(" Needs:");
  }
  return false;
}

Candidates all_resources() { return known_resources(Options().state_folder); }

Candidates local_domains() {
  const CommandRun run =
      run_command({.program = "/usr/bin/virsh",
                   .words = {"--readonly", "--connect", default_uri(), "list", "--all", "--name"},
                   .timeout_ms = 2'000,
                   .environment = own_environment()});
  Candidates names;
  std::istringstream lines(run.succeeded() ? run.output : "");
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty()) names.push_back(line);
  }
  return names;
}

Candidates operands_of(const std::string& command, std::size_t given) {
  if (command == "migrate" && given > 0) return given == 1 ? known_nodes() : Candidates{};
  if (command == "maintenance" && given == 1) return {"on", "off"};
  if (is_among(command, {"drain", "undrain"})) return given == 0 ? known_nodes() : Candidates{};
  if (is_among(command, {"capacity", "lock-release"}))
    return given == 0 ? Candidates{"on", "off"} : Candidates{};
  if (command == "rule" && given == 0) return {"list", "add", "remove"};
  if (command == "rule") return given == 1 ? rule_kinds() : all_resources();
  if (command == "protect") return local_domains();
  if (is_among(command,
               {"certificates", "template", "take-over", "plan", "attend", "leave", "watch",
                "prepare-boot", "guard", "report", "rebalance", "follow", "nodes"}))
    return {};
  const bool takes_many =
      is_among(command, {"status", "check", "release", "shutdown", "start", "stop"});
  return given == 0 || takes_many ? all_resources() : Candidates{};
}

Candidates values_for(const std::string& command, const std::string& option) {
  if (option == "--from" && command == "take-over") return {"VirtualDomain"};
  if (option == "--to" && command == "release") return {"VirtualDomain"};
  if (is_among(option, {"--to", "--leave", "--node", "--nodes"})) return known_nodes();
  if (is_among(option, {"-R", "--resource"})) return operands_of(command, 0);
  if (option == "--after") return all_resources();
  if (option == "--method") return explained_methods();
  if (option == "--syntax") return template_syntaxes();
  return option == "--in" ? Candidates{"cluster"} : Candidates{};
}

}  // namespace

std::vector<std::string> command_names(const CLI::App& app) {
  Candidates names;
  for (const CLI::App* command : app.all_subcommands()) {
    names.push_back(command->get_name());
    for (std::string& alias : command->get_aliases()) names.push_back(std::move(alias));
  }
  return names;
}

std::vector<std::string> completions(const CLI::App& app, const std::vector<std::string>& words) {
  const CLI::App* command = words.empty() ? nullptr : command_called(app, words.front());
  if (command == nullptr) {
    Candidates names = command_names(app);
    names.insert(names.end(), {"--help", "--help-all", "--version"});
    return names;
  }
  std::size_t operands = 0;
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word == "--") return {};
    if (!word.starts_with('-')) {
      if (!word.empty()) ++operands;
    } else if (takes_a_value(*command, word)) {
      if (++i == words.size()) return values_for(command->get_name(), word);
      if (is_among(word, {"-R", "--resource"})) ++operands;
    }
  }
  Candidates names = operands_of(command->get_name(), operands);
  for (const CLI::App* inner : command->all_subcommands()) names.push_back(inner->get_name());
  for (const std::string& name : command->long_names()) names.push_back("--" + name);
  return names;
}

}  // namespace xvm::agent
