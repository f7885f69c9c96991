// R28: what each node can hold and each guest needs, as Pacemaker's utilization. All amounts are in
// MiB. The attributes have names of our own, so that an administrator's stay as they are.
#pragma once

#include "model/placement/edits.hpp"

#include <map>
#include <optional>
#include <set>

namespace xvm::placement {

// By utilization attribute.
using Amounts = std::map<std::string, std::int64_t>;

inline constexpr const char* memory_name = "xvm-memory";
inline constexpr const char* huge_pages_prefix = "xvm-hugepages-";  // before their size in KiB
// Only while some node makes huge pages on demand, which then compete with its ordinary memory.
inline constexpr const char* all_memory_name = "xvm-all-memory";
// Before the name of a pool: the same without the memory of unmanaged guests.
inline constexpr const char* movable_prefix = "movable-";
inline constexpr const char* overcommit_option = "xvm-memory-overcommit";
inline constexpr const char* reserve_option = "xvm-memory-reserve";
inline constexpr const char* strategy_option = "placement-strategy";
// To Pacemaker, a node without a value has no room at all.
inline constexpr std::int64_t unlimited = 1'000'000'000;

struct DomainMemory {
  std::string uuid{};
  std::string name{};
  std::string resource{};  // empty: it is not protected
  std::string pool{};      // a utilization attribute
  std::uint32_t amount = 0;
  std::uint32_t booted_with = 0;  // less than that while an edit is pending
  friend bool operator==(const DomainMemory&, const DomainMemory&) = default;
};

struct NodeMemory {
  std::int64_t total = 0;          // without huge pages
  std::int64_t limit = unlimited;  // of machine.slice
  Amounts huge_pages{};
  std::vector<DomainMemory> domains{};  // that are active
  Amounts on_demand{};                  // the further huge pages that it may make of `total`
};

struct CapacitySettings {
  double overcommit = 1;
  std::optional<std::int64_t> reserve{};  // for the host
};

// What the configuration has.
struct Capacity {
  std::optional<CapacitySettings> settings{};  // none: it is switched off
  std::string strategy{};
  bool is_strategy_ours = false;
  std::map<std::string, Amounts> nodes{};
  std::map<std::string, Amounts> needs{};          // by resource
  std::set<std::string> guests{};                  // those resources that are ours
  std::map<std::string, std::string> fallbacks{};  // by guest, see fallback.hpp
};

struct MemoryFacts {
  std::map<std::string, NodeMemory> reports{};
  std::map<std::string, Amounts> defined{};  // by resource: the need of its next boot, where known
  Places places{};
  std::map<std::string, long> priorities{};  // by guest
  std::set<std::string> unmanaged_guests{};
  std::set<std::string> sticky_guests{};
  std::set<std::string> open_nodes{};
  std::vector<Rule> rules{};
};

// A tool has removed the option but not the rest.
bool is_half_removed(const Capacity& present);

// No node gets less than its guests need now: bookkeeping stops none of them. What is half removed
// is removed altogether, because that tool would stop the guests again if it were restored.
Edits update_capacity(const Capacity& present, const MemoryFacts& facts);
// Only what keeps the room of unmanaged guests. It needs no other facts than those and the places.
Edits reserve_unmanaged(const Capacity& present, const MemoryFacts& facts);
Edits remove_capacity(const Capacity& present);
// Only the amounts that a node lacks, or that a tool has put back from a time when it had less. It
// lowers none, and needs no other facts than the reports and the places.
Edits restore_amounts(const Capacity& present, const MemoryFacts& facts);
// What makes `copies`, by node, equal to those of our amounts that some resource needs.
Edits copy_amounts(const Capacity& present, const std::map<std::string, Amounts>& copies);

struct Overcommitment {
  std::string node{};
  double factor = 0;
};
// Of the fullest node.
Overcommitment overcommitment_of(const Capacity& present, const MemoryFacts& facts);

// By node, how much more its guests need than it has. Pacemaker is not told of that.
std::map<std::string, Amounts> shortfalls(const Capacity& present, const MemoryFacts& facts);

std::int64_t amount_in(const Amounts& amounts, const std::string& name);
Amounts used_on(const std::string& node, const Capacity& capacity, const Places& places);

// Of those nodes, the ones that cannot take the resource: what is left there of what it needs.
std::map<std::string, std::int64_t> nodes_without_room(const std::string& resource,
                                                       const std::set<std::string>& nodes,
                                                       const Capacity& capacity,
                                                       const Places& places);

}  // namespace xvm::placement
