// A history for people. Times are this node's local times.
#pragma once

#include "agent/guest/history/history.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace xvm::agent {

// "failed over from n1 to n2: n1 was fenced; down for about 31.4 s"
std::string sentence_of(const HistoryEvent& event);
std::string parts_text(const DowntimeParts& parts);

// "45 ms", "31.4 s", "12 min 5 s", "3 h 20 min"
std::string duration_text(std::uint64_t ms);
std::string local_time_text(std::uint64_t unix_ms);
// "99.982 %", with "about" if it is an estimate.
std::string percent_text(const Availability& availability);
std::string downtime_text(const Availability& availability);

std::string history_as_text(const History& history);

// "30m", "12h", "7d" before `now_ms`, or the local time "2026-12-24" or "2026-12-24 18:00".
std::optional<std::uint64_t> read_moment(const std::string& text, std::uint64_t now_ms);

}  // namespace xvm::agent
