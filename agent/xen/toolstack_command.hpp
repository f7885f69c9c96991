// Xen's commands xl and xm: how they are called, and what their output means.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/atomic_file.hpp"
#include "model/text/foreign_text.hpp"
#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/observation.hpp"

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// --- listed domain -------------------------------------------------------------------------------

// What xl and xm say of the domains of a node, read from "xl list -v" and from "xm list -l"
// (S-expressions), and what a state column means. Strict: a listing of which one line is not
// understood is no listing, because the domain that is looked for could be that line.
//
//   Listing all = read_xl_list(run.output);
//   if (const ListedDomain* d = all.find(uuid)) Observation seen = observation_of(*d);
//
//   state column  means                                  (r b p s c d, in xl the fifth is a
//   reason:)
//   ------        no flag set: it waits for a processor  -, r reboot, s suspend, c crash, w
//   watchdog,
//   ---sc-        crashed and kept                       S soft reset, ? unknown
//   ---ss-        suspended: the source of a copy or a save that is under way, or was cut short

// The S-expressions that xm prints: "(domain (domid 3) (name web) (uuid ...))".
//
//   SReading r = read_s_expressions("(a (b c))");
//   r.items[0].value_of("b") == "c"
struct SExpression {
  std::string atom;  // a word or a quoted text; empty for a list
  bool is_list = false;
  std::vector<SExpression> items;  // of a list

  // The second item of the list in this list that begins with `key`; empty when there is none.
  std::string value_of(std::string_view key) const;
  bool begins_with(std::string_view word) const {
    return is_list && !items.empty() && items.front().atom == word;
  }
};

// Or one line: what was not understood.
using SReading = Checked<std::vector<SExpression>, std::string>;

SReading read_s_expressions(std::string_view text);

struct ListedDomain {
  std::uint32_t id = 0;  // another one after every boot; 0: Domain-0
  std::string name;      // as listed: during a migration "web--incoming", "web--migratedaway"
  std::string uuid;      // lower case with dashes
  std::string state;     // six letters
  std::uint64_t memory_mib = 0;
  std::string processor_time;  // seconds, as printed; grows when the domain executes

  bool is_domain0() const { return id == 0; }
  bool has(char flag) const { return state.find(flag) != std::string::npos; }
  // Stopped by Xen's suspend: what it takes to run on is more than an unpause.
  bool is_suspended() const { return state.size() == 6 && state[3] == 's' && state[4] == 's'; }
  // One half of a migration, by the names that xl gives to the two while it lasts.
  bool is_half() const;
  std::string plain_name() const;  // without those endings
};

struct Listing {
  std::vector<ListedDomain> domains;
  std::string error;  // one line; empty when every line was understood

  const ListedDomain* find(std::string_view uuid) const;
};

Listing read_xl_list(std::string_view text);
Listing read_xm_list(std::string_view text);

// 36 letters: hex digits in lower case, and dashes where they belong.
bool is_uuid_text(std::string_view text);

// `defined` and the reason of an inactive one are not the listing's to tell. Unknown: the letters
// make no sense.
Observation observation_of(const ListedDomain& domain);

// --- toolstack command ---------------------------------------------------------------------------

// Runs xl or xm: no shell, bounded time and output, killed by process group. What changes a domain
// carries a mark in its environment, so that any later process of this node finds it again, also
// when the agent that began it was killed (R14). Blocks up to the bound of the call; any number at
// a time.
//
//   ToolstackCommand tools(paths);
//   CommandRun run = tools.ask({"list", "-v"});
//   CommandRun end = tools.change(uuid, {"destroy", "7"});

// URIs of the command-line toolstack. Its own node: xl:///, xm:///. A peer, reached by ssh:
// xl+ssh://root@node2/. A query may follow: command, definitions, logs (on the node that is meant),
// ssh, keyfile, program (on the node that calls, but program). What comes out may stand in a
// command line of a remote shell: every word is made of letters that no shell treats specially.
//
//   AddressReading r = read_toolstack_uri("xl+ssh://root@node2:2222/?keyfile=/root/.ssh/ha");
//   r && r->is_remote() && r->host == "root@node2"
enum class Tool : std::uint8_t { xl, xm };

// Of the node whose toolstack is meant.
struct ToolstackPaths {
  Tool tool = Tool::xl;
  std::string command{};  // xl or xm; empty: looked for in the usual folders
  std::string definitions = "/var/lib/ha-xvm/toolstack";
  std::string logs = "/var/log/xen";  // xl-NAME.log
};

struct ToolstackAddress {
  ToolstackPaths paths{};
  std::string host{};  // "root@node2", or empty: this node
  std::string port{};  // of sshd; empty: ssh's own choice
  std::string ssh = "/usr/bin/ssh";
  std::string keyfile{};
  std::string program = "/opt/SUNWscxvm/bin/xvm_toolstack";  // on the peer

  bool is_remote() const { return !host.empty(); }
};

// Or one line: what is wrong with the URI.
using AddressReading = Checked<ToolstackAddress, std::string>;

// Whether the URI speaks of xl or xm at all.
bool is_toolstack_uri(std::string_view uri);

AddressReading read_toolstack_uri(std::string_view uri);

// 1..200 letters that mean nothing to a shell, and no '-' at the begin: [A-Za-z0-9_.+:@%/-].
bool is_plain_word(std::string_view word);

// The words after the program that reach `address`: options of ssh and the host. Batch mode: nobody
// can answer a question. A silent connection ends after 15 s.
std::string ssh_command_line(const ToolstackAddress& address);

// A text as the standard input of a command: a file in memory, so that nobody has to write into a
// pipe while he waits for the command.
//
//   Descriptor input = input_of(text);
//   run_command({.program = p, .input = input.get()});

// Invalid when the system has no room for it. Above 2, as command_run.hpp wants it.
Descriptor input_of(std::string_view text);

// The commands that work on a domain now, whoever began them, found by the mark in their
// environment. Nothing is remembered, so nothing can be forgotten: an agent that was killed leaves
// its "xl migrate" behind, and the next one finds it.
//
//   MarkedProcesses now = find_marked("XVM_TOOLSTACK_JOB=/var/lib/ha-xvm/toolstack/UUID");
//   if (!now.known || !now.processes.empty()) return busy();
struct MarkedProcess {
  pid_t pid = 0;
  pid_t group = 0;
  std::string program;  // last part of its first word, as "ssh"
  std::string verb;     // its second word, as "migrate"
};

struct MarkedProcesses {
  bool known = false;  // false: /proc does not tell
  std::vector<MarkedProcess> processes;
};

// Daemons inherit the mark as well, but leave the session: who leads one is none of them.
MarkedProcesses find_marked(const std::string& mark);

// How to stop a copy. xl itself takes the guest back as soon as its connection breaks ("Migration
// failed, resuming at sender"); killed in the wrong moment it would leave the guest suspended, and
// no xl of Debian 12 can resume such a one. So the connection is ended, and xl only if it is still
// there `patience_ms` later. True: nothing marked is left.
bool end_copy(const std::string& mark, int patience_ms);

struct ToolstackBounds {
  std::uint32_t question_ms = 8'000;  // the driver waits 10 s for an answer
  std::uint32_t act_ms = 27'000;      // and 30 s for an act
  // A create that is killed half-way leaves half a guest, and creates wait for each other: the
  // driver gives up sooner, and finds it at work (R14).
  std::uint32_t create_ms = 120'000;
};

struct ChangeOrder {
  std::string uuid;
  std::vector<std::string> words;
  std::uint32_t timeout_ms = 0;  // 0: an act's
  bool leaves_daemon = false;    // xl leaves a process for each guest that it begins
  std::function<void(std::string_view)> watch_errors = {};
};

class ToolstackCommand {
 public:
  explicit ToolstackCommand(ToolstackPaths paths, ToolstackBounds bounds = {});

  CommandRun ask(std::vector<std::string> words) const;
  CommandRun change(ChangeOrder order) const;
  // The same for another program, such as ssh. `input`: as CommandOrder's.
  CommandRun change_by(const std::string& program, ChangeOrder order, int input = -1) const;

  // Every domain of the node.
  Listing list() const;

  const ToolstackPaths& paths() const { return paths_; }
  const ToolstackBounds& bounds() const { return bounds_; }
  // "XVM_TOOLSTACK_JOB=/var/lib/ha-xvm/toolstack/UUID"
  std::string mark_of(const std::string& uuid) const;

 private:
  ToolstackPaths paths_;
  ToolstackBounds bounds_;
  std::string program_;  // absolute; empty: there is none on this node
};

// Where xl or xm is on this node; empty: nowhere. `root`: put before the folders, for tests.
std::string find_tool(Tool tool, const std::string& root = "");

// --- tool output ---------------------------------------------------------------------------------

// Why a guest of xl has gone. Xen forgets a domain with its last page; only the log of the process
// that xl leaves behind for each guest, xl-NAME.log, says how it ended.
//
//   off_reason_in("Domain 3 has shut down, reason code 0 0x0\n...") == OffReason::shutdown

// How far a running "xl migrate" is, from what it prints: "xc: Frames iteration 1 of 5: 2048/24576
// 8%" and the like. Counts are pages of 4 KiB. Feed() and now() from any threads.
//
//   CopyProgress progress;
//   order.watch_errors = [&](std::string_view bytes) { progress.feed(bytes); };
class CopyProgress {
 public:
  void begin();  // of a copy: nothing is known of it yet
  void end();
  // Bytes as they come; a line may come in pieces. Lines end with '\n' or '\r'.
  void feed(std::string_view bytes);
  MigrationProgress now() const;

 private:
  void take_line(std::string_view line);

  mutable std::mutex mutex_;
  std::string begun_;  // of a line
  MigrationProgress progress_;
};

// What "xl info" and "xm info" tell of a node that matters to a migration: the version of Xen and
// the memory that is surely not there.
//
//   HostFacts f = read_info("xen_major : 4\nxen_minor : 17\nxen_extra : .4-pre\nfree_memory :
//   900\n"); f.xen_version == 4'017'004
struct HostFacts {
  std::uint64_t xen_version = 0;  // major * 1'000'000 + minor * 1'000 + release; 0: not told
  std::uint64_t free_mib = 0;
  // Domain-0 has a fixed amount (dom0_mem=): what is not free now cannot be had. Otherwise the
  // toolstack takes memory away from Domain-0 when a guest needs it.
  bool memory_is_fixed = false;
};

HostFacts read_info(std::string_view text);

// Of the newest event in the log. None: it tells no end (a reboot, a suspend, a guest that was
// begun since and whose end nobody saw).
OffReason off_reason_in(std::string_view log);

// The last 64 KiB of FOLDER/xl-NAME.log, or of xl-NAME--incoming.log, where a guest's story is that
// came by migration: the one that was written later. None when neither can be read.
OffReason read_off_reason(const std::string& folder, const std::string& name);

}  // namespace xvm::agent
