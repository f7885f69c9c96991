#include "model/jobs/rebalance.hpp"

#include "model/jobs/submission.hpp"
#include "model/placement/balance.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

class Rebalancing {
 public:
  explicit Rebalancing(const Snapshot& s) : s_(s), view_(s.balance_facts) {
    facts_ = {.places = view_.facts.places, .rules = view_.member_rules};
    for (Node n = 0; n < s.node_count(); ++n) add_node(n);
    for (Resource r = 0; r < s.resources.size(); ++r) {
      if (may_move(r)) add_targets(r);
    }
  }

  std::map<Resource, Node> plan() {
    // Each forecast takes seconds in a large cluster. After these, what fails is only left out.
    constexpr int most_plans = 3;
    placement::Moves moves;
    for (int plans = 0;; ++plans) {
      if (plans < most_plans) moves = plan_balance(facts_);
      std::map<Resource, Node> proposed = by_position(moves);
      if (proposed.empty() || !rule_out_harmful(proposed)) return proposed;
      std::erase_if(moves, [this](const auto& move) {
        return !facts_.targets[move.first].contains(move.second);
      });
    }
  }

 private:
  void add_node(Node n) {
    const std::string& name = view_.node_names[n];
    const auto report = view_.facts.reports.find(name);
    if (!s_.is_open(n) || !s_.has_service(n) || report == view_.facts.reports.end()) return;
    facts_.reports.insert(*report);
    if (const auto own = view_.present.nodes.find(name);
        s_.has_capacity && own != view_.present.nodes.end()) {
      const bool has_sum = own->second.contains(placement::all_memory_name);
      for (const auto& [pool, mib] : own->second) {
        if (has_sum ? pool == placement::all_memory_name : pool.starts_with("xvm-"))
          facts_.rooms[name] += mib;
      }
    }
  }

  // It stays where it is put, and keeps running where it is if its migration fails.
  bool may_move(Resource r) const {
    const ResourceState& guest = s_.resources[r];
    const ResourceSettings& settings = s_.configuration.resources[r];
    const auto may_pull_back = [&](const placement::Rule& rule) {
      return rule.kind == placement::RuleKind::other && !rule.is_mandatory &&
             rule.resource == view_.names[r];
    };
    return guest.kind == ResourceKind::guest && guest.can_migrate && guest.stays_on_failure &&
           !settings.job.exists() && settings.constraint == node::Constraint::none &&
           view_.facts.sticky_guests.contains(view_.names[r]) &&
           std::ranges::none_of(facts_.rules, may_pull_back);
  }

  // Where all runs that it must run with. A guest that must run with this one keeps it in place.
  Nodes nodes_with_company(Resource r) const {
    Nodes nodes = ~s_.resources[r].banned_from;
    for (const node::Dependency& d : s_.dependencies) {
      if (d.tie != node::Tie::colocation) continue;
      const ResourceState& dependent = s_.resources[d.dependent];
      if (d.dependent == r) nodes &= s_.resources[d.needed].nodes;
      if (d.needed == r && dependent.is_any_guest() && dependent.nodes != 0) return 0;
    }
    return nodes;
  }

  void add_targets(Resource r) {
    const Nodes possible = nodes_with_company(r);
    for (Node n = 0; n < s_.node_count(); ++n) {
      if (has(possible, n) && can_move_ahead(s_, r, n) && !s_.is_worse_for(r, n))
        facts_.targets[view_.names[r]].insert(view_.node_names[n]);
    }
  }

  std::map<Resource, Node> by_position(const placement::Moves& moves) const {
    const auto position = [](const std::vector<std::string>& names, const std::string& name) {
      return std::ranges::find(names, name) - names.begin();
    };
    std::map<Resource, Node> all;
    for (const auto& [guest, target] : moves) {
      all[static_cast<Resource>(position(view_.names, guest))] =
          static_cast<Node>(position(view_.node_names, target));
    }
    return all;
  }

  // Returns whether there are any. They are then no longer among the targets.
  bool rule_out_harmful(const std::map<Resource, Node>& moves) {
    const Plan plan = s_.forecast(after_moves(s_, moves));
    std::map<Resource, Node> harmful;
    bool disturbs = false;
    for (Resource r = 0; r < plan.size(); ++r) {
      const auto own = moves.find(r);
      if (own != moves.end() && !(plan[r].is_live && plan[r].starts_on == only(own->second)))
        harmful.insert(*own);
      if (own != moves.end() || !s_.resources[r].is_any_guest() || plan[r].stops_on == 0 ||
          plan[r] == s_.plan[r])
        continue;
      disturbs = true;
      const std::vector<bool> needed = s_.needed_by(r);
      const bool follows =
          std::ranges::any_of(moves, [&](const auto& m) { return needed[m.first]; });
      for (const auto& [guest, target] : moves) {
        if (follows ? needed[guest] : has(plan[r].stops_on, target)) harmful[guest] = target;
      }
    }
    if (disturbs && harmful.empty()) harmful = moves;
    for (const auto& [guest, target] : harmful)
      facts_.targets[view_.names[guest]].erase(view_.node_names[target]);
    return !harmful.empty();
  }

  const Snapshot& s_;
  const CapacityView& view_;
  placement::BalanceFacts facts_;
};

}  // namespace

std::map<Resource, Node> moves_to_balance(const Snapshot& s) { return Rebalancing(s).plan(); }

Configuration after_moves(const Snapshot& s, const std::map<Resource, Node>& moves) {
  Configuration told = s.configuration;
  for (const auto& [guest, target] : moves)
    told.resources[guest].job = {Goal::move_back, JobState::moving, s.node_of(guest), target};
  return told;
}

}  // namespace xvm::jobs
