#include "agent/hypervisor/definition_facts.hpp"

#include "agent/hypervisor/xl_config.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <limits>
#include <optional>
#include <sstream>
#include <vector>

namespace xvm::agent {

namespace {

std::string text_of(const pugi::xml_node& node) {
  const std::string_view raw = node.text().as_string();
  const auto first = raw.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos) return {};
  return std::string(raw.substr(first, raw.find_last_not_of(" \t\r\n") - first + 1));
}

std::string or_default(std::string text, const char* otherwise) {
  return text.empty() ? otherwise : std::move(text);
}

std::string lower(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return text;
}

// As libvirt's virScaleInteger: in any case, "G" and "GiB" count by 1024, "GB" by 1000. 0: invalid.
std::uint64_t bytes_in(const std::string& written) {
  const std::string unit = lower(or_default(written, "KiB"));
  if (unit == "b" || unit == "byte" || unit == "bytes") return 1;
  const std::size_t power = std::string_view("kmgtpe").find(unit.front());
  const std::string rest = unit.substr(1);
  const bool is_binary = rest.empty() || rest == "ib";
  if (power == std::string_view::npos || (!is_binary && rest != "b")) return 0;
  std::uint64_t bytes = 1;
  for (std::size_t i = 0; i <= power; ++i) bytes *= is_binary ? 1024 : 1000;
  return bytes;
}

// Rounded up, as libvirt does. 0: not understood, or too large.
std::uint64_t kib_of(std::uint64_t amount, const std::string& unit) {
  constexpr std::uint64_t most_bytes = std::numeric_limits<std::int64_t>::max();
  const std::uint64_t scale = bytes_in(unit);
  if (scale == 0 || amount > most_bytes / scale) return 0;
  return (amount * scale + 1023) / 1024;
}

void add_path(DefinitionFacts& facts, const std::string& path) {
  if (!path.empty() && path.front() == '/') facts.paths.push_back(path);
}

// An empty optical drive has no source and needs nothing; nor does one that may stay empty.
void read_disks(const pugi::xml_node& devices, DefinitionFacts& facts) {
  for (const pugi::xml_node& disk : devices.children("disk")) {
    const pugi::xml_node source = disk.child("source");
    if (std::string_view(source.attribute("startupPolicy").as_string()) == "optional") continue;
    add_path(facts, source.attribute("file").as_string());
    add_path(facts, source.attribute("dev").as_string());
    add_path(facts, source.attribute("dir").as_string());
    const std::string pool = source.attribute("pool").as_string();
    if (!pool.empty()) facts.volumes.push_back({pool, source.attribute("volume").as_string()});
  }
}

// A running domain's <source network='...' bridge='...'/> names both: the network is the need, the
// bridge its product on that node.
void read_interfaces(const pugi::xml_node& devices, DefinitionFacts& facts) {
  for (const pugi::xml_node& interface : devices.children("interface")) {
    const std::string_view type = interface.attribute("type").as_string();
    const pugi::xml_node source = interface.child("source");
    if (type == "bridge") facts.bridges.emplace_back(source.attribute("bridge").as_string());
    if (type == "network") facts.networks.emplace_back(source.attribute("network").as_string());
  }
}

void read_processor(const pugi::xml_node& cpu, DefinitionFacts& facts) {
  const std::string_view check = cpu.attribute("check").as_string("none");
  if (check == "none" || !cpu.child("model")) return;
  std::ostringstream text;
  cpu.print(text, "", pugi::format_raw);
  facts.processor = text.str();
}

void read_os(const pugi::xml_node& os, DefinitionFacts& facts) {
  facts.os_type = text_of(os.child("type"));
  facts.architecture = os.child("type").attribute("arch").as_string();
  facts.machine = os.child("type").attribute("machine").as_string();
  add_path(facts, text_of(os.child("kernel")));
  add_path(facts, text_of(os.child("initrd")));
  add_path(facts, text_of(os.child("loader")));
  const bool chooses_firmware = std::string_view(os.attribute("firmware").as_string()) == "efi";
  const pugi::xml_node nvram = os.child("nvram");
  const pugi::xml_node varstore = os.child("varstore");
  const std::string file =
      nvram.child("source").attribute("file").as_string(varstore.attribute("path").value());
  const std::string path = file.empty() ? text_of(nvram) : file;
  // libvirt's own folder is one of this node. Whoever gives another shares it, as that of the
  // disks.
  const bool is_own = path.empty() || path.starts_with("/var/lib/libvirt/");
  facts.nvram = (nvram || varstore || chooses_firmware) && is_own;
}

}  // namespace

DefinitionReading read_definition(std::string_view xml) {
  pugi::xml_document document;
  const pugi::xml_parse_result parsed = document.load_buffer(xml.data(), xml.size());
  if (!parsed) {
    const std::string_view before = xml.substr(0, static_cast<std::size_t>(parsed.offset));
    return fmt::format("invalid domain XML at line {}: {}",
                       1 + std::count(before.begin(), before.end(), '\n'), parsed.description());
  }
  const pugi::xml_node domain = document.document_element();
  if (std::string_view(domain.name()) != "domain") {
    return fmt::format("the definition's root is <{}>, not <domain>", domain.name());
  }
  DefinitionFacts facts;
  facts.type = domain.attribute("type").as_string();
  facts.name = text_of(domain.child("name"));
  facts.uuid = text_of(domain.child("uuid"));
  std::transform(facts.uuid.begin(), facts.uuid.end(), facts.uuid.begin(),
                 [](char c) { return c >= 'A' && c <= 'F' ? static_cast<char>(c + 32) : c; });
  if (facts.name.empty()) return std::string("the definition has no <name>");
  facts.on_crash = or_default(text_of(domain.child("on_crash")), "destroy");
  facts.on_reboot = or_default(text_of(domain.child("on_reboot")), "restart");
  const pugi::xml_node now = domain.child("currentMemory");
  const pugi::xml_node memory = now ? now : domain.child("memory");
  facts.memory_kib = kib_of(memory.text().as_ullong(), memory.attribute("unit").as_string());
  read_os(domain.child("os"), facts);
  const pugi::xml_node devices = domain.child("devices");
  facts.tpm = static_cast<bool>(devices.child("tpm"));
  facts.emulator = text_of(devices.child("emulator"));
  read_processor(domain.child("cpu"), facts);
  read_disks(devices, facts);
  read_interfaces(devices, facts);
  return facts;
}

namespace {

// With dashes, in lower case; libvirt accepts a UUID without dashes, or with blanks for them, too.
// Nothing: it is none.
std::optional<std::string> usual_form(const std::string& uuid) {
  std::string digits;
  for (const char c : uuid) {
    if (c == '-' || c == ' ') continue;
    if (std::isxdigit(static_cast<unsigned char>(c)) == 0) return std::nullopt;
    digits += c;
  }
  if (digits.size() != 32) return std::nullopt;
  for (const std::size_t dash : {8u, 13u, 18u, 23u}) digits.insert(dash, 1, '-');
  return lower(std::move(digits));
}

// libvirt's words for the kinds of xl.cfg(5), "Selecting Guest Type".
std::string os_type_of(const std::string& type, const std::string& builder) {
  const std::string kind = lower(type.empty() ? builder : type);
  if (kind == "hvm") return "hvm";
  return kind == "pvh" ? "xenpvh" : "linux";
}

// "bridge=xenbr0" of "mac=00:16:3e:00:00:01, bridge=xenbr0" (xl-network-configuration(5)).
std::string bridge_of(const std::string& spec) {
  for (std::size_t begin = 0; begin < spec.size();) {
    const std::size_t end = std::min(spec.find(',', begin), spec.size());
    const std::size_t word = std::min(spec.find_first_not_of(" \t", begin), end);
    constexpr std::string_view key = "bridge=";
    if (spec.compare(word, key.size(), key) == 0) {
      return spec.substr(word + key.size(), end - word - key.size());
    }
    begin = end + 1;
  }
  return {};
}

void read_devices(const XlConfig& config, DefinitionFacts& facts) {
  for (const std::string& disk : config.items("disk")) add_path(facts, parse_xl_disk(disk).path);
  for (const std::string& vif : config.items("vif")) {
    if (std::string name = bridge_of(vif); !name.empty()) facts.bridges.push_back(std::move(name));
  }
  for (const char* key : {"kernel", "ramdisk"}) add_path(facts, config.text(key));
  facts.tpm = !config.items("vtpm").empty();
}

}  // namespace

DefinitionReading read_xl_config(std::string_view text) {
  const auto config = parse_xl_config(text);
  if (!config) return "invalid xl configuration: " + config.error();
  DefinitionFacts facts;
  facts.type = "xen";
  facts.name = config->text("name");
  if (facts.name.empty()) return std::string("invalid xl configuration: it has no name");
  const std::string type = lower(config->text("type"));
  if (!type.empty() && type != "pv" && type != "pvh" && type != "hvm") {
    return std::string("invalid type in the xl configuration: use 'pv', 'pvh' or 'hvm'");
  }
  facts.os_type = os_type_of(type, config->text("builder"));
  facts.uuid = lower(config->text("uuid"));
  facts.on_crash = config->text("on_crash", "destroy");
  facts.on_reboot = config->text("on_reboot", "restart");
  // xl reads numbers as C does: 0x200 is 512.
  facts.memory_kib = kib_of(std::strtoull(config->text("memory").c_str(), nullptr, 0), "MiB");
  read_devices(*config, facts);
  return facts;
}

bool is_xml(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n\xef\xbb\xbf");
  return first != std::string_view::npos && text[first] == '<';
}

DefinitionReading read_any_definition(std::string_view text) {
  if (text.find_first_not_of(" \t\r\n\xef\xbb\xbf") == std::string_view::npos) {
    return std::string("it is empty");
  }
  DefinitionReading reading = is_xml(text) ? read_definition(text) : read_xl_config(text);
  if (!reading || reading->uuid.empty()) return reading;
  auto uuid = usual_form(reading->uuid);
  if (!uuid) return fmt::format("invalid UUID '{}'", reading->uuid);
  (*reading).uuid = std::move(*uuid);
  return reading;
}

std::string with_uuid(std::string_view text, const std::string& uuid) {
  std::string with(text);
  const DefinitionReading reading = read_any_definition(text);
  if (!reading || !reading->uuid.empty()) return with;
  if (!is_xml(text)) return with + "\nuuid = \"" + uuid + "\"\n";
  // Behind the guest's own name: other elements may have names, too.
  constexpr std::string_view name = "</name>";
  for (auto at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    with.insert(at + name.size(), "<uuid>" + uuid + "</uuid>");
    const DefinitionReading again = read_any_definition(with);
    if (again && again->uuid == uuid) return with;
    with = text;
  }
  return with;
}

}  // namespace xvm::agent
