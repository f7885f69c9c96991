#include "agent/cluster/rehearsal/network_trial.hpp"

#include "agent/cluster/rehearsal/host_limits.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/process/descriptor.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/if_tun.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <fstream>

namespace xvm::agent {
namespace {

using namespace std::chrono_literals;
using namespace std::string_view_literals;

std::string two_bytes(std::size_t number) {
  return {static_cast<char>(number >> 8), static_cast<char>(number & 0xff)};
}

// From 0.0.0.0 to 255.255.255.255, to the port that discards.
std::string as_datagram(const std::string& text) {
  const std::size_t length = 28 + text.size();
  const std::size_t sum = 0x4500 + length + 0x0111;  // the words of the address add nothing
  return two_bytes(0x4500) + two_bytes(length) + std::string(4, '\0') + two_bytes(0x0111) +
         two_bytes(~sum & 0xffff) + std::string(4, '\0') + std::string(4, '\xff') + two_bytes(9) +
         two_bytes(9) + two_bytes(length - 20) + two_bytes(0) + text;
}

std::string bridge_of(const std::string& uri, const SharedNetwork& network) {
  if (network.is_bridge) return network.name;
  const ConnectionLease own = LibvirtConnection({uri}).open().lease;
  const NetworkHandle found(own ? virNetworkLookupByName(own.get(), network.name.c_str())
                                : nullptr);
  const CText xml(found ? virNetworkGetXMLDesc(found.get(), 0) : nullptr);
  pugi::xml_document document;
  (void)document.load_string(xml ? xml.get() : "");
  return pugi::xpath_query("string(/network[forward/@mode='bridge']/bridge/@name)")
      .evaluate_string(document);
}

std::string obstacle_to_trial(const std::string& bridge) {
  const std::string settings = "/sys/class/net/" + bridge + "/bridge";
  if (::access(settings.c_str(), F_OK) != 0) return "it is no Linux bridge";
  int filters_vlans = 0;
  std::ifstream(settings + "/vlan_filtering") >> filters_vlans;
  if (filters_vlans != 0) return "it filters VLANs";
  return std::ranges::count(host_limits().isolated_bridges, bridge) > 0 ? "it has no uplink" : "";
}

ifreq request_for(std::string_view device) {
  ifreq request{};
  device.copy(request.ifr_name, IFNAMSIZ - 1);
  return request;
}

struct BridgePort {
  Descriptor tap;
  std::string source;  // the bridge's own address: a switch may object to one that it does not know
};

BridgePort add_port(const std::string& bridge) {
  Descriptor tap(::open("/dev/net/tun", O_RDWR | O_CLOEXEC | O_NONBLOCK));
  const Descriptor control(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq port = request_for("ha-xvm%d");
  port.ifr_flags = IFF_TAP | IFF_NO_PI;
  if (::ioctl(tap.get(), TUNSETIFF, &port) != 0) return {};
  const std::string name = port.ifr_name;
  const auto call = [&control](unsigned long what, ifreq& request) {
    return ::ioctl(control.get(), what, &request) == 0;
  };
  // A bridge takes the lowest address and MTU of its ports.
  port.ifr_hwaddr.sa_family = ARPHRD_ETHER;
  "\xfe\xff\xff\xff\xff\xff"sv.copy(port.ifr_hwaddr.sa_data, 6);
  ifreq master = request_for(bridge);
  if (!call(SIOCSIFHWADDR, port) || !call(SIOCGIFMTU, master)) return {};
  port.ifr_mtu = master.ifr_mtu;
  master.ifr_ifindex = static_cast<int>(::if_nametoindex(name.c_str()));
  if (!call(SIOCSIFMTU, port) || !call(SIOCBRADDIF, master)) return {};
  // Otherwise the kernel would log its own address as a loop.
  std::ofstream("/sys/class/net/" + name + "/brport/learning") << 0;
  port.ifr_flags = IFF_UP;
  if (!call(SIOCSIFFLAGS, port) || !call(SIOCGIFHWADDR, master)) return {};
  return {std::move(tap), std::string(master.ifr_hwaddr.sa_data, 6)};
}

}  // namespace

std::string NetworkRound::greeting_of(const std::string& node) const {
  return fmt::format("ha-xvm rehearsal\n{}\n{}\n", network_.subject(), node);
}

std::string NetworkRound::frame(std::string_view source) const {
  const std::string text = fmt::format("{}\n{}\n", greeting_of(self_), fmt::join(heard_, "\n"));
  return std::string(6, '\xff') + std::string(source) + two_bytes(0x0800) + as_datagram(text);
}

void NetworkRound::take(std::string_view frame) {
  for (const std::string& peer : network_.peers) {
    const std::string greeting = greeting_of(peer);
    const std::size_t at = frame.find(greeting);
    if (at == std::string_view::npos) continue;
    heard_.insert(peer);
    if (frame.find("\n" + self_ + "\n", at + greeting.size()) != std::string_view::npos)
      answered_.insert(peer);
  }
}

std::vector<Trial> NetworkRound::trials() const {
  std::vector<Trial> trials;
  trials.reserve(network_.peers.size());
  for (const std::string& peer : network_.peers) {
    trials.push_back({TrialType::network, network_.subject(), peer,
                      heard_.contains(peer)
                          ? ""
                          : fmt::format("no broadcast from {} arrived on {}", peer, self_)});
  }
  return trials;
}

std::vector<Trial> try_network(const std::string& uri, const SharedNetwork& network,
                               const std::string& self, std::chrono::seconds timeout) {
  const std::string bridge = bridge_of(uri, network);
  if (bridge.empty()) return {};
  const auto skipped = [&](const std::string& why) {
    return std::vector<Trial>{{TrialType::network, network.subject(), "", why}};
  };
  if (const std::string why = obstacle_to_trial(bridge); !why.empty()) return skipped(why);
  const BridgePort port = add_port(bridge);
  if (!port.tap.valid()) return skipped("no tap device could be added to it");
  const auto now = std::chrono::steady_clock::now;
  NetworkRound round(network, self);
  std::array<char, 2'048> received{};
  // The last frames tell the peers that they were heard.
  int last_frames = 3;
  for (const auto end = now() + timeout; last_frames > 0 && now() < end;) {
    const std::string frame = round.frame(port.source);
    if (::write(port.tap.get(), frame.data(), frame.size()) < 0)
      return skipped("no packet could be sent on it");
    if (round.is_complete()) --last_frames;
    for (const auto next = now() + 250ms; now() < next;) {
      pollfd readable{port.tap.get(), POLLIN, 0};
      ::poll(&readable, 1, 50);
      const ssize_t size = ::read(port.tap.get(), received.data(), received.size());
      if (size > 0) round.take({received.data(), static_cast<std::size_t>(size)});
    }
  }
  return round.trials();
}

}  // namespace xvm::agent
