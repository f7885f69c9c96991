#include "agent/pacemaker/cib_archive.hpp"

#include "agent/store/atomic_file.hpp"

#include <sys/stat.h>
#include <pugixml.hpp>

namespace xvm::agent::pacemaker {

bool archive_lacks(const std::string& directory, const std::string& resource, std::int64_t unix_s) {
  const OpenedFolder opened = open_followed_folder(directory);
  if (!opened.status) return false;
  const auto is_it = [&](pugi::xml_node node) {
    return std::string_view(node.name()) == "primitive" && node.attribute("id").value() == resource;
  };
  for (const std::string& name : opened.folder.list().names) {
    const std::string path = directory + "/" + name;
    struct stat st {};
    pugi::xml_document document;
    if (!name.ends_with(".raw") || ::stat(path.c_str(), &st) != 0 || st.st_mtime < unix_s ||
        !document.load_file(path.c_str())) {
      continue;
    }
    const pugi::xml_node resources = document.first_element_by_path("cib/configuration/resources");
    if (resources && !resources.find_node(is_it)) return true;
  }
  return false;
}

}  // namespace xvm::agent::pacemaker
