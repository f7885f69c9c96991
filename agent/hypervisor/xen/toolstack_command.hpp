// Runs xl or xm: no shell, bounded time and output, killed by process group. What changes a domain
// carries a mark in its environment, so that any later process of this node finds it again, also
// when the agent that began it was killed (R14). Blocks up to the bound of the call; any number at
// a time.
//
//   ToolstackCommand tools(paths);
//   CommandRun run = tools.ask({"list", "-v"});
//   CommandRun end = tools.change(uuid, {"destroy", "7"});
#pragma once

#include "agent/hypervisor/xen/listed_domain.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/content_hash.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/text/foreign_text.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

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

}  // namespace xvm::agent
