#include "agent/cluster/rehearsal/guest_hooks.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <filesystem>

namespace xvm::agent {
namespace {

using GuestHooks = RealFolder;

TEST_F(GuestHooks, AreThoseWithItsNameInTheirTextOrPath) {
  std::filesystem::create_directories(path_ + "/qemu.d/db");
  put("qemu", "[ $1 = web ] && start-mailer\n");
  put("qemu.d/db/prepare", "true\n");
  const HookFiles before(path_);
  EXPECT_EQ(before.with({"mail", ""}).hash, "");
  EXPECT_EQ(before.with({"mail", "web"}).changed_ms, modified_ms(path_ + "/qemu"));
  put("qemu.d/db/prepare", "false\n");
  EXPECT_NE(HookFiles(path_).with({"db"}).hash, before.with({"db"}).hash);
  EXPECT_EQ(HookFiles(path_).with({"web"}).hash, before.with({"web"}).hash);
}

TEST_F(GuestHooks, AreTriedByAStartOrAMigrationToTheNode) {
  const std::vector<HistoryRecord> history{
      {.type = EventType::started, .at_ms = 1, .node = "n1", .resource = "web"},
      {.type = EventType::migrated, .at_ms = 2, .node = "n1", .resource = "web", .subject = "n2"},
      {.type = EventType::start_failed, .at_ms = 3, .node = "n2", .resource = "db"}};
  EXPECT_EQ(last_arrival_ms(history, "n1", "web"), 1);
  EXPECT_EQ(last_arrival_ms(history, "n2", "db"), 0);
  EXPECT_EQ(last_arrival_ms(history, "n2", ""), 2);
}

}  // namespace
}  // namespace xvm::agent
