#include "model/jobs/storage_guard.hpp"

#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

using testing::ElementsAre;

struct Guard : SupervisedGuest {
  Resource add(ResourceKind kind, Resource dependent) {
    s.resources.push_back({.kind = kind, .nodes = 7});
    s.configuration.resources.emplace_back();
    s.plan.emplace_back();
    s.dependencies.push_back({dependent, s.resources.size() - 1, node::Tie::order});
    return s.resources.size() - 1;
  }
  std::vector<bool> guarded() {
    std::vector<bool> nodes;
    for (const NodeSettings& n : look().next.nodes) nodes.push_back(n.is_guarded);
    return nodes;
  }
};

TEST_F(Guard, PrecedesTheNearestClonesThatAGuestNeeds) {
  const Resource filesystem = add(ResourceKind::clone, 0);
  add(ResourceKind::clone, filesystem);
  const Resource volumes = add(ResourceKind::clone, add(ResourceKind::primitive, 0));
  EXPECT_THAT(guarded_clones(s), ElementsAre(filesystem, volumes));
}

TEST_F(Guard, GetsOnlyThisNodeAndNotDuringAMigration) {
  EXPECT_THAT(guarded(), ElementsAre(false, false, false));
  add(ResourceKind::clone, 0);
  guest().is_migrating = true;
  EXPECT_THAT(guarded(), ElementsAre(false, false, false));
  guest().is_migrating = false;
  EXPECT_THAT(guarded(), ElementsAre(true, false, false));
}

TEST_F(Guard, IsRemovedFromAllNodesWithTheLastDependency) {
  s.configuration.nodes[2].is_guarded = true;
  EXPECT_THAT(guarded(), ElementsAre(false, false, false));
}

TEST(GuardStop, HasAnUnlistedGuestProbedOnceNothingIsUnderWay) {
  EXPECT_EQ(guard_move({.here = Seen::executing}), GuardMove::probe);
  EXPECT_EQ(guard_move({.here = Seen::paused}), GuardMove::probe);
  EXPECT_EQ(guard_move({.here = Seen::unknown, .has_emulator = true}), GuardMove::probe);
  EXPECT_EQ(guard_move({.here = Seen::unknown}), GuardMove::pass);
  EXPECT_EQ(guard_move({.here = Seen::incomplete}), GuardMove::wait);
  EXPECT_EQ(guard_move({.here = Seen::executing, .has_action = true}), GuardMove::wait);
  EXPECT_EQ(guard_move({.here = Seen::unknown, .has_action = true}), GuardMove::wait);
  EXPECT_EQ(guard_move({.here = Seen::executing, .is_listed = true}), GuardMove::pass);
  EXPECT_EQ(guard_move({.here = Seen::executing, .has_reservation = true}), GuardMove::pass);
}

}  // namespace
}  // namespace xvm::jobs
