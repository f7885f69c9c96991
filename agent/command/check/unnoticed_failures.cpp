#include "agent/command/check/unnoticed_failures.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

namespace xvm::agent {

std::string unnoticed_failures(const std::string& definition, const Config& config) {
  pugi::xml_document document;
  (void)document.load_buffer(definition.data(), definition.size());
  const pugi::xml_node devices =
      document.select_node("domain[@type='kvm' or @type='qemu']/devices").node();
  const bool has_agent = devices.select_node("channel/target[@name='org.qemu.guest_agent.0']");
  // libvirt adds the model itco to every q35 guest, whether or not anything in it arms that.
  const bool has_watchdog = devices.select_node("watchdog[@model!='itco'][not(@action='none')]");
  if (!devices || has_watchdog || !config.plugin_probe.empty() ||
      (has_agent && config.heartbeat_s != 0))
    return {};
  const char* cure = has_agent ? "set heartbeat" : "give it qemu-guest-agent and set heartbeat";
  if (devices.child("panic"))
    return fmt::format("a hang would go unnoticed: {}, or add a watchdog", cure);
  return fmt::format(
      "a kernel panic or a hang would go unnoticed: add <panic model='isa'/> (Windows: 'hyperv') "
      "with xvm edit; for a hang, {}",
      cure);
}

}  // namespace xvm::agent
