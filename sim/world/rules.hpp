// The colocations of the simulated Pacemaker as the rules of `xvm rule`: the counterpart of
// agent/pacemaker/rules.cpp. A guest's name is its position.
#pragma once

#include "model/placement/edits.hpp"
#include "sim/world/world.hpp"

#include <algorithm>
#include <cstdlib>
#include <span>
#include <string>

namespace xvm::sim {

inline placement::Rule rule_between(std::size_t guest, std::size_t partner, bool is_apart,
                                    bool is_mandatory) {
  return {.id = std::to_string(guest) + " " + std::to_string(partner),
          .kind = is_apart ? placement::RuleKind::apart : placement::RuleKind::together,
          .is_mandatory = is_mandatory,
          .resource = std::to_string(guest),
          .partner = std::to_string(partner)};
}

template <PacemakerWorld W>
std::vector<placement::Rule> rules_of(const W& w) {
  std::vector<placement::Rule> rules;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const pacemaker::ResourceConfig& c = w.pacemaker.resources[d].config;
    for (const pacemaker::Colocation& x : std::span(c.colocations).first(c.colocation_count)) {
      rules.push_back(rule_between(d, pacemaker::index(x.with), x.score < 0,
                                   std::abs(x.score) >= pacemaker::infinity));
    }
  }
  return rules;
}

template <class State>
void write_rules(State& p, const placement::Edits& edits) {
  for (const std::string& id : edits.removed_rules) {
    pacemaker::ResourceConfig& c = p.resources[std::stoul(id)].config;
    const std::size_t partner = std::stoul(id.substr(id.find(' ')));
    const auto all = std::span(c.colocations).first(c.colocation_count);
    const auto end = std::remove_if(all.begin(), all.end(), [&](const pacemaker::Colocation& x) {
      return pacemaker::index(x.with) == partner;
    });
    std::fill(end, all.end(), pacemaker::Colocation{});
    c.colocation_count = static_cast<std::uint8_t>(end - all.begin());
  }
  for (const placement::Rule& rule : edits.added_rules) {
    pacemaker::ResourceConfig& c = p.resources[std::stoul(rule.resource)].config;
    const pacemaker::Score weak =
        placement::partner_score * (edits.outweighs_stickiness ? 1'000 : 1);
    const pacemaker::Score score = rule.is_mandatory ? pacemaker::infinity : weak;
    c.colocations[c.colocation_count++] = {
        rule.kind == placement::RuleKind::apart ? -score : score,
        static_cast<pacemaker::ResourceId>(std::stoul(rule.partner))};
  }
}

}  // namespace xvm::sim
