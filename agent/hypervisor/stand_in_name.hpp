// The domains of `xvm check --rehearse` are no guests. Their names go on with their time of birth.
#pragma once

#include <string_view>

namespace xvm::agent {

inline constexpr std::string_view stand_in_prefix = "ha-xvm-stand-in-";

constexpr bool is_stand_in(std::string_view name) { return name.starts_with(stand_in_prefix); }

}  // namespace xvm::agent
