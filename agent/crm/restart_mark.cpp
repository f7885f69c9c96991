#include "agent/crm/restart_mark.hpp"

namespace xvm::agent::pacemaker {

MarkedAttribute target_role_of(pugi::xml_node primitive) {
  return {primitive, "target-role", "STOPPED"};
}

bool is_restarting(pugi::xml_node primitive) { return !target_role_of(primitive).mark().empty(); }

std::string mark_restart(const Cibadmin& cibadmin, pugi::xml_node primitive) {
  return target_role_of(primitive).add_mark(cibadmin, "restart");
}

std::string unmark_restart(const Cibadmin& cibadmin, pugi::xml_node primitive) {
  return target_role_of(primitive).change_mark(cibadmin, "");
}

}  // namespace xvm::agent::pacemaker
