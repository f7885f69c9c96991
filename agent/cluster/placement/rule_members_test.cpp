#include "agent/pacemaker/rule_members.hpp"

#include "agent/cluster/placement/free_room.hpp"
#include "agent/cluster/placement/placement_text.hpp"
#include "agent/pacemaker/rules.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::Contains;
using testing::ElementsAre;

class RuleOfMany : public testing::Test {
 protected:
  RuleOfMany() {
    (void)cib.load_string(R"(<configuration><resources><template id="small"/>
<primitive id="web" template="small"/><primitive id="mail"/>
<group id="stack"><primitive id="db"/><primitive id="address"/></group></resources><constraints>
<rsc_location id="no-licence" rsc="licensed" node="n2" score="-INFINITY"/>
<rsc_colocation id="spread" score="-INFINITY"><resource_set id="s"><resource_ref id="small"/>
<resource_ref id="mail"/></resource_set></rsc_colocation>
<rsc_location id="home" rsc="stack" node="n1" score="INFINITY"/></constraints>
<tags><tag id="licensed"><obj_ref id="web"/><obj_ref id="stack"/></tag></tags></configuration>)");
  }
  pugi::xml_node configuration() const { return cib.document_element(); }
  std::string against(const std::string& guest, const std::string& node) const {
    return FreeRoom(configuration()).rule_against(guest, node, schedule);
  }

  pugi::xml_document cib;
  Schedule schedule{.status = {.nodes = {{"n1", true}, {"n2", true}, {"n3", true}},
                               .resources = {{.id = "web", .nodes = {"n1"}},
                                             {.id = "db", .nodes = {"n1"}},
                                             {.id = "mail", .nodes = {"n3"}}}}};
};

TEST_F(RuleOfMany, IsListedWithItsMembers) {
  const RuleMembers members(configuration());
  const std::vector<placement::Rule> rules = pacemaker::read_rules(configuration());
  EXPECT_EQ(members.describe(rules.at(0)), "licensed (web, db, address) must not run on n2");
  EXPECT_THAT(members.bound_by(rules.at(1)), ElementsAre("mail", "web"));
  EXPECT_EQ(members.is_met(rules.at(0), {{"web", {"n1"}}}), true);
  EXPECT_EQ(members.is_met(rules.at(0), {{"web", {"n1"}}, {"db", {"n2"}}}), false);
  EXPECT_EQ(members.is_met(rules.at(0), {}), std::nullopt);
  EXPECT_THAT(reasons_for_place("web", configuration(), schedule.status),
              Contains("licensed (web, db, address) must not run on n2"));
}

TEST_F(RuleOfMany, IsNamedAgainstANode) {
  EXPECT_EQ(against("web", "n2"), "web must not run on n2 (no-licence)");
  EXPECT_EQ(against("mail", "n1"), "mail must run apart from web (spread)");
  EXPECT_EQ(against("db", "n3"), "db must run on n1 whenever it can (home)");
  EXPECT_EQ(against("mail", "n2"), "");
  schedule.status.resources[1].nodes.clear();
  EXPECT_EQ(against("db", "n3"), "") << "where it cannot, the preference forbids nothing";
}

}  // namespace
}  // namespace xvm::agent
