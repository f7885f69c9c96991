#include "agent/cluster/rehearsal/host_limits.hpp"

#include "agent/system/files/testing/real_folder.hpp"
#include "agent/system/process/descriptor.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

class Sysfs : public RealFolder {
 protected:
  void add(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories(std::filesystem::path(path_ + "/" + name).parent_path());
    put(name, text);
  }
};

TEST_F(Sysfs, TellsWhatALimitLeavesToGuestsWithoutCountingThePageCache) {
  add("fs/cgroup/machine.slice/memory.max", "max\n");
  EXPECT_EQ(host_limits(path_).memory_left_kib, std::nullopt);
  add("fs/cgroup/machine.slice/memory.max", "10240\n");
  add("fs/cgroup/machine.slice/memory.stat", "anon 2048\nfile 8192\nshmem 1024\n");
  EXPECT_EQ(host_limits(path_).memory_left_kib, 7);
  add("fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  add("fs/cgroup/memory/machine.slice/memory.limit_in_bytes", "10240\n");
  add("fs/cgroup/memory/machine.slice/memory.stat", "rss 0\ntotal_cache 8192\ntotal_rss 2048\n");
  EXPECT_EQ(host_limits(path_).memory_left_kib, 8) << "version 1";
}

TEST_F(Sysfs, TellsAnImageThatWasReplacedUnderItsEmulator) {
  const std::vector<std::string> images{path_ + "/web.img"};
  add("web.img", "");
  const std::ifstream disk(images.front());
  EXPECT_THAT(unopened_images(images, path_), testing::IsEmpty());
  add("web.pid", std::to_string(::getpid()));
  EXPECT_THAT(unopened_images(images, path_), testing::IsEmpty());
  std::filesystem::rename(images.front(), path_ + "/web.old");
  add("web.img", "");
  EXPECT_EQ(unopened_images(images, path_), images);
}

TEST_F(Sysfs, TellsWhoLocksAnImageAndNotWhoOnlyReadsIt) {
  add("web.img", "");
  const std::string image = path_ + "/web.img";
  const Descriptor file(::open(image.c_str(), O_RDONLY | O_CLOEXEC));
  ASSERT_EQ(::flock(file.get(), LOCK_SH), 0);
  EXPECT_THAT(locked_images({image}), testing::IsEmpty());
  struct flock lock {};
  lock.l_type = F_RDLCK;
  ASSERT_EQ(::fcntl(file.get(), F_OFD_SETLK, &lock), 0);
  EXPECT_THAT(locked_images({image})[image], testing::HasSubstr("(process "));
}

TEST_F(Sysfs, TellsAProcessThatIsOutOfDescriptors) {
  EXPECT_FALSE(lacks_descriptors(::getpid()));
  const pid_t child = ::fork();
  if (child == 0) ::_exit(::pause());
  ASSERT_GT(child, 0);
  const rlimit none{0, 0};
  EXPECT_EQ(::prlimit(child, RLIMIT_NOFILE, &none, nullptr), 0);
  EXPECT_TRUE(lacks_descriptors(child));
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
}

TEST_F(Sysfs, TellsADirectoryThatTheAgentCouldNotUse) {
  add("file", "");
  EXPECT_EQ(fault_of_directory(path_), "");
  EXPECT_EQ(fault_of_directory(path_ + "/new"), "");
  EXPECT_NE(fault_of_directory(path_ + "/file"), "");
}

TEST_F(Sysfs, TakesNeitherAGuestsPortNorADeadOneForAnUplink) {
  for (const char* port : {"br0/brif/eth0", "br1/brif/eth1", "br1/brif/vnet0", "vnet0/tun_flags"})
    add(std::string("class/net/") + port, "");
  add("class/net/eth0/carrier", "1\n");
  add("class/net/eth1/carrier", "0\n");
  add("class/net/vnet0/carrier", "1\n");
  EXPECT_THAT(host_limits(path_).isolated_bridges, testing::ElementsAre("br1"));
}

}  // namespace
}  // namespace xvm::agent
