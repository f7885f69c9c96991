// Reads and writes Pacemaker's configuration. Any thread; blocks until its bound.
//
//   if (const CommandRun read = Cibadmin{}.query("resources"); read.succeeded()) use(read.output);
#pragma once

#include "agent/system/process/command_run.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace xvm::agent {

inline constexpr const char* cibadmin_path = "/usr/sbin/cibadmin";

// Pacemaker 2 writes 1, and true where it writes truth values anew. A node that has just booted has
// the configuration from before on its disk, with the quorum of then; members are never on a disk.
// With no-quorum-policy=ignore fencing alone decides who goes on, as with Corosync's two_node.
inline constexpr const char* quorate_cib =
    "/cib[(@have-quorum='1' or @have-quorum='true' or configuration/crm_config/*/"
    "nvpair[@name='no-quorum-policy' and @value='ignore']) and status/node_state[@join='member']]";

class LiveCib;

struct Cibadmin {
  std::string program = cibadmin_path;
  std::uint32_t bound_ms = 10'000;
  std::shared_ptr<LiveCib> live{};  // answers query() and has() while it is connected

  // `input`: as in CommandOrder.
  CommandRun run(std::vector<std::string> words, int input = -1) const;

  // One section, such as "constraints"; by default the whole CIB with its status.
  CommandRun query(const std::string& scope = {}) const;
  // Whether that XPath finds anything. False also if that is unknown.
  bool has(const std::string& xpath) const;
};

}  // namespace xvm::agent
