#include "agent/cluster/ocf/barred_nodes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {

namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> barred(const std::string& constraints) {
  return barred_nodes("<constraints>" + constraints + "</constraints>", {"vm1", "group"},
                      {"n1", "n2", "n3"});
}

TEST(BarredNodes, AreThoseWhereItNeverRunsAndIsNeverLookedFor) {
  EXPECT_THAT(barred("<rsc_location id='a' rsc='vm1' node='n3' score='-INFINITY' "
                     "resource-discovery='never'/>"),
              ElementsAre("n3"));
  EXPECT_THAT(barred("<rsc_location id='a' rsc='group' node='n3' score='-INFINITY' "
                     "resource-discovery='never'/>"),
              ElementsAre("n3"));
}

TEST(BarredNodes, AreNotThoseWhereItMayRunOrIsLookedFor) {
  EXPECT_THAT(barred("<rsc_location id='a' rsc='vm1' node='n3' score='-INFINITY'/>"
                     "<rsc_location id='b' rsc='vm1' node='n2' score='-5' "
                     "resource-discovery='never'/>"
                     "<rsc_location id='c' rsc='vm2' node='n1' score='-INFINITY' "
                     "resource-discovery='never'/>"),
              IsEmpty());
}

TEST(BarredNodes, AreTheOthersWhereSomeAreExclusive) {
  EXPECT_THAT(barred("<rsc_location id='a' rsc='vm1' node='n1' score='0' "
                     "resource-discovery='exclusive'/>"
                     "<rsc_location id='b' rsc='vm1' node='n2' score='0' "
                     "resource-discovery='exclusive'/>"),
              ElementsAre("n3"));
}

TEST(BarredNodes, AreNoneWhereNobodyAnswers) {
  EXPECT_THAT(barred_nodes("", {"vm1"}, {"n1"}), IsEmpty());
  EXPECT_THAT(barred_nodes("crm: not connected", {"vm1"}, {"n1"}), IsEmpty());
}

TEST(ExcludedNodes, AreThoseOfALastingConstraint) {
  EXPECT_THAT(excluded_nodes("<constraints>"
                             "<rsc_location id='a' rsc='vm1' node='n1' score='-INFINITY'/>"
                             "<rsc_location id='cli-ban' rsc='vm1' node='n2' score='-INFINITY'/>"
                             "<rsc_location id='xvm-job-b' rsc='vm1' node='n2' score='-INFINITY'/>"
                             "<rsc_location id='c' rsc='vm2' node='n3' score='-INFINITY'/>"
                             "<rsc_location id='d' rsc='vm1' node='n4' score='-5'/></constraints>",
                             {"vm1"}),
              ElementsAre("n1"));
}

}  // namespace

}  // namespace xvm::agent::pacemaker
