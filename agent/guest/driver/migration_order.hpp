// A resource's settings, as the order for one migration.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/system/config/config.hpp"

#include <string>

namespace xvm::agent {

inline MigrationOrder migration_order(const Config& config, const std::string& target, bool live) {
  MigrationOrder order{.live = live,
                       .auto_converge = config.migration.auto_converge,
                       .tls = {config.migration.tls, target},
                       .parallel = config.migration.parallel,
                       .bandwidth_mib_s = config.migration.bandwidth_mib_s,
                       .downtime_ms = config.migration.downtime_ms,
                       .compress = config.migration.compress};
  if (!config.peer_uri.empty()) order.target_uri = uri_for_node(config.peer_uri, target);
  if (!config.migrate_uri.empty()) order.migrate_uri = uri_for_node(config.migrate_uri, target);
  return order;
}

}  // namespace xvm::agent
