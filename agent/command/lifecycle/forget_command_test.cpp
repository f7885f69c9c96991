#include "agent/command/lifecycle/forget_command.hpp"

#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/definitions/testing/three_nodes.hpp"
#include "agent/guest/definitions/unapplied_edits.hpp"

namespace xvm::agent {
namespace {

Situation deleted_web() {
  const Observation absent{.activity = Activity::inactive};
  return {.resource = "web",
          .domain = "www",
          .asked_on = "n1",
          .cluster = "Pacemaker",
          .order = Order::deleted,
          .nodes = {{.node = "n1", .seen = absent}, {.node = "n2", .seen = absent}}};
}

TEST(Forgetting, NeedsAResourceThatIsProvenGone) {
  Situation s = deleted_web();
  EXPECT_EQ(obstacle_to_forgetting(s, false), "");
  s.order = Order::disabled;
  EXPECT_THAT(obstacle_to_forgetting(s, true), testing::HasSubstr("delete it first"));
  s.cluster = "";
  EXPECT_THAT(obstacle_to_forgetting(s, true), testing::HasSubstr("no cluster manager"));
}

TEST(Forgetting, LeavesAGuestAloneThatMayBeActive) {
  Situation s = deleted_web();
  s.nodes[1].seen.activity = Activity::paused;
  EXPECT_THAT(obstacle_to_forgetting(s, false), testing::HasSubstr("is active on n2"));
  s.nodes[1].seen = {};
  EXPECT_EQ(obstacle_to_forgetting(s, false), "");
  s.claim.claim = {3, ClaimState::held, "n2", {}, false};
  EXPECT_THAT(obstacle_to_forgetting(s, false), testing::HasSubstr("may be active on n2"));
}

TEST(Forgetting, KnowsAResourceThatWasRenamed) {
  EXPECT_EQ(heir_of(deleted_web(), {deleted_web(), {.resource = "db", .domain = "db"}}), "");
  EXPECT_EQ(heir_of(deleted_web(), {{.resource = "shop", .domain = "www"}}), "shop");
}

class StoredDefinitions : public ThreeNodes {
 protected:
  // One that is too large for a single secret, and an edit.
  void SetUp() override {
    const std::string more = "<description>" + std::string(70'000, 'x') + "swordfish</description>";
    on(first).xml = xml_with(image("base"), more);
    ASSERT_EQ(start(first).called.outcome, CallOutcome::ok);
    stop(first);
    ASSERT_TRUE(keep_edit(from(first), first, "swordfish"));
    share_decisions(on(first), path_, "web");
    ASSERT_GT(copies(), 0);
  }
  int copies() {
    int found = 0;
    const auto count = [&](const std::string& text) {
      found += text.find("swordfish") == std::string::npos ? 0 : 1;
    };
    for (const auto& entry : std::filesystem::recursive_directory_iterator(path_)) {
      if (entry.is_symlink() || !entry.is_regular_file()) continue;
      std::ifstream in(entry.path());
      count({std::istreambuf_iterator<char>(in), {}});
    }
    for (const NodeId n : NodeSet::first(3)) {
      for (const auto& [uuid, text] : on(n).texts) count(text);
    }
    return found;
  }
  static constexpr NodeId first{0};
};

TEST_P(StoredDefinitions, AreRemovedEverywhere) {
  EXPECT_THAT(remove_stored(from(first), false), testing::IsEmpty());
  EXPECT_EQ(copies(), 0);
  for (const NodeId n : NodeSet::first(3)) EXPECT_THAT(on(n).texts, testing::IsEmpty());
  EXPECT_THAT(remove_stored(from(NodeId{1}), false), testing::IsEmpty());
}

TEST_P(StoredDefinitions, TakeNoFileOfTheAdministratorWithThem) {
  std::filesystem::create_directories(path_ + "/admin/web");
  put("admin/web/live.qcow2", "data");
  EXPECT_THAT(remove_stored(from(first), false), testing::IsEmpty());
  EXPECT_EQ(get("admin/web/live.qcow2"), "data");
}

TEST_P(StoredDefinitions, StayForAnHeir) {
  EXPECT_THAT(remove_stored(from(first), true), testing::IsEmpty());
  EXPECT_TRUE(std::filesystem::exists(from(first).own().path()));
  EXPECT_FALSE(std::filesystem::exists(path_ + "/n1/web"));
}

TEST_P(StoredDefinitions, CanBeRemovedLaterWhereLibvirtIsDown) {
  on(first).is_down = true;
  EXPECT_THAT(remove_stored(from(first), false), testing::Contains(testing::HasSubstr("on n1")));
  EXPECT_TRUE(std::filesystem::exists(path_ + "/n1/web"));
  on(first).is_down = false;
  EXPECT_THAT(remove_stored(from(first), false), testing::IsEmpty());
  EXPECT_EQ(copies(), 0);
}

INSTANTIATE_TEST_SUITE_P(, StoredDefinitions, both_stores(), store_name);

}  // namespace
}  // namespace xvm::agent
