// `xvm rule`.
#pragma once

#include "agent/command/operations/cluster_operation.hpp"

namespace xvm::agent {

struct ListedRule {
  std::string id{};
  placement::RuleKind kind{};
  bool is_mandatory = false;
  std::vector<std::string> resources{};
  std::vector<std::string> nodes{};
  std::optional<bool> is_met{};
  std::string text{};
  std::vector<std::string> members{};  // `resources`, with tags, groups and templates resolved
};

// Those about one of these guests; without any, all.
Checked<std::vector<ListedRule>, std::string> find_rules(const CrmClient& crm,
                                                         const ResourceNames& guests);

struct RuleOrder {
  placement::RuleKind kind = placement::RuleKind::apart;
  std::vector<std::string> names{};  // a resource, and then resources or nodes
  bool is_mandatory = false;
};

// That of a rule which we add.
std::string id_for(const placement::Rule& rule);

// Pacemaker places a rule's partner first, whatever its priority. So this turns those of our rules
// around whose partner would have the lower one after these edits.
void align_rules_with_priorities(const CibSnapshot& s, placement::Edits& edits);

// It replaces one that says the same, and an earlier choice of nodes.
Outcome add_rule(const RuleOrder& rule, const OperationOrder& order);

// By their ids, or by the words with which one was added.
Outcome remove_rules(const std::vector<std::string>& ids, const OperationOrder& order);
Outcome remove_rule(const RuleOrder& rule, const OperationOrder& order);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::ListedRule> {
  using T = agent::ListedRule;
  static constexpr std::tuple fields{Field{"id"sv, &T::id},
                                     Field{"kind"sv, &T::kind},
                                     Field{"must"sv, &T::is_mandatory},
                                     Field{"resources"sv, &T::resources},
                                     Field{"nodes"sv, &T::nodes},
                                     Field{"met"sv, &T::is_met},
                                     Field{"text"sv, &T::text},
                                     Field{"members"sv, &T::members}};
};
