#include "agent/pacemaker/host_presence.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

using storage::HostPresence;

TEST(HostPresenceInCib, IsDownOnlyAfterAFencingOrAShutdown) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<cib><status>
      <node_state uname="a" in_ccm="1700000000" join="member" expected="member"/>
      <node_state uname="b" in_ccm="false" join="down" expected="member"/>
      <node_state uname="c" in_ccm="0" join="down" expected="down"/>
      <node_state uname="d" in_ccm="true" join="down" expected="down"/></status></cib>)"));
  EXPECT_EQ(presence_of_hosts(cib.first_child()),
            (std::map<std::string, HostPresence>{{"a", HostPresence::member},
                                                 {"b", HostPresence::uncertain},
                                                 {"c", HostPresence::down},
                                                 {"d", HostPresence::uncertain}}));
}

}  // namespace
}  // namespace xvm::agent
