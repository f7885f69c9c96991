// A dead node's NFS lease also covers files in ADMIN, and whoever touches one of them waits until
// the lease ends (R20). Pacemaker tries a start again that has failed; Open HA Cluster leaves the
// group offline. There the start itself waits, and begins anew as after a kill (R12).
#pragma once

#include "model/machine/context.hpp"
#include "model/vocabulary/method.hpp"

#include <algorithm>
#include <cstdint>

namespace xvm::storage {

constexpr bool waits_for_admin(Engine engine, Method method) {
  return engine == Engine::gds && method == Method::start;
}

// From the beginning of the method. Linux's lease is 90 s. A node that is cut off must let another
// one try in the end.
constexpr std::int64_t admin_timeout_ms(Engine engine, Method method, std::int64_t budget_ms) {
  return waits_for_admin(engine, method) ? std::min<std::int64_t>(150'000, budget_ms / 2) : 0;
}

// A directory that is missing, full or read-only says so at once.
constexpr bool may_be_of_a_lease(const Finish& end, std::int64_t attempt_ms) {
  const bool is_of_admin = end.reason == Reason::admin_unreadable ||
                           end.reason == Reason::admin_unwritable ||
                           end.reason == Reason::export_failed;
  return end.result == Result::failed && is_of_admin && attempt_ms >= 5'000;
}

}  // namespace xvm::storage
