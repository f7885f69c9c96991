// Asks a guest once, over ssh, and always comes back in time. Blocks up to order.timeout_s and half
// a second. The calling thread must live on till then: ssh is killed when it ends.
//
//   Finding found = probe_guest(order);   // order has no fault
//   exit(exit_status_of(found.outcome, order.weights));
#pragma once

#include "agent/resource/ssh_probe/answer.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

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
