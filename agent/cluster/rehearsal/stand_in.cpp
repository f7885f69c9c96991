#include "agent/cluster/rehearsal/stand_in.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/pacemaker/cib_edit.hpp"

#include <pugixml.hpp>

namespace xvm::agent {
namespace {

// XPath from <domain>. Whatever else libvirt may learn to describe stays out.
constexpr const char* copied_parts =
    "vcpu | vcpus | iothreads | iothreadids | cputune | resource | os | features | cpu | clock | "
    "pm | seclabel | memoryBacking";
constexpr const char* copied_devices =
    "devices/*[self::emulator or self::controller or self::video or self::memballoon or "
    "self::hub or self::iommu or self::panic or self::watchdog or "
    "self::graphics[@type='vnc' or @type='spice'] or "
    "self::input[not(source)] or self::rng[backend/@model!='egd'] or "
    "self::tpm[backend/@type='emulator'] or "
    "self::interface[@type='network' or @type='bridge' or @type='user' or "
    "(@type='direct' and not(source/@mode='passthrough'))]]";
// What is the guest's alone, or takes something from the host.
constexpr const char* removed_parts =
    "os/*[not(self::type or self::loader or self::nvram or self::varstore or "
    "self::firmware)] | os/varstore/@path | os/nvram/node() | "
    "os/nvram/@type | cpu/numa | cputune/cachetune | cputune/memorytune | "
    "memoryBacking/*[not(self::source or self::access)] | seclabel[@type='dynamic']/* | "
    "devices/*/*[self::boot or self::alias] | devices/*/target/node | "
    "devices/graphics/@*[name()!='type' and name()!='listen' and name()!='passwd'] | "
    "devices/graphics/*[not(self::listen[@address or @network])] | "
    "devices/tpm/backend/source | devices/tpm/backend/@persistent_state | "
    "devices/interface/*[not(self::source or self::model or self::driver or self::mtu or "
    "self::vlan or self::virtualport or self::filterref)] | "
    "devices/interface/source/@portid | devices/interface/virtualport/parameters/@interfaceid | "
    "devices/interface/virtualport/parameters/@instanceid | devices/interface/filterref/*";

void copy_parts(pugi::xml_node guest, const char* query, pugi::xml_node into) {
  pugi::xpath_node_set parts = guest.select_nodes(query);
  parts.sort();
  for (const pugi::xpath_node& part : parts) into.append_copy(part.node());
}

std::string migration_settings(const Config& config) {
  Config settings;
  settings.failover = config.failover;
  settings.peer_uri = config.peer_uri;
  settings.migrate_uri = config.migrate_uri;
  settings.migration = config.migration;
  return to_file_text(settings);
}

}  // namespace

std::optional<StandIn> stand_in_of(const std::string& definition, const Config& config) {
  pugi::xml_document original;
  (void)original.load_buffer(definition.data(), definition.size());
  const pugi::xml_node guest = original.child("domain");
  const std::string type = guest.attribute("type").value();
  if (type != "kvm" && type != "qemu") return std::nullopt;
  pugi::xml_document document;
  pugi::xml_node domain = document.append_child("domain");
  domain.append_attribute("type") = type.c_str();
  domain.append_child("memory").text() = 32 * 1024;  // KiB; it never executes
  copy_parts(guest, copied_parts, domain);
  copy_parts(guest, copied_devices, domain.append_child("devices"));
  for (const pugi::xpath_node& found : domain.select_nodes(removed_parts)) {
    found.attribute() ? found.parent().remove_attribute(found.attribute())
                      : found.parent().remove_child(found.node());
  }
  for (pugi::xml_node graphics : domain.child("devices").children("graphics")) {
    graphics.append_attribute("autoport") = "yes";
    graphics.attribute("passwd") = "";
  }
  for (pugi::xml_node card : domain.child("devices").children("interface")) {
    card.append_child("link").append_attribute("state") = "down";
  }
  StandIn stand_in{.settings = migration_settings(config)};
  stand_in.kind = content_hash(pacemaker::to_raw_xml(domain) + stand_in.settings);
  // Hooks may read it.
  domain.append_copy(guest.child("metadata"));
  stand_in.xml = pacemaker::to_raw_xml(domain);
  stand_in.nvram =
      pugi::xpath_query("normalize-space(concat(os/nvram/text(), os/nvram/source/@file))")
          .evaluate_string(guest);
  return stand_in;
}

std::string instance_of(const StandIn& stand_in, const std::string& name, const std::string& uuid,
                        bool has_nvram) {
  pugi::xml_document document;
  (void)document.load_string(stand_in.xml.c_str());
  pugi::xml_node domain = document.child("domain");
  domain.prepend_child("uuid").text() = uuid.c_str();
  domain.prepend_child("name").text() = name.c_str();
  // Its console listens where the guest's does. VNC takes eight characters.
  for (pugi::xml_node graphics : domain.child("devices").children("graphics")) {
    if (graphics.attribute("passwd"))
      graphics.attribute("passwd") = random_nonce().substr(0, 8).c_str();
  }
  // libvirt knows no template for firmware of one's own, and the guest no longer needs one.
  pugi::xml_node nvram = domain.child("os").child("nvram");
  if (has_nvram && !nvram.attribute("template"))
    nvram.append_attribute("template") = stand_in.nvram.c_str();
  if (!nvram.first_attribute()) domain.child("os").remove_child(nvram);
  return pacemaker::to_raw_xml(domain);
}

}  // namespace xvm::agent
