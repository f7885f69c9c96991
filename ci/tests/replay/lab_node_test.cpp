#include "ci/tests/replay/lab_node.hpp"

#include <gtest/gtest.h>

namespace xvm::lab {
namespace {

TEST(Dom0Sight, TellsWhatTheWatcherWrote) {
  const Dom0Sight sight = dom0_sight(
      "number 17\nlibvirtd frozen\nprocess 4711\nprocess 4712\ndefined web\n"
      "guest web 5 paused starting up\nguest db 6 running migrated\n");
  EXPECT_EQ(sight.number, 17u);
  EXPECT_EQ(sight.libvirtd, fakes::Daemon::frozen);
  EXPECT_EQ(sight.processes, (std::set{4711, 4712}));
  EXPECT_TRUE(sight.defined.contains("web"));
  EXPECT_EQ(sight.guests.at("web").pid, 5);
  EXPECT_EQ(sight.guests.at("web").reason, "starting up");
  EXPECT_EQ(sight.guests.at("db").state, "running");
}

TEST(Dom0Sight, OfNothingIsThatOfADaemonThatIsDown) {
  const Dom0Sight sight = dom0_sight("");
  EXPECT_EQ(sight.number, 0u);
  EXPECT_EQ(sight.libvirtd, fakes::Daemon::down);
  EXPECT_TRUE(sight.guests.empty());
}

}  // namespace

}  // namespace xvm::lab
