#include "agent/cluster/rehearsal/storage_markers.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <csignal>
#include <filesystem>

namespace xvm::agent {
namespace {

using Markers = RealFolder;

TEST_F(Markers, TellACopyFromSharedStorageAndLeaveNothing) {
  std::filesystem::create_directory(path_ + "/copy");
  for (const char* name : {"a.img", "copy/a.img", ".ha-xvm-marker-1000-killed"}) put(name, "");
  {
    const StorageMarkers markers({path_ + "/a.img", path_ + "/b.img", "/no/c.img"});
    ASSERT_EQ(markers.created().size(), 1);
    EXPECT_THAT(markers.failures(), testing::ElementsAre("/no: No such file or directory"));
    const std::string& name = markers.created()[0].name;
    const std::vector<Trial> trials = look_for_markers(
        {markers.created()[0], {path_ + "/copy/a.img", name}, {"/not/mounted/a.img", name}});
    ASSERT_EQ(trials.size(), 2);
    EXPECT_EQ(trials[0].failure, "");
    EXPECT_NE(trials[1].failure, "");
  }
  EXPECT_EQ(entries(), 2);
}

TEST_F(Markers, GoWhenTheirOwnerIsKilled) {
  const auto die_with_a_marker = [this] {
    const StorageMarkers markers({path_ + "/a.img"});
    if (entries() == 1) (void)std::raise(SIGKILL);
  };
  EXPECT_EXIT(die_with_a_marker(), testing::KilledBySignal(SIGKILL), "");
  for (int i = 0; i < 1'000 && entries() > 0; ++i) ::usleep(10'000);
  EXPECT_EQ(entries(), 0);
}

}  // namespace
}  // namespace xvm::agent
