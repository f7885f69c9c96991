#include "agent/cluster/rehearsal/disk_trial.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(DiskTrial, OpensEveryNodeReadOnlyAndWithoutALock) {
  const ReadOnlyDisk disk = as_read_only(
      R"(qemu -blockdev '{"driver":"file","filename":"/it'\''s","node-name":"s",)"
      R"("auto-read-only":true}' -blockdev '{"node-name":"f","read-only":false,"file":"s"}' -S)");
  EXPECT_EQ(disk.path, "/it's");
  EXPECT_EQ(disk.top_node, "f");
  EXPECT_THAT(
      disk.arguments,
      testing::ElementsAre(
          "-blockdev",
          R"({"driver":"file","filename":"/it's","force-share":true,"locking":"off",)"
          R"("node-name":"s","read-only":true})",
          "-blockdev", R"({"file":"s","force-share":true,"node-name":"f","read-only":true})"));
  EXPECT_THAT(as_read_only("qemu -blockdev '{").arguments, testing::IsEmpty());
}

TEST(DiskTrial, LeavesOutEmptyDrivesAndDevicesOfTheHost) {
  const std::vector<TriedDisk> disks = disks_to_try(
      "<domain type='kvm'><devices><emulator>/q</emulator><disk type='file' device='cdrom'/>"
      "<disk type='nvme'><source/></disk>"
      "<disk type='network'><source protocol='http'/><target "
      "dev='hdc'/></disk></devices></domain>");
  ASSERT_EQ(disks.size(), 1);
  EXPECT_EQ(disks[0].target + disks[0].emulator, "hdc/q");
}

}  // namespace
}  // namespace xvm::agent
