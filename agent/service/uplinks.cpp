#include "agent/service/uplinks.hpp"

#include "agent/guest/definitions/libvirt_files.hpp"

#include <linux/ethtool.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <utility>

namespace xvm::agent {
namespace {

using node::Uplink;

constexpr const char* active_networks = "/run/libvirt/network";
constexpr std::array active_domains{"/run/libvirt/qemu", "/run/libvirt/libxl"};

std::vector<std::filesystem::path> entries_in(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    entries.push_back(at->path());
  }
  return entries;
}

bool has_entry(const std::filesystem::path& device, const char* name) {
  std::error_code missing;
  return std::filesystem::exists(device / name, missing);
}

std::vector<std::filesystem::path> devices_below(const std::filesystem::path& device) {
  std::vector<std::filesystem::path> below;
  for (const std::filesystem::path& entry : entries_in(device)) {
    const std::string link = entry.filename();
    if (link.starts_with("lower_"))
      below.push_back(device.parent_path() / link.substr(link.find('_') + 1));
  }
  return below;
}

// The ports of a bridge that always have a carrier, and lead nowhere: dummies, and the veths of
// containers. A host without any adapter is a container itself. Its uplink is the bridge's oldest
// veth, because its own network is set up first.
std::set<std::filesystem::path> inner_ports(const std::vector<std::filesystem::path>& devices,
                                            const LinkDriver& driver_of) {
  const bool has_adapter = std::ranges::any_of(
      devices, [](const std::filesystem::path& device) { return has_entry(device, "device"); });
  std::set<std::filesystem::path> inner;
  for (const std::filesystem::path& bridge : devices) {
    if (!has_entry(bridge, "bridge")) continue;
    std::map<int, std::filesystem::path> veths;  // by index
    for (const std::filesystem::path& port : devices_below(bridge)) {
      const std::string driver = driver_of(port.filename());
      if (driver == "dummy" || driver == "veth") inner.insert(port);
      int index = 0;
      if (driver == "veth" && std::ifstream(port / "ifindex") >> index) veths[index] = port;
    }
    if (!has_adapter && !veths.empty()) inner.erase(veths.begin()->second);
  }
  return inner;
}

// A bridge has a carrier as long as a guest is attached, and so has a bond without miimon. So the
// devices below count too. The kernel allows no circle among them.
Uplink uplink_of(const std::filesystem::path& device,
                 const std::set<std::filesystem::path>& inner) {
  const std::string name = device.filename();
  if (has_entry(device, "tun_flags") || has_entry(device, "macvtap") || name.starts_with("vif") ||
      inner.contains(device))
    return Uplink::none;
  std::set<Uplink> below;
  for (const std::filesystem::path& lower : devices_below(device))
    below.insert(uplink_of(lower, inner));
  const bool is_stacked = !below.empty() || has_entry(device, "bridge");
  if (is_stacked && !below.contains(Uplink::up))
    return below.contains(Uplink::down) ? Uplink::down : Uplink::none;
  // It cannot be read while the device is switched off.
  return std::ifstream(device / "carrier").get() == '1' ? Uplink::up : Uplink::down;
}

}  // namespace

// Sysfs names the drivers of adapters only.
std::string driver_of_link(const std::string& name) {
  const Descriptor kernel(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  ethtool_drvinfo info{};
  info.cmd = ETHTOOL_GDRVINFO;
  ifreq request{};
  name.copy(request.ifr_name, IFNAMSIZ - 1);
  request.ifr_data = reinterpret_cast<char*>(&info);
  return ::ioctl(kernel.get(), SIOCETHTOOL, &request) == 0 ? info.driver : "";
}

Uplinks read_uplinks(const Uplinks& before, const std::string& root, const LinkDriver& driver_of) {
  const std::vector<std::filesystem::path> devices = entries_in(root + "/sys/class/net");
  const std::set<std::filesystem::path> inner = inner_ports(devices, driver_of);
  Uplinks all;
  for (const std::filesystem::path& device : devices) {
    const bool is_bridge = has_entry(device, "bridge");
    if (!has_entry(device, "carrier") || (!is_bridge && has_entry(device, "master"))) continue;
    const std::string name = (is_bridge ? "bridge " : "interface ") + device.filename().string();
    const Uplink now = uplink_of(device, inner);
    if (now != Uplink::none || before.contains(name))
      all[name] = now == Uplink::up ? now : Uplink::down;
  }
  for (const std::filesystem::path& file : entries_in(root + active_networks)) {
    pugi::xml_document status;
    if (file.extension() != ".xml" || !status.load_file(file.c_str())) continue;
    const pugi::xml_node network = status.select_node("//network[forward/@mode='bridge']").node();
    const std::string bridge = network.child("bridge").attribute("name").value();
    const std::string device = network.child("forward").attribute("dev").value();
    const auto below = all.find(bridge.empty() ? "interface " + device : "bridge " + bridge);
    if (below != all.end())
      all[std::string("network ") + network.child_value("name")] = below->second;
  }
  return all;
}

void for_each_active_domain(const std::string& root,
                            const std::function<void(pugi::xml_node)>& visit) {
  for (const char* directory : active_domains) {
    for (const std::filesystem::path& file : entries_in(root + directory)) {
      pugi::xml_document status;
      if (file.extension() == ".xml" && status.load_file(file.c_str()))
        visit(status.child("domstatus").child("domain"));
    }
  }
}

std::map<std::string, std::set<std::string>> networks_in_use(const std::string& root) {
  std::map<std::string, std::set<std::string>> all;
  for_each_active_domain(root, [&](pugi::xml_node domain) {
    std::set<std::string>& networks = all[domain.child_value("uuid")];
    for (const auto& card : domain.select_nodes("devices/interface[not(link/@state='down')]")) {
      // The bridge of one libvirt network may have another name on each node.
      for (const auto& [attribute, kind] :
           {std::pair("network", "network "), {"bridge", "bridge "}, {"dev", "interface "}}) {
        const pugi::xml_attribute name = card.node().child("source").attribute(attribute);
        if (!name) continue;
        networks.insert(std::string(kind) + name.value());
        break;
      }
    }
  });
  return all;
}

LinkChanges::LinkChanges()
    : socket_(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE)) {
  sockaddr_nl address{};
  address.nl_family = AF_NETLINK;
  address.nl_groups = RTMGRP_LINK;
  if (::bind(socket_.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    socket_ = {};
}

bool LinkChanges::happened() {
  std::string files = change_mark_of(active_networks);
  for (const char* directory : active_domains) files += change_mark_of(directory);
  bool has_changed = std::exchange(files_, files) != files;
  for (char unread = 0; ::recv(socket_.get(), &unread, 1, 0) >= 0;) has_changed = true;
  return has_changed || errno != EAGAIN;
}

}  // namespace xvm::agent
