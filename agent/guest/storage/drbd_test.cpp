#include "agent/guest/storage/testing/drbd.hpp"

namespace xvm::agent {
namespace {

using storage::Replica;

TEST(DrbdStatus, IsReadAsVersion8PrintsIt) {
  const auto mirrors = parse_drbd_status(DrbdState{.peer_role = "Primary"}.text());
  ASSERT_EQ(mirrors.size(), 1u);
  const storage::Mirror& m = mirrors[0];
  EXPECT_FALSE(m.is_primary || storage::is_degraded(m));
  ASSERT_EQ(m.peers.size(), 1u);
  EXPECT_TRUE(m.peers[0].is_primary && m.peers[0].name.empty());
  EXPECT_EQ(describe(m), "DRBD resource web is UpToDate here, UpToDate on its peer");
  EXPECT_EQ(describe(parse_drbd_status(disconnected("Consistent").text()).at(0)),
            "DRBD resource web is Consistent here, disconnected on its peer");
}

// Written after the manual of version 9, not recorded.
TEST(DrbdStatus, NamesThePeersOfVersion9AndGoesByTheWorstVolume) {
  const auto mirrors = parse_drbd_status(R"(db node-id:0 role:Primary suspended:no
  volume:0 minor:1 disk:UpToDate quorum:yes
  n2.example.org node-id:1 connection:Connected role:Secondary
    volume:0 replication:SyncSource peer-disk:Inconsistent
    volume:1 replication:Established peer-disk:UpToDate
  n3 node-id:2 connection:Connected role:Secondary
    volume:0 replication:Established peer-disk:Diskless peer-client:yes

web node-id:0 role:Secondary
  volume:0 minor:2 disk:UpToDate quorum:no
)");
  ASSERT_EQ(mirrors.size(), 2u);
  EXPECT_EQ(mirrors[0].peers.at(0).replica, Replica::doubtful);
  EXPECT_FALSE(storage::is_fit_target(mirrors[0], "n2"));
  EXPECT_TRUE(storage::is_fit_target(mirrors[0], "n3"));
  EXPECT_FALSE(storage::is_fit_target(mirrors[0], "unnamed"));
  EXPECT_EQ(storage::judge_boot(mirrors[1]), Reason::mirror_behind);
}

TEST(DrbdResources, AreKnownByThePathsOfTheirDevices) {
  EXPECT_THAT(drbd_resources_of({"/dev/drbd/by-res/web/0", "/dev/drbd/by-res/web/1", "/dev/sda",
                                 "/dev/drbd/by-res/db"}),
              testing::ElementsAre("web", "db"));
}

TEST(DrbdConfiguration, IsGuardedOnlyWhereAPrimaryCannotWriteOnAlone) {
  EXPECT_TRUE(is_guarded(drbd_fencing));
  EXPECT_TRUE(is_guarded("  quorum majority;\n"));
  EXPECT_FALSE(is_guarded("  quorum off; # default\n  fencing resource-only;\n"));
  EXPECT_FALSE(is_guarded("# fencing resource-and-stonith;\n"));
}

TEST_F(DrbdFolder, DemotesWhatTheHookHasPromoted) {
  script("drbdadm", "echo \"$@\" >>" + at("calls"));
  const Drbd programs{.folder = path_, .bound_ms = 60'000};
  EXPECT_EQ(programs.release("other", path_), "");
  put("guest.primary", "web\ndb\n", 0600);
  EXPECT_EQ(programs.release("guest", path_), "");
  EXPECT_EQ(get("calls"), "secondary web\nsecondary db\n");
}

}  // namespace
}  // namespace xvm::agent
