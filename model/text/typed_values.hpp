// Durations, sizes and booleans as people type them. Each has this one parser, for options,
// settings and parameters alike. A text with two readings is refused, with the reason.
//
//   *parse_duration_ms("1h 30min") == 5'400'000;  *parse_size_mib("1.5 GB") == 1536;
#pragma once

#include "model/text/foreign_text.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace xvm::text {

using Amount = Checked<std::uint64_t, std::string>;

// `unit_ms`: of a number without a unit.
Amount parse_duration_ms(std::string_view typed, std::uint64_t unit_ms = 1'000);

// A number without a unit is in MiB. GB is GiB, as on a memory module.
Amount parse_size_mib(std::string_view typed);

// Pacemaker's words, in any case: true, yes, on, y, 1, and their opposites.
std::optional<bool> parse_boolean(std::string_view typed);

}  // namespace xvm::text
