#include "sim/world/reboots.hpp"

#include "sim/world/testing/pacemaker_world.hpp"

namespace xvm::sim {
namespace {

struct Reboots : PacemakerCluster {
  Reboots() { start(); }
};

TEST_F(Reboots, AreNotExplainedByAFailureOfSomethingElse) {
  w.pacemaker.cells[0][index(a)].failure = pacemaker::Failure::restart;
  EXPECT_EQ(cause_of_stop(w, 0, a), RebootCause::unexplained);
  w.controls[0].nodes[index(a)].has_failed = true;
  EXPECT_EQ(cause_of_stop(w, 0, a), RebootCause::guest_failed);
}

TEST_F(Reboots, AreConfiguredWhereTheGuestHasNoNodeLeft) {
  for (const NodeId n : {b, c, a}) order(pacemaker::Verb::standby, n);
  EXPECT_EQ(cause_of_stop(w, 0, a), RebootCause::configured);
}

}  // namespace
}  // namespace xvm::sim
