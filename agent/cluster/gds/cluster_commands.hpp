// Asks the commands of the cluster framework (scha_*, pmfadm), bounded by one deadline for all
// questions together. A cluster that is busy with itself says so, and is asked again. Any number of
// threads; each call blocks until the deadline at most, plus the half second in which a killed
// command may take to go.
//
//   ClusterCommands cluster({.folder = "/usr/cluster/bin"}, /*bound_ms=*/8'000);
//   ClusterAnswer a = cluster.ask({"scha_resourcegroup_get", {"-O", "RG_STATE", "-G", "web-rg"}});
//   if (a.end == AnswerEnd::given) use(a.lines);
//
// The numbers of the exit codes are remembered, not documented, so they decide
// only about asking again, and the error's name on stderr does as well.
#pragma once

#include "agent/system/process/command_run.hpp"
#include "model/machine/runner.hpp"
#include "model/ports/cluster.hpp"
#include "model/ports/hypervisor.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// What the words of the scha_* commands mean (scha_cmds(1HA)). An answer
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

// Takes the resource out of the process monitor facility before the start function ends: the
// processes of a guest domain are not its children, and PMF would restart the start command (2008
// design, section 4). Blocks until the deadline of `cluster` at most.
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

}  // namespace xvm::agent
