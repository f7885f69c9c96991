// The order to every node to remove what it stores of a resource. Only `xvm release` and `xvm
// forget` give one. It is a property set in the CIB, so that a node which is down finds it when it
// returns. Each node takes itself off the list, and the last one removes the set. Pure.
#pragma once

#include <pugixml.hpp>

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// No dot: crmsh cannot parse one in the id of a property set.
inline constexpr std::string_view cleanup_order_prefix = "ha-xvm-cleanup-for-";

struct CleanupOrder {
  std::string resource{};
  std::string uuid{};  // empty: what is stored by the guest's UUID stays, for another resource
  std::string state_directory{};
  std::string admin{};  // the shared directory; empty: there is none
  std::string uri{};
  std::string home{};             // the node that has the released guest
  std::string home_uri{};         // as the other nodes reach it
  std::set<std::string> nodes{};  // that have not cleaned up yet
  // libvirt's files that were found current on `home`, and that the other nodes remove.
  std::string tpm{};
  std::string nvram{};
  std::string varstore{};

  friend bool operator==(const CleanupOrder&, const CleanupOrder&) = default;
};

std::vector<CleanupOrder> cleanup_orders(pugi::xml_node configuration);

// Replaces the resource's order. One without nodes is removed.
void put_cleanup_order(pugi::xml_node configuration, const CleanupOrder& order);

}  // namespace xvm::agent::pacemaker
