#include "sim/world/reboots.hpp"

#include "sim/world/testing/pacemaker_world.hpp"

namespace xvm::sim {
namespace {

struct Reboots : PacemakerCluster {
  Reboots() { start(); }
  pacemaker::Cell& cell(NodeId n) { return w.pacemaker.cells[0][index(n)]; }
  RebootCause& blamed(NodeId n) { return w.controls[0].nodes[index(n)].failure; }
};

TEST_F(Reboots, AreNotBlamedOnAHeldMigrationFromWhereTheGuestIsKnownToBeOff) {
  for (const NodeId n : {b, c, a}) order(pacemaker::Verb::standby, n);
  cell(b).failure = pacemaker::Failure::restart;
  blamed(b) = RebootCause::unexplained;
  EXPECT_EQ(cause_of_stop(w, 0, a), RebootCause::configured);
  cell(b).role = pacemaker::Role::started;
  EXPECT_EQ(cause_of_stop(w, 0, a), RebootCause::unexplained);
}

TEST_F(Reboots, AreRuledOutByAHoldUnlessTheMonitorHadFailedBefore) {
  w.controls[0].hold = node::Hold::retry;
  auto migration = run(a, Op::migrate_to);
  migration.method = Op::migrate_to;
  for (const bool had_failed : {false, true}) {
    cell(a).failure = had_failed ? pacemaker::Failure::restart : pacemaker::Failure::none;
    blamed(a) = RebootCause::guest_failed;
    note_action_end(w, 0, a, migration, true);
    EXPECT_EQ(blamed(a), had_failed ? RebootCause::guest_failed : RebootCause::unexplained);
  }
}

}  // namespace
}  // namespace xvm::sim
