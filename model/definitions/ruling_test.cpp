#include "model/definitions/ruling.hpp"

#include "model/definitions/storage_doubt.hpp"

#include <gtest/gtest.h>

#include <utility>

namespace xvm::definitions {
namespace {

constexpr NodeId n1{0};
constexpr NodeId n2{1};
constexpr NodeId n3{2};
constexpr Mark base{10, 1};
constexpr Mark overlay{20, 2};
constexpr Mark edited{21, 2};

// n1 is about to boot a guest that moved from `base` to `overlay` and was stopped on n2.
class ARuling : public testing::Test {
 protected:
  ARuling() {
    c.directory = {true, {{100, 1}, overlay, n2, Phase::stopped, true, c.nodes, {base}}};
    c.kept.fill({.answered = true});
    c.found.fill({.seen = Seen::absent});
  }
  Version& stored() { return c.directory.version; }
  void runs_on(NodeId n) { stored() = {{100, 0}, overlay, n, Phase::running, false, {}, {base}}; }
  void has(NodeId n, Seen seen, Mark mark) { c.found[index(n)] = {seen, mark}; }
  void silence(NodeId n) {
    c.kept[index(n)] = {};
    c.found[index(n)] = {};
  }
  void keep_on_nodes() {
    c.kept.fill(c.directory);
    c.directory = {};
    c.has_directory = false;
  }

  Census c{.occasion = Occasion::boot,
           .self = n1,
           .node = n1,
           .nodes = NodeSet::first(3),
           .claim = {5, ClaimState::held, n1},
           .now_ms = 200,
           .has_directory = true};
};

TEST_F(ARuling, BootsTheStoredVersionAndNotALeftover) {
  stored().clear = NodeSet::of(n2);
  has(n1, Seen::defined, base);
  const Ruling r = rule(c);
  EXPECT_EQ(r.current.mark, overlay);
  EXPECT_EQ(r.source, Source::store);
  EXPECT_EQ(r.standing, Standing::leftover);
  EXPECT_EQ(r.veto, Reason::none);
}

TEST_F(ARuling, ReturnsToSupersededDisksUnseenOnlyByACommit) {
  runs_on(n1);
  has(n1, Seen::defined, base);
  EXPECT_EQ(rule(c).current.mark, base);
  c.found[0].is_related = false;
  EXPECT_EQ(rule(c).current.mark, overlay);
  EXPECT_EQ(rule(c).standing, Standing::edit);
  c.occasion = Occasion::save;
  c.found[0].seen = Seen::paused;
  EXPECT_EQ(rule(c).current.mark, overlay);
  c.found[0].seen = Seen::executing;
  EXPECT_EQ(rule(c).current.mark, base);
}

TEST_F(ARuling, AsksAPersonIfLostRecordsMayHideABootFromSupersededDisks) {
  keep_on_nodes();
  c.occasion = Occasion::save;
  has(n3, Seen::executing, base);
  EXPECT_NE(rule(c).current.phase, Phase::changing);
  c.kept[2].version = {};
  c.kept.fill({true, rule(c).current});
  c.occasion = Occasion::boot;
  has(n3, Seen::absent, {});
  has(n2, Seen::defined, overlay);
  EXPECT_EQ(rule(c).veto, Reason::change_unconfirmed);
}

TEST_F(ARuling, AppliesAnEditOfAStoppedGuestOnAnyNode) {
  has(n3, Seen::defined, edited);
  const Ruling r = rule(c);
  EXPECT_EQ(r.current.mark, edited);
  EXPECT_EQ(r.from, n3);
  EXPECT_TRUE(r.is_change);
}

TEST_F(ARuling, InheritsOtherDisksAtHomeAlsoWithoutTheDirectory) {
  runs_on(n1);
  c.kept[0] = std::exchange(c.directory, {});
  c.occasion = Occasion::undefine;
  c.claim = {6, ClaimState::released, n2};
  has(n1, Seen::defined, {30, 3});
  EXPECT_EQ(rule(c).current.mark, (Mark{30, 3}));
  EXPECT_EQ(rule(c).current.number.stamp, 100U);  // so a later run outranks it
}

TEST_F(ARuling, RefusesToChooseBetweenDisksWithoutAnyVersion) {
  stored() = {};
  has(n1, Seen::defined, overlay);
  has(n2, Seen::defined, edited);
  EXPECT_EQ(rule(c).veto, Reason::none);
  has(n2, Seen::defined, base);
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
  EXPECT_EQ(rule(c).holder, n2);
}

TEST_F(ARuling, HeedsOtherDisksThatWereReadOnItsSilentHomeUnderALowerNumber) {
  runs_on(n2);
  c.kept[0] = c.directory;
  silence(n2);
  stored() = {{50, 1}, base, n2, Phase::interrupted};
  EXPECT_EQ(rule(c).veto, Reason::none);
  stored().mark = {30, 3};
  stored().clear = NodeSet::of(n2);
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
  stored().clear = NodeSet::of(n3);
  EXPECT_EQ(rule(c).veto, Reason::none) << "an edit on another node says nothing of that run";
}

TEST_F(ARuling, KeepsASnapshotOfAStoppedGuest) {
  c.occasion = Occasion::undefine;
  has(n1, Seen::defined, overlay);
  EXPECT_EQ(rule(c).current, stored());
  c.details_changed = true;
  EXPECT_EQ(rule(c).snapshots, Snapshots::both);
  EXPECT_GT(rule(c).current.number, stored().number);
  stored().clear = NodeSet::of(n2);  // a leftover, whose snapshots may have been deleted since
  EXPECT_EQ(rule(c).snapshots, Snapshots::stored);
}

TEST_F(ARuling, FollowsAGuestWhoseHomeHasLeftTheNodeList) {
  runs_on(NodeId::none);
  c.occasion = Occasion::watch;
  c.claim = {};
  has(n1, Seen::executing, edited);
  EXPECT_EQ(rule(c).current.home, n1);
}

TEST(AnExportOfFormat1, CountsWhereItIsLaterThanTheVersion) {
  const Version kept{{5'500, 2}, base, n1, Phase::stopped};
  const Version later = with_export(kept, {overlay, 5, n2});
  EXPECT_GT(later.number, kept.number);
  EXPECT_EQ(later.mark, overlay);
  EXPECT_EQ(later.home, n2);
  EXPECT_TRUE(later.supersedes_disks(base));
  EXPECT_EQ(with_export(kept, {overlay, 4, n2}), kept);
  EXPECT_EQ(with_export(kept, {base, 9, n2}), kept);
  EXPECT_EQ(with_export({}, {base, 9, n2}).number, (Number{9'000, 0}));
}

TEST(AnExportOfFormat1, OutranksNothingIfItWasWrittenBesideAVersion) {
  const Version kept{{5'500, 2}, base, n1, Phase::stopped};
  EXPECT_EQ(with_export(kept, {overlay, 9, n2, true}), kept);
  EXPECT_EQ(with_export({}, {overlay, 9, n2, true}).number, (Number{1, 0}));
}

TEST_F(ARuling, ReportsAnEditThatNamesASupersededDisk) {
  has(n1, Seen::defined, {11, base.disks});
  EXPECT_EQ(rule(c).current.mark, overlay);
  EXPECT_EQ(rule(c).standing, Standing::edit);
}

TEST_F(ARuling, ReportsAnEditOnTheNodeThatTheGuestHasJustLeft) {
  c.occasion = Occasion::save;
  runs_on(n1);
  has(n1, Seen::defined, edited);
  EXPECT_EQ(rule(c).current.mark, edited) << "it ended here";
  has(n2, Seen::executing, overlay);
  EXPECT_EQ(rule(c).standing, Standing::edit);
  silence(n2);
  EXPECT_EQ(rule(c).current.number.stamp, stored().number.stamp) << "the arrival outranks it";
  EXPECT_EQ(rule(c).standing, Standing::edit);
}

TEST_F(ARuling, AdoptsNoEditAndBootsNothingWithoutItsDirectory) {
  c.kept[0] = c.directory;
  c.directory = {};
  has(n1, Seen::defined, edited);
  EXPECT_EQ(rule(c).veto, Reason::admin_unreadable);
  c.occasion = Occasion::undefine;
  EXPECT_EQ(rule(c).standing, Standing::edit);
}

TEST_F(ARuling, AlsoReportsAnEditThatItAdoptsWhileSomethingMayOutrankIt) {
  c.occasion = Occasion::save;
  c.claim = released(c.claim, n2);
  has(n1, Seen::defined, edited);
  EXPECT_EQ(rule(c).standing, Standing::current);
  silence(n3);
  EXPECT_EQ(rule(c).current.mark, edited);
  EXPECT_EQ(rule(c).standing, Standing::edit) << "n3 may have adopted another";
  c.occasion = Occasion::boot;
  EXPECT_EQ(rule(c).standing, Standing::current) << "it boots at once";
  stored() = rule(c).current;
  c.occasion = Occasion::undefine;
  EXPECT_EQ(rule(c).standing, Standing::edit) << "that boot came to nothing";
  runs_on(n1);
  c.kept[0] = std::exchange(c.directory, {});
  EXPECT_EQ(rule(c).current.mark, edited);
  EXPECT_EQ(rule(c).standing, Standing::edit) << "the directory may know of a later run";
  c.directory.answered = true;
  c.kept[index(n3)].answered = true;
  EXPECT_EQ(rule(c).standing, Standing::edit) << "it was emptied, and may have known of one";
}

TEST_F(ARuling, RefillsADirectoryWithoutVouchingForACleanEnd) {
  c.occasion = Occasion::watch;
  const Version stopped = stored();
  c.kept[0] = std::exchange(c.directory, {.answered = true});
  EXPECT_EQ(rule(c).current.phase, Phase::interrupted);
  EXPECT_EQ(rule(c).current.number.stamp, stopped.number.stamp);
  runs_on(n2);
  c.kept[0] = std::exchange(c.directory, {.answered = true});
  has(n2, Seen::defined, base);
  c.directory.version = rule(c).current;
  c.occasion = Occasion::boot;
  EXPECT_TRUE(rule(c).inspects_storage);
  EXPECT_EQ(rule(c).current.mark, base) << "a commit that nobody has saved";
}

TEST_F(ARuling, InspectsTheStorageOfAGuestWithoutAVersion) {
  stored() = {};
  c.claim = held({}, n1);
  has(n1, Seen::defined, base);
  EXPECT_TRUE(rule(c).inspects_storage);
}

TEST_F(ARuling, GivesAFirstBootNoStampThatOutranksARun) {
  stored() = {};
  has(n1, Seen::defined, base);
  EXPECT_EQ(rule(c).current.number.stamp, 2U);
}

TEST_F(ARuling, InspectsTheStorageAfterALeftoverWithOtherDisksWasRemoved) {
  c.occasion = Occasion::undefine;
  has(n1, Seen::defined, base);
  const Version v = rule(c).current;
  EXPECT_GT(v.number, stored().number);
  stored() = v;
  c.occasion = Occasion::boot;
  has(n1, Seen::absent, {});
  EXPECT_TRUE(rule(c).inspects_storage);
}

TEST_F(ARuling, InspectsTheStorageAfterUnknownDisksWereRemovedBesideASilentHome) {
  c.occasion = Occasion::undefine;
  runs_on(n2);
  has(n1, Seen::defined, {30, 3});
  has(n2, Seen::executing, overlay);
  EXPECT_EQ(rule(c).current, stored());
  silence(n2);
  stored() = rule(c).current;
  c.occasion = Occasion::boot;
  c.kept[index(n2)].answered = true;
  has(n1, Seen::absent, {});
  has(n2, Seen::defined, overlay);
  EXPECT_TRUE(rule(c).inspects_storage);
  has(n2, Seen::defined, base);
  EXPECT_EQ(rule(c).current.mark, base) << "the home is back, and had committed";
}

TEST_F(ARuling, LetsNoBootOutrankADefinitionThatItHasMissed) {
  runs_on(n2);
  silence(n2);
  const Number of_boot = rule(c).current.number;
  has(n2, Seen::defined, edited);
  c.occasion = Occasion::save;
  EXPECT_GT(rule(c).current.number, of_boot);
}

TEST_F(ARuling, TakesTheDefinitionThatANoticeNamesFromItsHolder) {
  keep_on_nodes();
  stored() = {};
  c.notice = {{300, 0}, base.text, n2};
  has(n3, Seen::defined, base);
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
  has(n2, Seen::defined, base);
  EXPECT_EQ(rule(c).veto, Reason::none);
  EXPECT_EQ(rule(c).current.mark, base);
  EXPECT_GT(rule(c).current.number, c.notice.number);
}

TEST_F(ARuling, RefusesABootWhileTheGuestExecutesFromAnotherDefinition) {
  has(n3, Seen::executing, edited);
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
  EXPECT_EQ(rule(c).holder, n3);
}

TEST_F(ARuling, InheritsFromAHomeThatWasSilentWhileASecondCopyWasSaved) {
  Census beside = c;
  runs_on(n3);
  beside.directory = c.directory;
  beside.occasion = Occasion::save;
  beside.claim = {};
  beside.found[index(n1)] = {Seen::executing, overlay};
  beside.found[index(n3)] = {};
  has(n3, Seen::defined, edited);
  const auto boots_after = [this](const Census& save) {
    stored() = rule(save).current;
    return rule(c).current.mark;
  };
  EXPECT_EQ(boots_after(beside), edited);
  Census saving = c;
  saving.occasion = Occasion::save;
  EXPECT_EQ(rule(saving).current.home, n3) << "it says nothing of a later run on the other node";
  Census owned = beside;
  owned.claim = c.claim;
  EXPECT_EQ(boots_after(owned), overlay) << "the cluster has started that copy";
  Census left = beside;
  left.found[index(n3)].seen = Seen::absent;
  EXPECT_EQ(boots_after(left), overlay) << "the guest had left that node";
  Census changed = beside;
  changed.found[index(n1)].mark = {30, 3};
  EXPECT_EQ(boots_after(changed), (Mark{30, 3}));
}

TEST_F(ARuling, CallsNoEndCleanAfterACopyWasCondemnedElsewhere) {
  c.occasion = Occasion::save;
  runs_on(n1);
  has(n1, Seen::defined, overlay);
  EXPECT_EQ(rule(c).current.phase, Phase::stopped);
  c.claim = {6, ClaimState::condemned, n2};
  EXPECT_EQ(rule(c).current.phase, Phase::interrupted);
}

TEST_F(ARuling, ReportsAnAdoptedEditThatTheRunningGuestOverrules) {
  stored().mark = edited;
  stored().former = {overlay};
  stored().number.amendment = Number::new_definition;
  const Census adopted = c;
  for (const Version& v : {stored(), rule(adopted).current}) {  // also after a boot that failed
    c = adopted;
    stored() = v;
    c.occasion = Occasion::save;
    has(n1, Seen::executing, overlay);
    stored() = rule(c).current;
    EXPECT_EQ(stored().mark, overlay);
    c.node = n2;
    has(n2, Seen::defined, edited);
    EXPECT_EQ(rule(c).standing, Standing::edit);
  }
}

TEST_F(ARuling, TakesNoDisksFromAFormerHomeWhileTheGuestMayRunOn) {
  constexpr Mark restored{30, 3};
  c.occasion = Occasion::undefine;
  runs_on(n2);
  stored().clear = NodeSet::of(n1);
  has(n1, Seen::defined, restored);
  EXPECT_EQ(rule(c).current.mark, restored);
  silence(n2);
  EXPECT_EQ(rule(c).current.mark, overlay);
}

TEST_F(ARuling, AdoptsNoEditWhileItOnlyWatches) {
  c.occasion = Occasion::watch;
  has(n3, Seen::defined, edited);
  EXPECT_EQ(rule(c).current, stored());
}

TEST_F(ARuling, FollowsAChangeAtHomeThatASecondCopyShares) {
  c.occasion = Occasion::watch;
  c.claim = released(c.claim, n1);
  runs_on(n1);
  has(n1, Seen::executing, edited);
  has(n2, Seen::executing, overlay);
  EXPECT_EQ(rule(c).current, stored());
  has(n2, Seen::executing, edited);
  EXPECT_EQ(rule(c).current.mark, edited);
}

TEST_F(ARuling, FollowsItsOwnerAwayFromHomeOnlyWhileTheCopyThereAgrees) {
  c.occasion = Occasion::watch;
  runs_on(n2);
  has(n1, Seen::executing, edited);
  has(n2, Seen::executing, overlay);
  EXPECT_EQ(rule(c).current, stored());
  EXPECT_EQ(rule(c).standing, Standing::edit);
  has(n2, Seen::executing, edited);
  EXPECT_EQ(rule(c).current.home, n1);
}

TEST_F(ARuling, TakesWhateverTheHolderOfAnAnnouncedChangeHas) {
  keep_on_nodes();
  c.notice = {{300, 0}, 0, n2};
  has(n2, Seen::defined, base);
  EXPECT_EQ(rule(c).current.mark, base);
  EXPECT_GT(rule(c).current.number, c.notice.number);
}

TEST_F(ARuling, InheritsACommitFromAHomeThatWasSilentAtARefill) {
  c.occasion = Occasion::watch;
  runs_on(n2);
  c.kept[0] = std::exchange(c.directory, {.answered = true});
  silence(n2);
  stored() = rule(c).current;
  c.occasion = Occasion::boot;
  has(n2, Seen::defined, base);
  EXPECT_EQ(rule(c).current.mark, base);
}

TEST_F(ARuling, FollowsANewDiskOfAPausedGuestAtHome) {
  c.occasion = Occasion::watch;
  c.claim = held(c.claim, n2);
  runs_on(n1);
  has(n1, Seen::paused, base);
  EXPECT_EQ(rule(c).current, stored());
  const Mark copy{30, 3};
  has(n1, Seen::paused, copy);
  EXPECT_EQ(rule(c).current.mark, copy);
}

TEST_F(ARuling, HeedsANoticeWithoutAnyVersionOrClaim) {
  stored() = {};
  keep_on_nodes();
  has(n1, Seen::defined, base);
  c.notice = {{300, 0}, overlay.text, n2};
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
  c.claim = held({}, n1);
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
}

TEST_F(ARuling, GivesANewStampToARunAndNotToABoot) {
  stored() = rule(c).current;
  EXPECT_EQ(stored().number, (Number{100, 2}));
  c.occasion = Occasion::watch;
  has(n1, Seen::defined, overlay);
  EXPECT_EQ(rule(c).current, stored()) << "between define and create";
  has(n1, Seen::executing, overlay);
  stored() = rule(c).current;
  EXPECT_EQ(stored().number, (Number{200, 0}));
  EXPECT_EQ(rule(c).current, stored()) << "nothing has changed";
  EXPECT_FALSE(must_ask_peers(c));
}

TEST_F(ARuling, FollowsACommitThoughTheClockIsBehind) {
  c.occasion = Occasion::watch;
  c.now_ms = 7;
  runs_on(n1);
  has(n1, Seen::executing, base);
  const Version v = rule(c).current;
  EXPECT_GT(v.number, stored().number);
  EXPECT_TRUE(v.supersedes_disks(overlay));
  EXPECT_FALSE(v.supersedes_disks(base));
}

TEST_F(ARuling, DoesNotFollowACopyThatWasStartedFromAnOldFile) {
  c.occasion = Occasion::watch;
  c.claim = released(c.claim, n2);
  has(n1, Seen::executing, base);
  EXPECT_EQ(rule(c).current, stored());
  runs_on(n2);
  EXPECT_EQ(rule(c).current.mark, base) << "n2 has nothing: it migrated";
}

TEST_F(ARuling, DoesNotFollowTheLeftoverOnTheTargetOfAMigration) {
  c.occasion = Occasion::watch;
  runs_on(n2);
  silence(n2);
  for (const Seen seen : {Seen::incomplete, Seen::dead}) {
    has(n1, seen, base);
    EXPECT_EQ(rule(c).current, stored()) << to_text(seen);
  }
}

TEST_F(ARuling, InspectsTheStorageUnlessTheLastEndIsKnownToBeClean) {
  EXPECT_FALSE(rule(c).inspects_storage);
  const Census clean = c;
  runs_on(n2);
  EXPECT_TRUE(rule(c).inspects_storage);
  c = clean;
  silence(n3);
  EXPECT_TRUE(rule(c).inspects_storage);
  c = clean;
  std::swap(c.kept[0], c.directory);
  EXPECT_TRUE(rule(c).inspects_storage) << "the directory was emptied";
}

// The node that ran the guest last may have been unable to write the directory.
TEST_F(ARuling, InspectsTheStorageWhereOtherNodesCannotBeAsked) {
  c.nodes = NodeSet::of(n1);
  EXPECT_FALSE(rule(c).inspects_storage);
  c.is_unconnected = true;
  EXPECT_TRUE(rule(c).inspects_storage);
}

TEST_F(ARuling, RefusesAnOutdatedVersionUntilSomebodyChooses) {
  keep_on_nodes();
  silence(n2);
  c.notice = {{300, 0}, edited.text, n2};
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
  EXPECT_EQ(rule(c).holder, n2);
  c.kept[0].version = rule_by_choice(c, overlay).current;
  EXPECT_EQ(rule(c).veto, Reason::none);
}

TEST_F(ARuling, RefusesAnUnconfirmedChangeUntilItsNodeIsBack) {
  runs_on(n2);
  stored().phase = Phase::changing;
  silence(n2);
  EXPECT_EQ(rule(c).veto, Reason::change_unconfirmed);
  has(n2, Seen::defined, base);
  EXPECT_EQ(rule(c).veto, Reason::none);
  EXPECT_EQ(rule(c).current.mark, base);
}

TEST_F(ARuling, SendsAVersionToWhoLacksItAndGivesNoticeForWhoMissesIt) {
  const Version v = stored();
  EXPECT_TRUE(recipients(c, v, true).empty());
  const auto after = [&](NoticeState before) {
    return notice_state(c, v, before, NodeSet::of(n3));
  };
  EXPECT_EQ(after(NoticeState::due), NoticeState::not_needed);
  keep_on_nodes();
  silence(n3);
  EXPECT_EQ(recipients(c, v, false), NodeSet::of(n1).with(n3));
  EXPECT_EQ(after(NoticeState::due), NoticeState::due);
  EXPECT_EQ(after(NoticeState::not_needed), NoticeState::not_needed);
  EXPECT_EQ(after(NoticeState::written), NoticeState::due) << "it was lost";
  c.notice = notice_of(v, n1);
  EXPECT_EQ(after(NoticeState::written), NoticeState::written);
}

TEST_F(ARuling, LetsNoPausedCopyOutrankALaterRun) {
  c.occasion = Occasion::watch;
  runs_on(n2);
  silence(n2);
  has(n1, Seen::paused, overlay);
  EXPECT_EQ(rule(c).current.home, n1);
  EXPECT_EQ(rule(c).current.number.stamp, stored().number.stamp);
}

TEST_F(ARuling, FollowsWhatArrivesFromAHomeThatHasNotSavedItsLastChange) {
  c.occasion = Occasion::watch;
  c.claim = held(c.claim, n2);
  runs_on(n2);
  has(n2, Seen::incomplete, base);
  has(n1, Seen::executing, base);
  EXPECT_EQ(rule(c).current.mark, base);
  has(n1, Seen::paused, edited);
  EXPECT_EQ(rule(c).current.mark, edited);
}

TEST_F(ARuling, InspectsTheStorageForTheDoubtOfAnOutrankedVersion) {
  c.kept[1].version = {{50, 2}, base, n1, Phase::interrupted};
  EXPECT_TRUE(rule(c).inspects_storage);
}

TEST_F(ARuling, TakesARunningGuestForChangedWhereAllVersionsAreLost) {
  c.occasion = Occasion::watch;
  stored() = {};
  has(n1, Seen::executing, overlay);
  EXPECT_TRUE(rule(c).is_change);
}

TEST_F(ARuling, CallsEachStepOfAnAnnouncedChangeAChange) {
  c.occasion = Occasion::watch;
  runs_on(n1);
  has(n1, Seen::executing, overlay);
  EXPECT_FALSE(rule(c).is_change);
  c.is_announced = true;
  EXPECT_TRUE(rule(c).is_change);
  stored() = rule(c).current;
  EXPECT_FALSE(rule(c).is_change);
  has(n1, Seen::executing, base);
  EXPECT_TRUE(rule(c).is_change);
}

TEST_F(ARuling, FailsTheExportOfAStopThatReachesNoOtherNode) {
  keep_on_nodes();
  const Delivery alone{.is_here = true, .missed = NodeSet::of(n2).with(n3)};
  EXPECT_EQ(outcome_of(c, Method::stop, alone), ExportOutcome::failed);
  EXPECT_EQ(outcome_of(c, Method::start, alone), ExportOutcome::local_only);
  EXPECT_EQ(outcome_of(c, Method::stop, {true, false, NodeSet::of(n2)}), ExportOutcome::intact);
}

TEST_F(ARuling, LeavesAnUnsavedDiskDefinedWhileASilentNodeMayOutrankIt) {
  c.occasion = Occasion::undefine;
  runs_on(n1);
  silence(n2);
  has(n1, Seen::defined, overlay);
  EXPECT_FALSE(rule(c).stays_defined) << "a clean stop";
  has(n1, Seen::defined, {30, 3});
  EXPECT_TRUE(rule(c).stays_defined);
  stored() = rule(c).current;
  EXPECT_TRUE(rule(c).stays_defined) << "a second attempt";
  has(n1, Seen::defined, base);
  EXPECT_TRUE(rule(c).stays_defined) << "the home may have committed";
  c.kept[index(n2)].answered = true;
  EXPECT_FALSE(rule(c).stays_defined);
}

TEST_F(ARuling, LeavesAnUnsavedChangeDefinedWhileAnotherCopyExecutes) {
  c.occasion = Occasion::undefine;
  runs_on(n1);
  has(n1, Seen::defined, {30, 3});
  EXPECT_FALSE(rule(c).stays_defined) << "it is saved";
  has(n2, Seen::executing, overlay);
  EXPECT_TRUE(rule(c).stays_defined);
  c.claim = condemned(c.claim, n2);
  EXPECT_TRUE(rule(c).stays_defined);
  c.claim = held(c.claim, n2);
  EXPECT_FALSE(rule(c).stays_defined) << "the other copy is the guest";
}

TEST_F(ARuling, MakesATransientDomainPersistentWithTheDisksThatItWritesTo) {
  c.occasion = Occasion::save;
  c.claim = released(c.claim, n2);
  has(n1, Seen::executing, base);
  EXPECT_EQ(rule(c).current.mark, overlay);
  EXPECT_TRUE(rule(c).persists_as_found);
  has(n1, Seen::executing, overlay);
  EXPECT_FALSE(rule(c).persists_as_found);
}

TEST_F(ARuling, FollowsACrashedGuestThatWasStartedSinceTheStopAndHasNewDisks) {
  c.occasion = Occasion::save;
  c.node = n3;
  const Mark copy{30, 3};
  has(n3, Seen::dead, copy);
  EXPECT_EQ(rule(c).current.mark, copy);
  EXPECT_EQ(rule(c).current.number.stamp, stored().number.stamp);
  stored().clear = NodeSet::of(n2);
  EXPECT_EQ(rule(c).current.mark, overlay) << "it may have been there before the stop";
}

TEST_F(ARuling, KeepsItsDoubtBesideACopyThatItDoesNotFollow) {
  c.occasion = Occasion::save;
  c.node = n3;
  has(n3, Seen::dead, base);
  EXPECT_EQ(rule(c).current.phase, Phase::interrupted);
  has(n3, Seen::dead, overlay);
  EXPECT_EQ(rule(c).current, stored());
  c.kept[0] = std::exchange(c.directory, {.answered = true});
  EXPECT_EQ(rule(c).current.phase, Phase::interrupted) << "the directory is refilled";
}

TEST_F(ARuling, StampsAPausedCopyWithoutAnyVersionOnlyOnAnUndisputedOwner) {
  c.occasion = Occasion::save;
  stored() = {};
  has(n1, Seen::paused, overlay);
  EXPECT_EQ(rule(c).current.number.stamp, c.now_ms);
  has(n2, Seen::defined, base);
  EXPECT_FALSE(rule(c).current.has_run());
  silence(n2);
  c.claim = held(c.claim, n2);
  EXPECT_FALSE(rule(c).current.has_run());
  c.notice = {{150, 0}, overlay.text, n1};
  EXPECT_EQ(rule(c).current.number.stamp, 150U);
  EXPECT_GT(rule(c).current.number, c.notice.number);
}

TEST_F(ARuling, PrefersTheOwnersDefinitionToAPausedCopyWithoutAnyVersion) {
  stored() = {};
  c.claim = held(c.claim, n2);
  has(n1, Seen::paused, overlay);
  has(n2, Seen::defined, base);
  c.occasion = Occasion::watch;
  EXPECT_FALSE(rule(c).current.exists());
  c.occasion = Occasion::save;
  stored() = rule(c).current;
  c.occasion = Occasion::boot;
  has(n1, Seen::defined, overlay);
  EXPECT_EQ(rule(c).current.mark, base);
  EXPECT_EQ(rule(c).veto, Reason::none);
  EXPECT_TRUE(rule(c).inspects_storage);
}

TEST_F(ARuling, LeavesOtherDisksDefinedBesideAVersionWithoutABase) {
  stored() = {{1, Number::new_definition}, overlay, n1, Phase::interrupted};
  c.occasion = Occasion::undefine;
  c.node = n2;
  has(n2, Seen::defined, edited);
  EXPECT_FALSE(rule(c).stays_defined);
  has(n2, Seen::defined, base);
  EXPECT_TRUE(rule(c).stays_defined);
  stored() = rule_by_choice(c, overlay).current;
  EXPECT_FALSE(rule(c).stays_defined);
}

TEST_F(ARuling, HeedsUnknownDisksOfAPausedCopyThatWasSavedWithoutAnyVersion) {
  c.kept[0] = c.directory;
  stored() = {{1, Number::new_definition}, {30, 3}, n3, Phase::running};
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
  EXPECT_EQ(rule(c).holder, n3);
}

TEST_F(ARuling, KeepsAContradictionWhenASaveRefillsTheStores) {
  runs_on(n3);
  keep_on_nodes();
  silence(n3);
  c.kept[1].version = {{50, Number::new_definition}, edited, n3,
                       Phase::interrupted,           true,   NodeSet::of(n3)};
  EXPECT_EQ(rule(c).veto, Reason::definition_outdated);
  Census before = c;
  for (const Occasion occasion : {Occasion::save, Occasion::watch, Occasion::undefine}) {
    before.occasion = occasion;
    c.kept[0].version = c.kept[1].version = rule(before).current;
    EXPECT_EQ(rule(c).veto, Reason::change_unconfirmed);
  }
  has(n3, Seen::defined, edited);
  EXPECT_EQ(rule(c).veto, Reason::none);
  EXPECT_EQ(rule(c).current.mark, edited);
}

TEST_F(ARuling, FailsOverAGuestThatWasTakenOverWhilePaused) {
  stored() = {{1, Number::new_definition}, overlay, n2, Phase::running};
  keep_on_nodes();
  Census owned = c;
  owned.occasion = Occasion::save;
  owned.self = owned.node = owned.claim.owner = n2;
  owned.found[index(n2)] = {Seen::paused, overlay};
  c.kept.fill({true, rule(owned).current});
  silence(n2);
  EXPECT_EQ(rule(c).veto, Reason::none);
  EXPECT_FALSE(rule(c).current.has_run());
}

TEST(ARelative, IsNotOutdatedByTheClosingOfItsSource) {
  constexpr std::int64_t s = 1'000'000'000;
  EXPECT_FALSE(is_outdated({Kinship::copy, 100 * s, 101 * s}));
  EXPECT_TRUE(is_outdated({Kinship::copy, 100 * s, 103 * s}));
  EXPECT_FALSE(is_outdated({Kinship::copy, 0, 103 * s})) << "a device has no time";
}

TEST(ARelative, MayBeNewerOnlyIfWrittenAfterTheDiskAndTheConfirmation) {
  EXPECT_TRUE(may_be_newer({Kinship::overlay, 9, 8}, 5));
  EXPECT_FALSE(may_be_newer({Kinship::overlay, 8, 8}, 5));
  EXPECT_FALSE(may_be_newer({Kinship::backing, 4, 3}, 5));
  EXPECT_TRUE(may_be_newer({Kinship::copy, 1, 8}, 5));
}

TEST_F(ARuling, FollowsAnEarlierDefinitionThatItsHomeHasReturnedTo) {
  runs_on(n1);
  c.occasion = Occasion::save;
  c.node = n3;
  has(n3, Seen::executing, base);
  has(n1, Seen::defined, overlay);
  EXPECT_EQ(rule(c).current.home, n1);
  has(n1, Seen::defined, base);
  EXPECT_EQ(rule(c).current.home, n3);
  EXPECT_EQ(rule(c).current.mark, base);
}

}  // namespace
}  // namespace xvm::definitions
