// resolves_as_here() needs two nodes: pacemaker.storage_rules.
#include "agent/cluster/storage/symbolic_links.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gtest/gtest.h>

#include <filesystem>

namespace xvm::agent {
namespace {

using SymbolicLinks = RealFolder;

TEST_F(SymbolicLinks, AreFollowedIntoStorageThatIsNotMounted) {
  std::filesystem::create_directories(path_ + "/lib/images");
  std::filesystem::create_symlink("lib/images", path_ + "/images");
  std::filesystem::create_symlink("../../web", path_ + "/lib/images/web.img");
  std::filesystem::create_symlink(path_ + "/unmounted/disk", path_ + "/web");
  EXPECT_EQ(with_links_resolved(path_ + "/images/web.img"), path_ + "/unmounted/disk");
  EXPECT_EQ(with_links_resolved(path_ + "//images/./new/a"), path_ + "/lib/images/new/a");
  EXPECT_EQ(with_links_resolved(path_ + "/images/../a"), path_ + "/lib/a");
}

TEST_F(SymbolicLinks, ThatFormALoopStay) {
  std::filesystem::create_symlink("loop", path_ + "/loop");
  EXPECT_EQ(with_links_resolved(path_ + "/loop/a"), path_ + "/loop/a");
}

}  // namespace
}  // namespace xvm::agent
