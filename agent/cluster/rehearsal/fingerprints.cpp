#include "agent/cluster/rehearsal/fingerprints.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/hypervisor/host_ties.hpp"
#include "agent/hypervisor/node_probe.hpp"
#include "agent/pacemaker/cib_edit.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <net/if.h>
#include <sys/stat.h>
#include <pugixml.hpp>

#include <algorithm>
#include <fstream>

namespace xvm::agent {
namespace {

using NeedType = HostNeed::Kind;

bool is_script(const HostNeed& need) {
  return need.kind == NeedType::file && (need.element == "interface" || need.element == "probe");
}

std::string checksum(std::string_view text) {
  const std::string hash = content_hash(text);
  return "checksum " + hash.substr(hash.size() - 4);
}

std::string head_of(const std::string& path, std::size_t bytes) {
  std::string head(bytes, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(head.data(), static_cast<std::streamsize>(bytes));
  head.resize(static_cast<std::size_t>(file.gcount()));
  return head;
}

std::string of_file(const HostNeed& need, const std::string& path) {
  struct statx found {};
  if (::statx(AT_FDCWD, path.c_str(), 0, STATX_BASIC_STATS, &found) != 0 ||
      !S_ISREG(found.stx_mode))
    return {};
  if (need.is_written) {
    const bool is_mounted = (found.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
    return fmt::format("a {} on {} storage", is_mounted ? "mount point" : "file",
                       is_on_shared_storage(path) == true ? "shared" : "other");
  }
  std::string words = fmt::format("{} bytes", found.stx_size);
  if (is_script(need) && (found.stx_mode & S_IXUSR) == 0) words += ", not executable";
  // Firmware may be of another version, and a backing file is too large to be read.
  const std::size_t most = is_boot_file(need) || is_script(need) ? std::size_t{128} << 20
                           : need.element == "disk"              ? std::size_t{64} << 10
                                                                 : 0;
  if (most == 0) return words;
  const std::size_t wanted = std::min<std::size_t>(most, found.stx_size);
  const std::string head = head_of(path, wanted);
  return head.size() == wanted ? words + ", " + checksum(head) : std::string(unreadable);
}

std::string of_volume(const HostNeed& need, virConnectPtr own) {
  const PoolHandle pool(virStoragePoolLookupByName(own, need.name.c_str()));
  const VolumeHandle volume(pool ? virStorageVolLookupByName(pool.get(), need.detail.c_str())
                                 : nullptr);
  const CText path(volume ? virStorageVolGetPath(volume.get()) : nullptr);
  const std::string file = path ? of_file(need, path.get()) : "";
  return file.empty() || file == unreadable ? file : fmt::format("{} ({})", path.get(), file);
}

std::string of_device(const std::string& name, const std::string& root) {
  const std::string directory = root + "/sys/class/net/" + name;
  unsigned flags = 0;
  unsigned mtu = 0;
  if (!(std::ifstream(directory + "/flags") >> std::hex >> flags) ||
      !(std::ifstream(directory + "/mtu") >> mtu))
    return {};
  return fmt::format("{} with MTU {}", (flags & IFF_UP) != 0 ? "up" : "down", mtu);
}

// Not the names of the host's devices, which the guest does not see.
std::string of_network(const HostNeed& need, virConnectPtr own, const std::string& root) {
  const NetworkHandle network(virNetworkLookupByName(own, need.name.c_str()));
  const CText xml(network ? virNetworkGetXMLDesc(network.get(), 0) : nullptr);
  pugi::xml_document document;
  if (!xml || !document.load_string(xml.get())) return {};
  const pugi::xml_node top = document.child("network");
  std::string words = top.child("forward").attribute("mode").as_string("isolated");
  const pugi::xml_node group =
      need.detail.empty() ? top.find_child_by_attribute("portgroup", "default", "yes")
                          : top.find_child_by_attribute("portgroup", "name", need.detail.c_str());
  for (const pugi::xml_node tag : (group.child("vlan") ? group : top).child("vlan").children("tag"))
    words += fmt::format(", VLAN {}", tag.attribute("id").value());
  for (const pugi::xml_node ip : top.children("ip")) {
    words += fmt::format(", {}{}", ip.attribute("address").value(),
                         ip.child("dhcp") ? " with DHCP" : "");
  }
  const std::string bridge = of_device(top.child("bridge").attribute("name").value(), root);
  return bridge.empty() ? words : words + ", bridge " + bridge;
}

std::string of_filter(const HostNeed& need, virConnectPtr own) {
  const std::unique_ptr<virNWFilter, FreeWith<virNWFilterFree>> filter(
      virNWFilterLookupByName(own, need.name.c_str()));
  const CText xml(filter ? virNWFilterGetXMLDesc(filter.get(), 0) : nullptr);
  pugi::xml_document document;
  if (!xml || !document.load_string(xml.get())) return {};
  document.child("filter").remove_child("uuid");
  return "rules with " + checksum(pacemaker::to_raw_xml(document.child("filter")));
}

// libvirt does not give out a private one.
std::string of_secret(const HostNeed& need, virConnectPtr own, const std::string& root) {
  const std::string uuid = NodeProbe(own, "").uuid_of_secret(need);
  const std::string value = head_of(root + "/etc/libvirt/secrets/" + uuid + ".base64", 4'096);
  if (uuid.empty()) return {};
  return value.empty() ? std::string(unreadable) : checksum(value);
}

}  // namespace

bool is_boot_file(const HostNeed& need) {
  return need.element == "kernel" || need.element == "initrd" || need.element == "dtb" ||
         need.element == "shim";
}

bool has_fingerprint(const HostNeed& need) {
  using enum HostNeed::Kind;
  return is_script(need) || need.kind == image || need.kind == pool || need.kind == network ||
         need.kind == bridge || need.kind == interface || need.kind == filter ||
         need.kind == secret;
}

std::string fingerprint_of(const HostNeed& need, virConnectPtr own, const std::string& root) {
  switch (need.kind) {
    case NeedType::pool: return of_volume(need, own);
    case NeedType::network: return of_network(need, own, root);
    case NeedType::bridge:
    case NeedType::interface: return of_device(need.name, root);
    case NeedType::filter: return of_filter(need, own);
    case NeedType::secret: return of_secret(need, own, root);
    default: return of_file(need, need.name);
  }
}

}  // namespace xvm::agent
