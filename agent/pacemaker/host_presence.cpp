#include "agent/pacemaker/host_presence.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"

namespace xvm::agent {
namespace {

// From Pacemaker 2.1.7 on, some of these are times.
bool is_set_in(pugi::xml_node state, const char* name) {
  return pacemaker::is_true(state.attribute(name).value()) || state.attribute(name).as_llong() > 0;
}

}  // namespace

std::map<std::string, storage::HostPresence> presence_of_hosts(pugi::xml_node cib) {
  using enum storage::HostPresence;
  using pacemaker::attribute_of;
  std::map<std::string, storage::HostPresence> all;
  for (const pugi::xml_node state : cib.child("status").children("node_state")) {
    const bool has_joined =
        is_set_in(state, "remote_node") || attribute_of(state, "join") == "member";
    const bool is_clean =
        is_set_in(state, "node_fenced") || attribute_of(state, "expected") == "down";
    all[state.attribute("uname").value()] = is_set_in(state, "in_ccm")
                                                ? (has_joined ? member : uncertain)
                                                : (is_clean ? down : uncertain);
  }
  return all;
}

}  // namespace xvm::agent
