#include "agent/pacemaker/needed_resources.hpp"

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

TEST(NeededResources, MayBringAnythingUnlessTheyAreStorageAddressesOrClones) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<configuration><resources>
    <group id="plain"><primitive id="fs" class="ocf" type="Filesystem"/>
      <primitive id="ip" class="ocf" type="IPaddr2"/>
      <primitive id="web" class="ocf" provider="ha-xvm"/>
      <primitive id="proxy" class="systemd"/></group>
    <group id="bridged"><primitive id="br" class="ocf" type="iface-bridge"/>
      <primitive id="disk" class="ocf" type="Filesystem"/>
      <primitive id="db" class="ocf" provider="ha-xvm"/></group>
    <clone id="locks"><primitive id="dlm" class="ocf" type="controld"/></clone>
    </resources><constraints><rsc_order first="locks" then="plain"/></constraints>
    </configuration>)"));
  EXPECT_FALSE(follows_unknown_resource(cib.first_child(), "web"));
  EXPECT_TRUE(follows_unknown_resource(cib.first_child(), "db"));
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
