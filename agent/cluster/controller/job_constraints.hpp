// The location constraints that follow from jobs, drains and the nodes' health. They are written
// in the same change. Their ids begin with "xvm-job-".
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"

namespace xvm::agent {

void write_job_constraints(pugi::xml_node cib, const CibSnapshot& s,
                           const jobs::Configuration& next);

}  // namespace xvm::agent
