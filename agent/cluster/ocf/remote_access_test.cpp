#include "agent/cluster/ocf/remote_access.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {
namespace {

bool is_locked_out(const char* node, const char* enabled, const char* user = "id='other'",
                   const char* permission = "kind='write' xpath='/cib'") {
  pugi::xml_document cib;
  EXPECT_TRUE(cib.load_string(
      fmt::format("<configuration><crm_config><cluster_property_set id='o'><nvpair id='p' "
                  "name='enable-acl' value='{}'/></cluster_property_set></crm_config><resources>"
                  "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/></resources>"
                  "<acls><acl_role id='r'><acl_permission id='w' {}/></acl_role><acl_target {}>"
                  "<role id='r'/></acl_target></acls></configuration>",
                  enabled, permission, user)
          .c_str()));
  return review_remote_access(cib.first_child(), node).has_value();
}

TEST(RemoteAccess, MattersOnlyOnRemoteNodesUnderAcls) {
  EXPECT_TRUE(is_locked_out("far", "true"));
  EXPECT_FALSE(is_locked_out("far", "false"));
  EXPECT_FALSE(is_locked_out("n1", "true"));
}

TEST(RemoteAccess, NeedsARoleThatWritesTheWholeCib) {
  EXPECT_FALSE(is_locked_out("far", "true", "id='far'"));
  EXPECT_FALSE(is_locked_out("far", "true", "id='u' name='far'", "kind='write' object-type='cib'"));
  EXPECT_TRUE(is_locked_out("far", "true", "id='far'", "kind='read' xpath='/cib'"));
  EXPECT_TRUE(is_locked_out("far", "true", "id='far'", "kind='write' xpath='//resources'"));
}

}  // namespace
}  // namespace xvm::agent::pacemaker
