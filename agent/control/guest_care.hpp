// Whether Pacemaker manages a guest. Any thread; blocks until the bound.
//
//   if (may_resume(ask_care("web", 5'000))) ...
#pragma once

#include "model/attendance/permission.hpp"

#include <cstdint>
#include <string>

namespace xvm::agent {

attendance::Care ask_care(const std::string& resource, std::uint32_t bound_ms,
                          const std::string& program = "/usr/sbin/crm_mon");

}  // namespace xvm::agent
