#include "model/jobs/hold_review.hpp"

#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

using node::Hold;
using node::Place;
using testing::ElementsAre;
using testing::IsEmpty;

struct HoldReview : SupervisedGuest {
  Call next_call() { return look().guests.front().call; }
  void leave_it_behind() {
    hold(Hold::stay);
    guest().nodes = 2;
    guest().place = Place::left;
    s.nodes[1].is_member = false;
  }
};

TEST_F(HoldReview, RefreshesOnceAndThenReleases) {
  hold();
  guest().has_traces = true;
  EXPECT_THAT(times_of(Call::refresh, 25), ElementsAre(0));
  guest().has_traces = false;
  EXPECT_THAT(releases_in(1), testing::SizeIs(1));
}

TEST_F(HoldReview, ReleasesAGuestThatHasCrashed) {
  hold(Hold::stay);
  guest().has_traces = true;
  answer.seen = Seen::dead;
  EXPECT_THAT(releases_in(1), ElementsAre(1));
}

TEST_F(HoldReview, DistrustsAnObservationOfOtherCircumstances) {
  leave_it_behind();
  answer.seen = Seen::defined;
  EXPECT_EQ(next_call(), Call::observe);
  guest().nodes = 6;
  EXPECT_EQ(next_call(), Call::none);
  EXPECT_EQ(next_call(), Call::observe);
  EXPECT_EQ(next_call(), Call::forget_node);
}

TEST_F(HoldReview, ARefreshThatKeepsFailingKeepsNoGuestDown) {
  guest() = {};
  hold();
  answer.ok = false;
  EXPECT_THAT(releases_in(359), IsEmpty());
  EXPECT_THAT(releases_in(15), testing::Not(IsEmpty()));
}

TEST_F(HoldReview, GetsANodeThatHasLeftFencedOnlyAfterALongSilence) {
  leave_it_behind();
  answer.seen = Seen::executing;
  EXPECT_THAT(releases_in(1'000), IsEmpty());
  answer.seen = Seen::unknown;
  EXPECT_THAT(releases_in(340), IsEmpty());
  EXPECT_THAT(releases_in(30), testing::Not(IsEmpty()));
}

TEST_F(HoldReview, ShutsDownAGuestLeftBehindOnlyIfAnotherNodeHasItsDisks) {
  leave_it_behind();
  s.has_dependency_holds = true;
  s.hold_graph = [](Node) {
    return HoldGraph{{{.hold = Hold::stay,
                       .is_guest = true,
                       .nodes = 2,
                       .place = Place::left,
                       .would_run = true},
                      {.is_guest = true, .would_run = true, .runs_if_held = false}},
                     {{.dependent = 1, .needed = 0}}};
  };
  answer.seen = Seen::executing;
  EXPECT_THAT(times_of(Call::send_shutdown, 30), IsEmpty());
  answer.could_boot = true;
  EXPECT_THAT(times_of(Call::send_shutdown, 30), testing::Not(IsEmpty()));
}

TEST_F(HoldReview, HoldsTheDependentsBeforeItRefreshes) {
  hold();
  guest().has_traces = guest().has_dependencies = s.has_dependency_holds = true;
  HoldGraph graph{{{.hold = Hold::retry, .is_guest = true, .nodes = 1, .place = Place::member},
                   {.nodes = 1, .place = Place::member}},
                  {{.dependent = 1, .needed = 0}}};
  s.hold_graph = [&](Node) { return graph; };
  EXPECT_THAT(look().next.holds, ElementsAre(HoldChange{1, Hold::dependency}));
  EXPECT_THAT(times_of(Call::refresh, 10), IsEmpty());
  graph.resources[1].hold = Hold::dependency;
  EXPECT_EQ(next_call(), Call::refresh);
}

TEST_F(HoldReview, ReleasesAFailedGuestAlthoughRevisionsUndoEachOther) {
  hold();
  guest().is_failed = guest().has_dependencies = s.has_dependency_holds = true;
  local().history.is_ill = true;
  s.hold_graph = [](Node) {
    return HoldGraph{{{.hold = Hold::retry, .is_guest = true, .nodes = 1}, {.nodes = 1}},
                     {{.dependent = 1, .needed = 0}}};
  };
  EXPECT_FALSE(releases(look()));
  EXPECT_TRUE(releases(look()));
}

TEST_F(HoldReview, TriesAgainIfItsCommitIsLost) {
  hold();
  EXPECT_TRUE(releases(look()));
  EXPECT_TRUE(releases(look()));
  host.has_committed = true;
  EXPECT_EQ(look().guests.front().end, ReviewEnd::released);
}

TEST_F(HoldReview, ClearsARefusalAfterARefreshEvenIfNoFailureIsSeen) {
  guest().has_refused = guest().has_unfinished_stop = true;
  EXPECT_EQ(next_call(), Call::refresh);
  EXPECT_THAT(times_of(Call::restore_on_fail, 5), IsEmpty());
  guest().has_unfinished_stop = false;
  EXPECT_EQ(next_call(), Call::restore_on_fail);
}

TEST_F(HoldReview, OfADrainGoesRoundTheOtherNodes) {
  hold();
  guest().is_drained = true;
  forecast = migrates_away;
  std::vector<Node> pins;
  (void)times_when(
      [&](const Decision& d) {
        if (releases(d)) pins.push_back(d.next.resources.front().preferred);
        return false;
      },
      300);
  EXPECT_THAT(pins, ElementsAre(2, 1, no_node, 2));
}

TEST_F(HoldReview, RebootsAnotherGuestTwiceAtMost) {
  hold();
  s.resources.push_back({.nodes = 4, .place = Place::member});
  s.configuration.resources.emplace_back();
  s.plan.emplace_back();
  s.try_forecast = [](const Configuration&) { return Plan{migrates_away, {.stops_on = 4}}; };
  EXPECT_THAT(releases_in(3'000), testing::SizeIs(2));
}

}  // namespace
}  // namespace xvm::jobs
