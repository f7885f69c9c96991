#include "agent/pacemaker/recommended_settings.hpp"

#include <array>

namespace xvm::agent::pacemaker {

namespace {

constexpr std::array advised_options{
    Advice{"stonith-enabled", "true",
           "without fencing the guests of an unreachable node stay down, or run twice"},
    Advice{"no-quorum-policy", "stop",
           "a part of the cluster without quorum must not keep guests that the other part starts"},
    Advice{"migration-limit", "2",
           "only migrate_slots guests migrate from a node at once, and time spent waiting for a "
           "slot counts against the timeout"},
};

constexpr std::array advised_defaults{
    Advice{"allow-migrate", "true", "otherwise every move shuts the guest down"},
    Advice{"multiple-active", "stop_unexpected",
           "otherwise Pacemaker also stops the healthy instance when it finds a second one"},
    Advice{"resource-stickiness", "100",
           "otherwise a guest moves back as soon as a node has returned"},
    Advice{"migration-threshold", "3",
           "otherwise a guest that keeps crashing is always restarted on the same node"},
    Advice{"failure-timeout", "3600s", "so that an old failure eventually expires"},
};

constexpr std::array advised_operations{
    OperationAdvice{"start", 0, 300, "the other nodes are asked before a guest is started"},
    OperationAdvice{"stop", 0, 600,
                    "a guest gets 70 % of it to shut down before it is destroyed; a stop that "
                    "times out gets the node fenced"},
    OperationAdvice{"monitor", 1, 30,
                    "it listens for most of its timeout; the interval is the pause in between"},
    OperationAdvice{"migrate_to", 0, 600, "a migration is cancelled after 45 % of it"},
    OperationAdvice{"migrate_from", 0, 300,
                    "the guest is located and resumed, and its definition saved"},
};

}  // namespace

std::span<const Advice> cluster_options() { return advised_options; }
std::span<const Advice> guest_defaults() { return advised_defaults; }
std::span<const OperationAdvice> guest_operations() { return advised_operations; }

}  // namespace xvm::agent::pacemaker
