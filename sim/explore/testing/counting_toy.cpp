#include "sim/explore/testing/counting_toy.hpp"

#include <algorithm>

namespace xvm::sim::explore {
namespace {

using NodeOrder = std::array<unsigned, 3>;
constexpr std::array<NodeOrder, 6> orders{
    {{0, 1, 2}, {1, 0, 2}, {0, 2, 1}, {2, 1, 0}, {1, 2, 0}, {2, 0, 1}}};

// Nodes that do not exist stay where they are.
bool keeps_others(const NodeOrder& order, unsigned nodes) {
  for (unsigned n = nodes; n < order.size(); ++n) {
    if (order[n] != n) return false;
  }
  return true;
}

}  // namespace

std::uint64_t CountingToy::representative(std::uint64_t s) const {
  std::uint64_t least = ~std::uint64_t{0};
  for (const NodeOrder& order : orders) {
    if (!keeps_others(order, size_.nodes)) continue;
    std::array<std::uint64_t, 4> parts{};
    std::uint64_t next = s >> crashes_at << crashes_at;
    for (unsigned n = 0; n < size_.nodes; ++n) {
      if (is_up(s, n)) next |= std::uint64_t{1} << (up_at + order[n]);
    }
    for (unsigned d = 0; d < size_.domains; ++d) {
      for (unsigned n = 0; n < size_.nodes; ++n) {
        parts[d] |= std::uint64_t{value(s, n, d)} << value_at(order[n], 0);
      }
      const unsigned who = owner(s, d);
      parts[d] |= std::uint64_t{who == nobody ? nobody : order[who]} << owner_at(0);
      parts[d] |= std::uint64_t{is_saved(s, d)} << saved_at(0);
    }
    std::sort(parts.begin(), parts.begin() + size_.domains);
    for (unsigned d = 0; d < size_.domains; ++d) next |= parts[d] << (d * domain_bits);
    least = std::min(least, next);
  }
  return least;
}

}  // namespace xvm::sim::explore
