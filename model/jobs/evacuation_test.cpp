#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

struct EvacuatedGuest : SupervisedGuest {
  EvacuatedGuest() {
    host.must_evacuate = true;
    s.forecast = [](const Configuration& c) {
      const Nodes target = only(c.resources.front().preferred);
      return Plan{target == 0 ? Effect{} : Effect{1, target, true}};
    };
  }

  // Every migration fails at once.
  std::vector<int> targets_until_finished() {
    std::vector<int> targets;
    for (Decision d = look(); !d.has_evacuated && targets.size() < 10; d = look()) {
      host.has_committed = d.next != s.configuration;
      targets.push_back(d.next.resources.front().job.target);
    }
    return targets;
  }
};

TEST_F(EvacuatedGuest, TriesEachNodeAndThenEachWithConsent) {
  EXPECT_THAT(targets_until_finished(), testing::ElementsAre(1, 2, 1, 2));
}

TEST_F(EvacuatedGuest, GoesToASickNodeOnlyWhenNoOtherTakesIt) {
  guest().faults = {0, as_set(node::NodeFault::uplink), 0};
  EXPECT_THAT(targets_until_finished(), testing::ElementsAre(2, 2, 1));
}

TEST_F(EvacuatedGuest, TriesTheSameNodeAfterACommitThatWasLost) {
  EXPECT_EQ(look().next.resources.front().job.target, 1);
  EXPECT_EQ(look().next.resources.front().job.target, 1);
}

TEST_F(EvacuatedGuest, StaysIfItsOwnStorageHasTrouble) {
  local().has_storage_trouble = true;
  EXPECT_THAT(targets_until_finished(), testing::IsEmpty());
}

TEST_F(EvacuatedGuest, TriesAllNodesAgainInTheNextEvacuation) {
  (void)targets_until_finished();
  host.must_evacuate = false;
  EXPECT_FALSE(look().has_evacuated);
  host.must_evacuate = true;
  EXPECT_THAT(targets_until_finished(), testing::SizeIs(4));
}

}  // namespace
}  // namespace xvm::jobs
