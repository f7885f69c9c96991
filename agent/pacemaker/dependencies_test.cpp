#include "agent/pacemaker/dependencies.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

std::string dependencies_with(const std::string& constraints, const std::string& resources = "") {
  pugi::xml_document cib;
  EXPECT_TRUE(cib.load_string(
      fmt::format(
          "<configuration><resources><primitive id='a' provider='ha-xvm'/><primitive id='b' "
          "template='t'/>"
          "<clone id='store'><primitive "
          "id='fs'/></clone>{}</resources><constraints>{}</constraints>"
          "<tags><tag id='both'><obj_ref id='a'/><obj_ref id='b'/></tag></tags></configuration>",
          resources, constraints)
          .c_str()));
  const Dependencies found = read_dependencies(cib.child("configuration"));
  const std::vector words{"after", "optionally after", "with"};
  std::string text;
  for (const node::Dependency& d : found.all) {
    text += fmt::format("{} {} {}; ", found.primitives[d.dependent].attribute("id").value(),
                        words.at(static_cast<std::size_t>(d.tie)),
                        found.primitives[d.needed].attribute("id").value());
  }
  return text;
}

TEST(Dependencies, NameThePrimitivesOfClonesTagsTemplatesAndGroups) {
  EXPECT_EQ(dependencies_with("<rsc_order first='store' then='both'/>"),
            "a after fs; b after fs; ");
  EXPECT_EQ(dependencies_with("<rsc_colocation rsc='t' with-rsc='a' score='+INFINITY'/>"),
            "b with a; ");
  EXPECT_EQ(dependencies_with("<rsc_order first='g' then='a'/>",
                              "<group id='g'><primitive id='x'/><primitive id='y'/></group>"),
            "y with x; y after x; a after x; a after y; ");
}

TEST(Dependencies, AreAwaitedWhereNoInstanceOfACloneIsStarted) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<configuration><resources><primitive id="a"/><primitive id="b"/>
    <clone id="store"><primitive id="fs"/></clone></resources><constraints>
    <rsc_order first="store" then="a"/><rsc_order first="a" then="b"/></constraints>
    </configuration>)"));
  const Dependencies found = read_dependencies(cib.first_child());
  const CrmStatus status{.resources = {{.id = "fs", .role = "Started", .nodes = {"n1"}},
                                       {.id = "fs", .role = "Starting", .nodes = {"n2"}}}};
  EXPECT_FALSE(found.awaits_clone("a", "n1", status));
  EXPECT_TRUE(found.awaits_clone("a", "n2", status));
  EXPECT_TRUE(found.awaits_clone("a", "n3", status));
  EXPECT_FALSE(found.awaits_clone("b", "n3", status));
}

TEST(Dependencies, AreNoPreferences) {
  EXPECT_EQ(dependencies_with("<rsc_colocation rsc='b' with-rsc='a' score='500'/>"
                              "<rsc_colocation rsc='b' with-rsc='a' score='-INFINITY'/>"
                              "<rsc_order first='a' then='b' kind='Optional'/>"
                              "<rsc_order first='store' then='b' kind='Serialize'/>"),
            "b optionally after a; ");
}

TEST(Dependencies, IncludeWhateverMakesStorageWaitForTheGuestsStop) {
  EXPECT_EQ(dependencies_with("<rsc_order first='store' then='a' kind='Optional'/>"
                              "<rsc_order first='b' first-action='stop' then='store'/>"),
            "a after fs; b after fs; ");
}

TEST(Dependencies, FollowSetsInPacemakersDirections) {
  const std::string guests = "<resource_ref id='a'/><resource_ref id='b'/></resource_set>";
  const std::string storage = "<resource_set><resource_ref id='store'/></resource_set>";
  EXPECT_EQ(dependencies_with("<rsc_order>" + storage + "<resource_set sequential='false'>" +
                              guests + "</rsc_order>"),
            "a after fs; b after fs; ");
  EXPECT_EQ(dependencies_with("<rsc_colocation score='INFINITY'><resource_set>" + guests + storage +
                              "</rsc_colocation>"),
            "b with a; a with fs; b with fs; ");
}

std::set<std::string> without_ticket(const char* state, const char* policy = "stop",
                                     bool is_quorate = true) {
  pugi::xml_document cib;
  EXPECT_TRUE(cib.load_string(
      fmt::format(
          "<cib have-quorum='{}'><configuration><resources><primitive id='free'/><primitive "
          "id='a'/><group id='g'><primitive id='b'/></group></resources><constraints>"
          "<rsc_ticket rsc='a' ticket='site' loss-policy='{}'/><rsc_ticket ticket='site'>"
          "<resource_set><resource_ref id='g'/></resource_set></rsc_ticket></constraints>"
          "</configuration><status><tickets><ticket_state {}/></tickets></status></cib>",
          is_quorate, policy, state)
          .c_str()));
  return resources_without_ticket(cib.child("cib"));
}

TEST(Tickets, AreLostWhenRevokedInStandbyOrWithoutQuorum) {
  const char* granted = "id='site' granted='true'";
  EXPECT_THAT(without_ticket(granted), testing::IsEmpty());
  EXPECT_THAT(without_ticket(granted, "stop", false), testing::ElementsAre("a", "b"));
  for (const char* state : {"id='site' granted='false'", "id='other' granted='true'",
                            "id='site' granted='true' standby='true'"})
    EXPECT_THAT(without_ticket(state), testing::ElementsAre("a", "b")) << state;
  EXPECT_THAT(without_ticket("id='site' granted='false'", "freeze"), testing::ElementsAre("b"));
}

}  // namespace
}  // namespace xvm::agent
