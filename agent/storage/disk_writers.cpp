#include "agent/storage/disk_writers.hpp"

#include "agent/definitions/disk_images.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_probe.hpp"

#include <pugixml.hpp>

#include <set>

namespace xvm::agent {

std::vector<std::string> exclusive_disks(const std::string& definition) {
  pugi::xml_document domain;
  (void)domain.load_string(definition.c_str());
  std::set<std::string> shareable;
  for (const pugi::xpath_node& target :
       domain.select_nodes("/domain/devices/disk[shareable]/target/@dev")) {
    shareable.insert(target.attribute().value());
  }
  std::vector<std::string> names;
  for (const WritableDisk& disk : disks_written_by(definition)) {
    std::string name = disk.pool.empty() ? disk.image.path : disk.pool + "/" + disk.volume;
    if (!name.empty() && !shareable.contains(disk.image.disk)) names.push_back(std::move(name));
  }
  return names;
}

std::vector<RunningGuest> running_guests(const std::string& uri) {
  if (uri.empty() || is_toolstack(uri)) return {};
  const LibvirtConnection::Opened opened = LibvirtConnection({uri}).open();
  if (!opened.lease) return {};
  NodeProbe probe(opened.lease.get(), host_of_uri(uri));
  std::vector<RunningGuest> guests;
  for (const ProbedDomain& listed : probe.domains()) {
    if (!listed.is_active) continue;
    const DomainHandle domain(virDomainLookupByUUIDString(opened.lease.get(), listed.uuid.c_str()));
    const CText xml(domain ? virDomainGetXMLDesc(domain.get(), 0) : nullptr);
    if (!xml) take_error();
    guests.push_back({listed.name, listed.uuid, xml ? xml.get() : ""});
  }
  return guests;
}

}  // namespace xvm::agent
