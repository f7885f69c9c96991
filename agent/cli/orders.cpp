#include "agent/cli/orders.hpp"

#include "agent/cli/by_hand.hpp"
#include "agent/cli/cluster_sight.hpp"
#include "agent/cli/situation_text.hpp"
#include "agent/config/config_file.hpp"
#include "model/text/command_line.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

constexpr std::int64_t day_s = 86'400;
const std::vector<std::string> methods{"start",     "stop",      "probe",
                                       "reconcile", "hand-over", "take-over"};
const std::vector<std::string> syntaxes{"xml", "pcs", "crmsh"};
const std::vector<std::string> agents{"VirtualDomain"};

void add_places(CLI::App& command, Options& o) {
  command.add_option("--config", o.config, "configuration file [found by the resource's name]");
  command.add_option("--state-folder", o.state_folder, "node-local state")->capture_default_str();
  command.add_option("--node", o.node,
                     "name of this node in the node list [as its methods had it]");
  command
      .add_option("--cluster-commands", o.cluster_commands,
                  "folder of the commands of Open HA Cluster")
      ->capture_default_str();
}

void add_patience(CLI::App& command, Orders& orders) {
  command.add_option("--patience", orders.patience_s, "seconds to wait for all answers together")
      ->check(CLI::Range(0.1, 600.0))
      ->capture_default_str();
}

void add_json(CLI::App& command, Orders& orders) {
  command.add_flag("--json", orders.as_json, "for programs");
}

CLI::App* add_command(CLI::App& app, Orders& orders, const char* name, const char* purpose) {
  CLI::App* command = app.add_subcommand(name, purpose);
  command->add_option("-R,--resource,RESOURCE", orders.one.common.resource, "name of the resource")
      ->required();
  add_places(*command, orders.one.common);
  return command;
}

void add_status(CLI::App& app, Orders& orders) {
  CLI::App* status = app.add_subcommand(
      "status", "Where the guests run, who claims them, what is wrong: all nodes, all resources");
  status->add_option("-R,--resource,RESOURCE", orders.resources, "only these resources");
  add_patience(*status, orders);
  add_json(*status, orders);
  CLI::Option* metrics =
      status->add_flag("--metrics", orders.as_metrics, "for Prometheus")->excludes("--json");
  status->add_option("--output", orders.output, "file that the metrics replace as a whole")
      ->needs(metrics);
  CLI::Option* watch = status->add_flag("--watch", orders.watches, "again and again, until ended")
                           ->excludes("--json")
                           ->excludes(metrics);
  status->add_option("--interval", orders.interval_s, "seconds between two looks of --watch")
      ->check(CLI::Range(0.2, 3'600.0))
      ->needs(watch)
      ->capture_default_str();
  add_places(*status, orders.one.common);
}

void add_switch(CLI::App& app, Orders& orders) {
  CLI::App* command = add_command(app, orders, "switch", "Moves the resource to another node");
  command->add_option("-G,--group", orders.one.common.group,
                      "name of its resource group [as configured]");
  CLI::Option* to = command->add_option("--to", orders.one.target, "node that shall run the guest");
  command
      ->add_flag("--cancel", orders.cancels,
                 "call the move off that runs now, whoever began it: the guest stays")
      ->excludes(to);
  command->add_option("--timeout", orders.one.timeout_s, "seconds for the cluster's command")
      ->check(CLI::Range(std::int64_t{1}, day_s))
      ->capture_default_str();
}

void add_plan(CLI::App& app, Orders& orders) {
  CLI::App* command = app.add_subcommand(
      "plan", "What becomes of the guests when a node is emptied or rebooted; changes nothing");
  command->add_option("--leave", orders.left_node, "the node")->required();
  add_patience(*command, orders);
  add_json(*command, orders);
  add_places(*command, orders.one.common);
}

void add_template(CLI::App& app, Orders& orders) {
  pacemaker::PlanWishes& w = orders.wishes;
  CLI::App* command =
      app.add_subcommand("template", "Prints a configuration of Pacemaker for one guest");
  command->add_option("--syntax", orders.syntax, "xml, pcs or crmsh")
      ->check(CLI::IsMember(syntaxes))
      ->capture_default_str();
  command->add_option("-R,--resource,RESOURCE", w.resource, "name of the resource")
      ->capture_default_str();
  command->add_option("--domain", w.domain, "the guest domain [as the resource]");
  command->add_option("--admin", w.admin,
                      "folder that all nodes share [none: the cluster keeps who has the guest]");
  command->add_option("--peer-uri", w.peer_uri, "how nodes reach each other")
      ->capture_default_str();
  command->add_option("--nodes", orders.nodes,
                      "nodes of the cluster, with commas [all; without a cluster node1,node2]");
  command->add_option("--affinities", orders.affinities,
                      "other resources: +near, -apart; doubled: always");
  command->add_flag("--stay-after-failed-move", w.stays_after_failed_move,
                    "a guest whose migration failed runs on where it is, and waits for somebody");
  command->add_option("--fence-agent", w.fence_agent, "agent that fences the nodes")
      ->capture_default_str();
}

void add_take_over(CLI::App& app, Orders& orders) {
  CLI::App* command = app.add_subcommand(
      "take-over", "Guests that run change from another agent of Pacemaker to this one");
  command->add_option("--from", orders.from, "their agent now: VirtualDomain")
      ->required()
      ->check(CLI::IsMember(agents));
  command->add_option("-R,--resource,RESOURCE", orders.resources,
                      "only these resources and groups [all]");
  command->add_option("--admin", orders.admin, "folder that all nodes share [none]");
  command
      ->add_option("--without", orders.without,
                   "parameters that may be lost, with commas; the refusal names them")
      ->delimiter(',');
  command->add_flag("--dry-run", orders.only_tells,
                    "say what would be changed, and change nothing");
  command->add_option("--state-folder", orders.one.common.state_folder, "node-local state")
      ->capture_default_str();
}

void add_definition(CLI::App& app, Orders& orders) {
  DefinitionOrder& d = orders.definition;
  CLI::App* command = add_command(app, orders, "definition",
                                  "Prints the guest's current definition, or replaces it");
  const std::vector<CLI::Option*> choices{
      command->add_option("--use", d.file, "file with the definition to use from now on"),
      command->add_option("--use-image", d.images, "after a refused start: boot from this image")
          ->allow_extra_args(false),
      command->add_flag("--use-stored", d.uses_stored,
                        "after a refused start: boot the stored definition as it is"),
      command->add_flag("--show-edit", d.shows_edit, "print the edit that does not apply"),
      command->add_flag("--use-edit", d.uses_edit, "apply that edit"),
      command->add_flag("--discard-edit", d.discards_edit, "stop reporting that edit")};
  for (std::size_t i = 0; i < choices.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) choices[i]->excludes(choices[j]);
  }
  command->add_flag("--force", d.forces, "even if a disk is missing, or older than the guest's");
  CLI::App* change =
      add_command(app, orders, "change",
                  "Runs a command that changes the guest's disks, safely against a node failure");
  change->add_option("COMMAND", orders.command, "after --: the command and its arguments")
      ->required();
}

using Names = std::vector<std::string>;

Names subcommands_of(const CLI::App& app) {
  Names names;
  for (const CLI::App* command : app.all_subcommands()) {
    names.push_back(command->get_name());
  }
  return names;
}

Names nodes_of(const Names& words) {
  for (const std::string& word : words) {
    Options o;
    o.resource = word;
    if (word.empty() || word[0] == '-' || !complete(o).empty()) continue;
    const ParseResult file = load(o.config);
    if (file.ok() && !file.config.nodelist.empty()) return file.config.nodelist;
  }
  return {};
}

void add_timeout(CLI::App& command, std::int64_t& seconds) {
  command.add_option("--timeout", seconds, "seconds for all of it")
      ->check(CLI::Range(std::int64_t{1}, day_s))
      ->capture_default_str();
}

// What the services of the package call (agent/package/systemd), and people where there is no
// systemd.
void add_host(CLI::App& app, Orders& orders) {
  CLI::App* attend = app.add_subcommand(
      "attend", "While Pacemaker runs: sweeps up, and lets it try again what could not be started");
  attend->add_option("--rounds", orders.rounds, "how often to look [until it is ended]")
      ->check(CLI::Range(std::int64_t{1}, std::int64_t{1'000'000}));
  CLI::App* leave = app.add_subcommand(
      "leave", "While Pacemaker stops: sees to it that no blocked guest holds it up");
  leave->add_flag("--holds", orders.only_holds,
                  "instead, before it stops: releases the guests that the agent holds here");
  add_timeout(*leave, orders.leave_s);
  CLI::App* shutdown = app.add_subcommand(
      "shutdown",
      "Shuts down guests on this node that the cluster leaves alone; without a name all");
  shutdown->add_option("-R,--resource,RESOURCE", orders.resources, "only these resources");
  shutdown->add_flag("--with-host", orders.with_host, "only when this host goes down");
  add_timeout(*shutdown, orders.shutdown_s);
  for (CLI::App* command : {attend, leave, shutdown}) add_places(*command, orders.one.common);
  app.add_subcommand("watch", "Saves definitions as they change; the agent starts it")
      ->add_option("--state-folder", orders.one.common.state_folder, "node-local state")
      ->capture_default_str();
}

}  // namespace

void describe(CLI::App& app, Orders& orders) {
  app.require_subcommand(1);
  add_status(app, orders);
  CLI::App* explain =
      add_command(app, orders, "explain", "Why the last method did what it did, on any node");
  explain->add_option("--method", orders.method, "the last one of this method")
      ->check(CLI::IsMember(methods));
  add_patience(*explain, orders);
  add_json(*explain, orders);
  add_command(app, orders, "reconcile", "Cleans up on this node; never starts or stops a guest");
  CLI::App* adopt = add_command(app, orders, "adopt",
                                "Claims a guest that was started or defined by hand on this "
                                "node, and saves its definition");
  add_patience(*adopt, orders);
  add_definition(app, orders);
  add_switch(app, orders);
  CLI::App* records = add_command(app, orders, "records",
                                  "Moves what the cluster knows of the guest to another place, "
                                  "while it runs");
  records->add_option("--in", orders.place, "cluster, or a folder that all nodes share");
  records->add_flag("--reset", orders.resets, "remove the claim of a guest that was deleted");
  add_patience(*add_command(app, orders, "forget",
                            "Removes the stored definitions and records of a deleted resource"),
               orders);
  add_plan(app, orders);
  CLI::App* trace =
      add_command(app, orders, "trace", "What the agent recorded on this node while debug was on");
  trace->add_option("--calls", orders.calls, "how many of the last method calls")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  add_json(*trace, orders);
  add_template(app, orders);
  add_take_over(app, orders);
  add_host(app, orders);
}

Names completions(const Names& words) {
  CLI::App app("", "xvm");
  Orders orders;
  describe(app, orders);
  Names commands = subcommands_of(app);
  const auto chosen =
      std::find_first_of(words.begin(), words.end(), commands.begin(), commands.end());
  if (chosen == words.end()) return commands;
  const std::string& before = words.back();
  if (before == "--to") return nodes_of(words);
  if (before == "--method") return methods;
  if (before == "--syntax") return syntaxes;
  if (before == "--from") return agents;
  Names names;
  const Names without{"template", "take-over", "attend", "leave", "plan", "watch"};
  const bool takes_any = std::find(without.begin(), without.end(), *chosen) == without.end();
  if (takes_any) names = known_resources(Options().state_folder);
  if (before == "-R" || before == "--resource") return names;
  for (const std::string& name : app.get_subcommand(*chosen)->long_names()) {
    names.push_back("--" + name);
  }
  return names;
}

}  // namespace xvm::agent
