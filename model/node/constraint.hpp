// Whose location constraint a guest has. When ours is removed: model/jobs/cleanup.hpp.
#pragma once

#include <cstdint>

namespace xvm::node {

// cli-prefer
enum class Constraint : std::uint8_t {
  none,
  ours,       // of `xvm migrate`
  temporary,  // ours too, and removed even if the guest then moves
  foreign,
};

constexpr bool is_ours(Constraint c) { return c == Constraint::ours || c == Constraint::temporary; }

}  // namespace xvm::node
