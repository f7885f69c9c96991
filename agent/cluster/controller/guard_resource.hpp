// The clones and the constraints that guard the storage (model/jobs/storage_guard.hpp).
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"

namespace xvm::agent {

// Those that run the guards. None, unless exactly the clones that guests need have one.
jobs::Nodes guarded_nodes(const CibSnapshot& s);

void write_guard(pugi::xml_node cib, const CibSnapshot& s, const jobs::Configuration& next);

}  // namespace xvm::agent
