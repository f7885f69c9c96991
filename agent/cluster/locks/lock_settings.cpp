#include "agent/cluster/locks/lock_settings.hpp"

#include "agent/pacemaker/cib_values.hpp"

#include <fmt/format.h>

#include <sstream>

namespace xvm::agent {
namespace {

constexpr const char* release_option = "xvm-lock-release-id";
constexpr const char* power_agents_option = "xvm-power-agents";
constexpr const char* nfs_servers_option = "xvm-nfs-servers";

}  // namespace

LockSettings read_lock_settings(pugi::xml_node configuration) {
  LockSettings settings{pacemaker::cluster_option(configuration, release_option)};
  if (!settings.is_on()) return settings;
  std::istringstream agents(pacemaker::cluster_option(configuration, power_agents_option));
  for (std::string agent; agents >> agent;) settings.power_agents.insert(agent);
  std::istringstream servers(pacemaker::cluster_option(configuration, nfs_servers_option));
  for (std::string address, host, type, key; servers >> address >> host >> type >> key;)
    settings.nfs_servers[address] = {host, fmt::format("{} {}", type, key)};
  return settings;
}

placement::Edits edits_for(const LockSettings& settings) {
  std::vector<std::string> servers;
  for (const auto& [address, server] : settings.nfs_servers)
    servers.push_back(fmt::format("{} {} {}", address, server.host, server.host_key));
  const auto option = [](const char* name, const auto& words) {
    return placement::Attribute{placement::Section::option, "", name,
                                fmt::format("{}", fmt::join(words, " "))};
  };
  return {.attributes = {{placement::Section::option, "", release_option, settings.cluster_id},
                         option(power_agents_option, settings.power_agents),
                         option(nfs_servers_option, servers)}};
}

}  // namespace xvm::agent
