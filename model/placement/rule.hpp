// A constraint in the words of `xvm rule`. Pacemaker's scheduler alone applies it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace xvm::placement {

enum class RuleKind : std::uint8_t {
  apart,
  together,
  after,
  prefer,
  only,
  avoid,
  other,  // by a node attribute, a date, a role or a ticket
};

inline constexpr const char* own_rule_prefix = "xvm-rule-";

struct Rule {
  std::string id{};  // a constraint with resource sets is several rules of one id
  RuleKind kind = RuleKind::other;
  bool is_mandatory = false;
  std::string resource{};
  std::string partner{};  // Pacemaker places that one first
  std::vector<std::string> nodes{};

  bool has_partner() const { return kind <= RuleKind::after; }
  bool is_own_colocation() const {
    return kind < RuleKind::after && id.starts_with(own_rule_prefix);
  }
  // Pacemaker considers a colocation when it places the partner too, unless it has no *influence*.
  // But it then adds the whole stickiness of whatever must run with `resource`, such as an address,
  // and that outweighs the partner's own: it would be moved, even by a reboot. So our optional
  // colocations have influence=false, and a fallback (fallback.hpp) guides the partner instead.
  // Pacemaker ignores that attribute while the partner is off: see stickiness.hpp.
  bool must_lack_influence() const { return is_own_colocation() && !is_mandatory; }
  bool is_about(const std::string& one) const { return resource == one || partner == one; }
  // Whatever their strength.
  bool says_the_same(const Rule& other) const;
  friend bool operator==(const Rule&, const Rule&) = default;
};

// The score of a rule that is not mandatory is below a guest's stickiness. So Pacemaker heeds it
// when it has to place the guest, and never moves, reboots or stops one for it.
inline constexpr int partner_score = 20;
inline constexpr int node_score = 10;

// By resource, the nodes where it is active.
using Places = std::map<std::string, std::set<std::string>>;

// Nothing: that cannot be seen, or one of the resources does not run.
std::optional<bool> is_met(const Rule& rule, const Places& places);

// It is mandatory, and keeps its resource from that node while the others stay where they are.
bool forbids(const Rule& rule, const std::string& node, const Places& places);

// Those of `present` that `added` contradicts, and no more than it takes. Empty: there are none.
std::vector<Rule> clashes_with(const Rule& added, const std::vector<Rule>& present,
                               const std::vector<std::string>& nodes,
                               const std::set<std::string>& clones);

}  // namespace xvm::placement
