// What an administrator reads beside the resource (clrs status): how the last probe ended, as
// status and message. It is shown only: no method's result depends on whether it could be set.
// show_status blocks until the deadline of `cluster` at most.
//
//   StatusReport r = report_status(finish);   // {DEGRADED, "the domain is paused"}
//   if (std::string trouble = show_status(cluster, subject, r); !trouble.empty()) log(trouble);
#pragma once

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/gds/gds_facts.hpp"
#include "agent/guest/control/status_report.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace xvm::agent {

// scha_resource_setstatus, where the cluster shows something else. Where the resource is offline it
// stays as it is: nobody would ever correct what a call by hand left there.
// Returns a line for the log when it could not be done, else nothing.
std::string show_status(const ClusterCommands& cluster, const GdsSubject& subject,
                        const StatusReport& report);

}  // namespace xvm::agent
