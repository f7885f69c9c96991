#include "agent/cluster/survey/failed_clones.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(FailedClones, AreThoseThatAGuestStartsAfterAndThatAreBanned) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<configuration><resources>
<clone id="storage"><primitive id="images"/></clone><clone id="other"><primitive id="ping"/></clone>
<primitive id="address"/><primitive id="web"/><primitive id="db"/></resources><constraints>
<rsc_order first="storage" then="web"/><rsc_order first="address" then="web"/>
</constraints></configuration>)"));
  CrmStatus status{.resources = {{"web", "ocf:ha-xvm:guest"}, {"db", "ocf:ha-xvm:guest"}},
                   .history = {{"n2", "images", true, false}, {"n1", "db", true, true}}};
  EXPECT_FALSE(may_have_failed_clones(status));
  for (const char* id : {"images", "ping", "address", "removed"})
    status.history.push_back({"n1", id, true, true});
  EXPECT_TRUE(may_have_failed_clones(status));
  EXPECT_THAT(
      failed_clones(status, cib.document_element()),
      testing::ElementsAre(testing::FieldsAre("images", "n1", testing::ElementsAre("web"))));
}

}  // namespace
}  // namespace xvm::agent
