// Corosync's votes, and which departures the quorum survives.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

namespace xvm::node {

struct Votes {
  long expected = 0;
  long total = 0;
  long quorum = 0;
  bool breaks_ties = false;
  bool shrinks = false;         // last_man_standing lowers the quorum after each departure
  std::vector<long> members{};  // by node ID

  bool is_tie_without(long votes) const { return breaks_ties && 2 * (total - votes) == expected; }
};

// `has_first`: the member with the lowest node ID is among them. By default its half wins a tie.
inline bool quorum_needs_votes(const Votes& all, long votes, bool has_first) {
  return all.total - votes < all.quorum && (has_first || !all.is_tie_without(votes));
}

inline bool quorum_needs(const Votes& all, std::size_t member) {
  return quorum_needs_votes(all, all.members[member], member == 0);
}

// Whether the quorum is certain to end when so many members have left, whichever they are.
inline bool quorum_ends_without(Votes all, std::size_t members) {
  if (all.shrinks) members = std::min<std::size_t>(members, 1);
  std::ranges::sort(all.members);
  long fewest = 0;
  for (std::size_t i = 0; i < std::min(members, all.members.size()); ++i) fewest += all.members[i];
  return fewest > 0 && all.total - fewest < all.quorum && !all.is_tie_without(fewest);
}

// A member of the cluster, as a host that shuts down sees it.
struct Voter {
  bool is_self = false;
  bool is_remote = false;  // Pacemaker Remote has no vote
  bool stops_pacemaker = false;
};

// Each of them has marked itself before it looks, so at least the last one counts them all.
//
// A node that stops only Pacemaker keeps its vote, but `pcs cluster stop` stops Corosync next, and
// nothing tells the two apart beforehand. It counts as leaving: at worst an unprotected guest is
// shut down cleanly without need, where the other mistake would kill it.
inline bool takes_quorum_along(const Votes& all, std::span<const Voter> members) {
  const auto leaves = [](const Voter& v) {
    return !v.is_remote && (v.is_self || v.stops_pacemaker);
  };
  return quorum_ends_without(all, static_cast<std::size_t>(std::ranges::count_if(members, leaves)));
}

}  // namespace xvm::node
