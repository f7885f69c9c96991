#include "agent/command/check/migration_time.hpp"

#include "model/methods/migration_progress.hpp"
#include "model/methods/time_plan.hpp"
#include "model/settings/recommended_settings.hpp"

#include <fmt/format.h>

#include <cstdlib>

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
  }
}

}  // namespace xvm::agent
