#include "agent/cluster/ocf/cib_archive.hpp"

#include "agent/system/files/atomic_file.hpp"

#include <sys/stat.h>
#include <pugixml.hpp>

#include <utility>

namespace xvm::agent::pacemaker {
namespace {

bool file_lacks(const std::string& path, const std::string& resource) {
  pugi::xml_document document;
  if (!document.load_file(path.c_str())) return false;
  const pugi::xml_node resources = document.first_element_by_path("cib/configuration/resources");
  return resources && !resources.find_node([&](pugi::xml_node node) {
    return std::string_view(node.name()) == "primitive" && node.attribute("id").value() == resource;
  });
}

}  // namespace

bool archive_lacks(const std::string& directory, const std::string& resource, std::int64_t unix_s,
                   bool was_member) {
  const OpenedFolder opened = open_followed_folder(directory);
  if (!opened.status) return false;
  std::string in_force;
  std::pair<std::int64_t, std::int64_t> in_force_since;
  for (const std::string& name : opened.folder.list().names) {
    const std::string path = directory + "/" + name;
    struct stat st {};
    if (!(name.ends_with(".raw") || name == "cib.xml") || ::stat(path.c_str(), &st) != 0) continue;
    const std::pair<std::int64_t, std::int64_t> written{st.st_mtim.tv_sec, st.st_mtim.tv_nsec};
    if (written.first >= unix_s) {
      if (file_lacks(path, resource)) return true;
    } else if (written > in_force_since) {
      in_force = path;
      in_force_since = written;
    }
  }
  return was_member && !in_force.empty() && file_lacks(in_force, resource);
}

}  // namespace xvm::agent::pacemaker
