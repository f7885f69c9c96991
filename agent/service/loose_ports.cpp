#include "agent/service/loose_ports.hpp"

#include "agent/service/uplinks.hpp"
#include "agent/system/process/descriptor.hpp"

#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <filesystem>

namespace xvm::agent {

std::vector<LoosePort> find_loose_ports(const std::string& root) {
  std::vector<LoosePort> all;
  for_each_active_domain(root, [&](pugi::xml_node domain) {
    // Open vSwitch keeps its ports itself, and a script may have put one anywhere.
    for (const pugi::xpath_node& found : domain.select_nodes(
             "devices/interface[@type='bridge' or @type='network'][not(.//virtualport)]"
             "[not(script)][not(link/@state='down')][target/@dev]")) {
      const pugi::xml_node card = found.node();
      const LoosePort port{
          domain.child_value("uuid"), card.child("target").attribute("dev").value(),
          card.select_node(".//source/@bridge").attribute().value(),
          !card.select_node(
              ".//port[@isolated='yes'] | .//vlan | .//@macTableManager[.='libvirt']")};
      const std::filesystem::path device = root + "/sys/class/net/" + port.port;
      std::error_code unknown;
      if (!port.bridge.empty() && std::filesystem::exists(device, unknown) &&
          !std::filesystem::exists(device / "master", unknown) && !unknown)
        all.push_back(port);
    }
  });
  return all;
}

bool has_link(const std::string& name) { return ::if_nametoindex(name.c_str()) != 0; }

bool attach_to_bridge(const LoosePort& loose) {
  const Descriptor kernel(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  ifreq request{};
  loose.bridge.copy(request.ifr_name, IFNAMSIZ - 1);
  request.ifr_ifindex = static_cast<int>(::if_nametoindex(loose.port.c_str()));
  return ::ioctl(kernel.get(), SIOCBRADDIF, &request) == 0;
}

}  // namespace xvm::agent
