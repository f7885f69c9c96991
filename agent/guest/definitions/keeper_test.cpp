#include "agent/guest/definitions/keeper.hpp"

#include "agent/guest/definitions/announcement.hpp"
#include "agent/guest/definitions/testing/three_nodes.hpp"
#include "agent/guest/definitions/unapplied_edits.hpp"

namespace xvm::agent {
namespace {

using definitions::Occasion;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const Snapshot monday{false, "monday", "<domainsnapshot>monday</domainsnapshot>", true};
const Snapshot sunday{true, "sunday", "<domaincheckpoint>sunday</domaincheckpoint>", false};

class Keeper : public ThreeNodes {
 protected:
  void migrate(NodeId source, NodeId target) {
    claim = {claim.epoch + 1, ClaimState::moving, source, target};
    ASSERT_EQ(clear_for_migration(from(source), source).outcome, CallOutcome::ok);
    ASSERT_THAT(on(source).snapshots, IsEmpty());
    watch(source);
    on(target).xml = std::exchange(on(source).xml, "");
    std::swap(on(source).runs, on(target).runs);
    claim = {claim.epoch + 1, ClaimState::held, target, source};
    export_definition(from(target), Method::take_over, target);
  }
  std::size_t quarantined(const std::string& text) const {
    std::size_t count = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(path_)) {
      const std::string name = entry.path().lexically_relative(path_);
      count += name.find("quarantine.") != name.npos && get(name).find(text) != name.npos ? 1 : 0;
    }
    return count;
  }
};
INSTANTIATE_TEST_SUITE_P(With, Keeper, both_stores(), store_name);

TEST_P(Keeper, BootsWhatTheGuestLastRanFrom) {
  start_first(n1);
  change(n1, overlay);
  cut_power(n1);
  EXPECT_EQ(start(n2).veto, Reason::none);
  EXPECT_EQ(on(n2).xml, overlay);
}

TEST_P(Keeper, SavesAChangeBeforeAMigrationThatTheWatcherHasMissed) {
  start_first(n1);
  EXPECT_EQ(export_definition(from(n1), Method::hand_over, n1).outcome, ExportOutcome::intact);
  on(n1).xml = overlay;
  EXPECT_TRUE(export_definition(from(n1), Method::hand_over, n1).is_change);
}

TEST_P(Keeper, ExportsAPlainCopyBesideEachVersion) {
  on(n1).live = overlay;
  start_first(n1);
  const AdminFolder exports = from(n1).exports();
  EXPECT_TRUE(check_export(exports.read_export(DefinitionKind::persistent_xml), web_uuid));
  EXPECT_EQ(exports.read_export(DefinitionKind::persistent_xml).text, base);
  EXPECT_EQ(exports.read_export(DefinitionKind::live_xml).text, overlay);
  EXPECT_EQ(get("n1/web/definition.xml"), base);
}

TEST_P(Keeper, QuarantinesALeftoverInsteadOfBootingIt) {
  start_first(n1);
  cut_power(n1);
  start(n2);
  change(n2, overlay);
  on(n1).is_down = false;
  stop(n2);
  start(n1);
  EXPECT_EQ(on(n1).xml, overlay);
  EXPECT_EQ(quarantined(base), 1U);
  EXPECT_THAT(read_edits(from(n3)), IsEmpty());
}

TEST_P(Keeper, BootsTheFileOnlyWhileNothingIsStored) {
  file = path_ + "/web.xml";
  put("web.xml", base);
  start(n1);
  EXPECT_EQ(on(n1).xml, base);
  change(n1, overlay);
  stop(n1);
  start(n2);
  EXPECT_EQ(on(n2).xml, overlay);
}

TEST_P(Keeper, DefinesNothingOfAnotherGuest) {
  file = path_ + "/web.xml";
  std::string other = base;
  put("web.xml", other.replace(other.find("1111"), 4, "9999"));
  EXPECT_THAT(start(n1).called.detail, HasSubstr("has UUID 9999"));
  on(n1).xml = other;
  EXPECT_EQ(export_definition(from(n1), Method::stop, n1).outcome, ExportOutcome::failed);
}

TEST_P(Keeper, LeavesTheOnlyDefinitionAlone) {
  on(n2).xml = base;
  EXPECT_EQ(quarantine_definition(from(n1), Method::start, n2).outcome, ExportOutcome::failed);
}

TEST_P(Keeper, SaysWhereAnExportIs) {
  start_first(n1);
  on(n1).xml = overlay;
  std::filesystem::remove_all(path_ + "/admin/web");
  on(n2).is_down = on(n3).is_down = true;
  const Saved saved = export_definition(from(n1), Method::stop, n1);
  EXPECT_EQ(saved.outcome, has_directory() ? ExportOutcome::local_only : ExportOutcome::failed);
  EXPECT_THAT(saved.trouble, HasSubstr(has_directory() ? "admin/web" : "n2 does not have"));
}

TEST_P(Keeper, RefusesToBootAVersionThatIsKnownToBeOld) {
  start_first(n1);
  on(n2).is_down = on(n3).is_down = true;
  change(n1, overlay);
  on(n2).is_down = false;
  cut_power(n1);
  if (has_directory()) {
    const std::string versions = from(n2).shared().path();
    std::string newest;
    for (const auto& entry : std::filesystem::directory_iterator(versions)) {
      newest = std::max(newest, entry.path().string());
    }
    std::filesystem::resize_file(newest, std::filesystem::file_size(newest) - 9);
  }
  const DefineEnd refusal = start(n2);
  EXPECT_EQ(refusal.veto, Reason::definition_outdated);
  EXPECT_THAT(refusal.called.detail, AllOf(HasSubstr(has_directory() ? "checksum" : "is on n1"),
                                           HasSubstr("--use-stored")));
  on(n1).is_down = false;
  start(n2);
  EXPECT_EQ(on(n2).xml, overlay);
}

TEST_P(Keeper, WritesNothingToTheClusterWhileEveryNodeHears) {
  start_first(n1);
  change(n1, overlay);
  cut_power(n1);
  start(n2);
  EXPECT_THAT(get("cib.xml"), testing::Not(HasSubstr("ha-xvm")));
}

TEST_P(Keeper, RefusesBesideAnUnknownOverlayUntilSomebodyChooses) {
  write_image("base", "", -100);
  start_first(n1);
  write_image("overlay", "base", 3'600);  // also when the storage's clock is ahead
  cut_power(n1);
  const DefineEnd refusal = start(n2);
  EXPECT_EQ(refusal.veto, Reason::disk_in_doubt);
  EXPECT_THAT(refusal.called.detail,
              AllOf(HasSubstr(image("base")), HasSubstr("--use-image " + image("overlay"))));
  EXPECT_EQ(on(n2).xml, "");
  EXPECT_TRUE(store_choice(from(n2), base, "").is_safe);
  EXPECT_EQ(start(n3).veto, Reason::none);
}

TEST_P(Keeper, TakesTheScratchFileOfABackupForNoOverlay) {
  write_image("base", "", -100);
  start_first(n1);
  on(n1).backup =
      fmt::format("<domainbackup><disks><disk><scratch file='{}'/></disk></disks></domainbackup>",
                  image("tmp"));
  EXPECT_TRUE(is_save_due(from(n1), Occasion::watch));
  watch(n1);
  write_image("tmp", "base", 100);
  cut_power(n1);
  EXPECT_EQ(start(n2).veto, Reason::none);
}

TEST_P(Keeper, RefusesAfterABlockCopyWhoseEndNobodySaw) {
  start_first(n1);
  write_image("copy", "", -100);
  begin_block_copy(n1, "copy");
  cut_power(n1);
  EXPECT_THAT(start(n2).called.detail, HasSubstr("block copy of " + image("base")));
  on(n1).is_down = false;
  EXPECT_EQ(start(n2).veto, Reason::none);  // its libvirt tells that there was no pivot
}

TEST_P(Keeper, RefusesAfterAnAnnouncementThatWasNeverConfirmed) {
  start_first(n1);
  {
    const Announcement announcement(from(n1).own());
    EXPECT_TRUE(watch(n1).is_safe);
  }
  EXPECT_TRUE(is_save_due(from(n1), Occasion::save));
  cut_power(n1);
  EXPECT_EQ(start(n2).veto, Reason::change_unconfirmed);
}

TEST_P(Keeper, CarriesSnapshotsThroughStopMigrationAndFailover) {
  start_first(n1);
  on(n1).snapshots = {monday, sunday};
  stop(n1);
  start(n2);
  EXPECT_THAT(on(n2).snapshots, ElementsAre(monday, sunday));
  migrate(n2, n3);
  EXPECT_THAT(on(n3).snapshots, ElementsAre(monday, sunday));
  cut_power(n3);
  start(n1);
  EXPECT_THAT(on(n1).snapshots, ElementsAre(monday, sunday));
}

TEST_P(Keeper, BringsNoDeletedSnapshotBack) {
  start_first(n1);
  on(n1).snapshots = {monday, sunday};
  watch(n1);
  cut_power(n1);
  on(n2).refused_snapshot = "sunday";
  EXPECT_EQ(start(n2).called.outcome, CallOutcome::ok);
  on(n2).snapshots.clear();
  watch(n2);
  on(n1).is_down = false;
  stop(n2);
  start(n1);
  EXPECT_THAT(on(n1).snapshots, ElementsAre(sunday));
  EXPECT_EQ(quarantined(monday.xml), 1U);
}

TEST_P(Keeper, CarriesMoreSnapshotsThanOneSecretHolds) {
  start_first(n1);
  const std::size_t secrets = on(n2).texts.size();
  for (int i = 0; i < 40; ++i) {
    on(n1).snapshots.push_back({false, std::to_string(i), std::string(8'000, 'x'), false});
  }
  watch(n1);
  cut_power(n1);
  start(n2);
  EXPECT_EQ(on(n2).snapshots, on(n1).snapshots);
  on(n2).snapshots.clear();
  watch(n2);
  EXPECT_EQ(on(n2).texts.size(), secrets);
}

TEST_P(Keeper, AppliesAnEditOfAStoppedGuest) {
  start_first(n1);
  stop(n1);
  on(n2).xml = xml_with(image("restored"));
  on(n2).snapshots = {monday};
  undefine(n1, n2);
  start(n1);
  EXPECT_EQ(on(n1).xml, xml_with(image("restored")));
  EXPECT_THAT(on(n1).snapshots, ElementsAre(monday));
}

TEST_P(Keeper, KeepsAnEditBesideARunningGuestUntilItIsForgotten) {
  start_first(n1);
  on(n2).xml = overlay;
  undefine(n2, n2);
  const std::vector<UnappliedEdit> edits = read_edits(from(n3));
  ASSERT_EQ(edits.size(), 1U);
  EXPECT_EQ(edits[0].definition, overlay);
  EXPECT_EQ(forget_edit(from(n3), edits[0]), "");
  EXPECT_THAT(read_edits(from(n2)), IsEmpty());
}

TEST_P(Keeper, LeavesAnUnsavedDiskDefinedWhileANodeIsUnreachable) {
  start_first(n1);
  on(n1).xml = overlay;
  on(n1).runs = false;
  on(n2).is_down = true;
  EXPECT_THAT(clear_for_removal(from(n1), n1).detail, HasSubstr("leaving it defined"));
  on(n2).is_down = false;
  EXPECT_EQ(clear_for_removal(from(n1), n1).outcome, CallOutcome::ok);
}

TEST_P(Keeper, GivesARunningDomainNoOtherDisks) {
  start_first(n1);
  change(n1, overlay);
  stop(n1);
  on(n2).xml = base;
  on(n2).runs = true;
  EXPECT_EQ(define_current(from(n1), Method::start, n2).called.outcome, CallOutcome::ok);
  EXPECT_EQ(on(n2).xml, base);
}

TEST_P(Keeper, BootsAlthoughTheRestoringOfSnapshotsThrows) {
  start_first(n1);
  on(n1).snapshots = {monday};
  stop(n1);
  on(n2).throws_at_snapshots = true;
  EXPECT_EQ(start(n2).called.outcome, CallOutcome::ok);
}

TEST_P(Keeper, SavesOnlyWhatHasChanged) {
  start_first(n1);
  EXPECT_FALSE(is_save_due(from(n1), Occasion::save));
  on(n1).snapshots = {monday};
  EXPECT_TRUE(is_save_due(from(n1), Occasion::watch));
  watch(n1);
  EXPECT_FALSE(is_save_due(from(n1), Occasion::save));
  on(n1).xml = overlay;
  EXPECT_TRUE(is_save_due(from(n1), Occasion::watch));
}

TEST_P(Keeper, MovesTheVersionWithTheRecords) {
  start_first(n1);
  change(n1, overlay);
  stop(n1);
  const auto in_other_store = [&](NodeId n) {
    DefinitionPlaces places = from(n);
    places.admin = has_directory() ? admin_in_cluster(places.state_base) : path_ + "/admin";
    return places;
  };
  EXPECT_EQ(move_version(from(n2), in_other_store(n2)), "");
  on(n1).is_down = on(n2).is_down = true;
  on(n3).texts = has_directory() ? on(n3).texts : decltype(on(n3).texts)();
  define_current(in_other_store(n3), Method::start, n3);
  EXPECT_EQ(on(n3).xml, overlay);
}

}  // namespace
}  // namespace xvm::agent
