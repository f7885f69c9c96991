// Collects a bug report. Each node redacts its own parts, so no secret crosses the network. Keys,
// libvirt's secrets and firmware state are never read. May leave threads behind.
#pragma once

#include "agent/hypervisor/service_call.hpp"

#include <vector>

namespace xvm::agent {

// Releases that answer "report" hide only what they know to be secret, and must not be asked.
inline constexpr const char* report_topic = "harmless-report";

// Of this node, by its file name.
ServiceReply part_of_report(const std::string& name);

// A gzipped tar file, which must not exist yet. Returns what is missing in it.
Checked<std::vector<std::string>, std::string> write_report(const std::string& path);

}  // namespace xvm::agent
