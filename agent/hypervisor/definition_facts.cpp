#include "agent/hypervisor/hypervisor.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>
#include <optional>
#include <sstream>
#include <vector>

namespace xvm::agent {

// --- definition facts ----------------------------------------------------------------------------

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

// libvirt's <memory unit='...'>: KiB unless told; see its "Memory Allocation". 0: not understood.
std::uint64_t kib_of(const pugi::xml_node& node) {
  const std::string unit = node.attribute("unit").as_string("KiB");
  const std::uint64_t value = node.text().as_ullong();
  if (unit == "b" || unit == "bytes") return value / 1024;
  if (unit == "KB") return value * 1000 / 1024;
  if (unit == "MB") return value * 1000 * 1000 / 1024;
  if (unit == "GB") return value * 1000 * 1000 * 1000 / 1024;
  if (unit == "k" || unit == "KiB") return value;
  if (unit == "M" || unit == "MiB") return value << 10;
  if (unit == "G" || unit == "GiB") return value << 20;
  if (unit == "T" || unit == "TiB") return value << 30;
  return 0;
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
  const std::string file = nvram.child("source").attribute("file").as_string();
  const std::string path = file.empty() ? text_of(nvram) : file;
  // libvirt's own folder is one of this node. Whoever gives another shares it, as that of the
  // disks.
  const bool is_own = path.empty() || path.starts_with("/var/lib/libvirt/");
  facts.nvram = (nvram || chooses_firmware) && is_own;
}

}  // namespace

DefinitionReading read_definition(std::string_view xml) {
  pugi::xml_document document;
  const pugi::xml_parse_result parsed = document.load_buffer(xml.data(), xml.size());
  if (!parsed) {
    const std::string_view before = xml.substr(0, static_cast<std::size_t>(parsed.offset));
    return fmt::format("the definition is no XML: {} in line {}", parsed.description(),
                       1 + std::count(before.begin(), before.end(), '\n'));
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
  facts.memory_kib = kib_of(now ? now : domain.child("memory"));
  read_os(domain.child("os"), facts);
  const pugi::xml_node devices = domain.child("devices");
  facts.tpm = static_cast<bool>(devices.child("tpm"));
  facts.emulator = text_of(devices.child("emulator"));
  read_processor(domain.child("cpu"), facts);
  read_disks(devices, facts);
  read_interfaces(devices, facts);
  return facts;
}

// --- xl config -----------------------------------------------------------------------------------

namespace {

struct Value {
  std::string text;                // string, or the digits of a number
  std::vector<std::string> items;  // of a list; a list within it is an empty item
  bool is_list = false;
};

bool is_word(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

class XlParser {
 public:
  explicit XlParser(std::string_view text) : text_(text) {}

  // Nothing when there is an error.
  std::optional<std::map<std::string, Value>> run() {
    for (skip_gaps(); error_.empty() && at_ < text_.size(); skip_gaps()) pair();
    if (!error_.empty()) return std::nullopt;
    return std::move(pairs_);
  }
  const std::string& error() const { return error_; }

 private:
  // Blanks, comments, and with `lines` what separates pairs.
  void skip(bool lines, bool semicolons) {
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (c == '#') {
        while (at_ + 1 < text_.size() && text_[at_ + 1] != '\n') ++at_;
      } else if (c == '\n') {
        if (!lines) return;
        ++line_;
      } else if (c != ' ' && c != '\t' && c != '\r' && !(c == ';' && semicolons)) {
        return;
      }
    }
  }
  void skip_gaps() { skip(true, true); }

  void pair() {
    const std::string key(take_word());
    if (key.empty() || std::isdigit(static_cast<unsigned char>(key.front())) != 0) {
      return fail("expected a key");
    }
    skip(false, false);
    if (at_ < text_.size() && text_[at_] == '+') ++at_;  // KEY += VALUE adds to a list
    if (at_ >= text_.size() || text_[at_] != '=')
      return fail(fmt::format("expected '=' after {}", key));
    ++at_;
    skip(false, false);
    Value value = take_value(0);
    if (!error_.empty()) return;
    skip(false, false);
    const bool ends = at_ >= text_.size() || text_[at_] == '\n' || text_[at_] == ';';
    if (!ends) return fail(fmt::format("something follows the value of {}", key));
    pairs_[key] = std::move(value);
  }

  std::string_view take_word() {
    const std::size_t begin = at_;
    while (at_ < text_.size() && is_word(text_[at_])) ++at_;
    return text_.substr(begin, at_ - begin);
  }

  Value take_value(unsigned depth) {
    const char c = at_ < text_.size() ? text_[at_] : '\n';
    if (c == '"' || c == '\'') return take_string(c);
    if (c == '[') return take_list(depth);
    const std::string word(take_word());
    if (word.empty() || std::isdigit(static_cast<unsigned char>(word.front())) == 0) {
      fail("expected a quoted string, a number or a list");
    }
    return {word, {}, false};
  }

  Value take_string(char quote) {
    Value value;
    for (++at_; at_ < text_.size() && text_[at_] != quote && text_[at_] != '\n'; ++at_) {
      if (text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;
      value.text += text_[at_];
    }
    if (at_ >= text_.size() || text_[at_] != quote) fail("a string is not closed");
    ++at_;
    return value;
  }

  Value take_list(unsigned depth) {
    Value list{{}, {}, true};
    constexpr unsigned deepest = 8;  // xl knows no list that is nested more than twice
    if (depth == deepest) return fail("lists are nested too deeply"), list;
    ++at_;
    for (skip(true, false); error_.empty(); skip(true, false)) {
      if (at_ >= text_.size()) return fail("a list is not closed"), list;
      if (text_[at_] == ']') return ++at_, list;
      list.items.push_back(take_value(depth + 1).text);
      skip(true, false);
      const char next = at_ < text_.size() ? text_[at_] : ']';
      if (next == ',') ++at_;
      if (next != ',' && next != ']') fail("expected ',' or ']' in a list");
    }
    return list;
  }

  void fail(std::string what) {
    if (error_.empty()) error_ = fmt::format("line {}: {}", line_, what);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  unsigned line_ = 1;
  std::map<std::string, Value> pairs_;
  std::string error_;
};

std::string lower(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return text;
}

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

// The host's side of a disk (xl-disk-configuration(5)): "target=" takes all the rest; else the
// first part, with the old prefixes "phy:", "file:", "tap:aio:". Empty: an empty drive, or no path.
std::string disk_path(const std::string& spec) {
  std::string path;
  const std::size_t target = spec.find("target=");
  if (target != std::string::npos) {
    path = spec.substr(target + 7);
  } else {
    path = spec.substr(0, spec.find(','));
    const std::size_t slash = path.find('/');
    const bool prefixed = slash != std::string::npos && slash > 0 && path[slash - 1] == ':';
    if (prefixed) path = path.substr(slash);
  }
  return !path.empty() && path.front() == '/' ? path : std::string();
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

void read_devices(const std::map<std::string, Value>& pairs, DefinitionFacts& facts) {
  const auto items_of = [&](const char* key) {
    const auto found = pairs.find(key);
    return found == pairs.end() ? std::vector<std::string>() : found->second.items;
  };
  for (const std::string& disk : items_of("disk")) {
    if (std::string path = disk_path(disk); !path.empty()) facts.paths.push_back(std::move(path));
  }
  for (const std::string& vif : items_of("vif")) {
    if (std::string name = bridge_of(vif); !name.empty()) facts.bridges.push_back(std::move(name));
  }
  for (const char* key : {"kernel", "ramdisk"}) {
    const auto found = pairs.find(key);
    if (found != pairs.end() && found->second.text.starts_with("/")) {
      facts.paths.push_back(found->second.text);
    }
  }
}

}  // namespace

DefinitionReading read_xl_config(std::string_view text) {
  XlParser parser(text);
  const auto pairs = parser.run();
  if (!pairs) return "no xl configuration: " + parser.error();
  const auto get = [&](const char* key, const char* otherwise = "") {
    const auto found = pairs->find(key);
    const bool given = found != pairs->end() && !found->second.is_list;
    return given ? found->second.text : std::string(otherwise);
  };
  DefinitionFacts facts;
  facts.type = "xen";
  facts.name = get("name");
  if (facts.name.empty()) return std::string("no xl configuration: it has no name");
  facts.os_type = os_type_of(get("type"), get("builder"));
  facts.uuid = lower(get("uuid"));
  facts.on_crash = get("on_crash", "destroy");
  facts.on_reboot = get("on_reboot", "restart");
  const auto vtpm = pairs->find("vtpm");
  facts.tpm = vtpm != pairs->end() && !vtpm->second.items.empty();
  const std::string mib = get("memory");
  std::uint64_t memory_mib = 0;
  std::from_chars(mib.data(), mib.data() + mib.size(), memory_mib);
  facts.memory_kib = memory_mib * 1024;
  read_devices(*pairs, facts);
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
  if (!uuid) return fmt::format("'{}' is no UUID", reading->uuid);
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
