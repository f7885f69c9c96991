// What happened to the guests and why, from the records of all nodes. Pure: nodes that have the
// same records tell the same history. A cause or a downtime that no record shows is left out.
//
//   const History h = history_of(log.read(), {.resource = "web", .now_ms = unix_time_ms()});
#pragma once

#include "agent/guest/history/downtime_parts.hpp"
#include "agent/guest/history/history_record.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct HistoryEvent {
  std::string time{};  // in UTC
  std::uint64_t time_ms = 0;
  EventType type = EventType::started;
  std::string resource{};  // empty: it is a node's
  std::string guest{};
  std::string from{};
  std::string to{};  // or the only node
  std::string cause{};
  std::optional<std::uint64_t> downtime_ms{};
  bool is_estimate = false;
  std::string text{};                    // all of it but the time and the resource
  std::optional<DowntimeParts> parts{};  // of a failover after a fencing
  // Of its record; not in the JSON.
  std::string recorder{};
  std::uint64_t serial = 0;
};

enum class GuestState : std::uint8_t {
  running,
  down,
  stopped,  // on request
};

struct Period {
  std::string resource{};
  GuestState state = GuestState::running;
  std::string node{};
  std::uint64_t from_ms = 0;
  std::uint64_t to_ms = 0;
};

// Time that a guest was stopped on request does not count.
struct Availability {
  std::string resource{};
  std::uint64_t observed_ms = 0;
  std::uint64_t downtime_ms = 0;  // with the pauses of migrations
  std::uint64_t outages = 0;
  bool is_estimate = false;
  std::uint64_t ppm = 0;  // of a million
};

struct History {
  std::vector<std::string> not_asked{};  // nodes whose latest records may be missing
  std::vector<HistoryEvent> events{};    // the oldest first
  std::vector<Period> periods{};
  std::vector<Availability> availability{};
};

struct HistoryScope {
  std::string resource{};  // or its guest; empty: all
  std::uint64_t since_ms = 0;
  std::uint64_t now_ms = 0;
};

// `records`: in the order of their times.
History history_of(const std::vector<HistoryRecord>& records, const HistoryScope& scope);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::HistoryEvent> {
  using T = agent::HistoryEvent;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"time"sv, &T::time},
                                     Field{"time_ms"sv, &T::time_ms},
                                     Field{"type"sv, &T::type},
                                     Field{"resource"sv, &T::resource},
                                     Field{"guest"sv, &T::guest},
                                     Field{"from"sv, &T::from},
                                     Field{"to"sv, &T::to},
                                     Field{"cause"sv, &T::cause},
                                     Field{"downtime_ms"sv, &T::downtime_ms},
                                     Field{"estimated"sv, &T::is_estimate},
                                     Field{"text"sv, &T::text},
                                     LaterField{"downtime_parts"sv, &T::parts}};
};
template <>
struct xvm::json::Shape<xvm::agent::Period> {
  using T = agent::Period;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource}, Field{"state"sv, &T::state},
                                     Field{"node"sv, &T::node}, Field{"from_ms"sv, &T::from_ms},
                                     Field{"to_ms"sv, &T::to_ms}};
};
template <>
struct xvm::json::Shape<xvm::agent::Availability> {
  using T = agent::Availability;
  static constexpr std::tuple fields{
      Field{"resource"sv, &T::resource},       Field{"observed_ms"sv, &T::observed_ms},
      Field{"downtime_ms"sv, &T::downtime_ms}, Field{"outages"sv, &T::outages},
      Field{"estimated"sv, &T::is_estimate},   Field{"ppm"sv, &T::ppm}};
};
template <>
struct xvm::json::Shape<xvm::agent::History> {
  using T = agent::History;
  static constexpr std::tuple fields{Field{"not_asked"sv, &T::not_asked},
                                     Field{"events"sv, &T::events}, Field{"periods"sv, &T::periods},
                                     Field{"availability"sv, &T::availability}};
};
