// Commands in a cluster where not every guest fits, on Pacemaker's own scheduler.
#include "agent/command/operations/guest_operations.hpp"
#include "agent/command/operations/guest_settings.hpp"
#include "agent/command/operations/rule_operations.hpp"
#include "agent/command/operations/testing/operated_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

// web-rs fills n1, and db fills n2.
class ShortMemory : public OperatedCluster {
 protected:
  ShortMemory() {
    cluster.add_guest("db", "n2");
    set_room("n1", 600);
    set_room("n2", 600);
    cluster.run(R"(for r in web-rs db; do ./crm_resource -r $r -z -p xvm-memory -v 400; done
      ./crm_attribute -n xvm-memory-overcommit -v 1
      ./crm_attribute -n placement-strategy -v utilization)");
  }
  void set_room(const std::string& node, int mib) const {
    cluster.run(fmt::format("./crm_attribute -N {} -z -n xvm-memory -v {}", node, mib));
  }
  Outcome dry_run(jobs::Command command, const ResourceNames& guests, const std::string& node) {
    order.is_dry_run = true;
    ClusterOperation operation(order);
    operation.apply({.command = command}, guests, node);
    return operation.outcome;
  }
  const RuleOrder apart{placement::RuleKind::apart, {"web-rs", "db"}};
};

TEST_F(ShortMemory, LetsNoTwoGuestsSwapTheirNodes) {
  const auto names_the_lack = testing::HasSubstr("it needs 400 MiB, and n2 has 200 MiB left");
  EXPECT_THAT(dry_run(jobs::Command::migrate, {"web-rs"}, "n2").error, names_the_lack);
  EXPECT_THAT(add_rule({placement::RuleKind::prefer, {"web-rs", "n2"}, true}, order).error,
              testing::HasSubstr("there is no room"));
}

TEST_F(ShortMemory, HeedsAPriorityThatCameAfterTheRule) {
  EXPECT_EQ(add_rule(apart, order).error, "");
  EXPECT_EQ(change_settings("web-rs", {"priority=10"}, order).error, "");
  cluster.run("./happen -S --node-fail n2");
  EXPECT_EQ(cluster.node_of("web-rs"), "n1");
}

TEST_F(ShortMemory, GivesNoWaitingGuestTheRoomOfAnotherUnasked) {
  cluster.run("./happen -S --node-fail n2");
  EXPECT_THAT(change_settings("db", {"priority=1"}, order).error,
              testing::HasSubstr("would stop web-rs"));
  EXPECT_THAT(dry_run(jobs::Command::restart, {"web-rs"}, "").error,
              testing::HasSubstr("would take the place of web-rs"));
}

TEST_F(ShortMemory, ReturnsNoGuestToANodeThatAWaitingOneFills) {
  cluster.run(R"(./crm_resource -r web-rs --meta -p priority -v 1
    ./crm_resource -r web-rs --meta -p xvm-drained-from -v n1
    ./crm_attribute -N n1 -n standby -v on && ./happen -S)");
  EXPECT_THAT(dry_run(jobs::Command::undrain, {}, "n1").planned,
              testing::ElementsAre(PlannedAction{"db", "start", "n1"}));
}

TEST_F(ShortMemory, DrainsAndStartsDespiteAWish) {
  cluster.add_third_node();
  set_room("n2", 800);
  EXPECT_EQ(add_rule(apart, order).error, "");
  EXPECT_THAT(to_text(dry_run(jobs::Command::drain, {}, "n1")),
              testing::HasSubstr("migrate web-rs to n2"));
  cluster.run("./happen -S --node-fail n1");
  EXPECT_EQ(cluster.node_of("web-rs"), "");
  EXPECT_THAT(to_text(dry_run(jobs::Command::start, {"web-rs"}, "")),
              testing::HasSubstr("start web-rs on n2"));
}

}  // namespace
}  // namespace xvm::agent
