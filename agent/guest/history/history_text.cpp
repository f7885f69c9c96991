#include "agent/guest/history/history_text.hpp"

#include "model/text/typed_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <map>

namespace xvm::agent {
namespace {

std::string happening_of(const HistoryEvent& e) {
  using enum EventType;
  const std::string route = e.to.empty() ? "from " + e.from : "from " + e.from + " to " + e.to;
  switch (e.type) {
    case restarted:
      return e.from == e.to ? "restarted on " + e.to
                            : "restarted on " + e.to + ", after it ran on " + e.from;
    case failed_over: return "failed over " + route;
    case migrated: return "migrated " + route;
    case migration_failed: return "migration " + route + " failed";
    case migration_cancelled: return "migration " + route + " was cancelled";
    case adopted: return "found running on " + e.to;
    case start_failed: return "could not start on " + e.to;
    case power_cut: return "its power was cut on " + e.to;
    case stop_failed: return "could not stop on " + e.to;
    case stop_refused: return "was not stopped on " + e.to;
    case not_held: return "could not be kept on " + e.to;
    case powered_off: return "powered off on " + e.to;
    case failed: return "monitor failed on " + e.to;
    case lost: return "lost on " + e.to;
    case cut_off: return "cut off on " + e.to;
    case not_resumed: return "stayed paused after its migration from " + e.to;
    case watchdog: return "its watchdog fired on " + e.to;
    case edited: return "definition changed on " + e.to;
    case fenced: return e.to + " was fenced" + (e.from.empty() ? "" : " by " + e.from);
    case booted: return e.to + " has booted";
    case joined: return e.to + " joined the cluster";
    case shutdown: return "Pacemaker stops on " + e.to;
    case standby: return e.to + " went into standby";
    case unstandby: return e.to + " left standby";
    case quorum_lost: return e.to + " lost quorum";
    case quorum_regained: return e.to + " has quorum again";
    default: return fmt::format("{} on {}", to_text(e.type), e.to);
  }
}

std::string table_of_availability(const History& history) {
  std::size_t width = std::string_view("RESOURCE").size();
  for (const Availability& a : history.availability)
    width = std::max(width, text::one_line(a.resource).size());
  constexpr auto row = "{:<{}}  {:<16}  {:<18}  {:<7}  {}\n";
  std::string table =
      fmt::format(row, "RESOURCE", width, "AVAILABILITY", "DOWNTIME", "OUTAGES", "OBSERVED");
  for (const Availability& a : history.availability) {
    table += fmt::format(row, text::one_line(a.resource), width, percent_text(a), downtime_text(a),
                         a.outages, duration_text(a.observed_ms));
  }
  return table;
}

}  // namespace

std::string sentence_of(const HistoryEvent& e) {
  if (e.type == EventType::command) return e.cause;
  std::string sentence = happening_of(e) + (e.cause.empty() ? "" : ": " + e.cause);
  if (!e.downtime_ms) return sentence;
  return fmt::format("{}; {} for {}{}{}", sentence,
                     e.type == EventType::migrated ? "paused" : "down",
                     e.is_estimate ? "about " : "", duration_text(*e.downtime_ms),
                     e.parts ? " (" + parts_text(*e.parts) + ")" : "");
}

std::string parts_text(const DowntimeParts& parts) {
  const auto seconds = [](std::uint64_t ms) { return (ms + 500) / 1'000; };
  return fmt::format("detection {} s, fencing {} s, storage {} s, start {} s",
                     seconds(parts.detection_ms), seconds(parts.fencing_ms),
                     seconds(parts.storage_ms), seconds(parts.start_ms));
}

std::string duration_text(std::uint64_t ms) {
  const std::uint64_t s = ms / 1'000;
  if (s == 0) return fmt::format("{} ms", ms);
  if (s < 120) return fmt::format("{}.{} s", s, ms % 1'000 / 100);
  if (s < 7'200) return fmt::format("{} min {} s", s / 60, s % 60);
  if (s < 172'800) return fmt::format("{} h {} min", s / 3'600, s % 3'600 / 60);
  return fmt::format("{} days", s / 86'400);
}

std::string local_time_text(std::uint64_t unix_ms) {
  const auto moment = static_cast<std::time_t>(unix_ms / 1'000);
  std::tm parts{};
  ::localtime_r(&moment, &parts);
  std::array<char, 40> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%F %T", &parts)};
}

std::string percent_text(const Availability& a) {
  return fmt::format("{}{}.{:03} %", a.is_estimate ? "about " : "", a.ppm / 10'000,
                     a.ppm % 10'000 / 10);
}

std::string downtime_text(const Availability& a) {
  return (a.is_estimate ? "about " : "") + duration_text(a.downtime_ms);
}

std::string history_as_text(const History& history) {
  std::size_t width = 1;
  for (const HistoryEvent& e : history.events)
    width = std::max(width, text::one_line(e.resource).size());
  std::string lines = history.events.empty() ? "No event is recorded.\n" : "";
  for (const HistoryEvent& e : history.events) {
    lines += fmt::format("{}  {:<{}}  {}\n", local_time_text(e.time_ms),
                         e.resource.empty() ? "-" : text::one_line(e.resource), width,
                         text::one_line(e.text));
  }
  if (!history.availability.empty()) lines += "\n" + table_of_availability(history);
  if (history.not_asked.empty()) return lines;
  return fmt::format("{}\nCould not ask {}: the latest events there may be missing.\n", lines,
                     fmt::join(history.not_asked, ", "));
}

std::optional<std::uint64_t> read_moment(const std::string& text, std::uint64_t now_ms) {
  // A bare number could be a year.
  const bool has_unit = text.find_first_not_of("0123456789") != std::string::npos;
  if (const auto age_ms = text::parse_duration_ms(text); age_ms && has_unit)
    return now_ms - std::min(now_ms, *age_ms);
  for (const char* format : {"%F %T", "%F %R", "%FT%T", "%FT%R", "%F", "%FT%TZ"}) {
    std::tm parts{};
    const char* end = ::strptime(text.c_str(), format, &parts);
    if (end == nullptr || *end != '\0') continue;
    parts.tm_isdst = -1;
    const std::time_t moment = text.ends_with('Z') ? ::timegm(&parts) : std::mktime(&parts);
    return static_cast<std::uint64_t>(std::max<std::time_t>(moment, 0)) * 1'000;
  }
  return std::nullopt;
}

}  // namespace xvm::agent
