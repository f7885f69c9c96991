#include "agent/cli/check/second_writers.hpp"

#include "agent/definitions/disk_images.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <map>
#include <set>

namespace xvm::agent {

std::vector<CheckFinding> find_second_writers(const std::vector<InquiredGuest>& guests) {
  std::map<std::string, std::set<std::string>> writers;
  for (const InquiredGuest& one : guests) {
    pugi::xml_document domain;
    if (one.guest.is_disabled || !domain.load_string(one.definition.c_str())) continue;
    std::set<std::string> shareable;
    for (const pugi::xpath_node& target :
         domain.select_nodes("/domain/devices/disk[shareable]/target/@dev")) {
      shareable.insert(target.attribute().value());
    }
    for (const WritableDisk& disk : disks_written_by(one.definition)) {
      const std::string name = disk.pool.empty() ? disk.image.path : disk.pool + "/" + disk.volume;
      if (name.empty() || shareable.contains(disk.image.disk)) continue;
      writers[name].insert(one.guest.resource);
    }
  }
  std::vector<CheckFinding> findings;
  for (const auto& [disk, resources] : writers) {
    if (resources.size() < 2) continue;
    for (const std::string& resource : resources) {
      findings.push_back({Severity::data_loss, resource, "",
                          fmt::format("{} write to the same disk {}: correct one with xvm edit, or "
                                      "mark it <shareable/> if that is intended",
                                      fmt::join(resources, " and "), disk)});
    }
  }
  return findings;
}

}  // namespace xvm::agent
