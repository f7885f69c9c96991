// The migrations of `xvm rebalance`: first those that mend a "should" rule, then those that even
// out the memory. None breaks a rule. Once they are made, the same facts call for no more.
#pragma once

#include "model/placement/capacity.hpp"

namespace xvm::placement {

// A node is balanced while its guests have its share of all guests' memory, give or take this part.
inline constexpr double balance_tolerance = 0.1;

struct BalanceFacts {
  // Of the nodes that take part. They only tell how large a guest is, since they may be behind.
  std::map<std::string, NodeMemory> reports{};
  Places places{};
  std::vector<Rule> rules{};                    // about single resources
  Places targets{};                             // by guest that may migrate: where to
  std::map<std::string, std::int64_t> rooms{};  // by node, while capacity is on: for its guests
};

// By guest, its new node. They can be made in any order.
using Moves = std::map<std::string, std::string>;

Moves plan_balance(const BalanceFacts& facts);

}  // namespace xvm::placement
