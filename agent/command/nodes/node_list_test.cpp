#include "agent/command/nodes/node_list.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class NodeListing : public testing::Test {
 protected:
  ListedNode listed() const { return list_node(there, cluster, "", history); }
  void type(const std::string& user, std::uint64_t at_ms, std::vector<std::string> words) {
    history.push_back({.type = EventType::command,
                       .at_ms = at_ms,
                       .node = "n2",
                       .actor = user,
                       .words = std::move(words)});
  }
  void note(EventType type, std::uint64_t at_ms) {
    history.push_back({.type = type, .at_ms = at_ms, .node = "n1"});
  }
  CrmNode& n1() { return cluster.status.nodes.front(); }

  NodeGuests there{"n1"};
  Schedule cluster{.status = {.nodes = {{"n1", true}}}};
  std::vector<HistoryRecord> history;
};

TEST_F(NodeListing, CallsOnlyAnEmptyNodeInStandbySafe) {
  EXPECT_THAT(listed().obstacles, ElementsAre(HasSubstr("not drained")));
  n1().standby = true;
  EXPECT_TRUE(listed().is_safe_to_reboot);
  there.guests = {{{"build", "", "<domain><memory unit='KiB'>65536</memory></domain>"}}};
  EXPECT_THAT(to_text({true, {listed()}}), HasSubstr("n1: not safe to reboot: guest build"));
  EXPECT_EQ(listed().guest_memory_mib, 64U);
  there.guests.clear();
  cluster.status.resources = {{.id = "images", .nodes = {"n1"}}};
  EXPECT_FALSE(listed().is_safe_to_reboot);
}

TEST_F(NodeListing, CallsNoNodeSafeThatAwaitsItsFencing) {
  n1() = {.name = "n1", .online = false, .unclean = true, .standby = true};
  EXPECT_FALSE(listed().is_safe_to_reboot);
}

TEST_F(NodeListing, CreditsTheDrainThatBeganThePresentStandby) {
  n1().standby = true;
  type("old", 1, {"drain", "n1"});
  note(EventType::unstandby, 2);
  type("other", 3, {"drain", "n3", "--reason", "n1"});
  type("refused", 4, {"drain", "n1"});
  history.push_back({.type = EventType::command_failed, .node = "n2", .since_ms = 4});
  type("root", 5, {"drain", "--reason=new disks", "n1"});
  note(EventType::standby, 6);
  type("again", 7, {"drain", "n1"});
  EXPECT_THAT(to_text({true, {listed()}}), HasSubstr(" by root: new disks\n"));
  EXPECT_EQ(listed().drained_ms, 5U);
  type("root", 8, {"undrain", "n1"});
  note(EventType::standby, 9);
  EXPECT_EQ(listed().drained_ms, 9U);
  EXPECT_EQ(listed().drained_by, "");
}

}  // namespace
}  // namespace xvm::agent
