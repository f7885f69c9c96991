// What only a real Domain-0 can show: the states of a guest as xl, as libvirt and as the agent sees
// them; moves between two nodes; guests that libvirt does not know; libvirtd silent or restarted.
// 'ci/xen-lab test' runs it on n1, beside n2, for PV and for PVH guests.
#include "agent/hypervisor/xen/testing/real_domain0.hpp"

namespace xvm::agent {
namespace {

using ::testing::AnyOf;
using ::testing::HasSubstr;

constexpr auto ok = CallOutcome::ok;
constexpr auto refused = CallOutcome::refused;

void restart_libvirtd() { Domain0::type("systemctl restart libvirtd"); }

// No flag while it waits for the processor, which is ours as long as we look.
TEST_F(OnDomain0, FreshGuestWaitsForAProcessorOrHasIt) {
  start();
  EXPECT_THAT(xl(), AnyOf("------", "r-----"));
  EXPECT_EQ(virsh(), "running (booted)");
  EXPECT_EQ(seen(), running);
}

TEST_F(OnDomain0, IdleGuestIsBlocked) {
  start();
  EXPECT_TRUE(soon_true([this] { return xl() == "-b----"; }));
  EXPECT_EQ(virsh(), "running (booted)");
  EXPECT_EQ(seen(), running);
}

TEST_F(OnDomain0, SuspendedGuestIsPaused) {
  start();
  node->suspend();
  EXPECT_THAT(xl(), AnyOf("--p---", "-bp---"));
  EXPECT_EQ(virsh(), "paused (user)");
  EXPECT_EQ(seen(), paused);
}

TEST_F(OnDomain0, GuestThatWasEndedIsGoneFromXenAndLibvirtKnowsWhy) {
  start();
  EXPECT_EQ(node->act(Verb::destroy), ok) << node->detail;
  EXPECT_EQ(xl(), "gone");
  EXPECT_EQ(virsh(), "shut off (destroyed)");
  EXPECT_EQ(node->act(Verb::create), ok) << node->detail;
  EXPECT_TRUE(soon_true([this] {
    if (xl() == "gone") return true;
    node->send_shutdown();
    return false;
  }));
  EXPECT_TRUE(soon_true([this] { return virsh() == "shut off (shutdown)"; })) << virsh();
  EXPECT_EQ(seen(), off(OffReason::shutdown));
}

TEST_F(OnDomain0, SavedGuestIsGoneFromXen) {
  boot();
  node->save();
  EXPECT_EQ(xl(), "gone");
  EXPECT_EQ(virsh(), "shut off (saved)");
  EXPECT_EQ(seen(), off(OffReason::saved));
}

TEST_F(OnDomain0, GuestThatCrashedIsGoneWhenItIsNotPreserved) {
  const std::string preserve = "<on_crash>preserve";
  node->xml.replace(node->xml.find(preserve), preserve.size(), "<on_crash>destroy");
  start();
  Domain0::panic(node->key.name, [this] { return xl() == "gone"; });
  EXPECT_TRUE(soon_true([this] { return virsh() == "shut off (crashed)"; })) << virsh();
  EXPECT_EQ(seen(), off(OffReason::crashed));
}

// libvirt says "shut off" of a domain that has a number; after a restart it says "running" until
// Xen has told it of the crash once more.
TEST_F(OnDomain0, GuestThatIsPreservedIsCrashedAlsoForARestartedLibvirtd) {
  start();
  node->crash();
  EXPECT_EQ(xl(), "---sc-");
  EXPECT_EQ(virsh(), "shut off (crashed)");
  EXPECT_EQ(seen(), crashed);
  restart_libvirtd();
  EXPECT_EQ(xl(), "---sc-");
  EXPECT_THAT(virsh(), AnyOf("running (unknown)", "shut off (crashed)"));
  EXPECT_EQ(seen(), crashed);
  EXPECT_EQ(node->act(Verb::destroy), ok) << node->detail;
  EXPECT_EQ(seen().activity, Activity::inactive);
}

TEST_F(OnDomain0, RestartOfLibvirtdChangesNothingForAGuestThatRuns) {
  boot();
  restart_libvirtd();
  EXPECT_EQ(xl(), "-b----");
  EXPECT_EQ(virsh(), "running (unknown)");
  EXPECT_EQ(seen(), running);
}

struct BehindLibvirt : OnDomain0 {
  void SetUp() override {
    OnDomain0::SetUp();
    if (!node) return;
    Domain0::type("xl create " + Domain0::setting("XVM_DOMAIN0_GUEST") + "/guest.cfg");
  }
};

TEST_F(BehindLibvirt, GuestIsSeenAndNeverStartedASecondTime) {
  EXPECT_THAT(virsh(), HasSubstr("failed to get domain"));
  EXPECT_EQ(classify(seen()), Seen::executing);
  EXPECT_FALSE(seen().defined);
  EXPECT_EQ(node->define(), ok) << node->detail;
  EXPECT_EQ(node->act(Verb::create), refused) << node->detail;
  EXPECT_EQ(classify(seen()), Seen::executing);
  EXPECT_TRUE(seen().defined);
  EXPECT_EQ(Domain0::type("xl list | wc -l"), "3\n");  // head, Domain-0 and one guest
}

TEST_F(BehindLibvirt, GuestIsShutDownAndDestroyedByXl) {
  EXPECT_TRUE(soon_true([this] {
    if (xl() == "gone") return true;
    node->send_shutdown();
    return false;
  })) << node->detail;
  EXPECT_EQ(seen(), absent);
  Domain0::type("xl create " + Domain0::setting("XVM_DOMAIN0_GUEST") + "/guest.cfg");
  EXPECT_EQ(node->act(Verb::destroy), ok) << node->detail;
  EXPECT_EQ(xl(), "gone");
  EXPECT_EQ(seen(), absent);
}

struct SilentLibvirtd : OnDomain0 {
  void SetUp() override {
    OnDomain0::SetUp();
    if (!node) return;
    start();
    Domain0::type("kill -STOP $(cat /run/libvirtd.pid)");
  }
  void TearDown() override { Domain0::type("kill -CONT $(cat /run/libvirtd.pid)"); }
};

TEST_F(SilentLibvirtd, XenTellsAndEndsTheGuest) {
  const auto direct = node->in_front->without_daemon();
  EXPECT_EQ(classify(direct->observe(node->key).seen), Seen::executing);
  EXPECT_EQ(direct->act(Verb::destroy, node->key).outcome, ok);
  EXPECT_EQ(direct->observe(node->key).seen.activity, Activity::inactive);
  EXPECT_EQ(xl(), "gone");
  TearDown();
  EXPECT_TRUE(soon_true([this] { return virsh().starts_with("shut off"); })) << virsh();
  EXPECT_EQ(seen().activity, Activity::inactive);
}

TEST_F(OnDomain0, TextThatAPeerSendsIsFoundByTheNodeItself) {
  const std::vector<std::pair<std::string, std::string>> ways{
      {"xen+tcp://localhost/system", "xen:///system"}, {Domain0::xl_peer("localhost"), "xl:///"}};
  Domain0::type("ssh localhost true");  // the first login is slow under emulation
  for (const auto& [from_outside, own] : ways) {
    const std::string sent = own + '\0' + "\xff\n" + std::to_string(::getpid());
    const auto peer = make_hypervisor(from_outside, true);
    const Called called = peer->keep_text(node->key.uuid, "test", sent);
    EXPECT_EQ(called.outcome, ok) << called.detail;
    EXPECT_EQ(peer->kept_text(node->key.uuid).text, sent);
    EXPECT_EQ(make_hypervisor(own, false)->kept_text(node->key.uuid).text, sent);
  }
}

}  // namespace
}  // namespace xvm::agent
