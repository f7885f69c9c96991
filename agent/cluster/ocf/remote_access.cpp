#include "agent/cluster/ocf/remote_access.hpp"

#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent::pacemaker {
namespace {

bool is_remote_node(pugi::xml_node configuration, const std::string& node) {
  const CibValues connection(configuration, with_id(configuration.child("resources"), node));
  return attribute_of(connection.agent(), "type") == "remote";
}

bool covers_whole_cib(pugi::xml_node permission) {
  constexpr std::array roots{"/cib", "//cib", "/*", "//*"};
  return !permission.attribute("attribute") &&
         (attribute_of(permission, "object-type") == "cib" ||
          std::ranges::count(roots, attribute_of(permission, "xpath")) > 0);
}

bool may_write_cib(pugi::xml_node acls, const std::string& user) {
  for (const pugi::xml_node target : acls.children("acl_target")) {
    if (user != target.attribute("name").as_string(target.attribute("id").value())) continue;
    for (const pugi::xml_node role : target.children("role")) {
      for (const pugi::xml_node permission :
           acls.find_child_by_attribute("acl_role", "id", role.attribute("id").value())) {
        if (attribute_of(permission, "kind") == "write" && covers_whole_cib(permission))
          return true;
      }
    }
  }
  return false;
}

}  // namespace

std::optional<Deviation> review_remote_access(pugi::xml_node configuration,
                                              const std::string& node) {
  if (!is_true(cluster_option(configuration, "enable-acl")) ||
      !is_remote_node(configuration, node) || may_write_cib(configuration.child("acls"), node))
    return std::nullopt;
  // The node's resource already has its name as an id.
  const std::string grant = fmt::format(
      R"(<acls><acl_role id="{0}-cib"><acl_permission id="{0}-cib-write" kind="write" )"
      R"(xpath="/cib"/></acl_role><acl_target id="{0}-user" name="{0}"><role id="{0}-cib"/>)"
      "</acl_target></acls>",
      node);
  return Deviation{
      .is_grave = true,
      .text = fmt::format("with enable-acl=true, the remote node {0} may not write the CIB, which "
                          "guests there need: give the user {0} a role that may write /cib",
                          node),
      .prevents_failover = true,
      .cure = "cibadmin --modify --allow-create --scope configuration --xml-text " +
              text::shell_word("<configuration>" + grant + "</configuration>")};
}

}  // namespace xvm::agent::pacemaker
