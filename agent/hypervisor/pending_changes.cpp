#include "agent/hypervisor/pending_changes.hpp"

#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <iterator>
#include <span>

namespace xvm::agent {
namespace {

struct ComparedPart {
  const char* name;
  const char* elements;  // XPath below <domain>
  const char* value;     // of each
};

// QEMU rounds the memory up to whole MiB. A network's bridge is only in the live XML.
constexpr std::array compared_parts{
    ComparedPart{"memory", "memory", "string(ceiling(. div 1024))"},
    ComparedPart{"vCPUs", "vcpu | cpu/topology",
                 "concat(text(), @sockets, ' ', @cores, ' ', @threads)"},
    ComparedPart{"machine type", "os/type", "string(@machine)"},
    ComparedPart{"boot order", "os/boot", "concat(count(preceding-sibling::boot), @dev)"},
    ComparedPart{"disks", "devices/disk",
                 "concat(target/@dev, ' ', target/@bus, ' ', source/@file[not(../@pool)], "
                 "source/@dev[not(../@pool)], source/@name[not(../@pool)], source/@volume)"},
    ComparedPart{"network interfaces", "devices/interface",
                 "concat(mac/@address, ' ', source/@network, source/@bridge[not(../@network)])"},
    ComparedPart{"devices",
                 "devices/*[self::hostdev or self::filesystem or self::tpm or self::rng or "
                 "self::watchdog or self::channel or self::graphics or self::sound]",
                 "name()"},
};

constexpr std::array untried_parts{
    ComparedPart{"boot settings",
                 "os/*[self::kernel or self::initrd or self::cmdline or self::dtb or self::boot] | "
                 "devices/*/boot",
                 "concat(name(), count(preceding-sibling::boot), ., @dev, @order, "
                 "parent::disk/target/@dev)"},
    ComparedPart{"firmware", "os", "string(boolean(loader | @firmware[.='efi']))"},
    ComparedPart{"QEMU options", "*[local-name()='commandline' or local-name()='override']//@*",
                 "concat(name(), '=', .)"},
    ComparedPart{"memory settings", "memtune/* | memoryBacking/* | memoryBacking//@*",
                 "concat(name(), '=', normalize-space())"},
};

constexpr ComparedPart pluggable_devices{
    "",
    "devices/*[self::disk[not(@device='cdrom')] or self::interface or self::hostdev or "
    "self::filesystem or self::memory]",
    "normalize-space(concat(name(), ' ', self::disk/target/@dev, mac/@address, target/@dir))"};

std::vector<std::string> values_of(const ComparedPart& part, pugi::xml_node domain) {
  const pugi::xpath_query value(part.value);
  std::vector<std::string> values;
  for (const pugi::xpath_node& element : domain.select_nodes(part.elements)) {
    values.push_back(value.evaluate_string(element));
  }
  std::ranges::sort(values);
  return values;
}

std::vector<std::string> changes_of(std::span<const ComparedPart> parts, pugi::xml_node now,
                                    pugi::xml_node next) {
  std::vector<std::string> changes;
  for (const ComparedPart& part : parts) {
    if (values_of(part, now) != values_of(part, next)) changes.emplace_back(part.name);
  }
  return changes;
}

// Not those that every QEMU takes, nor those that libvirt fills in for a running guest.
constexpr ComparedPart disk_settings{
    "",
    "@device | target/@bus | blockio/@* | geometry/@* | readonly | transient | serial | wwn | "
    "driver/@*[not(contains(' name type cache discard detect_zeroes error_policy rerror_policy ', "
    "concat(' ', name(), ' ')))]",
    "concat(name(), '=', .)"};

// The live XML adds what a libvirt network has contributed.
constexpr ComparedPart interface_settings{
    "",
    "model/@type | link/@state[.='down'] | source/@network | "
    "self::*[not(source/@network)]/vlan/tag/@id | source[not(@network)]/@bridge | "
    "source[not(@network)]/@dev",
    "concat(name(), '=', .)"};

}  // namespace

std::vector<EditedDisk> edited_disks(const std::string& live, const std::string& persistent) {
  pugi::xml_document now;
  pugi::xml_document next;
  std::vector<EditedDisk> edited;
  if (!now.load_string(live.c_str()) || !next.load_string(persistent.c_str())) return edited;
  const pugi::xpath_query target("string(target/@dev)");
  const pugi::xpath_query image(
      "concat(source[not(@pool)]/@*[name()='file' or name()='dev' or name()='name'], "
      "source/@volume)");
  const pugi::xpath_query format("string(driver/@type)");
  for (const pugi::xml_node disk : now.child("domain").child("devices").children("disk")) {
    for (const pugi::xml_node later : next.child("domain").child("devices").children("disk")) {
      const auto is_same = [&](const pugi::xpath_query& part) {
        return part.evaluate_string(disk) == part.evaluate_string(later);
      };
      if (!is_same(target)) continue;
      const bool has_other_format = is_same(image) && !image.evaluate_string(disk).empty() &&
                                    !format.evaluate_string(later).empty() && !is_same(format);
      const bool has_other_image = !is_same(image) && !disk.child("readonly");
      if (has_other_format || has_other_image ||
          values_of(disk_settings, disk) != values_of(disk_settings, later))
        edited.push_back({target.evaluate_string(disk), has_other_format});
    }
  }
  return edited;
}

std::vector<std::string> pending_changes(const std::string& live, const std::string& persistent) {
  pugi::xml_document now;
  pugi::xml_document next;
  if (!now.load_string(live.c_str()) || !next.load_string(persistent.c_str())) return {};
  return changes_of(compared_parts, now.child("domain"), next.child("domain"));
}

std::vector<std::string> untried_changes(const std::string& live, const std::string& persistent) {
  pugi::xml_document now;
  pugi::xml_document next;
  if (!now.load_string(live.c_str()) || !next.load_string(persistent.c_str())) return {};
  std::vector<std::string> changes =
      changes_of(untried_parts, now.child("domain"), next.child("domain"));
  const pugi::xpath_query address("string(mac/@address)");
  for (const pugi::xml_node card : now.child("domain").child("devices").children("interface")) {
    for (const pugi::xml_node later : next.child("domain").child("devices").children("interface")) {
      if (address.evaluate_string(card) == address.evaluate_string(later) &&
          values_of(interface_settings, card) != values_of(interface_settings, later))
        changes.push_back("interface " + address.evaluate_string(card));
    }
  }
  const pugi::xpath_query memory_mib("ceiling(/domain/memory div 1024)");
  if (memory_mib.evaluate_number(next) < memory_mib.evaluate_number(now))
    changes.emplace_back("smaller memory");
  return changes;
}

std::vector<std::string> hot_plugged_devices(const std::string& live,
                                             const std::string& persistent) {
  pugi::xml_document now;
  pugi::xml_document next;
  std::vector<std::string> devices;
  if (!now.load_string(live.c_str()) || !next.load_string(persistent.c_str())) return devices;
  std::ranges::set_difference(values_of(pluggable_devices, now.child("domain")),
                              values_of(pluggable_devices, next.child("domain")),
                              std::back_inserter(devices));
  return devices;
}

}  // namespace xvm::agent
