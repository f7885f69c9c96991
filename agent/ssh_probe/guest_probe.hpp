// ppkssh: what it is asked, how it asks a guest over ssh, and what the answer means.
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// --- probe order ---------------------------------------------------------------------------------

// One probe of one guest: where it is, who logs in with which key, what is asked, and what each
// outcome weighs. fault_of() reads files, so it blocks as their file system does.
//
//   ProbeOrder order{.host = "web1", .check = {CheckKind::target, "multi-user.target"}};
//   if (const std::string wrong = fault_of(order); !wrong.empty()) complain(wrong);

// What ppkssh asks a guest (2008 design, section 6: a Linux runlevel or a Solaris SMF service;
// systemd since): which names are allowed, and the commands that the guest runs for them.
//
//   GuestCheck check{CheckKind::target, "multi-user.target"};
//   fault_of(check).empty(); remote_commands(check) == {"systemctl is-active multi-user.target"}
//
// The guest's login shell reads the command, and nobody knows which shell that is. So a name may
// hold only bytes that no shell expands, and it cannot look like an option.
enum class CheckKind : std::uint8_t { runlevel, target, unit, smf };

struct GuestCheck {
  CheckKind kind = CheckKind::target;
  std::string name;
};

// One line: what is wrong with the name and what is allowed. Empty: nothing.
std::string fault_of(const GuestCheck& check);

// Tried in this order until one gives an answer that can be read: not every Linux has all of them.
std::vector<std::string> remote_commands(const GuestCheck& check);

// What GDS is told. It adds up what comes within Retry_interval, and a sum of 100 restarts the
// guest (facts: GDS, 5.4).
struct Weights {
  int down = 100;        // 1..100: the service is not up, the guest says so itself
  int unreachable = 50;  // 0..100: no answer. One lost packet restarts nothing, two silences do
  // 0..100: the probe cannot find out, for a reason that is none of the guest's. It shows as
  // DEGRADED, and a whole hour of it (Retry_interval is 3600 s at most) adds up to 60, not to 100.
  int set_up = 1;
};

struct ProbeOrder {
  std::string host;
  std::string user = "root";
  std::uint16_t port = 22;
  std::string key = {};          // absolute path; empty: what ssh takes by itself (~/.ssh/id_*)
  std::string known_hosts = {};  // absolute path; empty: what ssh takes by itself
  std::int64_t timeout_s = 10;   // 1..3600, for everything together
  GuestCheck check = {};
  Weights weights = {};
  std::string ssh = "/usr/bin/ssh";
};

// One line: what is wrong, where, what to do. Empty: nothing was found. ssh itself looks at the
// same files later, but would say less.
std::string fault_of(const ProbeOrder& order);

// The command line of ppkssh.
//
//   ppkssh -u probe -i /root/.ssh/ppkssh web1 --target multi-user.target
struct SshProbeOptions {
  ProbeOrder order;
  bool verbose = false;
};

struct SshProbeWords {
  std::optional<SshProbeOptions> options;  // none: nothing is to be probed
  std::string error = {};                  // one line; empty after --help, which was printed
};

SshProbeWords read_ssh_probe_options(int argc, const char* const* argv);

// --- answer --------------------------------------------------------------------------------------

// What a guest's answer means: the output and exit status of `who -r`, `runlevel`, `systemctl
// is-active` or `svcs`, as ssh brought them. An answer that is cut short, too long or not one of
// the words that these commands print is none, and then says nothing about the service.
//
//   judge_answer(check, {.exit_status = 0, .output = "active\n"}).outcome == Outcome::up

// What one probe found out, and what that weighs.
//
//   Finding found{Outcome::down, "nginx.service is failed"};
//   exit_status_of(found.outcome, order.weights) == 100
enum class Outcome : std::uint8_t {
  up,
  down,         // the guest itself says that the service is not up
  changing,     // on its way up or down: half of down, so that only lasting change restarts
  unreachable,  // no answer from the guest, or one that shows it in distress
  set_up,       // keys, names, files, arguments: says nothing about the guest
};

struct Finding {
  Outcome outcome = Outcome::set_up;
  std::string text = {};  // one line without the host: what was found, and what to do
};

constexpr int exit_status_of(Outcome outcome, const Weights& weights) {
  switch (outcome) {
    case Outcome::up: return 0;
    case Outcome::down: return weights.down;
    case Outcome::changing: return weights.down / 2;
    case Outcome::unreachable: return weights.unreachable;
    case Outcome::set_up: break;
  }
  return weights.set_up;
}

struct GuestAnswer {
  int exit_status = 0;  // of the command in the guest: 0..254
  std::string output;
  std::string errors = {};
  bool whole = true;  // false: there was more output than anybody keeps
};

Finding judge_answer(const GuestCheck& check, const GuestAnswer& answer);

// Why ssh itself failed (exit 255), from what it printed: the guest does not answer, or the set-up
// is wrong. Only what is known to be silence of the guest counts as such; whatever is not
// understood says nothing about the guest, because unknown restarts nothing.
//
//   judge_ssh_trouble("ssh: connect to host web1 port 22: Connection refused\n").outcome
//     == Outcome::unreachable

// `said`: the standard error of ssh under LC_ALL=C.
Finding judge_ssh_trouble(std::string_view said);

// The last line with text, for a message: bounded, control bytes as '?'.
std::string last_line_of(std::string_view text);

// --- guest probe ---------------------------------------------------------------------------------

// Asks a guest once, over ssh, and always comes back in time. Blocks up to order.timeout_s and half
// a second. The calling thread must live on till then: ssh is killed when it ends.
//
//   Finding found = probe_guest(order);   // order has no fault
//   exit(exit_status_of(found.outcome, order.weights));

// The words of one call of OpenSSH's client that asks nobody anything, reads no configuration but
// these words, trusts no unknown host and forwards nothing.
//
//   run_command({.program = order.ssh, .words = ssh_words(order, "who -r", 9)});

// `order` has no fault. `connect_s` (1 and more) bounds the connection up to the login.
std::vector<std::string> ssh_words(const ProbeOrder& order, const std::string& remote_command,
                                   std::int64_t connect_s);

Finding probe_guest(const ProbeOrder& order);

// Ppkssh from its words to its exit status (2008 design, section 6: the plugin probe that comes
// with the agent).
//
//   int main(int argc, char** argv) { return xvm::agent::run_ppkssh(argc, argv); }

// 0..100, as GDS understands a probe. What is not well is one line on standard error.
int run_ppkssh(int argc, const char* const* argv);

}  // namespace xvm::agent
