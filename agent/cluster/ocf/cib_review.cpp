#include "agent/cluster/ocf/cib_review.hpp"

#include "agent/cluster/ocf/cluster_plan.hpp"
#include "agent/cluster/ocf/corosync_review.hpp"
#include "agent/cluster/ocf/fencing_review.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/cluster/ocf/take_over_plan.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/rule_influence.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace xvm::agent::pacemaker {

namespace {

using Deviations = std::vector<Deviation>;

std::string_view because(std::span<const settings::Advice> table, std::string_view name) {
  const auto found = std::find_if(table.begin(), table.end(),
                                  [&](const settings::Advice& a) { return a.name == name; });
  return found == table.end() ? std::string_view() : found->because;
}

// "stonith-enabled=false; recommended: true (without fencing ...)"
std::string line(std::span<const settings::Advice> table, std::string_view name,
                 const std::string& value) {
  const auto advice = std::find_if(table.begin(), table.end(),
                                   [&](const settings::Advice& a) { return a.name == name; });
  const std::string now =
      value.empty() ? fmt::format("{} is not set", name) : fmt::format("{}={}", name, value);
  return fmt::format("{}; recommended: {} ({})", now, advice->value, because(table, name));
}

// Pacemaker 3.0.2 reads fencing-enabled first.
const char* fencing_option(pugi::xml_node configuration) {
  return cluster_option(configuration, "fencing-enabled").empty() ? "stonith-enabled"
                                                                  : "fencing-enabled";
}

std::string set_option(std::string_view name, std::string_view value) {
  return fmt::format("crm_attribute --name {} --update {}", name, value);
}

std::string set_meta(const std::string& resource, std::string_view name, std::string_view value) {
  if (name != "requires" && name != "multiple-active" && name != "is-managed")
    return fmt::format("xvm set {} {}={}", text::shell_word(resource), name, value);
  return fmt::format("crm_resource --resource {} --meta --set-parameter {} --parameter-value {}",
                     text::shell_word(resource), name, value);
}

std::string_view recommended(std::span<const settings::Advice> table, std::string_view name) {
  return std::ranges::find(table, name, &settings::Advice::name)->value;
}

Deviation deviating_option(bool is_grave, std::string_view name, const std::string& value) {
  return {.is_grave = is_grave,
          .text = "the cluster's " + line(settings::cluster_options, name, value),
          .cure = set_option(name, recommended(settings::cluster_options, name))};
}

// Older ones lack multiple-active=stop_unexpected, or misread a migration that has failed.
void review_version(pugi::xml_node configuration, Deviations& found) {
  const std::string version = cluster_option(configuration, "dc-version");
  if (version.empty() || ::strverscmp(version.c_str(), "2.1.5") >= 0) return;
  found.push_back({true, fmt::format("Pacemaker {} may restart a guest after a failed migration; "
                                     "upgrade to 2.1.5 or later",
                                     version.substr(0, version.find('-')))});
}

void review_fencing(pugi::xml_node configuration, Deviations& found) {
  const char* name = fencing_option(configuration);
  if (!is_fencing_enabled(configuration)) {
    const settings::Advice& advice = settings::cluster_options.front();
    // Without a device, Pacemaker would start nothing any more.
    found.push_back(
        {.is_grave = true,
         .text = fmt::format("the cluster's {}={}; recommended: {} ({})", name,
                             cluster_option(configuration, name), advice.value, advice.because),
         .cure = can_fence(configuration) ? set_option(name, "true") : ""});
  } else if (!can_fence(configuration)) {
    found.push_back({.is_grave = true,
                     .text = "no fence device is configured: the guests of a failed node stay down "
                             "until its failure is confirmed manually",
                     .prevents_failover = true});
  } else if (std::optional<Deviation> fabric = review_fabric_fencing(configuration)) {
    found.push_back(std::move(*fabric));
  }
}

// The scheduler's forecast is the same with them, however long they are.
void review_delay(std::string_view name, const std::string& value, Deviations& found) {
  constexpr std::uint32_t longest_delay_s = 60;
  if (seconds_of(value).value_or(0) <= longest_delay_s) return;
  found.push_back({true, fmt::format("{}={} delays every recovery by that time; recommended: at "
                                     "most {} s",
                                     name, value, longest_delay_s)});
}

void review_recovery(pugi::xml_node configuration, pugi::xml_node primitive, const CibValues& guest,
                     Deviations& found) {
  const char* delays = ".//op/@start-delay | .//op//nvpair[@name='start-delay']/@value";
  for (const pugi::xpath_node& delay : primitive.select_nodes(delays))
    review_delay("start-delay", delay.attribute().value(), found);
  for (const pugi::xpath_node& delay :
       configuration.select_nodes("op_defaults//nvpair[@name='start-delay']/@value"))
    review_delay("start-delay", delay.attribute().value(), found);
  const std::string needs = guest.meta("requires");
  if (needs == "nothing" || needs == "quorum") {
    found.push_back({.is_grave = true,
                     .text = fmt::format("requires={}: it is started before its failed node is "
                                         "fenced, and may run twice; recommended: fencing",
                                         needs),
                     .cure = set_meta(primitive.attribute("id").value(), "requires", "fencing")});
  }
  const std::string on_fail = guest.operation("monitor").on_fail;
  if (on_fail == "ignore" || on_fail == "block" || on_fail == "stop") {
    found.push_back({true, fmt::format("a guest that dies stays down (on-fail={} of its monitor); "
                                       "recommended: restart",
                                       on_fail)});
  }
}

void review_migration_limit(pugi::xml_node configuration, const CibValues& guest,
                            Deviations& found) {
  const std::string limit = cluster_option(configuration, "migration-limit");
  const std::string slots = guest.parameter("migrate_slots");
  const std::uint32_t most = seconds_of(slots.empty() ? "2" : slots).value_or(2);
  const std::uint32_t now = seconds_of(limit).value_or(0);  // -1: not limited
  const bool can_migrate = guest.parameter("peer_uri") != "none";
  if (can_migrate && (now == 0 || now > most))
    found.push_back(deviating_option(false, "migration-limit", limit));
}

void review_meta(const std::string& resource, const CibValues& guest, Deviations& found) {
  const auto deviates = [&](std::string_view name, const std::string& value) {
    found.push_back(
        {.text = line(settings::guest_defaults, name, value),
         .cure = set_meta(resource, name, recommended(settings::guest_defaults, name))});
  };
  const std::string migrate = guest.meta("allow-migrate");
  if (guest.parameter("peer_uri") != "none") {
    if (!is_true(migrate) && guest.parameter("failover") != "normal") {
      deviates("allow-migrate", migrate);
    }
  } else if (is_true(migrate)) {
    found.push_back({false,
                     "allow-migrate=true with peer_uri=none: every migration fails, and the guest "
                     "is then shut down and booted; recommended: allow-migrate=false"});
  }
  const std::string several = guest.meta("multiple-active");
  if (several != "stop_unexpected") deviates("multiple-active", several);
  for (const char* name : {"resource-stickiness", "migration-threshold", "failure-timeout"}) {
    const std::string value = guest.meta(name);
    const bool is_endless = std::string_view(name) == "migration-threshold" && value == "INFINITY";
    if (value.empty() || value == "0" || is_endless) deviates(name, value);
  }
}

void review_influence(pugi::xml_node configuration, Deviations& found) {
  for (const placement::Rule& rule : rules_that_move_partners(configuration)) {
    const pugi::xml_node partner = with_id(configuration.child("resources"), rule.partner);
    const auto is_guest = [&](const pugi::xpath_node& p) {
      return is_our_guest(configuration, p.node());
    };
    if (std::ranges::none_of(partner.select_nodes("descendant-or-self::primitive"), is_guest))
      continue;
    found.push_back(
        {.is_grave = true,
         .text = fmt::format("after a failover of {}, the constraint {} can move or reboot {}; "
                             "recommended: influence=false",
                             rule.resource, rule.id, rule.partner),
         .cure = fmt::format(
             "{}cibadmin --modify --xml-text '<rsc_colocation id=\"{}\" "
             "influence=\"false\"/>'",
             has_influence_in_schema(configuration) ? "" : "cibadmin --upgrade --force && ",
             rule.id)});
  }
}

// The agent keeps a running guest despite them, so nothing else would show.
void review_parameters(pugi::xml_node primitive, const CibValues& guest, Deviations& found) {
  std::map<std::string, std::string> values;
  for (const pugi::xpath_node& name : primitive.select_nodes("instance_attributes/nvpair/@name")) {
    values[name.attribute().value()] = guest.parameter(name.attribute().value());
  }
  for (const std::string& line : mistakes_in(values)) {
    found.push_back({.is_grave = true, .text = line});
  }
}

void review_management(pugi::xml_node primitive, const CibValues& guest, Deviations& found) {
  const std::string resource = primitive.attribute("id").value();
  const std::string managed = guest.meta("is-managed");
  if (is_set_by_us(hold_of(primitive))) {
    found.push_back(
        {false,
         "the agent keeps it unmanaged after a failed migration or another failure that "
         "left it healthy; it still fails over, and the service ha-xvm ends this"});
  } else if (!managed.empty() && !is_true(managed)) {
    found.push_back({true, "is-managed=false: the cluster does not recover this guest", false, true,
                     set_meta(resource, "is-managed", "true")});
  }
  if (is_true(guest.meta("maintenance"))) {
    found.push_back({true, "maintenance=true: the cluster does not recover this guest", false, true,
                     "xvm maintenance " + text::shell_word(resource) + " off"});
  }
}

void review_operations(const CibValues& guest, Deviations& found) {
  // Below it, an action of a healthy guest may fail.
  constexpr std::uint32_t shortest_timeout_s = 10;
  for (const settings::OperationAdvice& advice : settings::guest_operations) {
    if (advice.name.starts_with("migrate_") && guest.parameter("peer_uri") == "none") continue;
    const CibOperation op = guest.operation(advice.name);
    if (advice.interval_s != 0 && !op.is_there) {
      found.push_back({true, fmt::format("no {} is configured: a guest that dies stays down; "
                                         "recommended: interval={}s timeout={}s",
                                         advice.name, advice.interval_s, advice.timeout_s)});
      continue;
    }
    const auto timeout = op.timeout.empty() ? settings::default_timeout_s : seconds_of(op.timeout);
    if (timeout && *timeout < advice.sufficient_timeout_s) {
      found.push_back({*timeout < shortest_timeout_s,
                       fmt::format("the {} timeout is {}{}; recommended: {} s ({})", advice.name,
                                   *timeout == 0 ? op.timeout : fmt::format("{} s", *timeout),
                                   op.timeout.empty() ? ", Pacemaker's default" : "",
                                   advice.timeout_s, advice.because)});
      // Only less than a second is certain to fail: a start can succeed in two.
      found.back().prevents_failover = advice.name == "start" && *timeout == 0;
    }
  }
  for (const char* move : {"migrate_to", "migrate_from"}) {
    const std::string after = guest.operation(move).on_fail;
    if (after == "ignore") {
      found.push_back(
          {true,
           fmt::format("a failed {} is ignored (on-fail=ignore): Pacemaker "
                       "then assumes that the guest has migrated; recommended: block, or none",
                       move)});
    } else if (after == "fence") {
      found.push_back({false, fmt::format("a failed {} resets the node with all its guests "
                                          "(on-fail=fence); recommended: block, or none",
                                          move)});
    }
  }
  const std::string on_fail = guest.operation("stop").on_fail;
  if (on_fail == "ignore") {
    found.push_back({true,
                     "a stop that fails is ignored (on-fail=ignore): the guest may then run "
                     "on two nodes; recommended: fence"});
  }
}

}  // namespace

bool is_fencing_enabled(pugi::xml_node configuration) {
  const std::string value = cluster_option(configuration, fencing_option(configuration));
  return value.empty() || is_true(value);
}

Deviations review_cluster(pugi::xml_node configuration) {
  Deviations found;
  review_fencing(configuration, found);
  review_version(configuration, found);
  review_influence(configuration, found);
  for (const char* name : {"transition-delay", "priority-fencing-delay"})
    review_delay(name, cluster_option(configuration, name), found);
  const std::string fences_unseen = cluster_option(configuration, "startup-fencing");
  if (!fences_unseen.empty() && !is_true(fences_unseen)) {
    found.push_back({.is_grave = true,
                     .text = "the cluster's startup-fencing=false: the guests of a node that it "
                             "has not seen yet may be started twice; recommended: true",
                     .cure = set_option("startup-fencing", "true")});
  }
  const std::string quorum = cluster_option(configuration, "no-quorum-policy");
  if (quorum == "ignore") found.push_back(deviating_option(true, "no-quorum-policy", quorum));
  const bool is_in_maintenance = is_true(cluster_option(configuration, "maintenance-mode"));
  // To end its maintenance mode manually would skip the proof that no guest is started twice.
  if (const auto take_over = unfinished_in(configuration)) {
    // With names: it may have ended by the time this is typed, and must then convert no others.
    std::string cure = "xvm take-over --from VirtualDomain";
    for (const auto& [resource, nodes] : take_over->places)
      cure += " " + text::shell_word(resource);
    found.push_back({is_in_maintenance,
                     fmt::format("xvm take-over is still running, or was killed{}",
                                 is_in_maintenance ? ": the cluster recovers no guest" : ""),
                     false, is_in_maintenance, std::move(cure)});
  } else if (is_in_maintenance) {
    found.push_back({true, "the cluster is in maintenance mode: it recovers no guest", false, true,
                     set_option("maintenance-mode", "false")});
  }
  return found;
}

Deviations review_guest(pugi::xml_node configuration, pugi::xml_node primitive) {
  const CibValues guest(configuration, primitive);
  Deviations found;
  review_migration_limit(configuration, guest, found);
  review_meta(primitive.attribute("id").value(), guest, found);
  review_parameters(primitive, guest, found);
  review_management(primitive, guest, found);
  review_operations(guest, found);
  review_recovery(configuration, primitive, guest, found);
  return found;
}

Deviations review_cib(std::string_view xml, std::string_view resource) {
  pugi::xml_document document;
  const pugi::xml_parse_result parsed = document.load_buffer(xml.data(), xml.size());
  if (!parsed) {
    return {{false,
             fmt::format("the cluster's configuration cannot be read: {} at byte {}",
                         parsed.description(), parsed.offset),
             true}};
  }
  const pugi::xml_node configuration = document.find_node(
      [](pugi::xml_node n) { return std::string_view(n.name()) == "configuration"; });
  const pugi::xml_node primitive =
      configuration.child("resources").find_node([&](pugi::xml_node n) {
        return std::string_view(n.name()) == "primitive" && n.attribute("id").value() == resource;
      });
  if (!primitive) {
    return {{false, fmt::format("the cluster's configuration has no resource {}", resource), true}};
  }
  Deviations found = review_cluster(configuration);
  for (Deviation& d : review_guest(configuration, primitive)) found.push_back(std::move(d));
  std::stable_sort(found.begin(), found.end(),
                   [](const Deviation& a, const Deviation& b) { return a.is_grave > b.is_grave; });
  return found;
}

std::vector<Deviation> review_live_cluster(const std::string& resource, std::uint32_t bound_ms,
                                           const std::string& corosync_conf) {
  std::vector<Deviation> found;
  const CommandRun run = CrmClient{}.within(bound_ms).cib().query();
  if (run.succeeded()) {
    found = review_cib(run.output, resource);
  } else {
    found.push_back({false, "the cluster's configuration was not checked: " + run.note, true});
  }
  const TextFile conf = read_text_file(corosync_conf);
  if (conf.error) return found;  // another kind of cluster, or a remote node
  for (Deviation& d : review_corosync(conf.text)) found.push_back(std::move(d));
  return found;
}

}  // namespace xvm::agent::pacemaker
