// One probe of one guest: where it is, who logs in with which key, what is asked, and what each
// outcome weighs. fault_of() reads files, so it blocks as their file system does.
//
//   ProbeOrder order{.host = "web1", .check = {CheckKind::target, "multi-user.target"}};
//   if (const std::string wrong = fault_of(order); !wrong.empty()) complain(wrong);
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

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
// guest.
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

}  // namespace xvm::agent
