#include "model/placement/balance.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

namespace xvm::placement {
namespace {

// A local search. Each step lowers the number of broken rules, or keeps it and lowers the sum of
// the nodes' squared loads, so it ends. A bounded search then looks for a shorter plan.
class Balancer {
 public:
  explicit Balancer(const BalanceFacts& facts) {
    add_nodes_and_guests(facts);
    for (const Rule& rule : facts.rules) add_rule(rule, facts.places);
    const auto load = [](const Host& n) { return n.used / n.memory; };
    double highest_load = 1;
    for (const Host& n : hosts_) highest_load = std::max(highest_load, load(n));
    for (Host& n : hosts_) {
      const auto room = facts.rooms.find(n.name);
      n.room = room == facts.rooms.end() ? n.memory * highest_load - n.used
                                         : static_cast<double>(room->second) - n.of_guests;
    }
  }

  Moves plan() {
    while (const std::optional<Step> step = best_step()) place(*step->guest, step->to);
    leave_out_needless_moves();
    Moves found = moves();
    const Quality goal{broken_rules(), std::max(deviation(), balance_tolerance)};
    for (auto& [name, guest] : guests_) place(guest, guest.home);
    for (std::size_t count = 1; count < found.size(); ++count) {
      if (reaches(goal, count, guests_.begin())) return moves();
    }
    return found;
  }

 private:
  struct Host {
    std::string name{};
    double memory = 0;
    double used = 0;
    double of_guests = 0;  // at first
    double room = 0;       // what leaves does not count: it may leave last
  };
  struct Guest;
  struct Condition {
    bool is_mandatory = false;
    bool is_wanted = false;  // to be on one of the nodes, or beside the partner
    const Guest* partner = nullptr;
    std::vector<std::size_t> nodes{};  // without a partner
  };
  struct Guest {
    std::size_t home = 0;
    std::size_t at = 0;
    double memory = 0;
    std::vector<std::size_t> targets{};  // with its home, if there are any
    std::vector<Condition> conditions{};
  };
  struct Step {
    Guest* guest = nullptr;
    std::size_t to = 0;
    int mended = 0;
    double gain = 0;
  };

  struct Quality {
    std::size_t broken_rules = 0;
    double deviation = 0;
  };

  Moves moves() const {
    Moves all;
    for (const auto& [name, guest] : guests_) {
      if (guest.at != guest.home) all[name] = hosts_[guest.at].name;
    }
    return all;
  }

  template <class Names>
  std::vector<std::size_t> positions_of(const Names& names) const {
    std::vector<std::size_t> positions;
    for (std::size_t n = 0; n < hosts_.size(); ++n) {
      if (std::ranges::count(names, hosts_[n].name) > 0) positions.push_back(n);
    }
    return positions;
  }

  void add_nodes_and_guests(const BalanceFacts& facts) {
    std::map<std::string, double> sizes;
    for (const auto& [name, report] : facts.reports) {
      Host host{name, static_cast<double>(report.total)};
      for (const auto& [pool, mib] : report.huge_pages) host.memory += static_cast<double>(mib);
      for (const DomainMemory& domain : report.domains)
        (domain.resource.empty() ? host.used : sizes[domain.resource] = 0) += domain.amount;
      if (host.memory > 0) hosts_.push_back(std::move(host));
    }
    for (const auto& [name, size] : sizes) {
      const auto active = facts.places.find(name);
      if (active == facts.places.end() || active->second.size() != 1) continue;
      for (const std::size_t home : positions_of(active->second)) {
        Guest& guest = guests_[name] = {home, home, size};
        hosts_[home].used += size;
        hosts_[home].of_guests += size;
        if (!facts.targets.contains(name)) continue;
        std::set<std::string> targets = facts.targets.at(name);
        targets.insert(hosts_[home].name);
        guest.targets = positions_of(targets);
      }
    }
    double memory = 0;
    for (const Host& n : hosts_) {
      mean_load_ += n.used;
      memory += n.memory;
    }
    mean_load_ /= std::max(memory, 1.0);
  }

  void add_rule(const Rule& rule, const Places& places) {
    if (rule.kind == RuleKind::after || rule.kind == RuleKind::other) return;
    const bool is_wanted = rule.kind != RuleKind::apart && rule.kind != RuleKind::avoid;
    for (const auto& [own, other] :
         {std::tie(rule.resource, rule.partner), std::tie(rule.partner, rule.resource)}) {
      const auto guest = guests_.find(own);
      if (guest == guests_.end()) continue;
      Condition condition{rule.is_mandatory, is_wanted};
      if (const auto partner = guests_.find(other); partner != guests_.end()) {
        condition.partner = &partner->second;
      } else if (!rule.has_partner()) {
        condition.nodes = positions_of(rule.nodes);
      } else if (places.contains(other) && !(is_wanted && own == rule.partner)) {
        condition.nodes = positions_of(places.at(other));
      } else {
        continue;  // it is off, or follows the guest, as an address does
      }
      guest->second.conditions.push_back(std::move(condition));
    }
  }

  static bool is_met(const Condition& c, std::size_t node) {
    const bool is_there = c.partner ? c.partner->at == node : std::ranges::count(c.nodes, node) > 0;
    return is_there == c.is_wanted;
  }

  // Nothing: it would break a rule or overfill that node, if only until other guests have left.
  std::optional<Step> step_to(Guest& guest, std::size_t to) const {
    Step step{&guest, to};
    for (const Condition& c : guest.conditions) {
      const bool is_met_now = is_met(c, guest.at);
      const bool meets_partner = c.partner && !c.is_wanted && c.partner->home == to;
      if ((is_met_now && !is_met(c, to)) || (c.is_mandatory && meets_partner)) return std::nullopt;
      step.mended += static_cast<int>(!c.is_mandatory && !is_met_now && is_met(c, to));
    }
    const Host& source = hosts_[guest.at];
    const Host& target = hosts_[to];
    if (to != guest.home && guest.memory > target.room) return std::nullopt;
    step.gain = guest.memory * ((2 * source.used - guest.memory) / source.memory -
                                (2 * target.used + guest.memory) / target.memory);
    return step;
  }

  bool is_worthwhile(const Step& step) const {
    constexpr double rounding = 1e-9;
    const Host& source = hosts_[step.guest->at];
    const Host& target = hosts_[step.to];
    const bool is_uneven = source.used > (1 + balance_tolerance) * mean_load_ * source.memory ||
                           target.used < (1 - balance_tolerance) * mean_load_ * target.memory;
    return step.mended > 0 || (is_uneven && step.gain > rounding);
  }

  std::optional<Step> best_step() {
    std::optional<Step> best;
    for (auto& [name, guest] : guests_) {
      for (const std::size_t to : guest.targets) {
        const std::optional<Step> step = to == guest.at ? std::nullopt : step_to(guest, to);
        if (!step || !is_worthwhile(*step)) continue;
        if (!best || std::tie(step->mended, step->gain) > std::tie(best->mended, best->gain))
          best = step;
      }
    }
    return best;
  }

  void place(Guest& guest, std::size_t to) {
    hosts_[guest.at].used -= guest.memory;
    hosts_[to].used += guest.memory;
    if (guest.at != guest.home) hosts_[guest.at].room += guest.memory;
    if (to != guest.home) hosts_[to].room -= guest.memory;
    guest.at = to;
  }

  // Later steps may have done what an earlier one was for.
  void leave_out_needless_moves() {
    for (auto& [name, guest] : guests_) {
      const std::size_t planned = guest.at;
      if (planned == guest.home || !step_to(guest, guest.home)) continue;
      place(guest, guest.home);
      if (best_step()) place(guest, planned);
    }
  }

  std::size_t broken_rules() const {
    std::size_t count = 0;
    for (const auto& [name, guest] : guests_) {
      for (const Condition& c : guest.conditions) count += is_met(c, guest.at) ? 0U : 1U;
    }
    return count;
  }

  // Of the node that is furthest from its share.
  double deviation() const {
    double most = 0;
    for (const Host& n : hosts_)
      most = std::max(most, std::abs(n.used / (mean_load_ * n.memory) - 1));
    return most;
  }

  // Tries all ways to move that many of the guests from `first` on, and keeps one that is as good.
  bool reaches(const Quality& goal, std::size_t count,
               std::map<std::string, Guest>::iterator first) {
    if (count == 0)
      return deviation() <= goal.deviation && broken_rules() <= goal.broken_rules && !best_step();
    for (auto one = first; one != guests_.end() && trials_left_ > 0; ++one) {
      Guest& guest = one->second;
      for (const std::size_t to : guest.targets) {
        if (to == guest.home || !step_to(guest, to)) continue;
        --trials_left_;
        place(guest, to);
        if (reaches(goal, count - 1, std::next(one))) return true;
        place(guest, guest.home);
      }
    }
    return false;
  }

  std::vector<Host> hosts_;
  std::map<std::string, Guest> guests_;
  double mean_load_ = 0;
  int trials_left_ = 100'000;  // ten guests on three nodes, up to seven migrations
};

}  // namespace

Moves plan_balance(const BalanceFacts& facts) { return Balancer(facts).plan(); }

}  // namespace xvm::placement
