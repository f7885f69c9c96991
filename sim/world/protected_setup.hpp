// What `xvm protect` sets up, taken from the tables that it writes (model/settings).
//
//   protect(formation);
#pragma once

#include "sim/world/formation.hpp"

namespace xvm::sim {

PacemakerForm protected_cluster();

// Its policy and its operations. What the guest itself is like, and its nodes, stay.
void protect(DomainForm& guest);

void protect(Formation& f);

// The cluster of `ci/lab up --typical`: three nodes, and db, app, web, replica and legacy.
void make_typical(Formation& f);

}  // namespace xvm::sim
