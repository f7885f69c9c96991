// What an administrator can order of xvm: the words, and what carries each of them out.
#pragma once

#include "agent/cli/definition_command.hpp"
#include "agent/cli/host_service.hpp"
#include "agent/cli/take_over_checks.hpp"
#include "agent/control/options.hpp"
#include "agent/pacemaker/cluster_plan.hpp"
#include "agent/pacemaker/take_over_plan.hpp"
#include "model/text/command_line.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// --- switch over ---------------------------------------------------------------------------------

// `xvm switch`: moves a resource to a node that the administrator names, and tells the stop which
// this causes where it goes. Before Solaris Cluster 4.2 a stop is not told its target, and without
// one it shuts the guest down (facts: GDS, 7.2; 2008 design, section 5: "determine the target
// host"). Main thread; blocks until the cluster's own command is over.
//
//   SwitchEnd end = switch_over({.common = options, .target = "n2"});
//   if (!end.error.empty()) complain(end.error); else return end.exit_code;

struct SwitchOrder {
  Options common{};      // resource, group, configuration, folders
  std::string target{};  // a node of the resource's node list
  std::int64_t timeout_s = 1'800;
  std::string pacemaker_commands = "/usr/sbin";  // crm_resource, where there is no other cluster
  // Hears each second how far the copy is. Not set: nobody does.
  std::function<void(const std::string&)> tell{};
};

struct SwitchEnd {
  // Of clrg, when there is no error. Under Pacemaker 0: it is there; 3: it is, but was booted anew.
  int exit_code = 1;
  std::string output{};  // what it said
  std::string error{};   // one line: it is not there
};

// Under Pacemaker: asks it to prefer the target, waits until all is done, and takes the preference
// away again, whatever came of it: the guest stays there by its stickiness. Where that is too
// little the preference stays, and the output says how to end it. If this process is ended,
// the move goes on and `xvm attend` does the rest. Otherwise: writes the hint, runs `clrg switch
// -n TARGET GROUP`, takes the hint away. A hint that stays behind because this process was killed
// steers no later stop: it counts for the present claim only.
SwitchEnd switch_over(const SwitchOrder& order);

// --- orders --------------------------------------------------------------------------------------

// The words of xvm: its subcommands with their options, and what may come next on a command line,
// for the completion of shells. One description serves both, so that no script falls behind. Before
// any thread is made.
//
//   Orders orders;
//   CLI::App app("...", "xvm");
//   describe(app, orders);
//   app.parse(argc, argv);      // app.get_subcommands().front()->get_name() == "status"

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

// --- by hand -------------------------------------------------------------------------------------

// What an administrator lets the agent do on this node without the cluster manager: the janitor
// (`xvm reconcile`), putting a guest that was started or defined by hand under the cluster's care
// (`xvm adopt`), and shutting one down that the cluster leaves alone (`xvm shutdown`). The first
// two neither stop nor start a guest, and refuse while a method of the resource runs here. Main
// thread; may leave threads behind: end the process by _exit.
//
//   const HandEnd end = adopt(options);
//   std::fputs(end.text.c_str(), end.code == 1 ? stderr : stdout);

// Exit codes of xvm.
inline constexpr int all_is_well = 0;
inline constexpr int refused_or_failed = 1;
inline constexpr int somebody_should_look = 3;

struct HandEnd {
  int code = refused_or_failed;
  std::string text{};  // whole lines
};

HandEnd reconcile(const Options& options);
HandEnd adopt(const Options& options, std::int64_t patience_ms);

// Shuts the guest down on this node as a stop of Pacemaker does, where Pacemaker does not: it has
// stopped, or the guest is unmanaged or blocked.
HandEnd shut_down_here(const Options& options, std::int64_t timeout_ms,
                       const HostPrograms& programs);

// --- call off ------------------------------------------------------------------------------------

// `xvm switch --cancel`: ends the live copy of a guest that somebody is moving, from any node. The
// guest goes on where it runs, and the cluster manager is told so. Main thread; blocks until all is
// settled, or its bound is over.
//
//   SwitchEnd end = call_off({.common = options, .timeout_s = 300});

// Whoever runs the copy (a stop, or Pacemaker's migrate_to) finds it aborted, and settles. What
// keeps the cluster manager from shutting the guest down for it: Pacemaker leaves the resource
// alone until it has looked again, and for good where it would move the guest at once (a node in
// standby); the stop of the Resource Group Manager finds a hint that the guest is to stay.
SwitchEnd call_off(const SwitchOrder& order);

// --- record place --------------------------------------------------------------------------------

// `xvm records`: where the cluster keeps who has a guest, and moving that from a folder that all
// nodes share to the nodes themselves or back, while the guest runs on. Main thread.
//
//   const HandEnd end = move_records(options, "cluster", programs);
//
// Killed at any moment it leaves either place in charge: the parameter `admin` decides, and it
// changes after the new place has everything. Run again, it goes on.

// `to`: "cluster", or the folder.
HandEnd move_records(const Options& options, const std::string& to, const HostPrograms& programs);

// Removes the claim, unless it names a node where the guest may be active.
HandEnd reset_records(const Options& options);

// --- status watch --------------------------------------------------------------------------------

// `xvm status` again and again: on a terminal one picture that renews itself and fits its size, who
// needs somebody first; elsewhere a line for each change, with its time. Each look is a process of
// its own, so that what hangs on a dead node does not pile up here. The first three are pure;
// watch_status() returns when nobody reads any more, and ends the process when a signal asks for
// it.
//
//   for (const std::string& line : picture(blocks_of(text), rows, "12:00:01")) show(line);

// What status prints of one resource: its headline, and the indented lines below it.
using Block = std::vector<std::string>;
std::vector<Block> blocks_of(std::string_view status_text);

// At most `rows` lines. Where not all fit: the headlines, first of those with remarks.
std::vector<std::string> picture(std::vector<Block> blocks, std::size_t rows,
                                 std::string_view time);

// A line for each headline or remark that is new, or is gone.
std::vector<std::string> changes(const std::vector<Block>& before, const std::vector<Block>& now,
                                 std::string_view time);

// `look` returns what status prints; its thread is the caller's.
void watch_status(const std::function<std::string()>& look, double interval_s);

// --- take over -----------------------------------------------------------------------------------

// `xvm take-over --from VirtualDomain`: guests change their agent while they run. The cluster is in
// maintenance mode for that time, so Pacemaker does nothing but look; its own scheduler says
// beforehand that the end of it will touch no guest. What goes wrong on the way is given back.
// Killed at any moment, the guests run on, and the next call goes on from what stands in the
// cluster's configuration (agent/pacemaker/take_over_plan.hpp). Main thread; blocks for minutes.
//
//   LivePacemaker cluster;
//   return take_over({.wishes = {.admin = "/global/xvm"}}, cluster, print);

// What Pacemaker makes of a configuration.
struct Forecast {
  std::string trouble{};                       // why nobody can tell
  std::set<std::string> online{};              // nodes
  pacemaker::Places places{};                  // where it holds resources for active
  std::map<std::string, std::string> deeds{};  // what it would do, by resource or node
  std::set<std::string> standby{};             // of the online nodes
  std::set<std::string> offline{};
};

// The cluster, as far as a take-over needs it. Every call is bounded.
class TakeOverCluster {
 public:
  virtual ~TakeOverCluster() = default;

  // As it is now, status included; empty: no answer.
  virtual std::string configuration() = 0;
  virtual Forecast forecast(const std::string& configuration) = 0;
  // Puts `next` in the place of `present`; does nothing where somebody else changed that meanwhile.
  // Says why it was not done, or may not have been.
  virtual std::string commit(const std::string& present, const std::string& next) = 0;
  // Pacemaker forgets what it knows of these resources, and asks their agents on every node. Says
  // why it does not.
  virtual std::string look_again(const std::vector<std::string>& resources) = 0;
  // Waits until Pacemaker has nothing to do, some seconds at most. False: it still has.
  virtual bool rest() = 0;
  // Why no take-over can be made from this node; empty: it can. Changes nothing, like the next.
  virtual std::string fault_of_this_node(const std::string& admin) = 0;
  virtual GuestFindings look_for(const pacemaker::PlannedGuest& guest,
                                 const std::set<std::string>& nodes) = 0;
  // Makes the guest's directory in ADMIN; says why not.
  virtual std::string prepare(const pacemaker::PlannedGuest& guest) = 0;
  // Waits as long as the nodes go on claiming the guests that they run. Returns the others.
  virtual pacemaker::Places await_claims(const pacemaker::Places& guests) = 0;
  // Keeps the resources as they are for people, and says where.
  virtual std::string save(const std::string& configuration) = 0;
};

struct TakeOverOrder {
  pacemaker::TakeOverWishes wishes{};
  bool only_tells = false;                 // --dry-run
  std::function<bool()> is_interrupted{};  // somebody wants it to end
};

// Whole lines for people.
using TellPeople = std::function<void(const std::string&)>;

// Exit code of xvm: 0 all are taken over; 3 some stay with their agent, or are not claimed yet; 1
// nothing has changed, or the cluster waits in maintenance mode, and the last lines say why.
int take_over(const TakeOverOrder& order, TakeOverCluster& cluster, const TellPeople& tell);

// --- live pacemaker ------------------------------------------------------------------------------

// The Pacemaker of this node, through its own commands, as a take-over needs it.
// Main thread. From its making on, signals that would end
// this process wait: whoever changes a cluster must be able to give back.
//
//   LivePacemaker cluster({.state_folder = "/var/lib/ha-xvm"});
//   order.is_interrupted = [&] { return cluster.is_told_to_end(); };

class LivePacemaker final : public TakeOverCluster {
 public:
  struct Places {
    std::string commands = "/usr/sbin";
    std::string state_folder = "/var/lib/ha-xvm";  // for what save() keeps
  };
  explicit LivePacemaker(Places places);

  std::string configuration() override;
  Forecast forecast(const std::string& configuration) override;
  std::string commit(const std::string& present, const std::string& next) override;
  std::string look_again(const std::vector<std::string>& resources) override;
  bool rest() override;
  std::string fault_of_this_node(const std::string& admin) override;
  GuestFindings look_for(const pacemaker::PlannedGuest& guest,
                         const std::set<std::string>& nodes) override;
  std::string prepare(const pacemaker::PlannedGuest& guest) override;
  pacemaker::Places await_claims(const pacemaker::Places& guests) override;
  std::string save(const std::string& configuration) override;

  bool is_told_to_end() const;

 private:
  Places places_;
  std::string self_;
  std::map<std::string, std::string> silent_;  // hypervisors, by URI: why
};

// The answer of crm_simulate, XML. Pure.
Forecast read_forecast(std::string_view simulated);

}  // namespace xvm::agent
