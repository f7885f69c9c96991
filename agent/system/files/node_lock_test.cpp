#include "agent/system/files/node_lock.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>

#include <optional>

namespace xvm::agent {

namespace {

class LockOnNode : public RealFolder {
 protected:
  std::string file() const { return path_ + "/lock"; }
};

TEST_F(LockOnNode, HasOneHolder) {
  std::optional<NodeLock> first = NodeLock::take(file(), 0);
  EXPECT_TRUE(first->held());
  const NodeLock second = NodeLock::take(file(), 20);
  EXPECT_FALSE(second.held());
  EXPECT_EQ(second.status().fault, FileFault::silent);
  first.reset();
  EXPECT_TRUE(NodeLock::take(file(), 0).held());
}

TEST_F(LockOnNode, IsWaitedFor) {
  Child holder([&] {
    const NodeLock held = NodeLock::take(file(), 0);
    put("ready", "");
    ::usleep(100'000);
    return held.held() ? 0 : 1;
  });
  while (!std::filesystem::exists(path_ + "/ready")) ::usleep(1000);
  EXPECT_FALSE(NodeLock::take(file(), 0).held());
  EXPECT_TRUE(NodeLock::take(file(), 30'000).held());
  EXPECT_EQ(holder.wait(), 0);
}

TEST_F(LockOnNode, EndsWithItsHolder) {
  Child holder([&] {
    const NodeLock held = NodeLock::take(file(), 0);
    put("ready", "");
    ::pause();
    return 0;
  });
  while (!std::filesystem::exists(path_ + "/ready")) ::usleep(1000);
  EXPECT_FALSE(NodeLock::take(file(), 0).held());
  holder.kill_and_wait();
  EXPECT_TRUE(NodeLock::take(file(), 0).held());
}

TEST_F(LockOnNode, TellsThoseWhoWaitWhatItsHolderSigned) {
  EXPECT_EQ(NodeLock::signature(file()), "");
  NodeLock first = NodeLock::take(file(), 0);
  EXPECT_TRUE(first.sign("a start of long ago") && first.sign("start 17"));
  EXPECT_EQ(NodeLock::signature(file()), "start 17");
}

TEST_F(LockOnNode, LosesItsSignatureWhenItIsGivenBack) {
  {
    NodeLock held = NodeLock::take(file(), 0);
    EXPECT_TRUE(held.sign("start 17"));
  }
  EXPECT_EQ(NodeLock::signature(file()), "");
}

TEST_F(LockOnNode, IsSignedByItsHolderAlone) {
  const NodeLock first = NodeLock::take(file(), 0);
  NodeLock second = NodeLock::take(file(), 0);
  EXPECT_FALSE(second.sign("stop 18"));
  EXPECT_EQ(NodeLock::signature(file()), "");
}

TEST_F(LockOnNode, IsHeldByWhoTookItAsTheKernelSays) {
  const NodeLock held = NodeLock::take(file(), 0);
  EXPECT_TRUE(NodeLock::is_held_by(::getpid(), file()));
  EXPECT_FALSE(NodeLock::is_held_by(::getppid(), file()));
}

TEST_F(LockOnNode, IsNotHeldByWhoOnlyOpenedItsFile) {
  put("lock", "");
  const Descriptor open(::open(file().c_str(), O_RDWR | O_CLOEXEC));
  EXPECT_FALSE(NodeLock::is_held_by(::getpid(), file()));
}

TEST_F(LockOnNode, IsNotHeldByWhoHoldsAnotherOneOfItsName) {
  std::filesystem::create_directory(path_ + "/db");
  const NodeLock of_db = NodeLock::take(path_ + "/db/lock", 0);
  put("lock", "");
  EXPECT_FALSE(NodeLock::is_held_by(::getpid(), file()));
}

TEST_F(LockOnNode, SaysWhyItsFileCannotBeOpened) {
  EXPECT_EQ(NodeLock::take(path_ + "/none/lock", 0).status().fault, FileFault::missing);
}

class LockOnABadDisk : public MountedFolder {
 protected:
  // The file of a lock that somebody has used before.
  void use_once() const { EXPECT_TRUE(NodeLock::take(file(), 0).sign("start 16")); }
  std::string file() const { return path_ + "/lock"; }
};

TEST_F(LockOnABadDisk, IsTakenAndSignedThoughTheDiskIsFull) {
  use_once();
  fill_up();
  NodeLock lock = NodeLock::take(file(), 0);
  EXPECT_TRUE(lock.sign("start 17"));
  EXPECT_EQ(NodeLock::signature(file()), "start 17");
}

TEST_F(LockOnABadDisk, IsTakenUnsignedWhenTheDiskIsReadOnly) {
  use_once();
  ASSERT_TRUE(remount_read_only());
  NodeLock lock = NodeLock::take(file(), 0);
  EXPECT_TRUE(lock.held());
  EXPECT_FALSE(lock.sign("start 17"));
  EXPECT_FALSE(NodeLock::take(file(), 0).held());
}

}  // namespace
}  // namespace xvm::agent
