// Copies of migrations that nobody could expect: what is excused, and what is not.
#include "sim/world/judge.hpp"
#include "sim/world/testing/booted_world.hpp"

namespace xvm::sim {
namespace {

struct Stray : BootedWorld {
  // The request of a method of n1 that was killed meanwhile.
  void land_a_late_migration() {
    Late late;
    late.asked = Asked::migrate;
    late.actor = late.node = n1;
    late.other = n2;
    late.detail = 1;
    Deeds deeds;
    land_late(*w_, 0, late, deeds);
  }
  Violation violation_until_the_copy_waits() {
    Judge<World21> judge(*w_);
    Verdict verdict;
    go_until([&] {
      verdict = judge.check(*w_, scratch_->deeds);
      return verdict || fakes::active(cell(n2));
    });
    return verdict.broken.violation;
  }
};

TEST_F(Stray, MayWaitBesideTheGuestAlthoughNoClaimTellsOfIt) {
  land_a_late_migration();
  EXPECT_EQ(violation_until_the_copy_waits(), Violation::none);
  EXPECT_TRUE(waits_as_stray(d()));
}

TEST_F(Stray, IsNoExcuseForACopyThatItsMethodStillWaitedFor) {
  land_a_late_migration();
  d().places[1].stray = false;
  EXPECT_EQ(violation_until_the_copy_waits(), Violation::paused_beside_another);
}

TEST_F(Stray, IsJudgedAsAnyOtherCopyOnceItExecutes) {
  land_a_late_migration();
  violation_until_the_copy_waits();
  d().places[1].cell = cell(n1);
  EXPECT_EQ(Judge<World21>(*w_).check(*w_, {.touched = 1}).broken.violation,
            Violation::two_execute);
}

TEST_F(Stray, IsWhatArrivesAtANodeThatIsNoMember) {
  for (const Kind kind : {Kind::crash_host, Kind::fence, Kind::boot_host}) {
    make({kind, Choice::no_domain, n2, 0, 0, 0, 0, 0});
  }
  land_a_late_migration();
  d().places[1].stray = false;
  EXPECT_EQ(violation_until_the_copy_waits(), Violation::none);
  EXPECT_TRUE(d().places[1].stray);
}

TEST_F(Stray, IsNoneAnyMoreWhenItIsGone) {
  land_a_late_migration();
  violation_until_the_copy_waits();
  make({Kind::crash_host, Choice::no_domain, n2, 0, 0, 0, 0, 0});
  go_on();
  EXPECT_FALSE(d().places[1].stray);
}

}  // namespace

}  // namespace xvm::sim
