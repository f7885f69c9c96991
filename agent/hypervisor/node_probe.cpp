#include "agent/hypervisor/node_probe.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/selinux_booleans.hpp"
#include "agent/hypervisor/stand_in_name.hpp"
#include "agent/hypervisor/tcp_endpoints.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <sstream>
#include <system_error>

namespace xvm::agent {
namespace {

using FilterHandle = std::unique_ptr<virNWFilter, FreeWith<virNWFilterFree>>;
using NodeDeviceHandle = std::unique_ptr<virNodeDevice, FreeWith<virNodeDeviceFree>>;

UnmetNeed not_told(const std::string& what, const std::string& why) {
  return {Shortfall::unknown, fmt::format("cannot check {}: {}", what, why)};
}

// After a lookup that failed.
UnmetNeed absent_if(int code_of_absence, const std::string& what) {
  const LibvirtError error = take_error();
  if (error.code != code_of_absence || error.is_transport()) return not_told(what, error.message);
  return {Shortfall::missing, "no " + what};
}

UnmetNeed absent_unless(There there, const std::string& what) {
  if (there == There::cannot_tell) return not_told(what, "libvirt on that node cannot tell");
  return there == There::no ? UnmetNeed{Shortfall::missing, "no " + what} : UnmetNeed{};
}

pugi::xml_document parsed_answer(const CText& xml) {
  pugi::xml_document document;
  if (!xml) take_error();
  (void)document.load_string(xml ? xml.get() : "");
  return document;
}

SecretHandle look_up_secret(virConnectPtr node, const HostNeed& need) {
  if (need.detail.empty())
    return SecretHandle(virSecretLookupByUUIDString(node, need.name.c_str()));
  const int usage = need.detail == "ceph"    ? VIR_SECRET_USAGE_TYPE_CEPH
                    : need.detail == "iscsi" ? VIR_SECRET_USAGE_TYPE_ISCSI
                                             : VIR_SECRET_USAGE_TYPE_VOLUME;
  return SecretHandle(virSecretLookupByUsage(node, usage, need.name.c_str()));
}

struct DomainPlatform {
  explicit DomainPlatform(const std::string& lines) {
    std::istringstream in(lines);
    for (std::string* part : {&type, &architecture, &machine, &emulator}) std::getline(in, *part);
  }
  static const char* given(const std::string& text) {
    return text.empty() ? nullptr : text.c_str();
  }
  CText capabilities(virConnectPtr node) const {
    return CText(virConnectGetDomainCapabilities(node, given(emulator), given(architecture),
                                                 given(machine), given(type), 0));
  }
  std::string type, architecture, machine, emulator;
};

// QEMU's driver opens any path as a saved guest, and reports errno.
int errno_of_open(virConnectPtr node, const std::string& path) {
  const CText saved(virDomainSaveImageGetXMLDesc(node, path.c_str(), 0));
  if (saved) return 0;
  const virError* why = virGetLastError();
  const int system_error = why != nullptr && why->code == VIR_ERR_SYSTEM_ERROR ? why->int1 : 0;
  const LibvirtError error = take_error();
  if (system_error == EISDIR) return 0;
  if (system_error > 0 && error.domain != VIR_FROM_RPC) return system_error;
  return error.code == VIR_ERR_OPERATION_FAILED && !error.is_transport() ? 0 : -1;
}

bool is_exclusive(HostNeed::Kind kind) {
  return kind == HostNeed::Kind::port || kind == HostNeed::Kind::huge_pages ||
         kind == HostNeed::Kind::host_device || kind == HostNeed::Kind::usb_device ||
         kind == HostNeed::Kind::tap_name;
}

}  // namespace

int errno_of_path(virConnectPtr node, const std::string& path, bool is_local, bool reads) {
  struct stat found {};
  if (is_local) return ::stat(path.c_str(), &found) == 0 ? 0 : errno;
  if (reads) return errno_of_open(node, path);
  // To open a FIFO would block the daemon. A name below it is looked up without opening it, and
  // ENOTDIR means that it exists. What is left is a directory, or nothing.
  const int below = errno_of_open(node, path + "/.ha-xvm-lookup");
  if (below == ENOENT) return errno_of_open(node, path);
  return below == ENOTDIR ? 0 : below;
}

bool is_read_only(const std::string& path) {
  return ::access(path.c_str(), W_OK) != 0 && errno == EROFS;
}

std::string fault_of_creation(const std::string& directory, const std::string& file) {
  struct stat found {};
  const bool exists = ::stat(file.c_str(), &found) == 0;
  if (exists && S_ISDIR(found.st_mode)) return file + " is a directory, not a file";
  if (is_read_only(directory)) return fmt::format("directory {} is read-only", directory);
  const std::string& written = exists ? file : directory;
  if (::access(written.c_str(), W_OK) != 0 && errno == EPERM) return written + " is immutable";
  struct statvfs space {};
  const bool is_full =
      !exists && ::statvfs(directory.c_str(), &space) == 0 &&
      ((space.f_blocks != 0 && space.f_bfree == 0) || (space.f_files != 0 && space.f_ffree == 0));
  return is_full ? fmt::format("the file system of {} is full", directory) : "";
}

std::string host_of_uri(const std::string& uri) {
  const std::size_t begin = uri.find("://");
  if (begin == std::string::npos) return {};
  std::string host = uri.substr(begin + 3, uri.find('/', begin + 3) - begin - 3);
  host.erase(0, host.find('@') + 1);
  return host.starts_with('[') ? host.substr(1, host.find(']') - 1)
                               : host.substr(0, host.find(':'));
}

There NodeProbe::has(const std::string& path) {
  const auto [place, is_new] = paths_.try_emplace(path);
  if (is_new) place->second = file_there(node_, path, is_local());
  return place->second;
}

const std::vector<ProbedDomain>& NodeProbe::domains() {
  if (domains_) return *domains_;
  domains_.emplace();
  virDomainPtr* list = nullptr;
  const int count = virConnectListAllDomains(node_, &list, 0);
  if (count < 0) take_error();
  has_incomplete_listing_ |= count < 0;
  for (int i = 0; i < count; ++i) {
    const DomainHandle domain(list[i]);
    if (is_stand_in(virDomainGetName(domain.get()))) continue;
    std::array<char, VIR_UUID_STRING_BUFLEN> uuid{};
    virDomainGetUUIDString(domain.get(), uuid.data());
    domains_->push_back({virDomainGetName(domain.get()), uuid.data(),
                         virDomainGetID(domain.get()) != static_cast<unsigned>(-1)});
  }
  std::free(static_cast<void*>(list));
  return *domains_;
}

HostMemory NodeProbe::memory() {
  std::array<virNodeMemoryStats, 8> stats{};
  int count = 0;
  HostMemory found;
  const int all = VIR_NODE_MEMORY_STATS_ALL_CELLS;
  if (virNodeGetMemoryStats(node_, all, nullptr, &count, 0) == 0 && count <= 8 &&
      virNodeGetMemoryStats(node_, all, stats.data(), &count, 0) == 0) {
    for (const virNodeMemoryStats& one : stats) {
      const bool is_total = std::string_view(one.field) == VIR_NODE_MEMORY_STATS_TOTAL;
      (is_total ? found.total_kib : found.available_kib) += one.value;
    }
    return found;
  }
  // Xen has no page cache to count.
  virNodeInfo info{};
  if (virNodeGetInfo(node_, &info) == 0) found = {info.memory, virNodeGetFreeMemory(node_) / 1024};
  take_error();
  return found;
}

std::string NodeProbe::capability(const std::string& query) {
  if (!capabilities_) {
    const CText xml(virConnectGetCapabilities(node_));
    if (!xml) take_error();
    capabilities_ = xml ? xml.get() : "";
  }
  pugi::xml_document document;
  (void)document.load_string(capabilities_->c_str());
  return pugi::xpath_query(query.c_str()).evaluate_string(document.child("capabilities"));
}

std::vector<RunningGuest> NodeProbe::running() {
  std::vector<RunningGuest> guests;
  for (const ProbedDomain& listed : domains()) {
    if (!listed.is_active) continue;
    const DomainHandle domain(virDomainLookupByUUIDString(node_, listed.uuid.c_str()));
    const CText xml(domain ? virDomainGetXMLDesc(domain.get(), 0) : nullptr);
    if (!xml && take_error().says_no_domain()) continue;
    has_incomplete_listing_ |= !xml;
    guests.push_back({listed.name, listed.uuid, xml ? xml.get() : ""});
  }
  return guests;
}

bool NodeProbe::lacks_autostart(HostNeed::Kind kind, const std::string& name) {
  int autostart = 1;
  if (kind == HostNeed::Kind::network) {
    const NetworkHandle network(virNetworkLookupByName(node_, name.c_str()));
    if (network && virNetworkIsActive(network.get()) == 1)
      virNetworkGetAutostart(network.get(), &autostart);
  } else {
    const PoolHandle pool(virStoragePoolLookupByName(node_, name.c_str()));
    if (pool && virStoragePoolIsActive(pool.get()) == 1)
      virStoragePoolGetAutostart(pool.get(), &autostart);
  }
  take_error();
  return autostart == 0;
}

std::string NodeProbe::user_of(const HostNeed& need) {
  if (!in_use_) {
    in_use_.emplace();
    for (const RunningGuest& guest : running()) {
      pugi::xml_document live;
      (void)live.load_string(guest.live_xml.c_str());
      // A port that libvirt chose is taken like any other.
      for (const pugi::xpath_node& found : live.select_nodes("/domain/devices/graphics")) {
        found.node().remove_attribute("autoport");
      }
      std::ostringstream xml;
      live.print(xml);
      for (HostNeed& used : needs_of(xml.str())) in_use_->emplace(guest.name, std::move(used));
    }
  }
  for (const auto& [name, used] : *in_use_) {
    if (used.kind == need.kind && used.name == need.name && used.detail == need.detail) return name;
  }
  return {};
}

UnmetNeed NodeProbe::ask_path(const HostNeed& need) {
  const bool is_image = need.kind == HostNeed::Kind::image && !need.name.starts_with("/dev/");
  const int error = errno_of_path(node_, need.name, is_local(), is_image);
  if (error == ENOENT || error == ENOTDIR) {
    if (!need.gets_a_file && !need.detail.empty() && has(need.detail) == There::yes) return {};
    const bool is_directory = need.kind == HostNeed::Kind::directory;
    UnmetNeed absent = absent_unless(There::no, (is_directory ? "directory " : "") + need.name);
    const bool has_hook = need.name.starts_with("/dev/") && need.element == "disk" &&
                          (has("/etc/libvirt/hooks/qemu") == There::yes ||
                           has("/etc/libvirt/hooks/qemu.d") == There::yes);
    if (!has_hook) return absent;
    return {Shortfall::unknown, absent.text + ", unless a libvirt hook creates it"};
  }
  if (error < 0) return absent_unless(There::cannot_tell, need.name);
  // NFS may deny to root what it allows to QEMU.
  if (error == EACCES) return not_told(need.name, "root may not read it");
  if (error != 0) {
    return {Shortfall::unusable,
            fmt::format("cannot open {}: {}", need.name, std::generic_category().message(error))};
  }
  if (need.gets_a_file && is_local()) {
    std::string why = fault_of_creation(need.name, need.detail);
    if (!why.empty()) return {Shortfall::unusable, std::move(why)};
  }
  const bool is_disk = need.element == "disk" && need.kind != HostNeed::Kind::directory;
  if (!is_local() || !(is_image || is_disk)) return {};
  AccessFault fault = fault_of_access(need.name, need.is_written,
                                      need.has_own_user ? EmulatorUser{} : user_of_emulator());
  if (fault.text.empty() && !capability("host/secmodel[model='selinux']/model").empty()) {
    fault = fault_of_selinux(need.name, selinux_label_of(need.name));
  }
  if (fault.text.empty()) return {};
  return {Shortfall::unusable, std::move(fault.text), std::move(fault.cure)};
}

UnmetNeed NodeProbe::ask_pool(const HostNeed& need) {
  const std::string what = "active storage pool " + need.name;
  const PoolHandle pool(virStoragePoolLookupByName(node_, need.name.c_str()));
  if (!pool) return absent_if(VIR_ERR_NO_STORAGE_POOL, what);
  const int is_active = virStoragePoolIsActive(pool.get());
  if (is_active < 0) return not_told(what, take_error().message);
  if (is_active == 0) return {Shortfall::inactive, "no " + what};
  if (need.detail.empty()) return {};
  const VolumeHandle volume(virStorageVolLookupByName(pool.get(), need.detail.c_str()));
  const CText path(volume ? virStorageVolGetPath(volume.get()) : nullptr);
  if (!path) {
    UnmetNeed absent = absent_if(VIR_ERR_NO_STORAGE_VOL, fmt::format("volume {} in storage pool {}",
                                                                     need.detail, need.name));
    if (absent.how == Shortfall::missing) absent.how = Shortfall::incomplete;
    return absent;
  }
  // A pool lists what it found when it was last refreshed.
  HostNeed image = need;
  image.kind = HostNeed::Kind::image;
  image.name = path.get();
  image.detail.clear();
  UnmetNeed unmet = image.name.starts_with('/') ? ask_path(image) : UnmetNeed{};
  if (unmet.how == Shortfall::missing) unmet.how = Shortfall::unusable;
  return unmet;
}

UnmetNeed NodeProbe::ask_network(const HostNeed& need) {
  const std::string what = "active network " + need.name;
  const NetworkHandle network(virNetworkLookupByName(node_, need.name.c_str()));
  if (!network) return absent_if(VIR_ERR_NO_NETWORK, what);
  const int is_active = virNetworkIsActive(network.get());
  if (is_active < 0) return not_told(what, take_error().message);
  if (is_active == 0) return {Shortfall::inactive, "no " + what};
  const pugi::xml_document xml = parsed_answer(CText(virNetworkGetXMLDesc(network.get(), 0)));
  const pugi::xml_node root = xml.child("network");
  if (!root) return absent_unless(There::cannot_tell, what);
  if (!need.detail.empty() &&
      !root.find_child_by_attribute("portgroup", "name", need.detail.c_str())) {
    return {Shortfall::incomplete,
            fmt::format("no port group {} in network {}", need.detail, need.name)};
  }
  // A network stays active when the host's bridge or device is gone.
  const pugi::xpath_node device = root.select_node(
      "self::*[forward/@mode='bridge']/bridge/@name | "
      "forward[not(@mode='nat' or @mode='route' or @mode='open')]/interface/@dev");
  if (!device) return {};
  const bool is_bridge = std::string_view(device.parent().name()) == "bridge";
  UnmetNeed unmet =
      ask_interface(device.attribute().value(), is_bridge ? "bridge" : "network device");
  if (unmet.how != Shortfall::missing) return unmet;
  return {Shortfall::unusable, fmt::format("{} for network {}", unmet.text, need.name),
          unmet.local_cure};
}

UnmetNeed NodeProbe::ask_interface(const std::string& name, const char* what) {
  const std::string called = fmt::format("{} {}", what, name);
  UnmetNeed unmet = absent_unless(has("/sys/class/net/" + name), called);
  if (unmet.how == Shortfall::unknown && !is_local()) {
    // Active or not: a bridge without a carrier is "down", and guests run on it.
    const InterfaceHandle interface(virInterfaceLookupByName(node_, name.c_str()));
    unmet = interface ? UnmetNeed{} : absent_if(VIR_ERR_NO_INTERFACE, called);
  }
  if (unmet.how == Shortfall::missing && std::string_view(what) == "bridge") {
    unmet.local_cure = fmt::format("ip link add name {} up type bridge", text::shell_word(name));
  }
  return unmet;
}

UnmetNeed NodeProbe::ask_filter(const HostNeed& need) {
  const FilterHandle filter(virNWFilterLookupByName(node_, need.name.c_str()));
  if (!filter) return absent_if(VIR_ERR_NO_NWFILTER, "network filter " + need.name);
  const pugi::xml_document xml = parsed_answer(CText(virNWFilterGetXMLDesc(filter.get(), 0)));
  // libvirt refuses to define filters that refer to each other in a loop.
  for (const pugi::xml_node inner : xml.child("filter").children("filterref")) {
    HostNeed referred = need;
    referred.name = inner.attribute("filter").value();
    UnmetNeed unmet = ask_filter(referred);
    if (unmet.need.name.empty()) unmet.need = referred;
    if (unmet.how != Shortfall::none) return unmet;
  }
  return {};
}

std::string NodeProbe::uuid_of_secret(const HostNeed& need) {
  const SecretHandle secret = look_up_secret(node_, need);
  std::array<char, VIR_UUID_STRING_BUFLEN> uuid{};
  if (!secret || virSecretGetUUIDString(secret.get(), uuid.data()) < 0) take_error();
  return uuid.data();
}

// The value is never fetched: its file tells whether it has one.
UnmetNeed NodeProbe::ask_secret(const HostNeed& need) {
  if (!look_up_secret(node_, need)) return absent_if(VIR_ERR_NO_SECRET, "secret " + need.name);
  const std::string stem = "/etc/libvirt/secrets/" + uuid_of_secret(need);
  const bool lacks_value = has(stem + ".base64") == There::no &&
                           has(stem + ".aes256cbc") == There::no &&
                           has(stem + ".xml") == There::yes;
  if (!lacks_value) return {};
  return {Shortfall::incomplete, fmt::format("secret {} has no value", need.name)};
}

UnmetNeed NodeProbe::ask_host_device(const HostNeed& need) {
  const std::string what = "host device " + need.name;
  if (const There there = has(need.name); there != There::yes) return absent_unless(there, what);
  if (need.name.starts_with("/sys/bus/pci/") && has(need.name + "/iommu_group") == There::no &&
      has("/proc/xen/capabilities") == There::no) {
    return {Shortfall::unusable, what + " has no IOMMU group, so it cannot be assigned"};
  }
  const std::string user = user_of(need);
  if (user.empty() || need.name.starts_with("/sys/bus/scsi/")) return {};
  return {Shortfall::in_use, fmt::format("{} is in use by domain {}", what, user)};
}

UnmetNeed NodeProbe::ask_usb_device(const HostNeed& need) {
  const std::string what = fmt::format("USB device {}:{}", need.name, need.detail);
  const auto number = [](const char* id) { return std::strtoul(id, nullptr, 0); };
  virNodeDevicePtr* list = nullptr;
  const int count =
      virConnectListAllNodeDevices(node_, &list, VIR_CONNECT_LIST_NODE_DEVICES_CAP_USB_DEV);
  if (count < 0) return not_told(what, take_error().message);
  bool is_there = false;
  for (int i = 0; i < count; ++i) {
    const NodeDeviceHandle device(list[i]);
    const pugi::xml_document xml = parsed_answer(CText(virNodeDeviceGetXMLDesc(device.get(), 0)));
    const auto is = [&](const char* element, const std::string& wanted) {
      const pugi::xml_node said = xml.child("device").child("capability").child(element);
      return number(said.attribute("id").value()) == number(wanted.c_str());
    };
    is_there = is_there || (is("vendor", need.name) && is("product", need.detail));
  }
  std::free(static_cast<void*>(list));
  return absent_unless(is_there ? There::yes : There::no, what);
}

UnmetNeed NodeProbe::ask_server(const HostNeed& need) {
  const std::string what = fmt::format("the connection to {}:{}", need.name, need.detail);
  if (!user_of(need).empty()) return {};
  if (!is_local()) return not_told(what, "no guest uses it there, and only that node can try it");
  const There there = accepts_connections(need.name, need.detail);
  if (there == There::cannot_tell) return not_told(what, "no answer");
  return there == There::yes ? UnmetNeed{} : UnmetNeed{Shortfall::missing, what + " is refused"};
}

UnmetNeed NodeProbe::ask_listen_address(const HostNeed& need) {
  const std::string what = fmt::format("address {} to listen on", need.name);
  const bool is_here = is_own_address(need.name);
  if (is_local()) return absent_unless(is_here ? There::yes : There::no, what);
  if (share_an_address({need.name}, {host_}) || !user_of(need).empty()) return {};
  return absent_unless(is_here ? There::no : There::cannot_tell, what);
}

UnmetNeed NodeProbe::ask_port(const HostNeed& need) {
  if (const std::string user = user_of(need); !user.empty()) {
    return {Shortfall::in_use, fmt::format("TCP port {} is in use by domain {}", need.name, user)};
  }
  if (accepts_connections(is_local() ? "localhost" : host_, need.name) != There::yes) return {};
  return {Shortfall::in_use, fmt::format("TCP port {} is in use", need.name)};
}

UnmetNeed NodeProbe::ask_tap_name(const HostNeed& need) {
  if (has("/sys/class/net/" + need.name) != There::yes) return {};
  return {Shortfall::in_use, fmt::format("a network device named {} exists already", need.name)};
}

UnmetNeed NodeProbe::ask_cpus(const HostNeed& need) {
  unsigned char* map = nullptr;
  const int present = virNodeGetCPUMap(node_, &map, nullptr, 0);
  if (present < 0) return not_told("host CPUs " + need.name, take_error().message);
  const std::vector<unsigned> wanted = members_of_set(need.name);
  const auto offline = std::ranges::count_if(wanted, [&](unsigned cpu) {
    return cpu >= static_cast<unsigned>(present) || VIR_CPU_USED(map, cpu) == 0;
  });
  std::free(map);
  if (offline == 0) return {};
  if (offline == std::ssize(wanted)) return {Shortfall::missing, "no online host CPU " + need.name};
  // sched_setaffinity accepts such a set, and the cpuset controller does not.
  return {
      Shortfall::unknown,
      fmt::format("only some of the host CPUs {} are online, which cgroups may refuse", need.name)};
}

UnmetNeed NodeProbe::ask_numa_nodes(const HostNeed& need) {
  if (capability("host/topology/cells/@num").empty()) {
    return absent_unless(There::cannot_tell, "NUMA nodes " + need.name);
  }
  for (const unsigned cell : members_of_set(need.name)) {
    if (!capability(fmt::format("host/topology/cells/cell[@id={}]/@id", cell)).empty()) continue;
    return absent_unless(There::no, fmt::format("NUMA node {}", cell));
  }
  return {};
}

std::uint64_t NodeProbe::free_huge_kib(const std::string& page_kib) {
  const std::string chosen = page_kib.empty() ? capability("host/cpu/pages[2]/@size") : page_kib;
  auto size = static_cast<unsigned>(std::strtoul(chosen.c_str(), nullptr, 10));
  unsigned long long pages = 0;
  if (virNodeGetFreePages(node_, 1, &size, -1, 1, &pages, 0) < 0) take_error();
  return pages * size;
}

UnmetNeed NodeProbe::ask_huge_pages(const HostNeed& need) {
  const std::string size = need.name.empty() ? capability("host/cpu/pages[2]/@size") : need.name;
  const std::uint64_t page_kib = std::strtoull(size.c_str(), nullptr, 10);
  if (page_kib == 0) return absent_unless(There::cannot_tell, "huge pages");
  const std::uint64_t needed_kib = std::strtoull(need.detail.c_str(), nullptr, 10);
  const std::uint64_t free_kib = free_huge_kib(size);
  if (free_kib >= needed_kib) return {};
  return {Shortfall::missing,
          fmt::format("{} MiB of {} KiB huge pages are needed, {} MiB are free", needed_kib / 1024,
                      page_kib, free_kib / 1024),
          fmt::format("f=/sys/kernel/mm/hugepages/hugepages-{}kB/nr_hugepages; "
                      "echo $(($(cat $f) + {})) >$f",
                      page_kib, (needed_kib - free_kib + page_kib - 1) / page_kib)};
}

UnmetNeed NodeProbe::ask_platform(const HostNeed& need) {
  const DomainPlatform platform(need.name + "\n" + need.detail);
  if (!platform.emulator.empty() && has(platform.emulator) == There::no) return {};  // its own need
  if (platform.capabilities(node_)) return {};
  const LibvirtError error = take_error();
  const bool is_refused =
      error.code == VIR_ERR_INVALID_ARG || error.code == VIR_ERR_CONFIG_UNSUPPORTED;
  if (!is_refused) return not_told("the emulator", error.message);
  return {Shortfall::missing, error.message};
}

UnmetNeed NodeProbe::ask_cpu_model(const HostNeed& need) {
  const DomainPlatform platform(need.detail);
  pugi::xml_document wanted;
  (void)wanted.load_string(need.name.c_str());
  const std::string model = wanted.child("cpu").child_value("model");
  const pugi::xml_document offered = parsed_answer(platform.capabilities(node_));
  const pugi::xpath_node_set models = offered.select_nodes("/*/cpu/mode[@name='custom']/model");
  if (models.empty()) return {};  // the platform is at fault
  if (std::ranges::none_of(models,
                           [&](const auto& one) { return model == one.node().child_value(); })) {
    return absent_unless(There::no, "CPU model " + model);
  }
  const char* usual = platform.type == "kvm" ? "partial" : "none";
  if (std::string_view(wanted.child("cpu").attribute("check").as_string(usual)) == "none")
    return {};
  const auto given = DomainPlatform::given;
  if (virConnectCompareHypervisorCPU(node_, given(platform.emulator), given(platform.architecture),
                                     given(platform.machine), given(platform.type),
                                     need.name.c_str(),
                                     VIR_CONNECT_COMPARE_CPU_FAIL_INCOMPATIBLE) >= 0) {
    return {};
  }
  const LibvirtError error = take_error();
  if (error.code != VIR_ERR_CPU_INCOMPATIBLE) return not_told("CPU model " + model, error.message);
  return {Shortfall::missing, error.message};
}

UnmetNeed NodeProbe::ask_security_model(const HostNeed& need) {
  const std::string what = "security driver " + need.name;
  if (capability("host/cpu/arch").empty()) return absent_unless(There::cannot_tell, what);
  for (int i = 1;; ++i) {
    const std::string model = capability(fmt::format("host/secmodel[{}]/model", i));
    if (model == need.name) return {};
    if (model.empty()) return absent_unless(There::no, what);
  }
}

UnmetNeed NodeProbe::ask(const HostNeed& need) {
  using Kind = HostNeed::Kind;
  switch (need.kind) {
    case Kind::image:
    case Kind::file:
    case Kind::directory: return ask_path(need);
    case Kind::pool: return ask_pool(need);
    case Kind::network: return ask_network(need);
    case Kind::bridge: return ask_interface(need.name, "bridge");
    case Kind::interface: return ask_interface(need.name, "network device");
    case Kind::filter: return ask_filter(need);
    case Kind::secret: return ask_secret(need);
    case Kind::host_device: return ask_host_device(need);
    case Kind::usb_device: return ask_usb_device(need);
    case Kind::server: return ask_server(need);
    case Kind::listen_address: return ask_listen_address(need);
    case Kind::port: return ask_port(need);
    case Kind::tap_name: return ask_tap_name(need);
    case Kind::cpus: return ask_cpus(need);
    case Kind::numa_nodes: return ask_numa_nodes(need);
    case Kind::huge_pages: return ask_huge_pages(need);
    case Kind::platform: return ask_platform(need);
    case Kind::cpu_model: return ask_cpu_model(need);
    case Kind::security_model: break;
  }
  return ask_security_model(need);
}

std::string question_of(const HostNeed& need) {
  return fmt::format("{}\n{}\n{}\n{}{}{}", static_cast<int>(need.kind), need.name, need.detail,
                     need.is_written, need.has_own_user, need.gets_a_file);
}

UnmetNeed NodeProbe::answer_to(const HostNeed& need) {
  const auto [place, is_new] = answers_.try_emplace(question_of(need));
  if (is_new) place->second = ask(need);
  return place->second;
}

void NodeProbe::take_answer(const HostNeed& need, UnmetNeed answer) {
  // It has tried its loopback address. The public one is tried from here.
  if (need.kind == HostNeed::Kind::port && answer.how == Shortfall::none) return;
  answers_[question_of(need)] = std::move(answer);
}

std::vector<UnmetNeed> NodeProbe::unmet(const std::vector<HostNeed>& needs,
                                        const std::string& uuid) {
  const auto is_the_guest = [&](const ProbedDomain& d) { return d.is_active && d.uuid == uuid; };
  std::vector<UnmetNeed> all;
  for (const HostNeed& need : needs) {
    if (is_exclusive(need.kind) && std::ranges::any_of(domains(), is_the_guest)) continue;
    UnmetNeed found = answer_to(need);
    if (found.how == Shortfall::none) continue;
    if (found.need.name.empty()) found.need = need;
    // libvirt ignores a port group that it does not know.
    if (need.kind == HostNeed::Kind::network && found.how == Shortfall::incomplete) {
      found.need.weight = HostNeed::Weight::optional;
    }
    if (need.weight == HostNeed::Weight::doubtful && found.how != Shortfall::unknown) {
      found.how = Shortfall::unknown;
      found.text += fmt::format(", which <{}> may need", need.element);
    }
    all.push_back(std::move(found));
  }
  return all;
}

}  // namespace xvm::agent
