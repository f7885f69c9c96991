#include "agent/guest/storage/boot_hindrance.hpp"
#include "agent/guest/storage/testing/drbd.hpp"

namespace xvm::agent {
namespace {

class MirrorHindrance : public DrbdFolder {
 protected:
  Reason of_boot(const DrbdState& state, const std::string& shown = "") const {
    return find_hindrance({.written = {drbd_device}}, drbd(state, shown)).reason;
  }
  bool takes_guest(const DrbdState& state, bool is_here = false) const {
    return fault_of_mirrors({drbd_device}, "n2", is_here, drbd(state)).empty();
  }
};

TEST_F(MirrorHindrance, IsAPeerThatIsStillPrimary) {
  EXPECT_EQ(of_boot({}), Reason::none);
  EXPECT_EQ(of_boot({.peer_role = "Primary"}), Reason::mirror_in_use);
  EXPECT_EQ(of_boot({.role = "Primary", .peer_role = "Primary"}), Reason::none);
}

TEST_F(MirrorHindrance, IsASideThatIsNotUpToDateUnlessItReadsFromOneThatIs) {
  for (const char* disk : {"Consistent", "Outdated", "Inconsistent", "Diskless"}) {
    EXPECT_EQ(of_boot(disconnected(disk), drbd_fencing), Reason::mirror_behind) << disk;
  }
  EXPECT_EQ(of_boot({.disk = "Inconsistent"}), Reason::none);
}

TEST_F(MirrorHindrance, IsALostPeerThatMayHaveWrittenOn) {
  DrbdState alone = disconnected();
  EXPECT_EQ(of_boot(alone), Reason::mirror_behind);
  EXPECT_EQ(of_boot(alone, drbd_fencing), Reason::none);
  alone.out_of_sync = 4;  // the guest ran here after the link had failed
  EXPECT_EQ(of_boot(alone), Reason::none);
}

TEST(StandAloneMirror, MayBeBehindAndIsNoTarget) {
  const storage::Mirror m =
      parse_drbd_status("web role:Secondary suspended:no\n  volume:0 minor:4 disk:UpToDate\n")
          .at(0);
  EXPECT_EQ(storage::judge_boot(m), Reason::mirror_behind);
  EXPECT_FALSE(storage::is_fit_target(m, "n2"));
  EXPECT_TRUE(storage::is_degraded(m));
}

TEST_F(MirrorHindrance, LetsAGuestMigrateOnlyToASideInStep) {
  EXPECT_TRUE(takes_guest({.role = "Primary"}));
  EXPECT_FALSE(takes_guest({.role = "Primary", .peer_disk = "Inconsistent"}));
  EXPECT_FALSE(takes_guest(disconnected()));
  EXPECT_TRUE(takes_guest({.peer_role = "Primary"}, true));
  EXPECT_FALSE(takes_guest({.disk = "Inconsistent", .peer_role = "Primary"}, true));
  EXPECT_FALSE(takes_guest(disconnected(), true));
}

}  // namespace
}  // namespace xvm::agent
