#include "model/storage/power_off.hpp"

#include <algorithm>

namespace xvm::storage {
namespace {

constexpr std::string_view bmc_agents[] = {
    "fence_amt",      "fence_amt_ws",  "fence_drac",        "fence_drac5",    "fence_idrac",
    "fence_ilo",      "fence_ilo2",    "fence_ilo3",        "fence_ilo3_ssh", "fence_ilo4",
    "fence_ilo4_ssh", "fence_ilo5",    "fence_ilo5_ssh",    "fence_ilo_mp",   "fence_ilo_ssh",
    "fence_imm",      "fence_ipmilan", "fence_ipmilanplus", "fence_redfish",  "fence_rsa",
    "fence_rsb"};

// Like those of the BMCs, these ask the device for the state after they have switched.
constexpr std::string_view switch_agents[] = {"fence_apc",
                                              "fence_apc_snmp",
                                              "fence_aws",
                                              "fence_azure_arm",
                                              "fence_bladecenter",
                                              "fence_cisco_ucs",
                                              "fence_eaton_snmp",
                                              "fence_emerson",
                                              "fence_eps",
                                              "fence_hpblade",
                                              "fence_ibmblade",
                                              "fence_intelmodular",
                                              "fence_ipdu",
                                              "fence_lpar",
                                              "fence_netio",
                                              "fence_pve",
                                              "fence_raritan",
                                              "fence_rhevm",
                                              "fence_tripplite_snmp",
                                              "fence_virsh",
                                              "fence_vmware_rest",
                                              "fence_vmware_soap",
                                              "fence_wti"};

bool switches_power(const std::string& action) {
  return action.empty() || action == "off" || action == "reboot";
}

}  // namespace

bool is_bmc(std::string_view agent) {
  return std::ranges::count(bmc_agents, agent) > 0 || agent == "external/ipmi" ||
         agent == "external/riloe";
}

bool is_sbd(std::string_view agent) { return agent == "fence_sbd" || agent == "external/sbd"; }

bool confirms_power_off(const FenceDevice& device, const std::set<std::string>& vouched) {
  const std::string& agent = device.agent;
  // The agents of cluster-glue do not ask for the state.
  const bool is_known =
      std::ranges::count(bmc_agents, agent) + std::ranges::count(switch_agents, agent) > 0;
  const bool only_assumes = is_sbd(agent) || agent == "fence_kdump" || agent == "fence_watchdog" ||
                            device.cycles || device.assumes_off;
  return (is_known || vouched.contains(agent)) && !only_assumes && !device.leaves_running &&
         switches_power(device.off_action) && switches_power(device.reboot_action);
}

std::optional<FenceDevice> doubtful_device(const std::vector<FencingWay>& ways,
                                           const std::set<std::string>& vouched) {
  const auto confirms = [&](const FenceDevice& one) { return confirms_power_off(one, vouched); };
  for (const FencingWay& way : ways) {
    if (!way.empty() && std::ranges::none_of(way, confirms)) return way.front();
  }
  return std::nullopt;
}

}  // namespace xvm::storage
