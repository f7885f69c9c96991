#include "ci/tests/replay/lab_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::lab {
namespace {

using ::testing::ElementsAre;

// As recorded of Pacemaker 2.1.5, but for what nobody reads.
std::string answer(const std::string& state) {
  return R"(<pacemaker-result api-version="2.25" request="crm_mon -1 --output-as xml">
  <summary><current_dc present="true" name="n1" id="1" with_quorum="true"/></summary>
  <nodes>
    <node name="n1" id="1" online="true" pending="false" unclean="false"/>
    <node name="n2" id="2" online="true" pending="true" unclean="false"/>
    <node name="n3" id="3" online="false" pending="false" unclean="true"/>
  </nodes>
  <resources>
    <resource id="web" role="Migrating" blocked="false" managed="true" target_role="Stopped">
      <node name="n3" id="3" cached="true"/>
      <node name="n1" id="1" cached="true"/>
    </resource>
  </resources>
</pacemaker-result>
Controller on n1 in state )" +
         state + ": ok\n";
}

TEST(PacemakerSight, CountsWhoMayBeAliveIn) {
  const auto sight = pacemaker_sight(answer("S_IDLE"));
  ASSERT_TRUE(sight);
  EXPECT_THAT(sight->members, ElementsAre("n1", "n3"));
  EXPECT_THAT(sight->unclean, ElementsAre("n3"));
  EXPECT_TRUE(sight->has_quorum && sight->is_idle);
}

TEST(PacemakerSight, TellsWhereAResourceIs) {
  const auto sight = pacemaker_sight(answer("S_TRANSITION_ENGINE"));
  ASSERT_TRUE(sight);
  const SeenResource& web = sight->resources.at("web");
  EXPECT_EQ(web.role, "Migrating");
  EXPECT_THAT(web.nodes, ElementsAre("n1", "n3"));
  EXPECT_TRUE(web.ordered_off);
  EXPECT_FALSE(sight->is_idle);
}

TEST(PacemakerSight, IsNothingWithoutAnAnswer) {
  EXPECT_FALSE(pacemaker_sight("crm_mon: Connection to cluster failed"));
}

}  // namespace

}  // namespace xvm::lab
