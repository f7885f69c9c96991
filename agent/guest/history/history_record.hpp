// One fact that a node has noted for `xvm history`. Causes and downtimes are not stored: they
// follow from the records of all nodes (history.hpp).
#pragma once

#include "model/text/json.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// Stored by name. A version that does not know a name passes the record on, and does not show it.
enum class EventType : std::uint8_t {
  // Of a guest.
  started,
  restarted,
  failed_over,
  adopted,
  running,  // seen so; no event
  start_failed,
  stopped,
  power_cut,  // by a stop, which has a record of its own; text: why
  stop_failed,
  stop_refused,
  not_held,
  migrated,
  migration_failed,
  migration_cancelled,
  crashed,
  powered_off,
  failed,
  lost,  // with its node
  paused,
  resumed,
  // It counts as running, and serves nobody: until it has recovered, migrated or started anew.
  cut_off,
  frozen,
  not_resumed,  // after a migration
  recovered,
  watchdog,  // text: its action
  edited,
  disabled,        // explains a stop; no event
  emulator_ended,  // at since_ms, and no stop or migration has followed; no event
  emulator_began,  // and no method has announced it; no event
  // Of a node.
  fenced,
  booted,
  joined,
  shutdown,
  standby,
  unstandby,
  quorum_lost,
  quorum_regained,
  command,
  command_succeeded,  // this and the next end a command, and are no events
  command_failed,     // text: how, if it has not simply failed
  requested,          // by a command; no event. words: the resources
};

// The `text` of a command that has changed the cluster, and has then reached its timeout.
inline constexpr const char* stopped_waiting = "stopped waiting while the cluster went on";

// The `reason` of a power cut that a command or a setting has asked for.
inline constexpr const char* requested_power_cut = "requested";

struct HistoryRecord {
  EventType type = EventType::running;
  std::uint64_t at_ms = 0;  // since 1970, by the clock of `node`
  std::string node{};       // that has noted it
  std::string resource{};
  std::string guest{};
  std::string subject{};  // a node: the target of a migration, or the one that was fenced
  std::string actor{};    // the user who typed the command, or the node that has fenced
  std::string text{};
  // When the action began. Of `fenced` and `booted`: the node's last sign of life. 0: not known.
  std::uint64_t since_ms = 0;
  std::uint64_t booted_ms = 0;               // the emulator that the action found; 0: none
  std::optional<std::uint64_t> paused_ms{};  // by a migration
  std::vector<std::string> words{};          // of a command, without "xvm"
  std::string reason{};                      // with which an action has failed, as in the manual
  std::uint64_t waited_ms = 0;               // of `started`: for its storage
  std::uint64_t noticed_ms = 0;              // of `fenced`: when this node saw the other one lost
  std::uint64_t serial = 0;                  // its place in its log; not in the JSON

  friend bool operator==(const HistoryRecord&, const HistoryRecord&) = default;
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::HistoryRecord> {
  using T = agent::HistoryRecord;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"type"sv, &T::type},
                                     Field{"at_ms"sv, &T::at_ms},
                                     Field{"node"sv, &T::node},
                                     LaterField{"resource"sv, &T::resource},
                                     LaterField{"guest"sv, &T::guest},
                                     LaterField{"subject"sv, &T::subject},
                                     LaterField{"actor"sv, &T::actor},
                                     LaterField{"text"sv, &T::text},
                                     LaterField{"since_ms"sv, &T::since_ms},
                                     LaterField{"booted_ms"sv, &T::booted_ms},
                                     LaterField{"paused_ms"sv, &T::paused_ms},
                                     LaterField{"words"sv, &T::words},
                                     LaterField{"reason"sv, &T::reason},
                                     LaterField{"waited_ms"sv, &T::waited_ms},
                                     LaterField{"noticed_ms"sv, &T::noticed_ms}};
};
