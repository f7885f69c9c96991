// How the service calls the resource agent for a job: with the resource's parameters, as Pacemaker
// would. Pure.
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/jobs/controller.hpp"

namespace xvm::agent {

// `work`: migrate, settle or shut_down.
CommandOrder method_of_job(const CibSnapshot& s, jobs::Resource guest, jobs::Work work);

}  // namespace xvm::agent
