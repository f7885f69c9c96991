// R28: Pacemaker ranks a group by its own priority, not by those of its members, and leaves a guest
// off when another one that it needs has lost its place. So groups and needed guests get a derived
// priority, which stands in for their own while capacity is on.
#pragma once

#include "model/placement/edits.hpp"

#include <optional>

namespace xvm::placement {

// Of a primitive or a group.
struct Rank {
  bool is_guest = false;
  std::string group{};
  std::set<std::string> needs{};  // by a mandatory order or colocation
  long priority = 0;              // if nothing were derived; it may be inherited
  std::optional<long> own{};      // set at the resource itself
  std::optional<long> derived{};  // in force now
  bool is_marked = false;         // as derived, although somebody may have changed it since
};
using Ranks = std::map<std::string, Rank>;

Edits derive_priorities(const Ranks& ranks, bool is_capacity_on);

}  // namespace xvm::placement
