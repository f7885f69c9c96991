#include "agent/guest/history/event_hooks.hpp"

#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

using Hooks = CommandFolder;

TEST_F(Hooks, HearOnceOfEachOwnEventWithNamesAsText) {
  const EventHooks hooks{HistoryLog(path_ + "/log"), "n1", path_ + "/hooks"};
  std::filesystem::create_directory(hooks.directory);
  for (const std::string name : {"/tell", "/tell~"}) {
    std::ofstream(hooks.directory + name)
        << "#!/bin/sh\necho \"$XVM_EVENT $XVM_GUEST\" >>" << path_ << "/heard; exit 1\n";
    std::filesystem::permissions(hooks.directory + name, std::filesystem::perms::owner_all);
  }
  for (const char* node : {"n1", "n2"}) {
    hooks.log.append({.type = EventType::edited, .node = node, .resource = "w", .guest = "$(id)"});
  }
  EXPECT_THAT(hooks.run(1), testing::IsEmpty());
  EXPECT_THAT(hooks.run(unix_time_ms() + 100), testing::SizeIs(1));
  EXPECT_THAT(hooks.run(unix_time_ms() + 200), testing::IsEmpty());
  std::ifstream heard(path_ + "/heard");
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(heard), {}), "edited $(id)\n");
}

}  // namespace
}  // namespace xvm::agent
