// The guests' ports that have left their bridge, as when the host's network is restarted. libvirt
// does not notice that. Asks no daemon.
#pragma once

#include <string>
#include <vector>

namespace xvm::agent {

struct LoosePort {
  std::string uuid{};  // of the guest
  std::string port{};
  std::string bridge{};
  // False: libvirt has given it settings in the bridge that it would lack, such as its isolation.
  bool is_plain = true;
  friend bool operator==(const LoosePort&, const LoosePort&) = default;
};

// `root` comes before all paths.
std::vector<LoosePort> find_loose_ports(const std::string& root = {});

bool has_link(const std::string& name);

// False if that bridge is missing, or refuses it.
bool attach_to_bridge(const LoosePort& loose);

}  // namespace xvm::agent
