#include "agent/pacemaker/restart_mark.hpp"

namespace xvm::agent::pacemaker {

MarkedAttribute target_role_of(pugi::xml_node primitive) {
  return {primitive, "target-role", "STOPPED"};
}

bool is_restarting(pugi::xml_node primitive) { return !target_role_of(primitive).mark().empty(); }

}  // namespace xvm::agent::pacemaker
