// The guests whose migrate_to runs, by the status section of the CIB.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

struct RunningMigration {
  std::string resource;
  std::string source;
  std::string target;
};

inline std::vector<RunningMigration> running_migrations(pugi::xml_node cib) {
  std::vector<RunningMigration> migrations;
  for (const pugi::xpath_node& found : cib.select_nodes(
           "status/node_state[@join='member' or @remote_node='true']/lrm/*/*[@provider='ha-xvm']/"
           "lrm_rsc_op[@operation='migrate_to'][@op-status='-1']")) {
    const pugi::xml_node action = found.node();
    migrations.push_back({action.parent().attribute("id").value(),
                          action.attribute("migrate_source").value(),
                          action.attribute("migrate_target").value()});
  }
  return migrations;
}

}  // namespace xvm::agent::pacemaker
