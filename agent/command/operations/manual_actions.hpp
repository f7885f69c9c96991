// What an administrator lets the agent do on this node without the cluster manager: the janitor
// (`xvm reconcile`), putting a guest that was started or defined by hand under the cluster's care
// (`xvm adopt`), and shutting one down that the cluster leaves alone (`xvm shutdown`). The first
// two neither stop nor start a guest, and refuse while a method of the resource runs here. Main
// thread; may leave threads behind: end the process by _exit.
//
//   const HandEnd end = adopt(options);
//   std::fputs(end.text.c_str(), end.code == 1 ? stderr : stdout);
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <cstdint>
#include <string>

namespace xvm::agent {

struct HandEnd {
  int code = refused_or_failed;
  std::string text{};  // whole lines
};

// "web: would ACTION. Dry run: ..."
HandEnd dry_run_of(const Options& options, std::string_view action);

HandEnd reconcile(const Options& options, bool is_dry_run = false);
HandEnd adopt(const Options& options, std::int64_t patience_ms, bool is_dry_run = false);

// Shuts the guest down on this node as a stop of Pacemaker does, where Pacemaker does not: it has
// stopped, or the guest is unmanaged or blocked.
HandEnd shut_down_here(const Options& options, std::int64_t timeout_ms,
                       const HostPrograms& programs, bool is_dry_run = false);

}  // namespace xvm::agent
