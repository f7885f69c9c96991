#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/testing/injected_fault.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

using testing::HasSubstr;

class ClaimFiles : public RealFolder {
 protected:
  ClaimFiles() : folder_(std::move(open_folder(path_).folder)) {}
  LinkEnd link(std::uint32_t epoch, const std::string& text = "ours") const {
    return link_claim_file(folder_, epoch, text).end;
  }
  void link_up_to(std::uint32_t epoch) const {
    for (std::uint32_t e = 1; e <= epoch; ++e)
      put(records::claim_name(e), "text " + std::to_string(e));
  }
  Folder folder_;
};

TEST_F(ClaimFiles, AreReadFromTheNewestEpoch) {
  link_up_to(11);
  EXPECT_EQ(newest_claim_file(folder_).text, "text 11");
  EXPECT_EQ(newest_claim_file(folder_).epoch, 11u);
}

TEST_F(ClaimFiles, IgnoreNamesAndTemporariesOfOthers) {
  link_up_to(2);
  put("claim.0000000003~", "editor");
  put(".tmp.00.claim.0000000004", "half");
  put("claim.5", "by hand");
  EXPECT_EQ(newest_claim_file(folder_).epoch, 2u);
}

TEST_F(ClaimFiles, AreUnreadableRatherThanOldWhenTheNewestIs) {
  link_up_to(2);
  std::filesystem::create_directory(path_ + "/" + records::claim_name(3));
  const NewestClaimFile n = newest_claim_file(folder_);
  EXPECT_FALSE(n.status);
  EXPECT_THAT(n.status.text, HasSubstr("claim.0000000003 is not a regular file"));
}

TEST_F(ClaimFiles, AreUnreadableWhenTheMediumFails) {
  link_up_to(2);
  const InjectedFault fault(SystemCall::read, {.error = EIO});
  EXPECT_EQ(newest_claim_file(folder_).status.fault, FileFault::io);
}

TEST_F(ClaimFiles, AreUnreadableWhenTheFolderIsGone) {
  std::filesystem::remove(path_);
  EXPECT_EQ(newest_claim_file(folder_).status.fault, FileFault::missing);
  EXPECT_EQ(link(1), LinkEnd::failed);
}

TEST_F(ClaimFiles, LeaveNoGaps) {
  link_up_to(3);
  EXPECT_EQ(link(5), LinkEnd::failed);
  EXPECT_EQ(link(0), LinkEnd::taken);
  EXPECT_EQ(entries(), 3u);
}

TEST_F(ClaimFiles, HaveNoEpochZero) { EXPECT_EQ(link(0), LinkEnd::failed); }

TEST_F(ClaimFiles, DoNotReviveAPrunedEpoch) {
  link_up_to(50);
  ::unlink((path_ + "/" + records::claim_name(2)).c_str());
  EXPECT_EQ(link(2), LinkEnd::taken);
  EXPECT_FALSE(std::filesystem::exists(path_ + "/" + records::claim_name(2)));
}

TEST_F(ClaimFiles, AreLostWhenNewerOnesAppearWhileTheyAreLinked) {
  const InjectedFault fault(SystemCall::link,
                            {.meanwhile = [&] { put(records::claim_name(40), "newer"); }});
  EXPECT_EQ(link(1), LinkEnd::taken);
  EXPECT_EQ(InjectedFault::strikes(), 1);
}

TEST_F(ClaimFiles, ArePrunedOnlyFarBehindAndAFewAtATime) {
  link_up_to(100);
  prune_claim_files(folder_, 100);
  EXPECT_EQ(entries(), 92u);
  for (int i = 0; i < 20; ++i) prune_claim_files(folder_, 100);
  EXPECT_EQ(entries(), claims_kept);
  EXPECT_TRUE(std::filesystem::exists(path_ + "/" + records::claim_name(69)));
  EXPECT_FALSE(std::filesystem::exists(path_ + "/" + records::claim_name(68)));
}

TEST_F(ClaimFiles, AreAllKeptWhileTheyAreFew) {
  link_up_to(claims_kept);
  prune_claim_files(folder_, claims_kept);
  EXPECT_EQ(entries(), claims_kept);
}

using testing::SizeIs;

class AdminOfResource : public MountedFolder {
 protected:
  void SetUp() override {
    MountedFolder::SetUp();
    if (reason_.empty()) {
      ASSERT_TRUE(admin().create());
    }
  }
  AdminFolder admin() const { return AdminFolder(path_, "web"); }
};

TEST_F(AdminOfResource, IsClosedToOthers) { EXPECT_EQ(mode_of("web"), 0700u); }

TEST_F(AdminOfResource, IsMadeOnlyUnderAnExistingAdmin) {
  EXPECT_EQ(AdminFolder(path_ + "/gone", "web").create().fault, FileFault::missing);
}

TEST_F(AdminOfResource, HoldsClaimsExportsQuarantineAndHint) {
  EXPECT_EQ(admin().link_claim(1, "claim").end, LinkEnd::linked);
  EXPECT_TRUE(admin().write_export(DefinitionKind::persistent_xml, "<domain/>", "m").intact);
  EXPECT_TRUE(admin().write_export(DefinitionKind::live_xml, "<live/>", "m").intact);
  EXPECT_TRUE(admin().write_export(DefinitionKind::xl_config, "name='web'", "m").intact);
  EXPECT_TRUE(admin().write_quarantine("node2", "<domain/>", "m"));
  EXPECT_TRUE(admin().write_hint("node2"));
  EXPECT_EQ(admin().read_newest_claim().text, "claim");
  EXPECT_EQ(admin().read_export(DefinitionKind::persistent_xml).text, "<domain/>");
  EXPECT_EQ(admin().read_export(DefinitionKind::live_xml).text, "<live/>");
  EXPECT_EQ(get("web/definition.cfg"), "name='web'");
  EXPECT_EQ(admin().read_hint().text, "node2");
}

TEST_F(AdminOfResource, HasFilesForItsOwnerOnly) {
  (void)admin().link_claim(1, "claim");
  (void)admin().write_export(DefinitionKind::persistent_xml, "<domain/>", "m");
  (void)admin().write_quarantine("node2", "<domain/>", "m");
  (void)admin().write_hint("node2");
  for (const auto& file : std::filesystem::directory_iterator(path_ + "/web")) {
    EXPECT_EQ(mode_of("web/" + file.path().filename().string()), 0600u) << file.path();
  }
}

TEST_F(AdminOfResource, PrunesOldClaimsAsNewOnesAreLinked) {
  for (std::uint32_t e = 1; e <= 60; ++e) {
    ASSERT_EQ(admin().link_claim(e, "claim").end, LinkEnd::linked) << e;
  }
  EXPECT_EQ(open_folder(path_ + "/web").folder.list().names.size(), claims_kept);
  EXPECT_EQ(admin().read_newest_claim().epoch, 60u);
}

TEST_F(AdminOfResource, RemovesAHintOnceAndThenAgainWithoutComplaint) {
  (void)admin().write_hint("node2");
  EXPECT_TRUE(admin().remove_hint());
  EXPECT_TRUE(admin().remove_hint());
  EXPECT_EQ(admin().read_hint().status.fault, FileFault::missing);
}

TEST_F(AdminOfResource, IsAnErrorAndNotEmptyWhenUnmounted) {
  (void)admin().link_claim(1, "claim");
  ASSERT_TRUE(unmount());
  EXPECT_EQ(admin().read_newest_claim().status.fault, FileFault::missing);
  EXPECT_EQ(admin().link_claim(1, "claim").end, LinkEnd::failed);
  EXPECT_FALSE(admin().read_export(DefinitionKind::persistent_xml).intact);
  EXPECT_EQ(admin().read_hint().status.fault, FileFault::stale);
  EXPECT_FALSE(admin().remove_hint());
}

TEST_F(AdminOfResource, IsReadButNotWrittenWhenReadOnly) {
  (void)admin().link_claim(1, "claim");
  (void)admin().write_export(DefinitionKind::persistent_xml, "<domain/>", "m");
  ASSERT_TRUE(remount_read_only());
  EXPECT_EQ(admin().read_newest_claim().epoch, 1u);
  EXPECT_EQ(admin().link_claim(2, "claim").status.fault, FileFault::read_only);
  EXPECT_EQ(admin().write_export(DefinitionKind::persistent_xml, "<other/>", "m").status.fault,
            FileFault::read_only);
  EXPECT_TRUE(admin().write_export(DefinitionKind::persistent_xml, "<domain/>", "m").intact);
  EXPECT_EQ(admin().write_hint("x").fault, FileFault::read_only);
}

TEST_F(AdminOfResource, KeepsItsRecordsWhenFull) {
  (void)admin().link_claim(1, "claim");
  (void)admin().write_export(DefinitionKind::persistent_xml, "<domain/>", "m");
  fill_up();
  EXPECT_EQ(admin().link_claim(2, std::string(8192, 'x')).status.fault, FileFault::full);
  EXPECT_EQ(admin()
                .write_export(DefinitionKind::persistent_xml, std::string(8192, 'x'), "m")
                .status.fault,
            FileFault::full);
  EXPECT_EQ(admin().read_newest_claim().text, "claim");
  EXPECT_EQ(admin().read_export(DefinitionKind::persistent_xml).text, "<domain/>");
}

TEST_F(AdminOfResource, RefusesResourceNamesThatLeaveTheFolder) {
  for (const char* name : {"", ".", "..", "../x", "a/b", ".hidden"}) {
    EXPECT_EQ(AdminFolder(path_, name).create().fault, FileFault::wrong_kind) << name;
    EXPECT_FALSE(AdminFolder(path_, name).read_newest_claim().status) << name;
  }
}

std::vector<std::string> list_quarantine(const Folder& folder) {
  std::vector<std::string> names = folder.list().names;
  std::erase_if(names, [](const std::string& name) {
    return !name.starts_with("quarantine.") || !name.ends_with(".xml");
  });
  return names;
}

TEST_F(AdminOfResource, QuarantinesTheSameDefinitionOnce) {
  EXPECT_TRUE(admin().write_quarantine("node2", "<domain/>", "m"));
  EXPECT_TRUE(admin().write_quarantine("node2", "<domain/>", "m"));
  EXPECT_TRUE(admin().write_quarantine("node2", "<other/>", "m"));
  EXPECT_TRUE(admin().write_quarantine("node3", "<other/>", "m"));
  EXPECT_FALSE(admin().write_quarantine("../node3", "<other/>", "m"));
  EXPECT_FALSE(admin().write_quarantine("node3", "", "m"));
  EXPECT_THAT(list_quarantine(open_folder(path_ + "/web").folder), SizeIs(3));
}

TEST_F(AdminOfResource, WritesADamagedQuarantineAgain) {
  (void)admin().write_quarantine("node2", "<domain/>", "m");
  const std::string name = list_quarantine(open_folder(path_ + "/web").folder).at(0);
  put("web/" + name, "<dom");
  EXPECT_TRUE(admin().write_quarantine("node2", "<domain/>", "m"));
  EXPECT_EQ(get("web/" + name), "<domain/>");
}

constexpr NodeId n1{0};
constexpr NodeId n2{1};
const std::string uuid = "4dea22b3-1d52-d8f3-2516-782e98ab3fa0";
const std::string other_uuid = "4dea22b3-1d52-d8f3-2516-782e98ab3fa1";

class Claims : public RealFolder {
 protected:
  Claims() { EXPECT_TRUE(AdminFolder(path_, "web").create()); }
  ClaimStore store(const ClaimIdentity& identity = {"web", uuid, "n1"},
                   std::vector<std::string> nodes = {"n1", "n2"}) const {
    return {AdminFolder(path_, "web"), *records::NodeNames::of(std::move(nodes)), identity};
  }
  LinkOutcome link(const Claim& next) const { return store().link(next, "then").linked.outcome; }
  // Why the newest claim cannot be read; "readable" when it can.
  static std::string complaint(const ClaimStore& claims) {
    const auto [read, note] = claims.read();
    return read.outcome == StoreOutcome::ok ? "readable" : note;
  }
};

TEST_F(Claims, AreNoneAtFirst) {
  const auto [read, note] = store().read();
  EXPECT_EQ(read, (ClaimRead{StoreOutcome::ok, Claim{}}));
}

TEST_F(Claims, AreReadAsTheyWereLinked) {
  const Claim first = held({}, n1);
  const Claim second = moving(first, n1, n2);
  const Claim third = held_after_migration(second, n2, n1, true);
  for (const Claim& next : {first, second, third}) {
    EXPECT_EQ(link(next), LinkOutcome::won);
    EXPECT_EQ(store().read().read, (ClaimRead{StoreOutcome::ok, next}));
  }
}

TEST_F(Claims, AreLostToAnotherActorOfTheSameEpoch) {
  EXPECT_EQ(link(held({}, n2)), LinkOutcome::won);
  EXPECT_EQ(link(held({}, n2)), LinkOutcome::lost);  // the same claim, but another nonce
}

TEST_F(Claims, AreWonThoughTheAnswerOfTheServerIsLost) {
  const InjectedFault fault(SystemCall::link, {.error = EEXIST, .done_all_the_same = true});
  EXPECT_EQ(link(held({}, n1)), LinkOutcome::won);
}

TEST_F(Claims, AreUnknownWhenNobodyAnswers) {
  const InjectedFault fault(SystemCall::link, {.error = ETIMEDOUT});
  EXPECT_EQ(link(held({}, n1)), LinkOutcome::unknown);
}

TEST_F(Claims, AreNotLinkedOutOfOrderOrForUnknownNodes) {
  EXPECT_EQ(link({5, ClaimState::held, n1, NodeId::none, false}), LinkOutcome::failed);
  EXPECT_EQ(link(held({}, NodeId{7})), LinkOutcome::failed);
  EXPECT_EQ(store().read().read.newest, Claim{});
}

TEST_F(Claims, AreUnreadableWhenTheNewestIsTornAndNotTakenFromTheOneBefore) {
  const Claim first = held({}, n1);
  (void)link(first);
  (void)link(released(first, n1));
  const std::string newest = "web/" + records::claim_name(2);
  const std::string whole = get(newest);
  for (const std::size_t length : {std::size_t{0}, whole.size() / 2, whole.size() - 1}) {
    put(newest, whole.substr(0, length));
    EXPECT_THAT(complaint(store()), HasSubstr(newest)) << length;
  }
}

TEST_F(Claims, AreUnreadableWhenCopiedToAnotherEpoch) {
  (void)link(held({}, n1));
  put("web/" + records::claim_name(2), get("web/" + records::claim_name(1)));
  EXPECT_THAT(complaint(store()), HasSubstr("claim.0000000002"));
}

TEST_F(Claims, AreUnreadableWhenOfAnotherResourceOrDomainOrNode) {
  (void)link(held({}, n2));
  EXPECT_THAT(complaint(store({"db", uuid, "n1"})), HasSubstr("for resource 'web', not 'db'"));
  EXPECT_THAT(complaint(store({"web", other_uuid, "n1"})), HasSubstr("for domain " + uuid));
  EXPECT_THAT(complaint(store({"web", uuid, "n1"}, {"n1", "n3"})), HasSubstr("n2"));
  EXPECT_EQ(complaint(store({"web", "", "n1"})), "readable");
}

TEST_F(Claims, AreUnreadableWhenTheFolderIsGone) {
  std::filesystem::remove_all(path_ + "/web");
  EXPECT_THAT(complaint(store()), HasSubstr("cannot open directory"));
  EXPECT_EQ(link(held({}, n1)), LinkOutcome::failed);
}

using testing::ElementsAre;

FindingSet of(Finding f) { return FindingSet{}.with(f); }

class AdminOnDisk : public MountedFolder {
 protected:
  // A tmpfs is local; that finding is expected everywhere here.
  FindingSet found(const std::string& resource = "") const {
    const FindingSet all = inspect_admin(path_, resource).findings;
    EXPECT_TRUE(all.contains(Finding::admin_local));
    return FindingSet(all.bits() & ~of(Finding::admin_local).bits());
  }
};

TEST_F(AdminOnDisk, InGoodOrderHasNoFindingAndStaysAsItWas) {
  EXPECT_TRUE(found().empty());
  EXPECT_EQ(entries(), 0u);
}

TEST_F(AdminOnDisk, MissingIsFound) {
  const AdminInspection i = inspect_admin(path_ + "/none", "web");
  EXPECT_EQ(i.findings, of(Finding::admin_missing));
  EXPECT_THAT(i.notes, ElementsAre(HasSubstr("cannot find ADMIN " + path_ + "/none: No such")));
}

TEST_F(AdminOnDisk, WithoutTheDirectoryThatEveryStartNeedsIsFound) {
  EXPECT_EQ(found("web"), of(Finding::admin_missing));
}

TEST_F(AdminOnDisk, AFileIsFound) {
  put("f", "");
  EXPECT_EQ(inspect_admin(path_ + "/f", "web").findings, of(Finding::admin_not_a_folder));
}

TEST_F(AdminOnDisk, ReadOnlyIsFound) {
  ASSERT_TRUE(remount_read_only());
  EXPECT_EQ(found(), of(Finding::admin_not_writable));
}

TEST_F(AdminOnDisk, FullIsFound) {
  fill_up();
  EXPECT_EQ(found(), of(Finding::admin_not_writable));
}

TEST_F(AdminOnDisk, OpenToTheWorldIsFound) {
  ::chmod(path_.c_str(), 0777);
  EXPECT_EQ(found(), of(Finding::admin_world_accessible));
  ::chmod(path_.c_str(), 0755);
  std::filesystem::create_directory(path_ + "/web");
  ::chmod((path_ + "/web").c_str(), 0701);
  EXPECT_EQ(found("web"), of(Finding::admin_world_accessible));
  ::chmod((path_ + "/web").c_str(), 0750);
  EXPECT_TRUE(found("web").empty());
}

TEST_F(AdminOnDisk, MayBeASymbolicLink) {
  std::filesystem::create_directory(path_ + "/real");
  std::filesystem::create_directory_symlink(path_ + "/real", path_ + "/link");
  EXPECT_EQ(inspect_admin(path_ + "/link", "").findings, of(Finding::admin_local));
}

}  // namespace

}  // namespace xvm::agent
