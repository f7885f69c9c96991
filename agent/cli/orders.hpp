// The words of xvm: its subcommands with their options, and what may come next on a command line,
// for the completion of shells. One description serves both, so that no script falls behind. Before
// any thread is made.
//
//   Orders orders;
//   CLI::App app("...", "xvm");
//   describe(app, orders);
//   app.parse(argc, argv);      // app.get_subcommands().front()->get_name() == "status"
#pragma once

#include "agent/cli/definition_command.hpp"
#include "agent/cli/switch_over.hpp"
#include "agent/pacemaker/cluster_plan.hpp"
#include "model/text/command_line.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

struct Orders {
  std::vector<std::string> resources{};  // status and its like; empty: all
  SwitchOrder one{};  // every other subcommand: one resource, and switch's target
  double patience_s = 2;
  std::string output{};  // status --metrics: into this file
  double interval_s = 5;
  std::string method{};     // explain; empty: the last one that matters
  std::size_t calls = 1;    // trace
  std::string left_node{};  // plan
  std::string place{};      // records
  bool resets = false;      // records
  std::int64_t rounds = 0;  // attend; 0: until it is ended
  std::int64_t leave_s = 1'800;
  std::int64_t shutdown_s = 300;
  std::string syntax = "pcs";  // template
  std::string nodes{};
  std::string affinities{};
  pacemaker::PlanWishes wishes{};
  std::string from{};  // take-over: the agent that has the guests now
  std::string admin{};
  std::vector<std::string> without{};  // parameters that the administrator gives up
  DefinitionOrder definition{};
  std::vector<std::string> command{};  // change
  bool only_tells = false;             // take-over
  bool cancels = false;                // switch
  bool as_json = false;
  bool as_metrics = false;  // status
  bool watches = false;     // status again and again
  bool only_holds = false;  // leave
  bool with_host = false;   // shutdown: only when this host goes down
};

void describe(CLI::App& app, Orders& orders);

// What may follow `words` (without the program's name): subcommands, options, resources, nodes.
std::vector<std::string> completions(const std::vector<std::string>& words);

}  // namespace xvm::agent
