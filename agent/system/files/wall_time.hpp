// Moments as records have them: "2026-11-23T01:30:00Z".
#pragma once

#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>

namespace xvm::agent {

std::string wall_time_text(std::time_t moment = std::time(nullptr));

std::uint64_t unix_time_ms();

// Seconds since 1970; none: it is no such time.
std::optional<std::int64_t> unix_time_of(std::string_view text);

}  // namespace xvm::agent
