#include "agent/hypervisor/selinux_booleans.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

class SelinuxBooleans : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(selinuxfs + "/booleans");
    set("enforce", "1");
    set("booleans/virt_use_nfs", "0 1");
    set("booleans/virt_use_fusefs", "0 0");
  }
  void TearDown() override { std::filesystem::remove_all(selinuxfs); }

  void set(const std::string& file, const char* text) const {
    std::ofstream(selinuxfs + "/" + file) << text;
  }
  std::string cure_for(const std::string& type) const {
    return fault_of_selinux("/srv/web.img", "system_u:object_r:" + type + ":s0", selinuxfs).cure;
  }

  const std::string selinuxfs = testing::TempDir() + "xvm-selinux-" + std::to_string(::getpid());
};

TEST_F(SelinuxBooleans, NamesTheOneThatTheFileSystemNeeds) {
  EXPECT_EQ(cure_for("nfs_t"), "setsebool -P virt_use_nfs on");
  EXPECT_EQ(cure_for("fusefs_t"), "setsebool -P virt_use_fusefs on");
  set("booleans/virt_use_nfs", "1 1");
  EXPECT_EQ(cure_for("nfs_t"), "");
}

TEST_F(SelinuxBooleans, AreNotNeededForALabelledImageOrWithoutEnforcement) {
  EXPECT_EQ(cure_for("virt_image_t"), "");
  EXPECT_EQ(cure_for("cifs_t"), "");
  set("enforce", "0");
  EXPECT_EQ(cure_for("nfs_t"), "");
}

}  // namespace
}  // namespace xvm::agent
