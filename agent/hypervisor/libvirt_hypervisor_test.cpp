// What production does beyond the contract, shown on libvirt's test driver.
#include "agent/hypervisor/libvirt_hypervisor.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/testing/contract.hpp"

#include <gmock/gmock.h>

#include <csignal>

namespace xvm::agent {
namespace {

using ::testing::HasSubstr;

struct OnTheTestDriver : ::testing::Test {
  TestDriverNode node;
  LibvirtHypervisor& hypervisor = node.hypervisor;
  const DomainKey& key = node.key;

  void start() {
    ASSERT_EQ(node.define(), CallOutcome::ok);
    ASSERT_EQ(node.act(Verb::create), CallOutcome::ok);
  }
  TargetNeeds needs() { return hypervisor.describe_needs(key).needs; }
  TargetNeeds needs_of_xen() {
    TargetNeeds found = needs();
    found.definition.type = "xen";
    return found;
  }
};

TEST(NobodyAnswers, ObservationIsUnknownWithTheCauseInOneLine) {
  LibvirtHypervisor silent(LibvirtAddress{"qemu+tcp://127.0.0.1:1/system"});
  const Looked looked = silent.observe(DomainKey{});
  EXPECT_EQ(looked.seen, Observation{});
  EXPECT_THAT(looked.detail, HasSubstr("libvirt 38/7: unable to connect"));
}

TEST(NobodyAnswers, ChangeIsRefusedBecauseNothingWasBegun) {
  LibvirtHypervisor silent(LibvirtAddress{"qemu+tcp://127.0.0.1:1/system"});
  const Called called = silent.act(Verb::destroy, DomainKey{});
  EXPECT_EQ(called.outcome, CallOutcome::refused);
  EXPECT_THAT(called.detail, HasSubstr("not attempted"));
}

TEST(NobodyAnswers, QuestionsAreUnknown) {
  LibvirtHypervisor silent(LibvirtAddress{"qemu+tcp://127.0.0.1:1/system"});
  EXPECT_EQ(silent.job_idle({}).outcome, CallOutcome::unknown);
  EXPECT_EQ(silent.resolve("web").outcome, CallOutcome::unknown);
  EXPECT_EQ(silent.dump_definition({}).outcome, CallOutcome::unknown);
  EXPECT_EQ(silent.inspect_policy({}).outcome, CallOutcome::unknown);
  EXPECT_EQ(silent.describe_needs({}).outcome, CallOutcome::unknown);
  EXPECT_TRUE(silent.check_target({}).report.has(TargetFault::no_answer));
}

// Port 1 refuses: no daemon runs, and it could boot no guest. Another trouble says nothing of that.
TEST(NobodyAnswers, GuestCouldBootThereUnlessNothingListens) {
  LibvirtHypervisor down(LibvirtAddress{"qemu+tcp://127.0.0.1:1/system"});
  EXPECT_FALSE(down.could_boot({}, "").could_boot);
  LibvirtHypervisor strange(LibvirtAddress{""});
  EXPECT_TRUE(strange.could_boot({}, "").could_boot);
  EXPECT_FALSE(strange.could_boot({}, "/global/xvm/web").could_boot);
}

TEST(NobodyAnswers, NoUriIsNoHypervisorRatherThanLibvirtsChoice) {
  LibvirtHypervisor nameless(LibvirtAddress{""});
  EXPECT_EQ(nameless.observe({}).seen, Observation{});
  EXPECT_THAT(nameless.observe({}).detail, HasSubstr("no hypervisor URI"));
}

// Seen on a real Domain-0 whose libvirtd was restarted between two calls.
TEST(NobodyAnswers, DaemonThatHasEndedDoesNotEndTheAgentByASignal) {
  ::signal(SIGPIPE, SIG_DFL);
  LibvirtHypervisor(LibvirtAddress{"test:///default"}).resolve("web");
  EXPECT_EQ(::raise(SIGPIPE), 0);
}

TEST_F(OnTheTestDriver, KeyThatIsNoUuidIsUnknownAndNotAbsent) {
  EXPECT_EQ(hypervisor.observe({"web", "web"}).seen, Observation{});
}

TEST_F(OnTheTestDriver, WithdrawnCallsBeginNothing) {
  node.define();
  hypervisor.withdraw();
  EXPECT_EQ(node.act(Verb::create), CallOutcome::refused);
  EXPECT_THAT(node.detail, HasSubstr("had already timed out"));
  EXPECT_EQ(node.define(), CallOutcome::refused);
  EXPECT_EQ(node.observe(), (Observation{.activity = Activity::inactive, .defined = true}));
}

TEST_F(OnTheTestDriver, DefinitionOfAnotherDomainIsRefused) {
  const Called called =
      hypervisor.define({"99999999-2222-4333-8444-555555555555", "web"}, node.xml);
  EXPECT_EQ(called.outcome, CallOutcome::refused);
  EXPECT_THAT(called.detail, HasSubstr("definition is for domain web"));
  EXPECT_EQ(hypervisor.resolve("web").outcome, CallOutcome::refused);
}

TEST_F(OnTheTestDriver, TextThatIsNoDefinitionIsRefused) {
  EXPECT_EQ(hypervisor.define(key, "<domain>").outcome, CallOutcome::refused);
}

TEST_F(OnTheTestDriver, DefinitionIsReadBackWithItsUuid) {
  node.define();
  const Dumped dumped = hypervisor.dump_definition(key);
  EXPECT_EQ(dumped.outcome, CallOutcome::ok);
  EXPECT_EQ(read_definition(dumped.definition)->uuid, key.uuid);
  EXPECT_EQ(dumped.live, "");
}

TEST_F(OnTheTestDriver, RunningDomainHasALiveDefinitionToo) {
  start();
  EXPECT_THAT(hypervisor.dump_definition(key).live, HasSubstr("<domain type='test' id="));
}

TEST_F(OnTheTestDriver, AbsentDomainHasNoDefinition) {
  EXPECT_EQ(hypervisor.dump_definition(key).outcome, CallOutcome::refused);
}

TEST_F(OnTheTestDriver, NameLeadsToTheUuid) {
  node.define();
  EXPECT_EQ(hypervisor.resolve("web").key.uuid, key.uuid);
}

TEST_F(OnTheTestDriver, ManagedSaveIsNeitherResumedUnaskedNorDeleted) {
  start();
  ASSERT_EQ(virDomainManagedSave(node.domain().get(), 0), 0);
  EXPECT_EQ(hypervisor.act(Verb::create, key).outcome, CallOutcome::refused);
  EXPECT_EQ(hypervisor.act(Verb::undefine, key).outcome, CallOutcome::refused);
  EXPECT_TRUE(hypervisor.inspect_policy(key).managed_save);
  EXPECT_EQ(hypervisor.create(key, ManagedSave::resume).outcome, CallOutcome::ok);
}

TEST_F(OnTheTestDriver, SnapshotOfADomainThatIsOffIsNotDeletedWithItsDefinition) {
  node.define();
  using Snapshot = std::unique_ptr<virDomainSnapshot, FreeWith<virDomainSnapshotFree>>;
  const Snapshot taken(virDomainSnapshotCreateXML(node.domain().get(), "<domainsnapshot/>", 0));
  ASSERT_NE(taken, nullptr) << take_error().text();
  EXPECT_EQ(node.act(Verb::undefine), CallOutcome::refused) << node.detail;
  EXPECT_EQ(virDomainSnapshotNum(node.domain().get(), 0), 1);
}

TEST_F(OnTheTestDriver, AutostartIsSeen) {
  node.define();
  EXPECT_FALSE(hypervisor.inspect_policy(key).autostart);
  ASSERT_EQ(virDomainSetAutostart(node.domain().get(), 1), 0);
  EXPECT_TRUE(hypervisor.inspect_policy(key).autostart);
}

TEST_F(OnTheTestDriver, FreeTargetHasNoFault) {
  node.define();
  const TargetAnswer answer = hypervisor.check_target(needs());
  EXPECT_EQ(answer.report, TargetReport{}) << answer.detail;
}

TEST_F(OnTheTestDriver, DomainThatIsActiveThereIsAFault) {
  start();
  const TargetAnswer answer = hypervisor.check_target(needs());
  EXPECT_EQ(answer.report, TargetReport{}.with(TargetFault::domain_active));
  EXPECT_EQ(answer.detail, "it is running there");
}

TEST_F(OnTheTestDriver, NameOfAnotherDomainThereIsAFault) {
  node.define();
  TargetNeeds other = needs();
  other.key.uuid = "99999999-2222-4333-8444-555555555555";
  EXPECT_EQ(hypervisor.check_target(other).report, TargetReport{}.with(TargetFault::name_taken));
}

TEST_F(OnTheTestDriver, CouldBootAGuestWhereItHasWhatTheDefinitionNames) {
  node.define();
  TargetNeeds more = needs();
  EXPECT_TRUE(hypervisor.could_boot(more, "").could_boot);
  EXPECT_TRUE(hypervisor.could_boot(more, "/tmp").could_boot);
  EXPECT_FALSE(hypervisor.could_boot(more, "/nonexistent/web").could_boot);
  more.definition.bridges = {"no-bridge"};
  EXPECT_EQ(hypervisor.could_boot(more, "").detail, "no bridge no-bridge");
}

// libvirt checks it all again, and its refusal leaves the guest running.
TEST_F(OnTheTestDriver, WhatANodeLacksIsLibvirtsToSay) {
  node.define();
  TargetNeeds more = needs();
  more.libvirt_version += 1;
  more.hypervisor_version += 1;
  more.definition.memory_kib = std::uint64_t{1} << 40;
  more.definition.paths = {"/nonexistent/disk.img"};
  more.definition.bridges = {"no-bridge"};
  more.definition.nvram = more.definition.tpm = true;
  const TargetAnswer answer = hypervisor.check_target(more);
  EXPECT_EQ(answer.report, TargetReport{}) << answer.detail;
}

TEST_F(OnTheTestDriver, OlderTargetIsAFaultUnderXen) {
  node.define();
  TargetNeeds newer = needs_of_xen();
  newer.hypervisor_version += 1;
  EXPECT_EQ(hypervisor.check_target(newer).report, TargetReport{}.with(TargetFault::version_older));
  newer = needs_of_xen();
  newer.libvirt_version += 1;
  EXPECT_EQ(hypervisor.check_target(newer).report, TargetReport{}.with(TargetFault::version_older));
}

TEST_F(OnTheTestDriver, MissingStorageAndBridgesAreFaultsUnderXenAndAreNamed) {
  node.define();
  TargetNeeds more = needs_of_xen();
  more.definition.paths = {"/nonexistent/disk.img"};
  more.definition.volumes = {{"no-pool", "v"}};
  more.definition.networks = {"no-network"};
  more.definition.bridges = {"no-bridge"};
  const TargetAnswer answer = hypervisor.check_target(more);
  EXPECT_EQ(answer.report,
            TargetReport{}.with(TargetFault::storage_missing).with(TargetFault::bridge_missing));
  for (const char* what : {"/nonexistent/disk.img", "no-pool", "no-network", "no-bridge"}) {
    EXPECT_THAT(answer.detail, HasSubstr(what));
  }
}

TEST_F(OnTheTestDriver, StorageAndBridgesThatAreThereAreNoFault) {
  node.define();
  TargetNeeds more = needs_of_xen();
  more.definition.paths = {"/etc/passwd"};
  more.definition.bridges = {"lo"};
  EXPECT_EQ(hypervisor.check_target(more).report, TargetReport{});
}

TEST(NodeLacks, AreNamed) {
  const GuestTexts guest{.definition = R"(<domain type='test'>
    <name>web</name><devices>
      <disk type='file'><source file='/nonexistent/disk.img'/></disk>
      <disk type='file'><source file='/nonexistent/tools.iso' startupPolicy='optional'/></disk>
      <interface type='network'><source network='no-network'/></interface>
    </devices></domain>)"};
  EXPECT_THAT(lacks_here("test:///default", guest, true),
              testing::Optional(testing::ElementsAre("no active network no-network")));
  const auto lacks = lacks_here("test:///default", guest);
  ASSERT_TRUE(lacks);
  EXPECT_THAT(*lacks,
              testing::ElementsAre("no /nonexistent/disk.img", "no active network no-network"));
}

TEST(NodeLacks, AreUnknownWhereLibvirtIsSilent) {
  EXPECT_FALSE(
      lacks_here("test:///no/such/file.xml", {.definition = "<domain><name>a</name></domain>"}));
}

TEST_F(OnTheTestDriver, StateThatCannotFollowIsAFaultUnderXen) {
  node.define();
  TargetNeeds rooted = needs_of_xen();
  rooted.definition.tpm = true;
  EXPECT_EQ(hypervisor.check_target(rooted).report, TargetReport{}.with(TargetFault::local_state));
}

TEST_F(OnTheTestDriver, MigrationThatTheDriverDoesNotOfferIsRefused) {
  start();
  const Called called = hypervisor.migrate(key, {.target_uri = "test:///default"});
  EXPECT_EQ(called.outcome, CallOutcome::refused);
  EXPECT_THAT(called.detail, HasSubstr("not supported"));
  EXPECT_EQ(node.observe().activity, Activity::running);
}

TEST(Connections, CallsOneAfterTheOtherShareOneAndCallsAtTheSameTimeDoNot) {
  LibvirtConnection way(LibvirtAddress{"test:///default"});
  LibvirtConnection::Opened first = way.open();
  const virConnectPtr used = first.lease.get();
  EXPECT_NE(way.open().lease.get(), used);
  first.lease = {};
  EXPECT_EQ(way.open().lease.get(), used);
  EXPECT_FALSE(way.open().fresh);
}

TEST(Connections, BrokenOneIsNotUsedAgain) {
  LibvirtConnection way(LibvirtAddress{"test:///default"});
  way.open().lease.forget();
  EXPECT_TRUE(way.open().fresh);
}

}  // namespace

}  // namespace xvm::agent
