#include "agent/pacemaker/cib_values.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

bool forms_with(const char* second_node) {
  const std::string text = fmt::format(
      "<cib have-quorum='1' dc-uuid='1'><configuration><nodes><node id='1'/><node id='2'/></nodes>"
      "</configuration><status><node_state crmd='online' join='member' expected='member'/>"
      "<node_state in_ccm='true' expected='member' {}/></status></cib>",
      second_node);
  pugi::xml_document document;
  EXPECT_TRUE(document.load_string(text.c_str()));
  return pacemaker::is_forming(document.child("cib"));
}

TEST(Cluster, FormsUntilEachRunningControllerHasJoined) {
  EXPECT_TRUE(forms_with("crmd='online'"));
  EXPECT_TRUE(forms_with("crmd='online' join='down'"));
  EXPECT_TRUE(forms_with("crmd='1700000000' join='pending'"));
  EXPECT_FALSE(forms_with("crmd='online' join='member'"));
  EXPECT_FALSE(forms_with("crmd='online' join='banned'"));
  EXPECT_FALSE(forms_with("crmd='offline' join='down'"));
}

}  // namespace
}  // namespace xvm::agent
