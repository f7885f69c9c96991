// The meta-data of ocf:ha-xvm:guest in the form of OCF 1.1, made from the tables of parameters and
// actions.
//
//   std::fputs(meta_data(environment).c_str(), stdout);
#pragma once

#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

inline constexpr const char* installed_agent = "/usr/lib/ocf/resource.d/ha-xvm/guest";

std::string meta_data(const std::vector<std::string>& environment);

}  // namespace xvm::agent::pacemaker
