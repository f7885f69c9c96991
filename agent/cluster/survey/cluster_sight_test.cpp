#include "agent/cluster/survey/cluster_sight.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::Optional;

Resource resource_web() {
  Resource web;
  web.name = "web";
  web.nodes = {"n1", "n2", "n3"};
  web.self = NodeId{0};
  return web;
}

ClusterSight sight_in(const std::string& xml) {
  return sight_of(read_crm_status(xml).value_or(CrmStatus{}), resource_web());
}

// As Pacemaker 2.1.5 prints it, shortened.
constexpr const char* printed = R"(<pacemaker-result api-version="2.25">
  <nodes>
    <node name="n1" id="1" online="true" standby="false" unclean="false"/>
    <node name="n2" id="2" online="false" standby="false" unclean="true"/>
  </nodes>
  <resources>
    <resource id="db" role="Started" active="true"><node name="n2" id="2"/></resource>
    <group id="g"><resource id="web" role="Started"><node name="n1" id="1"/></resource></group>
  </resources>
</pacemaker-result>)";

TEST(WhatPacemakerSays, IsWhoIsUpAndWhereTheResourceIsOnline) {
  const ClusterSight sight = sight_in(printed);
  EXPECT_EQ(sight.manager, "Pacemaker");
  EXPECT_THAT(sight.member, ElementsAre(Optional(true), Optional(false), std::nullopt));
  EXPECT_THAT(sight.online, ElementsAre(Optional(true), Optional(false), std::nullopt));
}

TEST(WhatPacemakerSays, IsAlsoWhatPeopleOrdered) {
  const auto order = [](const std::string& resource) {
    return sight_in("<pacemaker-result><nodes><node name='n1'/></nodes><resources>" + resource +
                    "</resources></pacemaker-result>")
        .order;
  };
  EXPECT_EQ(order("<resource id='web' managed='true'/>"), Order::serve);
  EXPECT_EQ(order("<resource id='web' target_role='Stopped'/>"), Order::disabled);
  EXPECT_EQ(order("<resource id='web' target_role='stopped'/>"), Order::disabled);
  EXPECT_EQ(order("<resource id='web' managed='false'/>"), Order::unmanaged);
  EXPECT_EQ(order("<resource id='web' maintenance='true'/>"), Order::unmanaged);
  EXPECT_EQ(order("<resource id='db'/>"), Order::deleted);
}

TEST(WhatPacemakerSays, IsNothingWhenItIsNotUnderstood) {
  for (const char* text : {"", "<a", "crm_mon: Error", "<pacemaker-result/>"}) {
    EXPECT_EQ(sight_in(text).manager, "") << text;
  }
}

}  // namespace

}  // namespace xvm::agent
