#include "agent/hypervisor/host_needs.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <sstream>

namespace xvm::agent {
namespace {

using NeedKind = HostNeed::Kind;
using NeedWeight = HostNeed::Weight;

struct NeedRule {
  NeedKind kind;
  std::string where;          // XPath from <domain>
  std::string name = ".";     // XPath from there
  std::string detail = "''";  // the same
  NeedWeight weight = NeedWeight::required;
  bool is_created = false;  // the need is for its parent directory
};

NeedRule created_file(std::string where) {
  return {NeedKind::directory, std::move(where), ".", "''", NeedWeight::required, true};
}

std::vector<NeedRule> storage_rules() {
  const std::string source = "(devices/disk//source[not(ancestor::mirror)] | os/nvram/source)";
  return {
      {NeedKind::image, "devices/disk//source[not(ancestor::mirror)]/@file"},
      {NeedKind::file, source + "/@dev"},
      {NeedKind::directory, source + "/@dir"},
      {NeedKind::pool, source + "[@pool]", "@pool", "@volume"},
      {NeedKind::server, source + "/host[@name][1]", "@name",
       "concat(@port, substring(../@protocol, 1 div not(@port)))"},
      {NeedKind::file, source + "/host/@socket"},
      {NeedKind::file, source + "/config/@file"},
      {NeedKind::file, source + "/identity/@keyfile"},
      {NeedKind::file, source + "[@type='unix'][not(reconnect/@enabled='yes')]/@path"},
      {NeedKind::secret, "devices//secret/@uuid | os//secret/@uuid"},
      {NeedKind::secret, "(devices | os)//secret[@usage][not(@uuid)]", "@usage", "@type"},
      {NeedKind::secret, "devices/tpm/backend/encryption/@secret"},
      {NeedKind::directory, "devices/filesystem[not(@type='bind')]/source/@dir"},
      {NeedKind::file, "devices/filesystem/source/@*[name()='file' or name()='dev']"},
      {NeedKind::file, "devices/filesystem/source/@socket | devices/filesystem/binary/@path"},
      {NeedKind::file,
       "devices/filesystem[driver/@type='virtiofs'][source/@dir][not(binary/@path)]",
       "'/usr/libexec/virtiofsd'", "'/usr/lib/qemu/virtiofsd'"},
      // Only a lock manager looks at it.
      {NeedKind::file, "devices/lease/target/@path", ".", "''", NeedWeight::doubtful},
      {NeedKind::file, "blkiotune/device/path"},
  };
}

std::vector<NeedRule> boot_rules() {
  return {
      {NeedKind::image, "os/kernel | os/initrd | os/dtb | os/shim | os/acpi/table"},
      {NeedKind::image, "os/loader[starts-with(normalize-space(), '/')]"},
      {NeedKind::image, "os/nvram[@template]", "@template", "concat(text(), source/@file)"},
      {NeedKind::image, "os/varstore[@template]", "@template", "@path"},
      created_file("os/nvram/text() | os/nvram/source/@file | os/varstore/@path"),
      {NeedKind::image, "sysinfo/entry/@file | devices/*/rom/@file"},
      {NeedKind::file, "bootloader[starts-with(., '/')] | devices/emulator"},
      {NeedKind::file, "devices/tpm/backend[@type='emulator']", "'/usr/bin/swtpm'",
       "'/usr/local/bin/swtpm'"},
      {NeedKind::file, "devices/tpm/backend/device/@path"},
      {NeedKind::file, "devices/tpm/backend[@type='external']/source/@path"},
  };
}

std::vector<NeedRule> network_rules() {
  const std::string card = "devices/interface";
  const std::string listens = "devices/graphics[not(listen[@type!='address'])][not(@socket)]";
  return {
      {NeedKind::network, card + "[@type='network']/source", "@network", "@portgroup"},
      {NeedKind::bridge, card + "[@type='bridge']/source/@bridge"},
      {NeedKind::interface, card + "[@type='direct' or @type='user']/source/@dev"},
      {NeedKind::interface, card + "[@type='ethernet']/target[@managed='no']/@dev"},
      {NeedKind::interface, card + "/portForward/@dev"},
      {NeedKind::tap_name, card + "[@type='network' or @type='bridge']/target/@dev"},
      {NeedKind::filter, card + "/filterref/@filter"},
      {NeedKind::file, card + "/script/@path[starts-with(., '/')]"},
      {NeedKind::file, card + "/backend/@*[name()='tap' or name()='vhost']"},
      {NeedKind::file, card + "/backend[@type='passt']", "'/usr/bin/passt'"},
      created_file(card + "/backend/@logFile"),
      {NeedKind::file, card + "[@type='vdpa']/source/@dev"},
      {NeedKind::file, card + "/source[@mode='client'][not(reconnect/@enabled='yes')]/@path"},
      created_file(card + "/source[@mode='server']/@path"),
      {NeedKind::port, card + "[@type='server']/source/@port"},
      {NeedKind::listen_address, card + "[@type='server']/source/@address"},
      {NeedKind::listen_address, card + "[@type='udp' or @type='mcast']/source/local/@address"},
      {NeedKind::network, "devices/graphics/listen/@network"},
      {NeedKind::listen_address, "devices/graphics/listen[@type='address']/@address"},
      {NeedKind::listen_address, "devices/graphics[not(listen)]/@listen"},
      {NeedKind::port, listens + "[not(@autoport='yes')]/@*[name()='port' or name()='tlsPort']"},
      {NeedKind::port, listens + "/@websocket"},
      created_file("devices/graphics/@socket | devices/graphics/listen/@socket"),
  };
}

std::vector<NeedRule> device_rules() {
  const std::string character =
      "(devices/*[self::serial or self::parallel or self::console or self::channel or "
      "self::smartcard or self::redirdev] | devices/rng/backend)";
  const std::string connects = "source[not(@mode='bind')][not(reconnect/@enabled='yes')]";
  return {
      {NeedKind::file, character + "[@type='dev']/source/@path"},
      {NeedKind::file, character + "[@type='pipe']/source/@path", ".", "concat(., '.in')"},
      {NeedKind::file, character + "[@type='unix']/" + connects + "/@path"},
      {NeedKind::server, character + "[@type='tcp']/" + connects, "@host", "@service"},
      {NeedKind::port, character + "[@type='tcp']/source[@mode='bind']/@service"},
      {NeedKind::listen_address, character + "/source[@mode='bind']/@host"},
      created_file(character + "[@type='file']/source/@path"),
      created_file(character + "[@type='unix']/source[@mode='bind']/@path"),
      created_file(character + "/log/@file"),
      created_file("devices/audio[@type='file']/@path"),
      {NeedKind::file, "devices/rng/backend[@model='random']"},
      {NeedKind::file, "devices/input/source/@*[name()='evdev' or name()='dev']"},
      {NeedKind::file, "devices//@rendernode | devices/shmem/server/@path"},
      {NeedKind::directory, "devices/smartcard/database"},
      {NeedKind::file, "devices/memory/source/path"},
      {NeedKind::file, "devices/hostdev/source/*[self::block or self::char]"},
      {NeedKind::interface, "devices/hostdev/source/interface"},
      {NeedKind::usb_device, "devices/hostdev[@type='usb']/source[vendor]", "vendor/@id",
       "product/@id"},
      {NeedKind::host_device, "devices/hostdev[@type='mdev']/source/address",
       "concat('/sys/bus/mdev/devices/', @uuid)"},
      {NeedKind::host_device,
       "devices/hostdev[@type='scsi']/source[starts-with(adapter/@name, 'scsi_host')]",
       "concat('/sys/bus/scsi/devices/', substring-after(adapter/@name, 'scsi_host'), ':', "
       "address/@bus, ':', address/@target, ':', address/@unit)"},
      {NeedKind::host_device, "devices/hostdev[@type='scsi_host']/source",
       "concat('/sys/kernel/config/target/vhost/', @wwpn)"},
      {NeedKind::server, "devices/hostdev/source[@protocol='iscsi']/host", "@name",
       "concat(@port, substring('iscsi', 1 div not(@port)))"},
  };
}

std::vector<NeedRule> tuning_rules() {
  return {
      {NeedKind::cpus, "vcpu/@cpuset | cputune/*/@cpuset"},
      {NeedKind::numa_nodes, "numatune/*/@nodeset | devices/memory/source/nodemask"},
      {NeedKind::file, "cputune/cachetune | cputune/memorytune", "'/sys/fs/resctrl/info'"},
      {NeedKind::security_model, "(seclabel | devices//seclabel)/@model[.!='none']"},
  };
}

struct CompiledRule {
  explicit CompiledRule(const NeedRule& written)
      : rule(written),
        where(written.where.c_str()),
        name(written.name.c_str()),
        detail(written.detail.c_str()) {}
  NeedRule rule;
  pugi::xpath_query where;
  pugi::xpath_query name;
  pugi::xpath_query detail;
};

// Never destroyed: a thread that was left behind may still read it.
const std::vector<CompiledRule>& compiled_rules() {
  static const auto* const all = [] {
    auto* compiled = new std::vector<CompiledRule>;
    for (const auto rules :
         {storage_rules, boot_rules, network_rules, device_rules, tuning_rules}) {
      for (const NeedRule& rule : rules()) compiled->emplace_back(rule);
    }
    return compiled;
  }();
  return *all;
}

std::string without_margins(const std::string& text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string::npos) return {};
  return text.substr(first, text.find_last_not_of(" \t\r\n") - first + 1);
}

// The device, or the child of <os> or <domain>, that `inner` is part of.
pugi::xml_node owning_element(pugi::xml_node inner) {
  for (; inner.parent(); inner = inner.parent()) {
    const std::string_view outer = inner.parent().name();
    if (outer == "devices" || outer == "os" || outer == "domain") break;
  }
  return inner;
}

void describe_use(HostNeed& need, pugi::xml_node found) {
  const pugi::xml_node owner = owning_element(found);
  const pugi::xml_node source = owner.child("source");
  need.element = owner.name();
  if (std::string_view(source.attribute("startupPolicy").value()) == "optional") {
    need.weight = NeedWeight::optional;
  }
  need.has_own_user =
      found.root().child("domain").find_child_by_attribute("seclabel", "model", "dac") ||
      source.find_child_by_attribute("seclabel", "model", "dac");
  if (need.element != "disk") return;
  const std::string_view device = owner.attribute("device").value();
  need.target = owner.child("target").attribute("dev").value();
  need.is_removable = device == "cdrom" || device == "floppy";
  need.is_written = (found == source || found.parent().name() == std::string_view("dataStore")) &&
                    device != "cdrom" && !owner.child("readonly") && !owner.child("transient");
}

// Whether it names anything that a host may lack.
bool is_specific(const HostNeed& need) {
  const std::string& name = need.name;
  switch (need.kind) {
    case NeedKind::image:
    case NeedKind::file: return name.starts_with('/');
    case NeedKind::directory:
      // libvirt makes its own directories.
      return name.starts_with('/') && !name.starts_with("/var/lib/libvirt/qemu") &&
             !name.starts_with("/run/libvirt/") && !name.starts_with("/var/run/libvirt/");
    case NeedKind::port: return std::strtol(name.c_str(), nullptr, 10) > 0;
    // libvirt replaces names that it could have made up itself.
    case NeedKind::tap_name:
      return !name.empty() && !name.starts_with("vnet") && !name.starts_with("vif") &&
             !name.starts_with("macvtap") && !name.starts_with("macvlan");
    case NeedKind::listen_address:
      return !name.empty() && name != "0.0.0.0" && name != "::" && name != "::1" &&
             name != "localhost" && !name.starts_with("127.");
    default: return !name.empty();
  }
}

void add_need(std::vector<HostNeed>& needs, HostNeed need) {
  const bool is_known = std::ranges::any_of(needs, [&](const HostNeed& other) {
    return other.kind == need.kind && other.name == need.name && other.detail == need.detail;
  });
  if (!is_known && is_specific(need)) needs.push_back(std::move(need));
}

void add_by_rules(pugi::xml_node domain, std::vector<HostNeed>& needs) {
  for (const CompiledRule& one : compiled_rules()) {
    for (const pugi::xpath_node& found : one.where.evaluate_node_set(domain)) {
      HostNeed need{.kind = one.rule.kind,
                    .name = without_margins(one.name.evaluate_string(found)),
                    .detail = without_margins(one.detail.evaluate_string(found)),
                    .weight = one.rule.weight,
                    .gets_a_file = one.rule.is_created};
      if (one.rule.is_created) {
        need.detail = need.name;
        need.name.resize(std::min(need.name.rfind('/'), need.name.size()));
      }
      describe_use(need, found.attribute() ? found.parent() : found.node());
      add_need(needs, std::move(need));
    }
  }
}

void add_addressed_devices(pugi::xml_node domain, std::vector<HostNeed>& needs) {
  for (const pugi::xpath_node& found : domain.select_nodes(
           "devices/hostdev[@type='pci']/source/address | devices/disk[@type='nvme']/source/address"
           " | devices/interface[@type='hostdev']/source/address"
           " | devices/hostdev[@type='usb']/source[not(vendor)]/address")) {
    const auto part = [&found](const char* name) {
      return std::strtoul(found.node().attribute(name).value(), nullptr, 0);
    };
    HostNeed need{.kind = NeedKind::host_device};
    need.name = found.node().attribute("device")
                    ? fmt::format("/dev/bus/usb/{:03}/{:03}", part("bus"), part("device"))
                    : fmt::format("/sys/bus/pci/devices/{:04x}:{:02x}:{:02x}.{:x}", part("domain"),
                                  part("bus"), part("slot"), part("function"));
    describe_use(need, found.node());
    add_need(needs, std::move(need));
  }
}

// Whether QEMU reads such a path or creates it depends on the option.
void add_passed_through(pugi::xml_node domain, std::vector<HostNeed>& needs) {
  for (const pugi::xpath_node& found :
       domain.select_nodes("*[local-name()='commandline']/*/@value")) {
    std::istringstream options(found.attribute().value());
    for (std::string option; std::getline(options, option, ',');) {
      add_need(needs, {.kind = NeedKind::file,
                       .name = option.substr(option.find('=') + 1),
                       .element = "qemu:commandline",
                       .weight = NeedWeight::doubtful});
    }
  }
}

std::uint64_t kib_in(const char* amount, const char* unit) {
  const std::string memory =
      fmt::format("<domain><name>-</name><memory unit='{}'>{}</memory></domain>", unit, amount);
  return read_definition(memory).value_or({}).memory_kib;
}

void add_huge_pages(pugi::xml_node domain, std::vector<HostNeed>& needs) {
  const pugi::xml_node pages = domain.child("memoryBacking").child("hugepages");
  if (!pages) return;
  const pugi::xml_node page = pages.child("page");
  const pugi::xml_node memory = domain.child("memory");
  const std::uint64_t size = kib_in(page.attribute("size").value(), page.attribute("unit").value());
  const std::uint64_t all = kib_in(memory.text().get(), memory.attribute("unit").value());
  // With a nodeset only some of the guest's memory is in pages of that size.
  needs.push_back(
      {.kind = NeedKind::huge_pages,
       .name = size == 0 ? "" : std::to_string(size),
       .detail = std::to_string(all),
       .element = "memoryBacking",
       .weight = page.attribute("nodeset") ? NeedWeight::doubtful : NeedWeight::required});
}

void add_platform(pugi::xml_node domain, std::vector<HostNeed>& needs) {
  const std::string type = domain.attribute("type").value();
  if (type != "kvm" && type != "qemu") return;
  const pugi::xml_node os = domain.child("os").child("type");
  const std::string platform =
      fmt::format("{}\n{}\n{}", os.attribute("arch").value(), os.attribute("machine").value(),
                  without_margins(domain.child("devices").child_value("emulator")));
  needs.push_back({NeedKind::platform, type, platform, "os"});
  const pugi::xml_node cpu = domain.child("cpu");
  if (std::string_view(cpu.attribute("mode").as_string("custom")) != "custom") return;
  if (!cpu.child("model")) return;
  std::ostringstream element;
  cpu.print(element, "", pugi::format_raw);
  needs.push_back({NeedKind::cpu_model, element.str(), type + "\n" + platform, "cpu"});
}

// A disk that the definition has replaced since the start has another chain.
void add_live_chains(const std::string& live_xml, std::vector<HostNeed>& needs) {
  pugi::xml_document live;
  (void)live.load_buffer(live_xml.data(), live_xml.size());
  for (const pugi::xpath_node& found :
       live.select_nodes("/domain/devices/disk//backingStore/source")) {
    const pugi::xml_node top = owning_element(found.node()).child("source");
    const auto is_top = [&](const HostNeed& need) {
      if (need.kind == NeedKind::pool) return need.detail == top.attribute("volume").value();
      return need.name == top.attribute("file").value() ||
             need.name == top.attribute("dev").value();
    };
    if (std::ranges::none_of(needs, is_top)) continue;
    const pugi::xml_attribute file = found.node().attribute("file");
    HostNeed need{.kind = file ? NeedKind::image : NeedKind::file,
                  .name = file ? file.value() : found.node().attribute("dev").value()};
    describe_use(need, found.node());
    add_need(needs, std::move(need));
  }
}

}  // namespace

std::vector<HostNeed> needs_of(const std::string& xml, const std::string& live_xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return {};
  const pugi::xml_node domain = document.child("domain");
  std::vector<HostNeed> needs;
  add_by_rules(domain, needs);
  add_live_chains(live_xml, needs);
  add_addressed_devices(domain, needs);
  add_passed_through(domain, needs);
  add_huge_pages(domain, needs);
  add_platform(domain, needs);
  return needs;
}

std::vector<HostNeed> needs_of(const DefinitionFacts& facts) {
  std::vector<HostNeed> needs;
  for (const PoolVolume& one : facts.volumes) add_need(needs, {NeedKind::pool, one.pool});
  for (const std::string& path : facts.paths) add_need(needs, {NeedKind::file, path});
  for (const std::string& name : facts.networks) add_need(needs, {NeedKind::network, name});
  for (const std::string& name : facts.bridges) add_need(needs, {NeedKind::bridge, name});
  return needs;
}

std::vector<std::string> sole_servers(const std::string& xml) {
  pugi::xml_document document;
  (void)document.load_buffer(xml.data(), xml.size());
  std::vector<std::string> hosts;
  for (const pugi::xpath_node& host : document.select_nodes(
           "/domain/devices//source[count(host)=1]/host/@name | /domain/devices//*[@type='tcp']"
           "/source[not(@mode='bind')][not(reconnect/@enabled='yes')]/@host")) {
    hosts.emplace_back(host.attribute().value());
  }
  return hosts;
}

std::string make_of(const std::string& xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return xml;
  const pugi::xml_node domain = document.child("domain");
  for (const pugi::xpath_node& found :
       domain.select_nodes("name | uuid | genid | title | description | metadata | os/cmdline | "
                           "os/nvram/text() | os/varstore/@path | "
                           "devices/interface/mac | devices/*/log | devices/disk/serial | "
                           "devices/disk/source/@file | devices/disk/source/@dev")) {
    if (found.attribute()) {
      found.parent().remove_attribute(found.attribute());
    } else {
      found.parent().remove_child(found.node());
    }
  }
  std::ostringstream text;
  domain.print(text, "", pugi::format_raw);
  return text.str();
}

bool reserves_memory(const std::string& xml) {
  pugi::xml_document document;
  (void)document.load_buffer(xml.data(), xml.size());
  return static_cast<bool>(document.select_node(
      "/domain[@type='xen' or memoryBacking/locked or memoryBacking/allocation/@mode='immediate' "
      "or devices/hostdev[@type='pci' or @type='mdev'] or devices/interface/@type='hostdev']"));
}

std::vector<unsigned> members_of_set(const std::string& set) {
  constexpr unsigned long most = 16'384;  // libvirt's VIR_DOMAIN_CPUMASK_LEN
  std::set<unsigned> members;
  std::istringstream parts(set);
  for (std::string part; std::getline(parts, part, ',');) {
    part = without_margins(part);
    const bool is_removed = part.starts_with('^');
    char* end = nullptr;
    const unsigned long first = std::strtoul(part.c_str() + (is_removed ? 1 : 0), &end, 10);
    const unsigned long last = *end == '-' ? std::strtoul(end + 1, nullptr, 10) : first;
    for (unsigned long i = first; i <= std::min(last, most); ++i) {
      if (is_removed) {
        members.erase(static_cast<unsigned>(i));
      } else {
        members.insert(static_cast<unsigned>(i));
      }
    }
  }
  return {members.begin(), members.end()};
}

}  // namespace xvm::agent
