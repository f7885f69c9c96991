#include "agent/check/migration_time.hpp"

#include "model/methods/migration_progress.hpp"
#include "model/methods/time_plan.hpp"
#include "model/settings/recommended_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>

namespace xvm::agent {

void review_migration_time(const pacemaker::CibValues& values, ObservedGuest& guest,
                           std::vector<CheckFinding>& findings) {
  const std::int64_t timeout_s = pacemaker::seconds_of(values.operation("migrate_to").timeout)
                                     .value_or(settings::default_timeout_s);
  const auto limit = static_cast<std::uint32_t>(
      std::strtoul(values.parameter("migrate_bandwidth").c_str(), nullptr, 10));
  const std::uint64_t memory_mib = guest.memory_kib / 1024;
  const MigrationTime time =
      migration_time({.memory_mib = memory_mib,
                      .bandwidth_mib_s = limit == 0 ? settings::assumed_bandwidth_mib_s : limit,
                      .until_abort_ms = migration_phases(timeout_s * 1'000, true).abort_at_ms});
  if (timeout_s == 0) guest.migrates_live = false;
  if (time.fits) return;
  if (limit != 0) {
    guest.migrates_live = false;
    findings.push_back(
        {Severity::warning, guest.resource, "",
         fmt::format("no live migration: its memory takes {} s at migrate_bandwidth={}, but the "
                     "copy may take only {} s: raise that, or the timeout of migrate_to",
                     time.pass_ms / 1'000, limit, time.limit_ms / 1'000)});
  } else if (pacemaker::is_true(values.meta("allow-migrate"))) {
    findings.push_back(
        {Severity::note, guest.resource, "",
         fmt::format("its memory takes {} s at 1 Gbit/s, but a migration may take only {} s: "
                     "unless the network is faster, raise the timeout of migrate_to to {} s",
                     time.pass_ms / 1'000, time.limit_ms / 1'000,
                     settings::migrate_to_timeout_s(memory_mib))});
  }
}

void review_shutdown_time(pugi::xml_node configuration, ObservedCluster& cluster) {
  using pacemaker::cluster_option;
  if (pacemaker::is_true(cluster_option(configuration, "shutdown-lock"))) {
    cluster.findings.push_back({Severity::note, "", "",
                                "shutdown-lock=true: a host's reboot stops its guests instead of "
                                "migrating them; run xvm drain first"});
    return;
  }
  constexpr std::uint32_t default_escalation_s = 20 * 60;
  constexpr std::uint32_t systemd_timeout_s = 30 * 60;
  const std::uint32_t limit_s = std::min(
      systemd_timeout_s, pacemaker::seconds_of(cluster_option(configuration, "shutdown-escalation"))
                             .value_or(default_escalation_s));
  std::map<std::string, std::uint64_t> memory_mib;
  for (const ObservedGuest& guest : cluster.guests) {
    if (!guest.home.empty() && guest.migrates_live != false)
      memory_mib[guest.home] += guest.memory_kib / 1024;
  }
  for (const auto& [node, mib] : memory_mib) {
    const std::uint64_t needed_s = mib / settings::assumed_bandwidth_mib_s;
    if (needed_s <= limit_s) continue;
    cluster.findings.push_back({Severity::note, "", node,
                                fmt::format("its guests take {} s to migrate at 1 Gbit/s, but a "
                                            "reboot waits only {} s: run xvm drain {} first",
                                            needed_s, limit_s, node)});
  }
}

}  // namespace xvm::agent
