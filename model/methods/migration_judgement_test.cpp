#include "model/methods/migration_judgement.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

namespace xvm {
namespace {

Passage live_passage(const MigrationFacts& facts) {
  return judge_migration(facts, FailoverType::migrate_live).passage;
}

TEST(MigrationJudgement, JobsAndSnapshotsAreNoObstacle) {
  EXPECT_EQ(live_passage({.seen = samples::running, .jobs = {GuestJob{}}, .has_snapshots = true}),
            Passage::running);
}

TEST(MigrationJudgement, OnlyAnAdministratorsPauseAndADisksMigrate) {
  for (std::size_t i = 0; i < enum_count<PauseReason>; ++i) {
    const auto why = static_cast<PauseReason>(i);
    const bool migrates = why == PauseReason::user || why == PauseReason::io_error;
    EXPECT_EQ(live_passage({{Activity::paused, why}}),
              migrates ? Passage::paused : Passage::impossible)
        << to_text(why);
  }
}

TEST(MigrationJudgement, AGuestThatSleepsIsNotTried) {
  const MigrationFacts facts{.seen = {Activity::pmsuspended}};
  EXPECT_EQ(live_passage(facts), Passage::impossible);
  EXPECT_EQ(judge_drain(facts, {60, 30}), DrainStep::refuse);
}

TEST(MigrationJudgement, TheFailoverTypeAndTheHypervisorLimitIt) {
  EXPECT_EQ(judge_migration({samples::running}, FailoverType::normal).passage, Passage::impossible);
  EXPECT_EQ(judge_migration({samples::running}, FailoverType::migrate).passage, Passage::paused);
  EXPECT_EQ(live_passage({.seen = samples::running, .copies_suspended = true}), Passage::paused);
}

TEST(MigrationJudgement, WhatIsUnknownIsNotPromisedButTried) {
  for (const MigrationFacts& facts :
       {MigrationFacts{}, MigrationFacts{.seen = samples::running, .is_partly_known = true},
        MigrationFacts{.seen = {Activity::paused, PauseReason::io_error},
        .has_checkpoints = true}}) {
    EXPECT_EQ(live_passage(facts), Passage::unknown);
    EXPECT_EQ(judge_drain(facts, {60, 30}), DrainStep::copy);
  }
}

TEST(MigrationJudgement, OnlyACertainObstacleKeepsTheHypervisorFromBeingAsked) {
  MigrationFacts facts{.seen = samples::running, .ties = {{HostTie::Kind::local_disk, "vda"}}};
  EXPECT_EQ(live_passage(facts), Passage::unlikely);
  EXPECT_EQ(judge_drain(facts, {60, 30}), DrainStep::copy);
  facts.ties.push_back({HostTie::Kind::transient_disk, "vdb"});
  facts.jobs.emplace_back();
  EXPECT_EQ(judge_migration(facts, FailoverType::migrate_live).why, "disk vdb is transient");
  EXPECT_EQ(judge_drain(facts, {20, 30}), DrainStep::refuse);
}

TEST(MigrationJudgement, AJobGetsAllButTheTimeOfTheCopy) {
  const MigrationFacts facts{.seen = samples::running, .jobs = {GuestJob{}}};
  EXPECT_EQ(judge_drain(facts, {31, 30}), DrainStep::wait);
  EXPECT_EQ(judge_drain(facts, {30, 30}), DrainStep::refuse);
  EXPECT_EQ(judge_drain(facts, {31, 30}, JobFate::cancelled_when_late), DrainStep::wait);
  EXPECT_EQ(judge_drain(facts, {30, 30}, JobFate::cancelled_when_late), DrainStep::cancel_jobs);
  EXPECT_EQ(judge_drain(facts, {31, 30}, JobFate::cancelled), DrainStep::cancel_jobs);
  EXPECT_EQ(judge_drain(facts, {0, 30}), DrainStep::refuse);
  EXPECT_EQ(copy_reserve_ms(54'000, 128, 0), 30'000);
  EXPECT_EQ(copy_reserve_ms(270'000, 128, 0), 90'000);
  EXPECT_EQ(copy_reserve_ms(270'000, 4'000, 0), 120'000);
  EXPECT_EQ(copy_reserve_ms(270'000, 4'000, 50), 240'000);
}

}  // namespace
}  // namespace xvm
