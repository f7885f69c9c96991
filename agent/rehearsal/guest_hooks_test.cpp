#include "agent/rehearsal/guest_hooks.hpp"

#include "agent/store/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <filesystem>

namespace xvm::agent {
namespace {

using GuestHooks = RealFolder;
using testing::ElementsAre;

TEST_F(GuestHooks, AreThoseWithItsNameInTheirTextOrPath) {
  std::filesystem::create_directories(path_ + "/qemu.d/db");
  put("qemu", "[ $1 = web ] && start-mailer\n");
  put("qemu.d/db/prepare", "true\n");
  const auto before = hooks_of({"db", "mail", "web"}, path_);
  EXPECT_THAT(before, ElementsAre(testing::Key("db"), testing::Key("web")));
  put("qemu.d/db/prepare", "false\n");
  EXPECT_NE(hooks_of({"db"}, path_).at("db"), before.at("db"));
  EXPECT_EQ(hooks_of({"web"}, path_).at("web"), before.at("web"));
}

}  // namespace
}  // namespace xvm::agent
