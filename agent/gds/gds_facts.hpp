// Open HA Cluster as the agent meets it: its commands, the facts that they tell, and the status
// that is shown there.
#pragma once

#include "agent/driver/driver.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/admin_folder.hpp"
#include "model/machine/context.hpp"
#include "model/ports/cluster.hpp"
#include "model/ports/hypervisor.hpp"
#include "model/records/claim_record.hpp"
#include "model/vocabulary/claim.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// --- cluster commands ----------------------------------------------------------------------------

// Asks the commands of the cluster framework (scha_*, pmfadm), bounded by one deadline for all
// questions together. A cluster that is busy with itself says so, and is asked again. Any number of
// threads; each call blocks until the deadline at most, plus the half second in which a killed
// command may take to go.
//
//   ClusterCommands cluster({.folder = "/usr/cluster/bin"}, /*bound_ms=*/8'000);
//   ClusterAnswer a = cluster.ask({"scha_resourcegroup_get", {"-O", "RG_STATE", "-G", "web-rg"}});
//   if (a.end == AnswerEnd::given) use(a.lines);
//
// The numbers of the exit codes are remembered, not documented (facts: GDS, 6.4), so they decide
// only about asking again, and the error's name on stderr does as well.

// What the words of the scha_* commands mean (scha_cmds(1HA); facts: GDS, 6.4 and 7.1). An answer
// that is not exactly of the documented form says nothing: nullopt, or `unreadable`.
//
//   rg_state_of({"PENDING_OFFLINE"}) == RgState::pending_offline
//   boolean_extension({"BOOLEAN", "FALSE"}) == false

using AnswerLines = std::vector<std::string>;

// The lines of a command's output, without line ends and trailing blanks.
AnswerLines lines_of(std::string_view output);

OnOffSwitch on_off_of(const AnswerLines& answer);      // ON_OFF_SWITCH
RgState rg_state_of(const AnswerLines& answer);        // RG_STATE: a known state, else `unreadable`
std::optional<bool> is_up(const AnswerLines& answer);  // NODESTATE_NODE: UP or DOWN

// RG_STATE_NODE of another node.
enum class Presence : std::uint8_t {
  unreadable,
  offline,     // OFFLINE, UNMANAGED: nothing of the group is there, says the engine
  online,      // ONLINE, ONLINE_FAULTED, ERROR_STOP_FAILED, PENDING_ONLINE_BLOCKED
  in_passage,  // PENDING_ONLINE, PENDING_OFFLINE: a method may be running there now
};
Presence presence_of(const AnswerLines& answer);

// STATUS: its name, then its message. DEGRADED and FAULTED are not ok (R10), nor is an answer that
// cannot be read; OK, UNKNOWN and OFFLINE are: RGM shows the last two before the first probe.
bool status_is_ok(const AnswerLines& answer);

// EXTENSION of type BOOLEAN: its type, then its value.
std::optional<bool> boolean_extension(const AnswerLines& answer);

// TARGET_NODES, ALL_NODENAMES: one name per line.
std::vector<std::string> names_of(const AnswerLines& answer);

struct ClusterCommandSettings {
  std::string folder = "/usr/cluster/bin";
  int seqid_code = 7;   // SCHA_ERR_SEQID: the configuration changed meanwhile; again after 1 s
  int reconf_code = 5;  // SCHA_ERR_RECONF: the cluster reconfigures itself; again, ever later
  int state_code = 9;   // SCHA_ERR_STATE: the group is busy; as RECONF
};

struct ClusterQuestion {
  std::string program;  // a name in the folder
  std::vector<std::string> words;
};

enum class AnswerEnd : std::uint8_t {
  given,    // exit 0
  refused,  // another exit status that asking again would not change: no such tag, node ...
  none,     // no answer in time, killed, not started, or busy until the deadline
};

struct ClusterAnswer {
  AnswerEnd end = AnswerEnd::none;
  bool started = false;  // false: the command was never run, so nothing was done
  AnswerLines lines;
  std::string note;  // one line; empty when given
};

class ClusterCommands {
 public:
  ClusterCommands(ClusterCommandSettings settings, std::uint32_t bound_ms);

  ClusterAnswer ask(const ClusterQuestion& question) const;

  // The answers in the order of the questions, which must not depend on each other: they are asked
  // side by side, a few at a time, so that one that hangs does not use up the time of the others.
  std::vector<ClusterAnswer> ask_all(const std::vector<ClusterQuestion>& questions) const;

 private:
  std::int64_t left_ms() const;
  // How long to wait before asking again; 0: it would not help.
  std::int64_t pause_ms(const CommandRun& run, int times_asked) const;

  ClusterCommandSettings settings_;
  std::vector<std::string> environment_;
  std::chrono::steady_clock::time_point deadline_;
};

// Whether this node has a cluster framework at all. A folder that cannot be looked at counts as
// there: what cannot be asked must not look like "no cluster".
bool cluster_commands_present(const std::string& folder);

// --- gds facts -----------------------------------------------------------------------------------

// The facts of one resource as RGM tells them, through the scha_* commands (facts: GDS, 6.4 and
// 7.2). Called on worker threads; each call blocks for bound_ms at most, plus half a second when a
// command had to be killed.
//
//   GdsFacts facts(gds_subject(resource), {.hinted_target = ..., .last_plugin_ok = ...});
//   Facts f = facts.read();   stop_intent(Engine::gds, f, self);
//
// Unreadable never migrates. Of what the commands do not tell clearly:
//   ON_OFF_SWITCH, RG_STATE   that fact alone is `unreadable`
//   TARGET_NODES              `unavailable` where the command refuses (before 4.2 there is no such
//                             tag): the hint of `xvm switch` counts, if there is one. No answer is
//                             `unavailable` too, but asks no hint. A target outside of the node
//                             list is `one` with NodeId::none.
//   STATUS                    not ok
//   NODESTATE_NODE            of any node: the facts are not readable, all nodes count as members
//   RG_STATE_NODE             of a member: it counts as online, and as a node where a method runs
// The engine says "online" of every state but OFFLINE and UNMANAGED (R3): PENDING_OFFLINE has a
// stop running, and ERROR_STOP_FAILED waits for an administrator because that stop did not prove
// anything. A giveover cannot be told from a switch here (TARGET_NODES is filled for both); that it
// does not migrate is the work of the status and of the last plugin probe (R10).

// The names of the node list and those of the cluster, which may be written with domain here and
// without there.
//
//   same_node("node1.example.org", "NODE1") == true
//   node_called("n2", {"n1", "n2.example.org"}) == NodeId{1}

// Equal but for case, or one is the first label of the other. Two names with different domains are
// two nodes.
bool same_node(std::string_view a, std::string_view b);

// NodeId::none: no name of the list fits, or several do.
NodeId node_called(std::string_view name, const std::vector<std::string>& nodes);

// What the cluster calls that node; empty: it has no such node, or several.
std::string name_in_cluster(std::string_view node, const std::vector<std::string>& cluster);

// How long the cluster lets a method run: the resource's Start_timeout or Stop_timeout and, for a
// stop, its type (facts: GDS, 5.2 and 6.4). Under SUNW.gds a stop command is killed after 80 % of
// Stop_timeout; under ORCL.gds all of it is the command's. Any thread; ask_timeout blocks as
// ClusterCommands do.
//
//   TimeoutAnswer a = ask_timeout(cluster, {.resource = "web-rs", .group = "web-rg",
//                                           .tag = "STOP_TIMEOUT", .type = true});
//   a.timeout_s == 600; stop_has_all(a.type) == false;   // "SUNW.gds:6"
struct TimeoutQuestion {
  std::string resource;
  std::string group;
  std::string tag = {};  // STOP_TIMEOUT, START_TIMEOUT; empty: not asked
  bool type = false;     // whether the type is asked
};

struct TimeoutAnswer {
  std::optional<std::int64_t> timeout_s;  // above 0
  std::string type;  // with its version, as the cluster has it; empty: not told
  std::string note;  // one line: what was asked and not told
};

// One command for each thing that is asked, side by side.
TimeoutAnswer ask_timeout(const ClusterCommands& cluster, const TimeoutQuestion& question);

// Types made from ORCL.gds leave a stop command all of Stop_timeout. Every other one counts as
// SUNW.gds: a budget that is too long ends in a kill in the middle of the shutdown.
bool stop_has_all(std::string_view type);

// The target that `xvm switch` left for the stop it causes, read from ADMIN, for clusters that have
// no TARGET_NODES (before Solaris Cluster 4.2). Any thread; blocks for as long as the
// administrative file system does, so the caller bounds it.
//
//   SwitchTarget hint = hinted_target(AdminFolder(admin, "web-rs"), names, "web-rs");
//   if (hint.target) ...; else if (!hint.note.empty()) log(hint.note);
struct SwitchTarget {
  std::optional<NodeId> target;
  std::string note;  // why a hint that is there does not count; empty when there is none
};

// A hint counts only for this resource and for the newest claim, which must be readable.
SwitchTarget hinted_target(const AdminFolder& admin, const records::NodeNames& names,
                           const std::string& resource);

// A hint that names the node which the guest is leaving calls that move off. It was written while
// the claim was moving, and settling links two more at most.
bool is_called_off(const AdminFolder& admin, const records::NodeNames& names,
                   const std::string& resource, NodeId self);

// Which resource: copied, since a worker may outlive the method.
struct GdsSubject {
  std::string resource;
  std::string group;
  std::vector<std::string> nodes;  // the node list; a NodeId is a position in it
  NodeId self = NodeId::none;
  NodeSet retired{};  // of `nodes`; the cluster need not have them any more
};

inline GdsSubject gds_subject(const Resource& resource) {
  return {resource.name, resource.group, resource.nodes, resource.self, resource.retired};
}

// What the commands cannot tell. Each may be empty; each must be bounded by whoever gives it.
struct GdsSources {
  // The target of a hint of `xvm switch` that is for the newest claim.
  std::function<std::optional<NodeId>()> hinted_target = {};
  std::function<bool()> last_plugin_ok = {};
  std::function<void(const std::string&)> note = {};  // a line for the log: what was not readable
  std::function<bool()> host_goes_down = {};
  std::function<bool()> called_off = {};  // by `xvm switch --cancel`
};

class GdsFacts final : public ClusterFacts {
 public:
  GdsFacts(GdsSubject subject, GdsSources sources, ClusterCommandSettings settings = {},
           std::uint32_t bound_ms = 8'000);

  Facts read() override;
  CallOutcome silence_process_monitor() override;
  // Failover_mode HARD resets the node of a stop that fails.
  ElsewhereTold ask_to_stay() override;

 private:
  void read_group(const std::vector<ClusterAnswer>& answers, Facts& facts) const;
  void read_targets(const ClusterAnswer& answer, Facts& facts) const;
  void read_nodes(const ClusterCommands& cluster, const std::vector<std::string>& in_cluster,
                  Facts& facts) const;
  void judge_node(NodeId node, const ClusterAnswer& up, const ClusterAnswer& state,
                  Facts& facts) const;
  void note(const std::string& what, const ClusterAnswer& answer) const;

  GdsSubject subject_;
  GdsSources sources_;
  ClusterCommandSettings settings_;
  std::uint32_t bound_ms_;
};

// --- resource status -----------------------------------------------------------------------------

// What an administrator reads beside the resource (clrs status): how the last probe ended, as
// status and message. It is shown only: no method's result depends on whether it could be set.
// report_status is a pure function; show_status blocks until the deadline of `cluster` at most.
//
//   StatusReport r = report_status(finish);   // {DEGRADED, "the domain is paused"}
//   if (std::string trouble = show_status(cluster, subject, r); !trouble.empty()) log(trouble);

// Takes the resource out of the process monitor facility before the start function ends: the
// processes of a guest domain are not its children, and PMF would restart the start command (2008
// design, section 4; facts: GDS, 5.1 and 6.2). Blocks until the deadline of `cluster` at most.
//
//   ProcessMonitorEnd end = silence_pmf(cluster, "web-rs", "web-rg");   // pmfadm -s
//   web-rg,web-rs,0.svc end.outcome == CallOutcome::ok
struct ProcessMonitorEnd {
  CallOutcome outcome = CallOutcome::unknown;
  std::string note;  // one line; empty when ok
};

// Ok without doing anything where PMF_managed=FALSE (ORCL.gds) or where the tag is not under PMF.
// Never sends a signal to what runs under the tag: that is ourselves.
ProcessMonitorEnd silence_pmf(const ClusterCommands& cluster, const std::string& resource,
                              const std::string& group);

enum class ResourceStatus : std::uint8_t { ok, degraded, faulted };

struct StatusReport {
  ResourceStatus status = ResourceStatus::ok;
  std::string message;  // one line
  friend bool operator==(const StatusReport&, const StatusReport&) = default;
};

// OK: healthy. DEGRADED: healthy but somebody should look, or a plugin that failed in part (below
// 100). FAULTED: GDS will restart the domain or move the group. `because`: what others said to it.
StatusReport report_status(const Finish& finish, std::string_view because = {});

// scha_resource_setstatus, where the cluster shows something else. Where the resource is offline it
// stays as it is: nobody would ever correct what a call by hand left there.
// Returns a line for the log when it could not be done, else nothing.
std::string show_status(const ClusterCommands& cluster, const GdsSubject& subject,
                        const StatusReport& report);

}  // namespace xvm::agent

namespace xvm {
template <>
struct EnumText<agent::ResourceStatus> {
  static constexpr std::array text{"OK"sv, "DEGRADED"sv, "FAULTED"sv};
};
}  // namespace xvm
