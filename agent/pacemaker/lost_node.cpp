#include "agent/pacemaker/lost_node.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/guest_hold.hpp"

namespace xvm::agent {

std::map<std::string, std::string> cib_after_each_loss(const std::string& present) {
  pugi::xml_document cib;
  (void)cib.load_string(present.c_str());
  // The service on a survivor ends a hold.
  for (const pugi::xpath_node& found : cib.select_nodes("/cib/configuration//primitive")) {
    pacemaker::set_hold_in_place(found.node(), node::Hold::none);
  }
  std::map<std::string, std::string> after;
  const auto save = [&](pugi::xml_node state) {
    after[state.attribute("uname").value()] = pacemaker::to_raw_xml(cib.child("cib"));
  };
  // Pacemaker 3 has the time of joining there, and 0 for a node that is offline.
  for (const pugi::xpath_node& found :
       cib.select_nodes("/cib/status/node_state[@crmd='online' or @crmd>0]")) {
    // What --node-fail does. With that option, Pacemaker 3.0 prints no actions in XML.
    pugi::xml_attribute is_member = found.node().attribute("in_ccm");
    const std::string was = is_member.value();
    is_member.set_value("false");
    save(found.node());
    is_member.set_value(was.c_str());
  }
  // A remote node has no membership to lose. In standby, its guests are placed the same way.
  for (const pugi::xpath_node& found :
       cib.select_nodes("/cib/status/node_state[@remote_node='true'][@uname="
                        "/cib/configuration/resources//primitive[@type='remote']/@id]")) {
    pugi::xml_node state = found.node();
    pugi::xml_node added = state.prepend_child("transient_attributes");
    added.append_attribute("id") = state.attribute("id").value();
    pugi::xml_node set = added.append_child("instance_attributes");
    set.append_attribute("id") = "xvm-loss";
    pacemaker::add_pair(set, "standby", "on");
    save(state);
    state.remove_child(added);
  }
  return after;
}

}  // namespace xvm::agent
