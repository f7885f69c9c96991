// Whether Pacemaker manages a guest. Any thread; blocks until the bound.
//
//   if (may_resume(ask_care("web", 5'000))) ...
#pragma once

#include "agent/crm/crm_mon.hpp"
#include "model/attendance/permission.hpp"

#include <cstdint>
#include <string>

namespace xvm::agent {

attendance::Care ask_care(const std::string& resource, std::uint32_t bound_ms,
                          const std::string& program = crm_mon_path);

}  // namespace xvm::agent
