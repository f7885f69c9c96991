// The guests that each node's hypervisor has. All nodes are asked at once, for 20 seconds at most.
// Threads may be left behind: end the process by _exit.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct ListedGuest {
  DomainKey key{};
  Observation seen{};
  bool autostarts = false;
  bool has_managed_save = false;
  std::string definition{};
};

struct NodeInventory {
  std::string uri{};
  std::string trouble{};  // why the node's guests are not known
  std::vector<std::string> missing_paths{};
  std::vector<ListedGuest> guests{};
};
using Inventory = std::map<std::string, NodeInventory>;  // by node

struct InventoryOrder {
  std::string self{};
  std::map<std::string, std::string> uris{};  // by node
  std::vector<std::string> paths{};           // that each node should have
  std::vector<std::string> names{};           // to look for where guests cannot be listed (xl, xm)
};
Inventory take_inventory(const InventoryOrder& order);

// Returns why it failed.
std::string set_autostart(const std::string& uri, const DomainKey& key, bool is_on);

}  // namespace xvm::agent
