#include "model/placement/stickiness.hpp"

#include <algorithm>

namespace xvm::placement {
namespace {

// For the preferences in the chain, and for addresses that another tool adds to it.
constexpr long margin = 1'000;
// Far below INFINITY, with which a migration pins its guest.
constexpr long highest = 100'000;

struct Chain {
  long stickiness = 0;  // as it is to be
  long below = 0;       // of all that depend on it, once for each way
  bool has_loose_link = false;
  bool carries_guest = false;  // it is one, or one must run with it
};

class Chains {
 public:
  explicit Chains(const Stickinesses& all) : all_(all) {}

  // A loop of colocations ends at the resource that it began with.
  Chain of(const std::string& id) {  // NOLINT(misc-no-recursion)
    const auto resource = all_.find(id);
    if (resource == all_.end()) return {};
    if (const auto [known, is_new] = known_.try_emplace(id); !is_new) return known->second;
    const Stickiness& own = resource->second;
    Chain chain{.stickiness = own.value, .carries_guest = own.is_guest};
    bool is_drawn = false;
    for (const auto& [dependent, is_tight] : own.dependents) {
      const Chain next = of(dependent);
      chain.below = std::min(highest, chain.below + std::max(next.stickiness, 0L) + next.below);
      chain.has_loose_link |= !is_tight || next.has_loose_link;
      chain.carries_guest |= is_tight && next.carries_guest;
      // A direct link pulls only while its own rule is broken (Rule::must_lack_influence()).
      is_drawn |= next.has_loose_link;
    }
    // The administrator lets a guest without stickiness move freely.
    if (is_drawn && chain.carries_guest && (!own.is_guest || own.value > partner_score))
      chain.stickiness = std::max(own.value, std::min(highest, own.value + chain.below + margin));
    return known_[id] = chain;
  }

 private:
  const Stickinesses& all_;
  std::map<std::string, Chain> known_;
};

}  // namespace

std::vector<Attribute> derive_stickiness(const Stickinesses& all, bool may_lower) {
  Chains chains(all);
  std::vector<Attribute> edits;
  for (const auto& [id, resource] : all) {
    const long wanted = chains.of(id).stickiness;
    const long present = resource.derived.value_or(resource.value);
    if (wanted == present || (wanted < present && !may_lower)) continue;
    edits.push_back({Section::derived_stickiness, id,
                     resource.own ? std::to_string(*resource.own) : "",
                     wanted == resource.value ? "" : std::to_string(wanted)});
  }
  return edits;
}

}  // namespace xvm::placement
