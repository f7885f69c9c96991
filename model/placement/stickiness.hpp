// Pacemaker adds the scores of a resource's dependents to its own, through whole chains of
// colocations. Across an "apart" or an optional link, that can point away from where it runs: it is
// drawn to the enemy of its enemy, or driven off by the address of a guest that only *should* avoid
// its stopped follower. So a resource at the end of such a chain gets a derived stickiness, which
// outweighs all of them together.
#pragma once

#include "model/placement/edits.hpp"

#include <optional>

namespace xvm::placement {

// Of a primitive that is not cloned.
struct Stickiness {
  bool is_guest = false;
  long value = 0;                 // if nothing were derived; it may be inherited
  std::optional<long> own{};      // set at the resource itself
  std::optional<long> derived{};  // in force now
  // The resources that are colocated with it, and whether they must run together with it.
  std::map<std::string, bool> dependents{};
};
using Stickinesses = std::map<std::string, Stickiness>;

// `may_lower`: that can move a guest to a node that it prefers.
std::vector<Attribute> derive_stickiness(const Stickinesses& all, bool may_lower);

}  // namespace xvm::placement
