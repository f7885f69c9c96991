#include "sim/world/protected_setup.hpp"

#include "model/settings/recommended_settings.hpp"

#include <algorithm>

namespace xvm::sim {
namespace {

// A name that the table lacks does not compile.
template <class Table>
consteval auto advice_on(const Table& table, std::string_view name) {
  return *std::find_if(table.begin(), table.end(), [&](const auto& a) { return a.name == name; });
}

consteval std::uint16_t number_in(settings::Advice advice) {
  unsigned number = 0;
  for (const char digit : advice.value.substr(0, advice.value.find('s'))) {
    if (digit < '0' || digit > '9') std::abort();
    number = 10 * number + static_cast<unsigned>(digit - '0');
  }
  return static_cast<std::uint16_t>(number);
}

using settings::cluster_options;
using settings::guest_defaults;

constexpr auto start_operation = advice_on(settings::guest_operations, "start");
constexpr auto stop_operation = advice_on(settings::guest_operations, "stop");
constexpr auto monitor_operation = advice_on(settings::guest_operations, "monitor");

// What a formation cannot vary.
static_assert(advice_on(settings::guest_operations, "migrate_to").timeout_s ==
              stop_operation.timeout_s);
static_assert(advice_on(settings::guest_operations, "migrate_from").timeout_s ==
              start_operation.timeout_s);
static_assert(advice_on(cluster_options, "stonith-enabled").value == "true");
static_assert(advice_on(guest_defaults, "allow-migrate").value == "true");
// A new recommendation must be simulated as well.
static_assert(cluster_options.size() == 3 && guest_defaults.size() == 5 &&
              settings::guest_operations.size() == 5);

}  // namespace

PacemakerForm protected_cluster() {
  constexpr auto no_quorum_policy =
      *from_text<pacemaker::NoQuorumPolicy>(advice_on(cluster_options, "no-quorum-policy").value);
  constexpr auto multiple_active =
      *from_text<pacemaker::MultipleActive>(advice_on(guest_defaults, "multiple-active").value);
  return {.cluster = {.migration_limit = number_in(advice_on(cluster_options, "migration-limit")),
                      .no_quorum_policy = no_quorum_policy,
                      .claims = pacemaker::Claims::nodes},
          .stickiness = number_in(advice_on(guest_defaults, "resource-stickiness")),
          .migration_threshold = number_in(advice_on(guest_defaults, "migration-threshold")),
          .failure_timeout_s = number_in(advice_on(guest_defaults, "failure-timeout")),
          .multiple_active = multiple_active,
          .has_location_scores = false,
          .has_service = true,
          .waits_for_events = settings::default_wait_for_events};
}

void protect(DomainForm& guest) {
  guest.policy = {.failover = settings::default_failover,
                  .on_migrate_fail = settings::default_on_migrate_fail,
                  .resumes_first = settings::default_resume_first,
                  .post_copy = settings::default_post_copy};
  rgm::GroupConfig group;
  group.node_list = guest.group.node_list;
  group.node_count = guest.group.node_count;
  group.start_timeout_s = start_operation.timeout_s;
  group.stop_timeout_s = stop_operation.timeout_s;
  group.probe_timeout_s = monitor_operation.timeout_s;
  group.thorough_probe_interval_s = monitor_operation.interval_s;
  guest.group = group;
}

void protect(Formation& f) {
  f.engine = Engine::pacemaker;
  f.pacemaker = protected_cluster();
  for (DomainForm& guest : f.domains) protect(guest);
}

void make_typical(Formation& f) {
  enum : std::uint8_t { db, app, web, replica, legacy, count };
  f.node_count = 3;
  f.domains.assign(count, {.pacemaker = {.needs_storage = true}});
  protect(f);
  f.domains[app].pacemaker.after = {db};
  f.domains[app].pacemaker.has_optional_orders = true;
  f.domains[web].pacemaker.has_address = true;
  f.domains[replica].group.affinities[0] = {rgm::Affinity::strong_negative, rgm::GroupId{db}};
  f.domains[replica].group.affinity_count = 1;
  f.domains[replica].has_long_copy = true;
  f.domains[legacy].policy.failover = FailoverType::normal;
  f.domains[legacy].behaviour = fakes::Behaviour::hung;
}

}  // namespace xvm::sim
