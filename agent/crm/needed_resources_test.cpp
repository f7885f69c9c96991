#include "agent/crm/needed_resources.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;

TEST(NeededResources, OnlyAResourceThatMovesWithTheGuestProvidesForIt) {
  const auto mount = [](const char* id) {
    return fmt::format(
        "<primitive id='{0}' type='Filesystem'><instance_attributes><nvpair name='directory' "
        "value='/{0}'/></instance_attributes></primitive>",
        id);
  };
  auto provided = provided_by_cluster(
      fmt::format("<cib><configuration><resources><group>{}<primitive id='web'/></group>{}<clone "
                  "id='all'>{}</clone>"
                  "<primitive id='db'/></resources><constraints><rsc_colocation rsc='db' "
                  "with-rsc='b' score='INFINITY'/>"
                  "<rsc_colocation rsc='db' with-rsc='all' "
                  "score='INFINITY'/></constraints></configuration></cib>",
                  mount("a"), mount("b"), mount("c")));
  EXPECT_THAT(provided["web"], ElementsAre("/a"));
  EXPECT_THAT(provided["db"], ElementsAre("/b"));
}

TEST(NeededResources, AreOfAnyClassAndMayRunElsewhere) {
  auto needed = dependencies_in(R"(<cib><configuration><resources><primitive id="web"/>
    <primitive id="proxy" class="systemd"/><primitive id="nice" class="ocf"/>
    <primitive id="fixed" class="ocf"/></resources><constraints>
    <rsc_order first="proxy" then="web"/><rsc_order first="nice" then="web" kind="Optional"/>
    <rsc_order first="fixed" then="web"/><rsc_location rsc="fixed"/>
    </constraints></configuration></cib>)");
  EXPECT_THAT(needed["web"], ElementsAre("proxy"));
}

}  // namespace
}  // namespace xvm::agent
