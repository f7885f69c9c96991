#include "agent/hypervisor/emulator_access.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

TEST(EmulatorAccess, NeedsEveryDirectoryAndWithoutDynamicOwnershipTheImage) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can try something as another user";
  const std::string directory = "/tmp/xvm-access-" + std::to_string(::getpid());
  const std::string image = directory + "/disk";
  ::mkdir(directory.c_str(), 0700);
  std::ofstream(image) << "# dynamic_ownership = 1\ndynamic_ownership = 0\n";
  ::chmod(image.c_str(), 0644);
  const EmulatorUser given = emulator_user("+64999:+64998", "/nonexistent");
  const EmulatorUser plain = emulator_user("+64999:+64998", image);
  EXPECT_EQ(fault_of_access(image, false, given).cure, "chmod go+x " + directory);
  EXPECT_EQ(fault_of_access(image, true, {}).text, "");
  ::chmod(directory.c_str(), 0711);
  EXPECT_EQ(fault_of_access(image, true, given).text, "");
  EXPECT_EQ(fault_of_access(image, false, plain).text, "");
  EXPECT_EQ(fault_of_access(image, true, plain).text,
            "QEMU (user 64999) may not write to " + image);
  ::chmod(image.c_str(), 0444);
  EXPECT_EQ(fault_of_access(image, false, given).text, "");
  EXPECT_NE(fault_of_access(image, true, given).text, "");
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace xvm::agent
