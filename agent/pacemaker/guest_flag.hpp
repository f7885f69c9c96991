// The node attribute xvm-RESOURCE, which is set while a guest needs attention. To Pacemaker itself
// a paused guest is running.
#pragma once

#include <pugixml.hpp>

#include <string>

namespace xvm::agent {

inline bool is_flagged(pugi::xml_node cib, const std::string& resource) {
  const std::string path =
      "status/node_state/transient_attributes//nvpair[@name='xvm-" + resource + "']";
  return !cib.select_node(path.c_str()).node().empty();
}

}  // namespace xvm::agent
