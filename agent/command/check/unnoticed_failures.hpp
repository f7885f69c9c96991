// Which failures inside a guest no monitor would see, and how to change that. Pure.
#pragma once

#include "agent/system/config/config.hpp"

#include <string>

namespace xvm::agent {

// Empty: none, or it is no QEMU guest.
std::string unnoticed_failures(const std::string& definition, const Config& config);

}  // namespace xvm::agent
