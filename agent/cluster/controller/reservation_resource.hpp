// The resource and the constraints that reserve a node (model/jobs/reservation.hpp).
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"

namespace xvm::agent {

bool is_reserved(pugi::xml_node configuration, const std::string& node);
// A stop that runs is not among these: only the CIB's status has it.
jobs::Reservation planned_reservation(const Schedule& schedule, const std::string& node);

void write_reservation(pugi::xml_node cib, const CibSnapshot& s, const jobs::Configuration& next,
                       jobs::Node n);

}  // namespace xvm::agent
