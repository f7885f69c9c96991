// What an administrator sees and does with xvm while nodes are well, frozen, or have a guest that a
// person started.
#include "ci/tests/real_cluster/real_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::real_cluster {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

// A frozen daemon costs 2 s; the rest is for a machine that is busy.
constexpr double soon_s = 10;

TEST(AnAdministrator, SeesWhereTheGuestRunsAlsoWhileALibvirtdIsFrozen) {
  RealCluster c;
  c.online();
  const Ran well = c.xvm("A", "status");
  EXPECT_EQ(well.code, 0) << well.out;
  EXPECT_THAT(well.out, AllOf(HasSubstr("web-rs (guest web): runs on A\n"), HasSubstr("claim: A "),
                              HasSubstr("export: by A, "), HasSubstr("member, online")));

  c.node("daemon B freeze");
  const Ran peer = c.xvm("A", "status web-rs");
  EXPECT_EQ(peer.code, 3) << peer.out;
  EXPECT_THAT(peer.out, AllOf(HasSubstr("runs on A\n"), HasSubstr("B  unknown: no answer in 2 s")));
  EXPECT_LT(peer.seconds, soon_s);
  c.node("daemon B thaw");

  c.node("daemon A freeze");
  const Ran own = c.xvm("A", "status web-rs");
  EXPECT_THAT(own.out, HasSubstr("A: no answer in 2 s; but the guest's emulator is running"));
  EXPECT_LT(own.seconds, soon_s);
  c.node("daemon A thaw");
  c.expect_settled_on("A");
}

TEST(AnAdministrator, PutsAGuestUnderTheClustersCareThatWasStartedByHand) {
  RealCluster c;
  c.online();
  EXPECT_EQ(c.rgm("clrg offline web-rg && fake-rgm-ctl wait-idle").code, 0);
  EXPECT_THAT(c.xvm("A", "explain web-rs").out, HasSubstr("stop: success, stopped"));

  c.virsh("B", "define " + c.admin() + "/web-rs/definition.xml");
  c.virsh("B", "start web");
  EXPECT_TRUE(c.eventually([&] { return !c.boot_id("B").empty(); }));
  EXPECT_THAT(c.xvm("A", "adopt web-rs").out, HasSubstr("web runs on B: run xvm adopt there"));
  const std::string places = "web-rs --config " + c.folder() + "/config";
  const Ran adopted = c.xvm("B", "adopt " + places);
  EXPECT_EQ(adopted.code, 0) << adopted.out;
  EXPECT_THAT(adopted.out, HasSubstr("run: clrg switch -n B web-rg"));

  EXPECT_EQ(c.rgm("clrg switch -n B web-rg && fake-rgm-ctl wait-idle").code, 0);
  c.expect_settled_on("B");
  EXPECT_EQ(c.boots().size(), 2u);  // by the cluster, by hand, and no more
  const Ran well = c.xvm("B", "status");
  EXPECT_EQ(well.code, 0) << well.out;
}

}  // namespace
}  // namespace xvm::real_cluster
