#include "agent/cli/pacemaker_sight.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

using testing::ElementsAre;

// As crm_mon 2.1.5 prints it, shortened.
constexpr const char* two_nodes = R"(<pacemaker-result api-version="2.25">
  <nodes>
    <node name="n1" online="true" pending="false" unclean="false" shutdown="true"/>
    <node name="n2" online="true" pending="false" unclean="false" shutdown="false"/>
    <node name="n3" online="true" pending="false" unclean="true" shutdown="false"/>
    <node name="n4" online="false" pending="false" unclean="false" shutdown="false"/>
  </nodes>
  <resources>
    <resource id="web" blocked="true" managed="false" failed="true">
      <node name="n1"/>
      <node name="n2"/>
    </resource>
    <group id="g">
      <resource id="db" blocked="false" managed="true" role="Starting"/>
    </group>
    <resource id="theirs" resource_agent="ocf:heartbeat:VirtualDomain"/>
  </resources>
  <node_history>
    <node name="n1">
      <resource_history id="web" migration-threshold="1000000"/>
      <resource_history id="db" migration-threshold="1000000" fail-count="1000000"/>
    </node>
    <node name="n2">
      <resource_history id="db" migration-threshold="3" fail-count="2"/>
    </node>
  </node_history>
</pacemaker-result>)";

TEST(PacemakerSight, TellsWhoTakesPartAndWhoLeaves) {
  const auto sight = read_sight(two_nodes);
  ASSERT_TRUE(sight);
  EXPECT_THAT(sight->members, ElementsAre("n1", "n2"));
  EXPECT_THAT(sight->leaving, ElementsAre("n1"));
}

TEST(PacemakerSight, TellsWhatItDoesWithEachGuest) {
  const auto guests = read_sight(two_nodes)->guests;
  EXPECT_EQ(guests.at("web"),
            (GuestSight{.nodes = {"n1", "n2"}, .managed = false, .blocked = true, .failed = true}));
  EXPECT_EQ(guests.at("db"), (GuestSight{.banned = {"n1"}, .pending = true}));
  EXPECT_EQ(guests.at("theirs"), (GuestSight{.given_back = true}));
}

TEST(PacemakerSight, IsNoneWithoutNodes) {
  EXPECT_FALSE(read_sight(""));
  EXPECT_FALSE(read_sight("crm_mon: Connection to cluster failed"));
  EXPECT_FALSE(read_sight("<pacemaker-result><nodes/></pacemaker-result>"));
}

}  // namespace

}  // namespace xvm::agent
