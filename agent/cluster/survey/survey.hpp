// Asks everybody about the resources at the same time: each node's hypervisor, ADMIN, the cluster
// manager, this node's own notes. Changes nothing. Main thread; back after `patience_ms`, whoever
// is dead or frozen. Threads that wait for those are left behind: end the process by _exit.
//
//   std::vector<Situation> all = survey({options_of_web, options_of_db}, 2'000);
#pragma once

#include "agent/cluster/survey/guest_problems.hpp"
#include "agent/cluster/survey/questions.hpp"
#include "agent/cluster/survey/situation.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/pacemaker/crm_mon.hpp"
#include "agent/pacemaker/schedule.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

// `known`: a status that the caller has just read, which spares the runs of crm_mon.
std::vector<Situation> survey(const std::vector<Options>& resources, std::int64_t patience_ms,
                              const std::string& crm_mon = crm_mon_path,
                              const Schedule& known = {});

// For a caller that has further questions to `crm_mon`.
std::vector<Situation> survey(const std::vector<Options>& resources, std::int64_t patience_ms,
                              const std::shared_ptr<CrmMon>& crm_mon);
std::uint32_t bound_of_commands(std::int64_t patience_ms);

// Situation::copy alone. It does not ask the cluster manager, which would slow the copy down.
std::string progress_of_copy(const Options& resource);

}  // namespace xvm::agent
