#include "agent/guest/history/history_page.hpp"

#include "agent/guest/history/history_text.hpp"
#include "model/trace/report_page.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace xvm::agent {
namespace {

using Json = nlohmann::json;

const char* kind_in_page(EventType type) {
  using enum EventType;
  switch (type) {
    case start_failed:
    case power_cut:
    case stop_failed:
    case migration_failed:
    case crashed:
    case powered_off:
    case failed:
    case lost:
    case paused:
    case fenced:
    case quorum_lost: return "fault";
    case restarted:
    case failed_over:
    case resumed:
    case quorum_regained: return "repair";
    case migrated:
    case migration_cancelled: return "migration";
    case command:
    case edited: return "command";
    case booted:
    case joined:
    case shutdown:
    case standby:
    case unstandby: return "host";
    default: return "copy";
  }
}

const char* state_in_page(GuestState state) {
  if (state == GuestState::running) return "executing";
  return state == GuestState::down ? "dead" : "defined";
}

// Numbers names in their alphabetical order; -1 for none.
class NameIndex {
 public:
  void add(const std::string& name) {
    const auto at = std::ranges::lower_bound(names_, name);
    if (!name.empty() && (at == names_.end() || *at != name)) names_.insert(at, name);
  }
  std::ptrdiff_t of(const std::string& name) const {
    return name.empty() ? -1 : std::ranges::lower_bound(names_, name) - names_.begin();
  }
  const std::vector<std::string>& names() const { return names_; }

 private:
  std::vector<std::string> names_;
};

// model/trace/report/timeline.js knows the order of the values in a list.
Json timeline_of(const History& history) {
  NameIndex nodes;
  NameIndex guests;
  std::vector<std::uint64_t> times_ms;
  for (const Period& p : history.periods) {
    nodes.add(p.node);
    guests.add(p.resource);
    times_ms.insert(times_ms.end(), {p.from_ms, p.to_ms});
  }
  for (const HistoryEvent& e : history.events) {
    nodes.add(e.from);
    nodes.add(e.to);
    guests.add(e.resource);
    times_ms.push_back(e.time_ms);
  }
  if (times_ms.empty()) times_ms.push_back(0);
  const std::uint64_t begin_ms = std::ranges::min(times_ms);
  const auto us = [begin_ms](std::uint64_t ms) { return (ms - begin_ms) * 1'000; };
  const auto event_from = [&history](std::uint64_t ms) {
    return std::ranges::lower_bound(history.events, ms, {}, &HistoryEvent::time_ms) -
           history.events.begin();
  };
  Json timeline{{"origin", {{"name", "History of the guests"}}},
                {"nodes", nodes.names()},
                {"domains", guests.names()},
                {"end", us(std::ranges::max(times_ms))},
                {"history",
                 {{"begin_ms", begin_ms},
                  {"not_asked", history.not_asked},
                  {"availability", Json::array()}}}};
  for (const char* list : {"violations", "bars", "happenings", "crossings"})
    timeline[list] = Json::array();
  for (const Period& p : history.periods) {
    timeline["bars"].push_back({"copy", nodes.of(p.node), guests.of(p.resource), -1,
                                state_in_page(p.state), to_text(p.state), false, false,
                                us(p.from_ms), us(p.to_ms), event_from(p.from_ms),
                                event_from(p.to_ms)});
  }
  for (const HistoryEvent& e : history.events) {
    const std::uint64_t at = us(e.time_ms);
    if (e.type == EventType::migrated || e.type == EventType::failed_over) {
      timeline["crossings"].push_back({guests.of(e.resource), nodes.of(e.from), nodes.of(e.to), at,
                                       at, timeline["happenings"].size()});
    }
    timeline["happenings"].push_back(
        {at, nodes.of(e.to), guests.of(e.resource), kind_in_page(e.type), true, "", e.text});
  }
  for (const Availability& a : history.availability) {
    timeline["history"]["availability"].push_back({a.resource, percent_text(a), downtime_text(a)});
  }
  return timeline;
}

}  // namespace

std::string history_as_html(const History& history) {
  const std::string timeline =
      timeline_of(history).dump(-1, ' ', /*ensure_ascii=*/true, Json::error_handler_t::replace);
  return trace::report_page(
      [&](std::string& page) { trace::put_json(page, timeline); },
      [&](std::string& page) { trace::put_json(page, json::dump(history.events)); });
}

}  // namespace xvm::agent
