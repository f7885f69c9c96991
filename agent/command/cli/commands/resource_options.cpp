#include "agent/command/cli/commands/resource_options.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/node/joined_nodes.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/operations/manual_actions.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/crm_mon.hpp"

#include <fmt/format.h>

#include <cstdio>

namespace xvm::agent {

CLI::App* add_command(CLI::App& app, const std::string& name, const std::string& description,
                      const std::string& example) {
  CLI::App* command = app.add_subcommand(name, description);
  std::string footer = "Example:\n  ";
  for (const char c : example) footer += c == '\n' ? "\n  " : std::string(1, c);
  command->footer(footer);
  return command;
}

void add_resource_option(CLI::App& command, Options& o) {
  command.add_option("-R,--resource,RESOURCE", o.resource, "The resource, or its guest")
      ->type_name("NAME")
      ->required();
}

void add_state_directory_option(CLI::App& command, std::string& directory) {
  command
      .add_option("--state-dir,--state-folder", directory,
                  "Node-local state (default: the resource's\nparameter, or /var/lib/ha-xvm)")
      ->type_name("DIR");
}

void add_location_options(CLI::App& command, Options& o) {
  command.add_option("--config", o.config, "Use this configuration file")->type_name("FILE");
  add_state_directory_option(command, o.state_folder);
  command.add_option("--node", o.node, "This node's name (default: as in the cluster)")
      ->type_name("NAME");
  command
      .add_option("--cluster-commands", o.cluster_commands,
                  "Open HA Cluster's commands\n(default: /usr/cluster/bin)")
      ->type_name("DIR");
}

void allow_only_one(const std::vector<CLI::Option*>& choices) {
  for (std::size_t i = 0; i < choices.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) choices[i]->excludes(choices[j]);
  }
}

void add_json_option(CLI::App& command, bool& as_json) {
  command.add_flag("--json", as_json, "Print JSON");
}

void add_timeout_option(CLI::App& command, std::int64_t& seconds, const std::string& description) {
  command.add_option("--timeout", seconds, fmt::format("{} (default: {})", description, seconds))
      ->type_name("SECONDS")
      ->transform(in_whole_seconds)
      ->check(CLI::Range(std::int64_t{1}, std::int64_t{86'400}));
}

void add_timeout_option(CLI::App& command, AnswerTimeout& timeout) {
  command
      .add_option("--timeout,--patience", timeout.seconds,
                  "Time for all nodes to answer (default: 2)")
      ->type_name("SECONDS")
      ->transform(in_seconds_as_typed)
      ->check(CLI::Range(0.1, 600.0));
}

bool find_resource_or_complain(Options& o) {
  if (const std::string wrong = complete(o); !wrong.empty()) {
    complain(wrong);
    return false;
  }
  if (!cluster_commands_present(o.cluster_commands)) {
    const CrmClient crm = CrmClient{}.within(5'000);
    o.joined = JoinedNodes(crm.ask_members().status.value_or(CrmStatus{})).of(o);
    // Only the whole status tells whether they can run the guest.
    if (!o.joined.empty()) o.joined = JoinedNodes(crm.status().value_or(CrmStatus{})).of(o);
  }
  return true;
}

std::optional<WantedResources> wanted_resources(const Options& locations,
                                                std::vector<std::string> names) {
  const bool are_named = !names.empty();
  if (!are_named) names = known_resources(locations.state_folder);
  WantedResources wanted;
  for (const std::string& name : names) {
    Options o = locations;
    o.resource = name;
    const std::string wrong = complete(o);
    if (wrong.empty()) {
      wanted.usable.push_back(std::move(o));
      continue;
    }
    complain(wrong);
    if (are_named) return std::nullopt;
    wanted.has_unusable = true;
  }
  return wanted;
}

int complain_of_no_resource() {
  return complain(
      fmt::format("no resource is known on this node, from Pacemaker or from {}.*; xvm protect "
                  "GUEST creates one",
                  config_base));
}

int report(const HandEnd& end) {
  if (end.code == refused_or_failed) {
    std::fprintf(stderr, "xvm: %s", text::many_lines(end.text).c_str());
  } else {
    print(end.text);
  }
  return end.code;
}

}  // namespace xvm::agent
