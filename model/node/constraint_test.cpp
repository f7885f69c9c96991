#include "model/node/constraint.hpp"

#include <gtest/gtest.h>

#include <bitset>

namespace xvm::node {
namespace {

TEST(EveryConstraint, ChangesOnlyIfOursAndWhileNothingIsUnderWay) {
  for (unsigned n = 0; n < 32; ++n) {
    const std::bitset<5> is(n);
    const ConstraintView v{is[0], is[1], is[2], is[3], is[4]};
    const ConstraintMove move = judge_constraint(v);
    const bool may_change = v.is_ours && v.is_quorate && !v.is_under_way;
    EXPECT_EQ(move == ConstraintMove::done, !v.is_ours) << n;
    EXPECT_EQ(move == ConstraintMove::remove || move == ConstraintMove::keep, may_change) << n;
    EXPECT_EQ(move == ConstraintMove::keep, may_change && v.is_there && v.would_go_back) << n;
  }
}

TEST(EveryMigrateCommand, AsksOnlyForWhatCanHappenAndNeverInMidMigration) {
  for (unsigned n = 0; n < 32; ++n) {
    const std::bitset<5> is(n);
    const MigrateView v{is[0], is[1], is[2], is[3], is[4]};
    const MigrateMove move = judge_migrate(v);
    const bool can_go = v.is_managed && v.target_is_member && v.target_takes_guests;
    EXPECT_EQ(move == MigrateMove::constrain, can_go && !v.is_under_way && !v.is_there) << n;
    EXPECT_EQ(move == MigrateMove::is_there, v.is_there && !v.is_under_way) << n;
    EXPECT_EQ(move == MigrateMove::wait, v.is_managed && v.is_under_way) << n;
  }
}

}  // namespace
}  // namespace xvm::node
