// The parts of a failover, from a host's loss until its guest can write again. `xvm check`
// estimates them, and `xvm history` measures them. The guest's own boot follows.
#pragma once

#include "model/text/json.hpp"

#include <cstdint>

namespace xvm::agent {

struct DowntimeParts {
  std::uint64_t detection_ms = 0;  // until Corosync has dropped the host
  std::uint64_t fencing_ms = 0;    // with the election of a DC before it
  std::uint64_t storage_ms = 0;    // the wait for the dead host's locks
  std::uint64_t start_ms = 0;

  std::uint64_t total_ms() const { return detection_ms + fencing_ms + storage_ms + start_ms; }
  friend bool operator==(const DowntimeParts&, const DowntimeParts&) = default;
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::DowntimeParts> {
  using T = agent::DowntimeParts;
  static constexpr std::tuple fields{
      Field{"detection_ms"sv, &T::detection_ms}, Field{"fencing_ms"sv, &T::fencing_ms},
      Field{"storage_ms"sv, &T::storage_ms}, Field{"start_ms"sv, &T::start_ms}};
};
