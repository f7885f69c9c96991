#include "agent/guest/control/action_history.hpp"

#include "agent/guest/driver/reason_words.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"

namespace xvm::agent {
namespace {

std::optional<EventType> type_of_probe(const Decision& d) {
  using enum Reason;
  if (!d.refusal.empty()) return std::nullopt;
  if (d.reason == guest_crashed || d.reason == emulator_gone) return EventType::crashed;
  if (d.reason == shut_off || d.reason == powered_off) return EventType::powered_off;
  if (d.reason == healthy_paused) return EventType::paused;
  const bool runs_unclaimed = d.reason == claimed_elsewhere && d.result == Result::degraded;
  if (d.reason == healthy || runs_unclaimed) return EventType::running;
  const bool has_failed = d.result == Result::unhealthy || d.result == Result::not_running;
  return has_failed ? std::optional(EventType::failed) : std::nullopt;
}

std::optional<EventType> type_of_action(const Decision& d, bool has_moved) {
  using enum EventType;
  const bool has_failed = d.result == Result::failed;
  const bool has_stayed = d.reason == Reason::stayed_put || d.reason == Reason::nowhere_else;
  if (has_failed && was_cancelled(d)) return migration_cancelled;
  if (d.reason == Reason::paused_tolerated) return paused;
  switch (d.method) {
    case Method::probe: return type_of_probe(d);
    case Method::start:
      if (has_failed) return start_failed;
      return d.reason == Reason::started ? started : adopted;
    case Method::stop:
      if (d.reason == Reason::stop_refused) return stop_refused;
      if (has_failed) return has_stayed ? migration_failed : stop_failed;
      if (d.reason == Reason::stopped) return stopped;
      return has_moved ? std::optional(migrated) : std::nullopt;
    case Method::hand_over: return has_failed ? migration_failed : migrated;
    // The source may have died before it could tell.
    case Method::take_over: return has_failed ? std::nullopt : std::optional(adopted);
    default: return std::nullopt;
  }
}

}  // namespace

std::optional<HistoryRecord> record_of(const Decision& d, const std::optional<Move>& move) {
  const std::optional<EventType> type = type_of_action(d, move.has_value());
  if (!type) return std::nullopt;
  HistoryRecord record{.type = *type, .node = d.node, .resource = d.resource};
  if (d.subject != d.node) record.subject = d.subject;
  if (d.result == Result::failed) record.reason = to_text(d.reason);
  if (move) record.paused_ms = move->paused_ms;
  if ((d.result == Result::failed && *type != EventType::migration_cancelled) ||
      *type == EventType::failed) {
    const std::string because = in_short(because_of(d));
    const std::string_view means = words_of(d.reason).means;
    record.text = because.empty() ? means.substr(0, means.find(';')) : because;
  }
  return record;
}

}  // namespace xvm::agent
