// Which record counts where each node keeps a copy of its own (docs/developers/ownership.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace xvm::records {

struct NodeCopy {
  std::uint32_t number = 0;  // 0: the series was removed
  std::string text{};

  bool is_same(const NodeCopy& other) const { return number == other.number && text == other.text; }
};

// Every node chooses the same one.
inline std::optional<NodeCopy> newest_copy(const std::vector<NodeCopy>& published) {
  const auto rank = [](const NodeCopy& c) { return std::tie(c.number, c.text); };
  std::optional<NodeCopy> newest;
  for (const NodeCopy& copy : published) {
    if (!newest || rank(copy) > rank(*newest)) newest = copy;
  }
  return newest;
}

// Two writers of one number see the copies arrive in the same order, so the later one always sees
// both. Whoever sees a rival gives way: at most one goes on.
inline bool has_rival(const NodeCopy& own, const std::vector<NodeCopy>& published) {
  for (const NodeCopy& copy : published) {
    if (copy.number >= own.number && !copy.is_same(own)) return true;
  }
  return false;
}

struct ChosenCopy {
  NodeCopy copy{};
  bool is_recalled = false;
};

// A node's disk counts only while nobody publishes: it may have a high number from a series that
// went on without that node.
inline ChosenCopy choose_copy(const std::optional<NodeCopy>& published,
                              const std::optional<NodeCopy>& on_disk) {
  return {published.value_or(on_disk.value_or(NodeCopy{})), !published && on_disk};
}

}  // namespace xvm::records
