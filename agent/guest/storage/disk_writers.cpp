#include "agent/guest/storage/disk_writers.hpp"

#include "agent/guest/definitions/disk_images.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <set>

namespace xvm::agent {
namespace {

// Ceph's monitors are listed in any order, and an image's name can recur in another cluster.
std::string name_on_network(pugi::xml_node source) {
  const std::string_view protocol = source.attribute("protocol").value();
  if (protocol.empty()) return {};
  std::set<std::string> servers;
  for (const pugi::xml_node host : source.children("host")) {
    std::string server = host.attribute("name").as_string(host.attribute("socket").value());
    // An NBD export needs no name, so that its port may be all that tells it from the next.
    if (protocol == "nbd" && host.attribute("name")) {
      server += fmt::format(":{}", host.attribute("port").as_string("10809"));
    }
    servers.insert(std::move(server));
  }
  return fmt::format("{}://{}/{}", protocol, fmt::join(servers, ","),
                     source.attribute("name").value());
}

}  // namespace

std::vector<std::string> exclusive_disks(const std::string& definition) {
  pugi::xml_document domain;
  (void)domain.load_string(definition.c_str());
  std::vector<std::string> names;
  for (const WritableDisk& disk : disks_written_by(definition)) {
    const pugi::xml_node element =
        domain.child("domain").child("devices").find_child([&](pugi::xml_node device) {
          return device.child("target").attribute("dev").value() == disk.image.disk;
        });
    if (element.child("shareable")) continue;
    std::string name = disk.pool.empty() ? disk.image.path : disk.pool + "/" + disk.volume;
    if (name.empty()) name = name_on_network(element.child("source"));
    if (!name.empty()) names.push_back(std::move(name));
  }
  return names;
}

GuestListing running_guests(const std::string& uri) {
  if (uri.empty()) return {};
  if (is_toolstack(uri)) return {.is_complete = true};
  const LibvirtConnection::Opened opened = LibvirtConnection({uri}).open();
  if (!opened.lease) return {};
  NodeProbe probe(opened.lease.get(), host_of_uri(uri));
  std::vector<RunningGuest> guests = probe.running();
  return {std::move(guests), !probe.has_incomplete_listing()};
}

}  // namespace xvm::agent
