// Warns of certificates that expire soon.
#pragma once

#include "agent/cluster/node/certificate_dates.hpp"
#include "agent/command/check/check_report.hpp"

#include <ctime>
#include <string>
#include <vector>

namespace xvm::agent {

std::vector<CheckFinding> review_certificates(const std::string& node, const std::string& dates,
                                              std::time_t now);

}  // namespace xvm::agent
