// The location constraints that follow from jobs and drains. They are written in the same change,
// and never read. Their ids begin with "xvm-job-".
#pragma once

#include "agent/jobs/cib_snapshot.hpp"

namespace xvm::agent {

void write_job_constraints(pugi::xml_node cib, const CibSnapshot& s,
                           const jobs::Configuration& next);

}  // namespace xvm::agent
