#include "agent/command/cli/commands/rule.hpp"

#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"

#include "agent/command/operations/plan_text.hpp"
#include "agent/command/operations/rule_operations.hpp"

#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

namespace xvm::agent {

namespace {

struct RuleRequest {
  OperationRequest operation{};
  std::vector<std::string> words{};
  bool is_mandatory = false;
  bool is_optional = false;
};

int list_rules(OperationRequest& request, ResourceNames guests) {
  if (const std::string wrong = prepare_operation(request, guests); !wrong.empty())
    return complain(wrong);
  const auto found = find_rules(request.order.crm, guests);
  if (!found) return complain(found.error());
  const std::vector<ListedRule>& all = *found;
  std::size_t width = 2;
  for (const ListedRule& one : all) width = std::max(width, one.id.size());
  if (request.as_json) {
    print_json(all);
    return all_is_well;
  }
  print(all.empty() ? "There are no rules.\n" : fmt::format("{:<{}}  RULE\n", "ID", width));
  for (const ListedRule& one : all)
    print(fmt::format("{:<{}}  {}{}\n", one.id, width, one.text,
                      one.is_met == false ? " (not met)" : ""));
  return all_is_well;
}

int run_rule(RuleRequest& request) {
  std::vector<std::string>& words = request.words;
  OperationRequest& operation = request.operation;
  const auto takes = [&](const char* word) {
    const bool is_next = !words.empty() && words.front() == word;
    if (is_next) words.erase(words.begin());
    return is_next;
  };
  if (words.empty() || takes("list")) return list_rules(operation, words);
  const bool removes = takes("remove");
  std::vector<std::string> verbs = rule_kinds();
  if (!removes && !takes("add")) verbs.insert(verbs.end(), {"list", "add", "remove"});
  if (words.empty()) return misused("name a rule (see xvm rule --help)");
  const std::string unknown = unless_known("kind of rule", words.front(), verbs);
  if (!unknown.empty() && !removes) return misused(unknown);
  ResourceNames none;
  if (std::string wrong = prepare_operation(operation, none); !wrong.empty())
    return report(operation, {.error = std::move(wrong)});
  const auto kind = from_text<placement::RuleKind>(words.front());
  if (!kind || !unknown.empty()) return report(operation, remove_rules(words, operation.order));
  RuleOrder rule{*kind, {words.begin() + 1, words.end()}, request.is_mandatory};
  const bool has_partner = placement::Rule{.kind = *kind}.has_partner();
  // As in a nodelist.
  for (std::size_t i = 1; i < rule.names.size(); ++i) {
    const std::size_t comma = rule.names[i].find(',');
    if (comma == std::string::npos) continue;
    if (comma + 1 < rule.names[i].size()) rule.names.push_back(rule.names[i].substr(comma + 1));
    rule.names[i].resize(comma);
  }
  const bool has_one_node = kind == placement::RuleKind::prefer;
  if (rule.names.size() < 2 || (has_one_node && rule.names.size() > 2)) {
    return misused(fmt::format("{} takes GUEST {}", words.front(),
                               has_partner    ? "OTHER..."
                               : has_one_node ? "NODE"
                                              : "NODE..."));
  }
  for (std::size_t i = 1; !has_partner && i < rule.names.size(); ++i) {
    if (const std::string wrong = as_node_name(rule.names[i]); !wrong.empty())
      return misused(wrong);
  }
  // A name that is no guest's may be another resource's.
  for (std::size_t i = 0; i < (has_partner ? rule.names.size() : 1); ++i) {
    ResourceNames one{rule.names[i]};
    if (prepare_operation(operation, one).empty()) rule.names[i] = one.front();
  }
  return report(operation, (removes ? remove_rule : add_rule)(rule, operation.order));
}

}  // namespace

std::vector<std::string> rule_kinds() { return {"apart", "together", "after", "prefer", "only"}; }

Subcommand add_rule_command(CLI::App& app) {
  auto request = std::make_shared<RuleRequest>();
  CLI::App* command = add_command(
      app, "rule",
      "List, add and remove the rules for where guests run. They are Pacemaker constraints.\n"
      "  list [GUEST]\n"
      "  add apart GUEST OTHER...     On different nodes\n"
      "  add together GUEST OTHER...  On the same node\n"
      "  add after GUEST OTHER...     It starts after the others\n"
      "  add prefer GUEST NODE        On that node; with --must it also returns there\n"
      "  add only GUEST NODE...       Only on these nodes\n"
      "  remove ID...                 Or with the words that have added it",
      "xvm rule\nxvm rule add apart db replica\nxvm rule add only legacy node1 node2 --must\n"
      "xvm rule remove apart db replica");
  command->add_option("WORDS", request->words, "As above (default: list)")->type_name("WORD");
  allow_only_one(
      {command->add_flag("--should", request->is_optional, "Never keep a guest down (default)"),
       command->add_flag("--must", request->is_mandatory,
                         "Rather keep a guest down than break it")});
  add_consent_options(*command, request->operation.order.consent);
  add_operation_options(*command, request->operation);
  return {command, [request] { return run_rule(*request); }};
}

}  // namespace xvm::agent
