// What libvirt says and what Xen says, put together: libvirt by a mock, Xen by the fake xl.
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/testing/mock_hypervisor.hpp"
#include "agent/hypervisor/xen/testing/fake_xen.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "model/vocabulary/testing/observation.hpp"

namespace xvm::agent {
namespace {

using samples::absent;
using samples::running;
using testing::_;
using testing::NiceMock;
using testing::Return;

constexpr auto ok = CallOutcome::ok;
constexpr auto refused = CallOutcome::refused;

constexpr Observation off{
    .activity = Activity::inactive, .off = OffReason::destroyed, .defined = true};

struct OnDomain0 : testing::Test {
  OnDomain0() {
    ON_CALL(*libvirt, job_idle).WillByDefault(Return(Called{ok, {}}));
    let_libvirt_notice_in(std::chrono::milliseconds(50));
  }
  void let_libvirt_notice_in(std::chrono::milliseconds notice) {
    const ToolstackPaths paths = read_toolstack_uri(xen.own_uri("n1"))->paths;
    node = std::make_unique<Domain0Hypervisor>(libvirt, paths, notice);
  }
  void libvirt_sees(const Observation& seen) {
    ON_CALL(*libvirt, observe).WillByDefault(Return(Looked{seen, {}}));
  }
  void libvirt_refuses_everything() {
    const Called no{refused, "libvirt 42/10: no such domain"};
    ON_CALL(*libvirt, act).WillByDefault(Return(no));
    ON_CALL(*libvirt, send_shutdown).WillByDefault(Return(no));
  }
  // By whomever: the fake xl sees it.
  void xen_runs_it() {
    std::ofstream(xen.at("n1") + "/guest.cfg") << definition_of_web();
    xen.type("n1", {"create", xen.at("n1") + "/guest.cfg"});
  }
  Observation seen() { return node->observe(web).seen; }
  bool xen_has_it() { return xen.hypervisor("n1")->observe(web).seen != absent; }

  FakeXen xen;
  std::shared_ptr<NiceMock<MockHypervisor>> libvirt = std::make_shared<NiceMock<MockHypervisor>>();
  std::unique_ptr<Domain0Hypervisor> node;
};

TEST_F(OnDomain0, WhatBothSayIsTaken) {
  libvirt_sees(off);
  EXPECT_EQ(seen(), off);
  xen_runs_it();
  libvirt_sees(running);
  EXPECT_EQ(seen(), running);
}

// After its restart libvirt says "running (unknown)" of a guest that crashed and was preserved.
TEST_F(OnDomain0, CrashedGuestIsNotTakenForARunningOne) {
  xen_runs_it();
  xen.happens("n1", fakes::Ask::guest_crashes);
  libvirt_sees(running);
  EXPECT_EQ(seen(), (Observation{.activity = Activity::crashed, .defined = true}));
}

// A target that refuses a migration at once leaves "paused (migration)" at the source.
TEST_F(OnDomain0, GuestThatRunsIsNotTakenForHalfAMigration) {
  xen_runs_it();
  constexpr Observation half{
      .activity = Activity::incomplete, .pause = PauseReason::migration, .defined = true};
  libvirt_sees(half);
  EXPECT_EQ(classify(seen()), Seen::executing);
  xen.type("n1", {"pause", "web"});
  EXPECT_EQ(seen(), half);
}

TEST_F(OnDomain0, GuestBegunBehindLibvirtsBackIsSeenAndNeverBegunAgain) {
  xen_runs_it();
  libvirt_sees(off);
  EXPECT_EQ(classify(seen()), Seen::executing);
  EXPECT_TRUE(seen().defined);
  EXPECT_CALL(*libvirt, create).Times(0);
  EXPECT_EQ(node->act(Verb::create, web).outcome, refused);
}

TEST_F(OnDomain0, GuestBegunBehindLibvirtsBackIsEndedByXl) {
  xen_runs_it();
  libvirt_refuses_everything();
  EXPECT_EQ(node->send_shutdown(web, ShutdownBy::either).outcome, ok);
  EXPECT_TRUE(soon([this] {
    node->send_shutdown(web, ShutdownBy::either);  // one that still boots does not hear the first
    return !xen_has_it();
  }));
  xen_runs_it();
  EXPECT_EQ(node->act(Verb::destroy, web).outcome, ok);
  EXPECT_FALSE(xen_has_it());
}

TEST_F(OnDomain0, GuestThatCannotHearIsNotAskedToShutDown) {
  xen_runs_it();
  libvirt_sees(running);
  EXPECT_CALL(*libvirt, send_shutdown).Times(0);
  xen.type("n1", {"pause", "web"});
  EXPECT_EQ(node->send_shutdown(web, ShutdownBy::either).outcome, refused);
  xen.type("n1", {"unpause", "web"});
  xen.happens("n1", fakes::Ask::guest_crashes);
  EXPECT_EQ(node->send_shutdown(web, ShutdownBy::either).outcome, refused);
}

// It may be half of a start or of a migration, which only libvirt may set going.
TEST_F(OnDomain0, PausedGuestThatLibvirtDoesNotCallActiveIsIncomplete) {
  xen_runs_it();
  xen.type("n1", {"pause", "web"});
  libvirt_sees(absent);
  EXPECT_EQ(classify(seen()), Seen::incomplete);
}

TEST_F(OnDomain0, GuestThatXenHasNoMoreIsInactiveOnceLibvirtHadAMomentToNotice) {
  libvirt_sees(running);
  EXPECT_EQ(classify(seen()), Seen::defined);
  let_libvirt_notice_in(std::chrono::minutes(1));
  EXPECT_CALL(*libvirt, observe)
      .WillOnce(Return(Looked{running, {}}))
      .WillOnce(Return(Looked{off, {}}));
  EXPECT_EQ(seen(), off);
}

TEST_F(OnDomain0, JobThatNeverEndsDoesNotKeepAGuestFromBeingDestroyed) {
  xen_runs_it();
  ON_CALL(*libvirt, job_idle).WillByDefault(Return(Called{refused, "a job runs"}));
  EXPECT_CALL(*libvirt, act).Times(0);
  EXPECT_EQ(node->act(Verb::destroy, web).outcome, ok);
  EXPECT_FALSE(xen_has_it());
}

TEST_F(OnDomain0, SilentXlLeavesLibvirtsWordAndSilentLibvirtLeavesNone) {
  xen_runs_it();
  libvirt_sees(running);
  xen.fault("n1", "list down 1");
  EXPECT_EQ(seen(), running);
  libvirt_sees({});
  EXPECT_EQ(seen(), Observation{});
  EXPECT_EQ(classify(node->without_daemon()->observe(web).seen), Seen::executing);
}

TEST_F(OnDomain0, MigrationFactsHoldWhatXenSees) {
  libvirt_sees(off);
  ON_CALL(*libvirt, migration_facts).WillByDefault(testing::Return(MigrationFacts{off}));
  xen_runs_it();
  EXPECT_EQ(classify(node->migration_facts(web).seen), Seen::executing);
}

// Peers send them to libvirt, so the node itself must look there.
TEST(Domain0Texts, AreKeptByLibvirt) {
  const FakeXen xen;
  const std::shared_ptr<Hypervisor> as_libvirt = xen.hypervisor("n2");
  Domain0Hypervisor node(as_libvirt, read_toolstack_uri(xen.own_uri("n1"))->paths);
  EXPECT_EQ(node.keep_text(web.uuid, "", "text").outcome, ok);
  EXPECT_EQ(as_libvirt->kept_text(web.uuid).text, "text");
  EXPECT_EQ(node.kept_text(web.uuid).text, "text");
  EXPECT_EQ(node.forget_text(web.uuid).outcome, ok);
  EXPECT_EQ(as_libvirt->kept_text(web.uuid).outcome, CallOutcome::refused);
}

}  // namespace

}  // namespace xvm::agent
