#include "agent/command/operations/guest_settings.hpp"

#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/cluster/placement/free_room.hpp"
#include "agent/cluster/placement/priority_edits.hpp"
#include "agent/command/operations/plan_text.hpp"
#include "agent/command/operations/rule_operations.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/probe_history.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/pacemaker/rules.hpp"
#include "agent/system/config/node_names.hpp"
#include "model/settings/recommended_settings.hpp"
#include "model/text/typed_values.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>

namespace xvm::agent {
namespace {

using placement::Attribute;
using placement::Section;

enum class ValueType : std::uint8_t { parameter, score, count, duration, timeout, truth };

struct KnownSetting {
  std::string name{};
  ValueType type = ValueType::parameter;
  std::string_view default_value{};
  std::string meaning{};
  Section section = Section::meta;
  std::string recommended{};
  bool restarts = false;

  std::string key() const {
    return section == Section::timeout ? name.substr(0, name.find('-')) : name;
  }
};

std::vector<KnownSetting> known_settings() {
  using enum ValueType;
  std::vector<KnownSetting> all{
      {"priority", score, "0", "When not all guests fit, the higher one runs"},
      {"allow-migrate", truth, "false", "Whether a move is a live migration"},
      {"resource-stickiness", count, "0", "How much it prefers to stay where it is"},
      {"migration-threshold", count, "INFINITY", "Failures until it leaves a node"},
      {"failure-timeout", duration, "0", "Time until a failure is forgotten"},
      {"xvm-ignore-faults", truth, "false", "Whether the nodes' faults are only reported"},
      {"allow-unhealthy-nodes", truth, "false", "The same, and node-health-strategy is ignored"}};
  for (const settings::Advice& advice : settings::guest_defaults) {
    const auto one = std::ranges::find(all, advice.name, &KnownSetting::name);
    if (one != all.end()) one->recommended = advice.value;
  }
  for (const settings::OperationAdvice& op : settings::guest_operations) {
    all.push_back({fmt::format("{}-timeout", op.name), timeout, "20s",
                   fmt::format("Timeout of the {} action", op.name), Section::timeout,
                   fmt::format("{}s", op.timeout_s)});
  }
  for (const pacemaker::Parameter& p : pacemaker::parameters()) {
    all.push_back({std::string(p.name), parameter, p.default_value, std::string(p.brief),
                   Section::parameter, "", !is_reloadable(p)});
  }
  return all;
}

std::string configured_value(pugi::xml_node configuration, const Attribute& a) {
  const pacemaker::CibValues values(configuration,
                                    pacemaker::with_id(configuration.child("resources"), a.owner));
  if (a.section == Section::timeout) return values.operation(a.name).timeout;
  return a.section == Section::meta ? values.meta(a.name) : values.parameter(a.name);
}

// Empty: the value is one of them.
std::string_view allowed_instead(ValueType type, const std::string& value) {
  const auto is_number_from = [&](int least) {
    int number = 0;
    const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
    return error == std::errc{} && *end == '\0' && number >= least && number < 1'000'000;
  };
  const auto seconds = pacemaker::seconds_of(value);
  switch (type) {
    case ValueType::score: return is_number_from(-999'999) ? "" : "-999999 to 999999";
    case ValueType::count:
      return is_number_from(0) || value == "INFINITY" ? "" : "0 to 999999, INFINITY";
    case ValueType::duration: return seconds ? "" : "a time such as 600s or 1h";
    case ValueType::timeout:
      return seconds >= 20U && seconds <= 86'400U ? "" : "a time from 20s to 24h";
    case ValueType::truth: return text::parse_boolean(value) ? "" : "true, false";
    case ValueType::parameter: break;
  }
  return "";
}

// Pacemaker itself reads these settings, and would take "1h30m" for an hour. Returns what is wrong.
std::string respell_for_pacemaker(ValueType type, std::string& value) {
  if (const auto is_on = text::parse_boolean(value); is_on && type == ValueType::truth)
    value = *is_on ? "true" : "false";
  if (value.empty() || (type != ValueType::duration && type != ValueType::timeout)) return {};
  const text::Amount ms = text::parse_duration_ms(value);
  if (!ms) return ms.error();
  const std::uint64_t seconds = (*ms + 999) / 1'000;
  if (pacemaker::seconds_of(value) != seconds) value = fmt::format("{}s", seconds);
  return {};
}

std::string fault_of_value(const KnownSetting& setting, const std::string& value) {
  if (setting.name == "admin") return "admin: xvm records moves the records to another place";
  if (value.empty()) return setting.name == "domain" ? "domain cannot be empty" : "";
  if (setting.section == Section::parameter) {
    const std::vector<std::string> mistakes = pacemaker::mistakes_in({{setting.name, value}});
    if (!mistakes.empty()) return mistakes.front();
    const std::string program = value.substr(0, value.find(' '));
    if (setting.name == "plugin_probe" && program.starts_with('/') &&
        ::access(program.c_str(), X_OK) != 0)
      return fmt::format("plugin_probe: {} is not executable here; install it on every node first",
                         text::in_quotes(program));
    return {};
  }
  const std::string_view allowed = allowed_instead(setting.type, value);
  if (allowed.empty()) return {};
  return fmt::format("{}: invalid value {}; allowed: {}", setting.name, text::in_quotes(value),
                     allowed);
}

Checked<placement::Edits, std::string> edits_of(const std::string& resource,
                                                const std::vector<std::string>& assignments) {
  const std::vector<KnownSetting> known = known_settings();
  placement::Edits edits;
  for (const std::string& word : assignments) {
    const std::string name = word.substr(0, word.find('='));
    // Parameters have underscores and meta attributes dashes, which nobody remembers.
    const auto is_it = [&](const KnownSetting& one) {
      const auto plain = [](char c) { return c == '_' ? '-' : c; };
      return std::ranges::equal(one.name, name, {}, plain, plain);
    };
    const auto setting = std::ranges::find_if(known, is_it);
    if (setting == known.end()) {
      std::vector<std::string> names;
      std::ranges::transform(known, std::back_inserter(names), &KnownSetting::name);
      return unless_known("setting", name, names);
    }
    if (name == word) return fmt::format("write {0}=VALUE, or {0}= for its default", name);
    std::string value = word.substr(name.size() + 1);
    if (const std::string fault = respell_for_pacemaker(setting->type, value); !fault.empty())
      return fmt::format("{}: {}", setting->name, fault);
    if (std::string fault = fault_of_value(*setting, value); !fault.empty()) return fault;
    std::erase_if(edits.attributes, [&](const Attribute& a) { return a.name == setting->key(); });
    edits.attributes.push_back(
        {setting->section, resource, setting->key(), value.empty() ? setting->recommended : value});
  }
  return edits;
}

// What no forecast shows.
std::string objection_to(const placement::Edits& edits, const CibSnapshot& s,
                         jobs::Resource guest) {
  const pugi::xml_node before = s.cib().child("configuration");
  pugi::xml_document copy;
  const pugi::xml_node after = copy.append_copy(before);
  pacemaker::write_edits(after, edits);
  // Some values are wrong only beside another.
  const auto mistakes_of = [&](pugi::xml_node configuration) {
    return pacemaker::mistakes_in(configured_guests(configuration)[s.id_of(guest)].values);
  };
  const std::vector<std::string> earlier = mistakes_of(before);
  for (const std::string& mistake : mistakes_of(after)) {
    if (std::ranges::count(earlier, mistake) == 0) return mistake;
  }
  for (const Attribute& a : edits.attributes) {
    for (const auto& [id, other] : s.guests()) {
      const auto domain = other.values.find("domain");
      if (a.name == "domain" && id != a.owner && domain != other.values.end() &&
          domain->second == a.value)
        return fmt::format("{} is the guest of resource {}", text::in_quotes(a.value), id);
    }
    if (a.name == "nodelist") {
      for (const std::string& node :
           pacemaker::take_parameters({{"domain", "guest"}, {a.name, a.value}})
               .settings.config.nodelist) {
        const std::vector<std::string> nodes = s.schedule().status.node_names();
        if (name_in_cluster(node, nodes).empty()) return unless_known("node", node, nodes);
      }
    }
    if (!a.value.empty() && configured_value(after, a) != a.value)
      return a.name + " comes from a template, a shared set or a hold; nothing was changed";
  }
  return {};
}

// The first setting whose change takes effect only by a reboot. Empty: there is none.
std::string needs_reboot_for(const placement::Edits& edits, const CibSnapshot& s,
                             jobs::Resource guest) {
  if (s.resources[guest].nodes == 0) return {};
  const std::vector<KnownSetting> known = known_settings();
  for (const Attribute& a : edits.attributes) {
    if (std::ranges::find(known, a.name, &KnownSetting::key)->restarts &&
        configured_value(s.cib().child("configuration"), a) != a.value)
      return a.name;
  }
  return {};
}

// A reboot is not put off: the next probe would hide that it is due.
std::string objection_to_reboot(const std::string& resource, const std::string& setting,
                                const std::vector<PlannedAction>& planned, node::Consent consent) {
  if (!consent.reboot) {
    return fmt::format(
        "Pacemaker reboots {} for a change of {}; nothing was changed. To accept that, add "
        "--allow-reboot",
        resource, setting);
  }
  if (std::ranges::count(planned, resource, &PlannedAction::resource) > 0) return {};
  return fmt::format(
      "a change of {1} needs a reboot of {0}, which Pacemaker would not do now; nothing was "
      "changed. End its maintenance or hold (see xvm status {0}), or run xvm stop {0} first",
      resource, setting);
}

void verify_reboot(ClusterOperation& operation, const std::string& resource,
                   const OperationOrder& order) {
  for (ResourceOutcome& guest : operation.outcome.resources) {
    if (guest.resource != resource || operation.status_of(resource).is_disabled) continue;
    if (guest.state != "running") {
      guest.problem = order.diagnose(resource);
      if (guest.problem.empty()) guest.problem = "it has not booted; see xvm check " + resource;
    } else if (pacemaker::last_operation(operation.cib(), resource, guest.node) == "monitor") {
      guest.problem = "it may not have been rebooted; see xvm history " + resource;
    }
    operation.outcome.needs_attention |= !guest.problem.empty();
  }
}

}  // namespace

Checked<std::vector<GuestSetting>, std::string> read_settings(const CrmClient& crm,
                                                              const std::string& resource) {
  const CommandRun answer = crm.cib().query("configuration");
  pugi::xml_document document;
  if (!answer.succeeded() || !document.load_string(answer.output.c_str()))
    return "Pacemaker does not answer on this node: " + answer.note;
  const pugi::xml_node configuration = document.child("configuration");
  if (!configured_guests(configuration).contains(resource))
    return "Pacemaker has no resource " + resource;
  std::vector<GuestSetting> all;
  for (const KnownSetting& one : known_settings()) {
    const std::string value = configured_value(configuration, {one.section, resource, one.key()});
    all.push_back({one.name, value.empty() ? std::string(one.default_value) : value, value.empty(),
                   one.meaning});
  }
  return all;
}

Outcome change_settings(const std::string& resource, const std::vector<std::string>& assignments,
                        const OperationOrder& order) {
  const auto edits = edits_of(resource, assignments);
  if (!edits) return {.error = edits.error()};
  if (!order.is_dry_run &&
      std::ranges::count(edits->attributes, Section::parameter, &Attribute::section) > 0) {
    pacemaker::allow_reloads(order.crm.within(10'000),
                             std::chrono::seconds(std::min<std::int64_t>(order.timeout_s, 60)),
                             resource);
  }
  ClusterOperation operation(order);
  bool reboots = false;
  const auto review = [&] {
    const CibSnapshot& s = operation.snapshot();
    const auto guest = s.find(resource);
    if (!guest) return refusal_of(jobs::Refusal::no_resource, resource, "");
    std::string objection = objection_to(*edits, s, *guest);
    const std::string setting = needs_reboot_for(*edits, s, *guest);
    if (!objection.empty() || setting.empty()) return objection;
    reboots = true;
    return objection_to_reboot(resource, setting, operation.outcome.planned, order.consent);
  };
  const bool sets_priority =
      std::ranges::count(edits->attributes, "priority", &Attribute::name) > 0;
  const auto editor = [&](const CibSnapshot& s) {
    placement::Edits all = *edits;
    // Another spelling of the same time is no change.
    for (Attribute& a : all.attributes) {
      if (a.section != Section::timeout && a.name != "failure-timeout") continue;
      const std::string present = configured_value(s.cib().child("configuration"), a);
      const auto seconds = pacemaker::seconds_of(a.value);
      if (!a.value.empty() && !present.empty() && seconds &&
          seconds == pacemaker::seconds_of(present))
        a.value = present;
    }
    if (!sets_priority) return all;
    align_rules_with_priorities(s, all);
    return with_effects_of_priority(s, order.crm, std::move(all));
  };
  const bool is_done = operation.configure(editor, review);
  Outcome& outcome = operation.outcome;
  if (is_done && reboots) verify_reboot(operation, resource, order);
  if (is_done) {
    std::vector<std::string> values = assignments;
    for (std::string& one : values) one += one.ends_with('=') ? "(default)" : "";
    outcome.summary =
        fmt::format("{} {}: {}", resource, outcome.has_changed ? "now has" : "already has",
                    fmt::join(values, " "));
  }
  if (!outcome.error.empty() || !sets_priority) return outcome;
  const CibSnapshot& s = operation.snapshot();
  outcome.warnings = warnings_of_node_loss(
      order.crm, is_done ? s.schedule() : s.schedule_of(operation.plan().goal));
  for (const placement::Rule& rule : operation.plan().goal.edits.added_rules) {
    outcome.warnings.push_back(fmt::format("{} now gives way: {} ({})", rule.resource,
                                           pacemaker::describe(rule), rule.id));
  }
  for (std::string& line : describe_derived_priorities(operation.plan().goal.edits))
    outcome.warnings.push_back(std::move(line));
  if (!s.has_capacity) outcome.warnings.emplace_back(priority_without_capacity);
  return outcome;
}

}  // namespace xvm::agent
