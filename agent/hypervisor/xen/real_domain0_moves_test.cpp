// Moves between two real Domain-0, by libvirt and by xl: the commit is the agent's, so a good copy
// waits paused; and what is left on both sides when a move goes wrong.
#include <future>

#include "agent/hypervisor/xen/testing/real_domain0.hpp"

namespace xvm::agent {
namespace {

using ::testing::AnyOf;
using namespace std::chrono_literals;

constexpr auto ok = CallOutcome::ok;

struct BetweenDomain0s : OnDomain0 {
  void SetUp() override {
    OnDomain0::SetUp();
    if (!node) return;
    Domain0::clear(Domain0::peer());
    there = std::make_unique<NodeBehindLibvirt>(Domain0::libvirt_peer(), node->xml);
  }
  Called move(bool live = true) {
    return node->in_front->migrate(node->key,
                                   {.target_uri = Domain0::libvirt_peer(), .live = live});
  }

  std::unique_ptr<NodeBehindLibvirt> there;
};

// A PV guest cannot be copied while it runs: it is moved nevertheless.
TEST_F(BetweenDomain0s, MoveByLibvirtLeavesAPausedCopyThatWaitsForTheCommit) {
  boot();
  const Called called = move();
  EXPECT_EQ(called.outcome, ok) << called.detail;
  EXPECT_EQ(xl(), "gone");
  EXPECT_EQ(seen(), absent);
  EXPECT_THAT(xl(Domain0::peer()), AnyOf("--p---", "-bp---"));
  EXPECT_EQ(virsh(Domain0::peer()), "paused (user)");
  EXPECT_EQ(there->observe(), paused);
  EXPECT_EQ(there->act(Verb::resume), ok) << there->detail;
  EXPECT_EQ(there->observe(), running);
}

TEST_F(BetweenDomain0s, MoveThatIsNotLiveLeavesTheSame) {
  boot();
  const Called called = move(false);
  EXPECT_EQ(called.outcome, ok) << called.detail;
  EXPECT_EQ(seen(), absent);
  EXPECT_EQ(there->observe(), paused);
}

struct ByXl : OnDomain0 {
  void SetUp() override {
    OnDomain0::SetUp();
    if (!node) return;
    Domain0::clear(Domain0::peer());
    here = std::make_unique<Domain0XlNode>();
    there =
        std::make_unique<RemoteToolstack>(*read_toolstack_uri(Domain0::xl_peer(Domain0::peer())));
    ASSERT_EQ(here->define(), ok) << here->detail;
    ASSERT_EQ(here->act(Verb::create), ok) << here->detail;
    EXPECT_TRUE(soon_true([this] { return xl() == "-b----"; }));
  }
  void move(bool live) {
    const Called called = here->asked->migrate(
        here->key, {.target_uri = Domain0::xl_peer(Domain0::peer()), .live = live});
    EXPECT_EQ(called.outcome, ok) << called.detail;
    EXPECT_EQ(xl(), "gone");
    EXPECT_EQ(here->observe(), absent);
    EXPECT_THAT(xl(Domain0::peer()), AnyOf("--p---", "-bp---"));
    EXPECT_EQ(there->observe(here->key).seen, paused);
  }

  std::unique_ptr<Domain0XlNode> here;
  std::unique_ptr<RemoteToolstack> there;
};

TEST_F(ByXl, MoveLeavesAPausedCopyThatWaitsForTheCommit) {
  move(true);
  const Called resumed = there->act(Verb::resume, here->key);
  EXPECT_EQ(resumed.outcome, ok) << resumed.detail;
  EXPECT_EQ(classify(there->observe(here->key).seen), Seen::executing);
}

TEST_F(ByXl, MoveThatIsNotLiveLeavesTheSame) { move(false); }

// (executing, off)
TEST_F(BetweenDomain0s, TargetWithoutMemoryLeavesTheGuestHere) {
  boot();
  Domain0::type("ssh " + Domain0::peer() + " xen-lab-fill 60");
  EXPECT_TRUE(there->hypervisor.check_target(node->hypervisor.describe_needs(node->key).needs)
                  .report.has(TargetFault::memory_short));
  EXPECT_NE(move().outcome, ok);
  EXPECT_EQ(classify(seen()), Seen::executing);
  EXPECT_EQ(xl(Domain0::peer()), "gone");
  EXPECT_EQ(node->act(Verb::destroy), ok) << node->detail;
}

// libvirt 9.0 keeps a job for ever when the target refuses before any data: the reason why the
// target is checked, and why there is a second way to destroy.
TEST_F(BetweenDomain0s, GuestThatLibvirtKeepsAJobForCanStillBeDestroyed) {
  boot();
  there->take_the_name();
  EXPECT_TRUE(there->hypervisor.check_target(node->hypervisor.describe_needs(node->key).needs)
                  .report.has(TargetFault::name_taken));
  EXPECT_NE(move().outcome, ok);
  EXPECT_EQ(classify(seen()), Seen::executing);
  EXPECT_EQ(node->act(Verb::destroy), ok) << node->detail;
  EXPECT_EQ(xl(), "gone");
  EXPECT_EQ(seen().activity, Activity::inactive);
}

// (executing, incomplete) while it lasts, and (executing or paused, off) afterwards. Who is quick
// has moved before the daemon dies.
TEST_F(BetweenDomain0s, DeathOfTheTargetsDaemonDuringTheCopyLeavesOneGuest) {
  boot();
  auto moving = std::async(std::launch::async, [this] { return move(); });
  EXPECT_TRUE(soon_true([this] { return xl(Domain0::peer()) != "gone"; }));
  Domain0::type("ssh " + Domain0::peer() + " 'kill -9 $(cat /run/libvirtd.pid)'");
  const bool has_moved = moving.get().outcome == ok;
  EXPECT_EQ(is_active(classify(seen())), !has_moved) << xl() << virsh();
  const std::string copy = xl(Domain0::peer());
  EXPECT_THAT(copy, AnyOf("--p---", "-bp---", has_moved ? "--p---" : "gone"));
}

}  // namespace
}  // namespace xvm::agent
