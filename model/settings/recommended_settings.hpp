// The cluster options, meta attributes, operations and parameters that ha-xvm recommends.
// `xvm protect` writes them, `xvm check` compares a cluster with them, and the simulator runs them.
//
//   for (const Advice& a : cluster_options) say(a.name, a.value, a.because);
#pragma once

#include "model/vocabulary/method.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace xvm::settings {

struct Advice {
  std::string_view name;
  std::string_view value;
  std::string_view because;  // one clause
};

struct OperationAdvice {
  std::string_view name;
  std::uint32_t interval_s;  // 0: not repeated
  std::uint32_t timeout_s;
  std::string_view because;
  std::uint32_t sufficient_timeout_s = timeout_s;  // from there on a shorter one gets no warning
};

// crm_config
inline constexpr std::array cluster_options{
    Advice{"stonith-enabled", "true",
           "without fencing the guests of an unreachable node stay down, or run twice"},
    Advice{"no-quorum-policy", "stop",
           "a part of the cluster without quorum must not keep guests that the other part starts"},
    Advice{"migration-limit", "2",
           "only migrate_slots guests migrate from a node at once, and time spent waiting for a "
           "slot counts against the timeout"},
};

// The meta attributes of every guest.
inline constexpr std::array guest_defaults{
    Advice{"allow-migrate", "true", "otherwise every move shuts the guest down"},
    Advice{"multiple-active", "stop_unexpected",
           "otherwise Pacemaker also stops the healthy instance when it finds a second one"},
    Advice{"resource-stickiness", "100",
           "otherwise a guest moves back as soon as a node has returned"},
    Advice{"migration-threshold", "3",
           "otherwise a guest that keeps crashing is always restarted on the same node"},
    Advice{"failure-timeout", "3600s", "so that an old failure eventually expires"},
};

// The same times as the agent's meta-data has.
inline constexpr std::array guest_operations{
    OperationAdvice{"start", 0, 300, "the other nodes are asked before a guest is started"},
    OperationAdvice{"stop", 0, 600,
                    "a guest gets 70 % of it to shut down before it is destroyed; a stop that "
                    "times out gets the node fenced"},
    // Each wait is a new process, so half the timeout only costs more CPU time.
    OperationAdvice{"monitor", 1, 60,
                    "it listens for most of its timeout; the interval is the pause in between", 30},
    OperationAdvice{"migrate_to", 0, 600, "a migration is cancelled a minute before its end"},
    OperationAdvice{"migrate_from", 0, 300,
                    "the guest is located and resumed, and its definition saved"},
};

// Nobody can measure the network without migrating, so estimates assume 1 Gbit/s.
inline constexpr std::uint32_t assumed_bandwidth_mib_s = 110;

// For two passes over the memory, on a link that a second migration shares, and the reserve. A copy
// that makes no progress ends long before.
constexpr std::uint32_t migrate_to_timeout_s(std::uint64_t memory_mib) {
  const std::uint64_t minutes = 4 * memory_mib / assumed_bandwidth_mib_s / 60 + 1;
  return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(60 * minutes, 600, 86'400));
}

// What Pacemaker gives an operation for which nobody configured a timeout.
inline constexpr std::uint32_t default_timeout_s = 20;

// Of the resource agent's parameters, which `xvm protect` leaves unset.
inline constexpr FailoverType default_failover = FailoverType::migrate_live;
inline constexpr OnMigrateFail default_on_migrate_fail = OnMigrateFail::stay;
inline constexpr bool default_wait_for_events = true;
inline constexpr bool default_resume_first = true;
inline constexpr bool default_post_copy = false;
inline constexpr std::uint32_t default_plugin_failures = 3;

// How often a monitor that waits for events also looks by itself. An interval below 2 s is only the
// pause between two waits.
constexpr bool is_polling_interval(std::int64_t interval_ms) { return interval_ms >= 2'000; }
constexpr std::int64_t look_every_ms(std::int64_t interval_ms) {
  return is_polling_interval(interval_ms) ? interval_ms : 10'000;
}

}  // namespace xvm::settings
