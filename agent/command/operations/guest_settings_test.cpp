#include "agent/command/operations/guest_settings.hpp"

#include "agent/command/operations/testing/operated_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using GuestSettings = OperatedCluster;

TEST_F(GuestSettings, AreChangedTogetherAndReadBack) {
  EXPECT_TRUE(change_settings("web-rs", {"priority=7", "stop_timeout=15min"}, order).has_changed);
  EXPECT_FALSE(change_settings("web-rs", {"stop-timeout=900"}, order).has_changed);
  EXPECT_FALSE(change_settings("web-rs", {"priority=7"}, order).has_changed);
  const auto all = read_settings(order.crm, "web-rs");
  ASSERT_TRUE(all);
  std::string set;
  for (const GuestSetting& one : *all) {
    if (!one.is_default) set += one.name + "=" + one.value + " ";
  }
  EXPECT_EQ(set, "priority=7 allow-migrate=true resource-stickiness=100 stop-timeout=15min ");
}

TEST_F(GuestSettings, StayAsTheyAreIfOneIsWrongOrWouldRebootTheGuestLater) {
  cluster.set_managed("false");
  const std::string before = cluster.configuration();
  for (const auto& [word, error] : {std::pair("hartbeat=5", "mean heartbeat?"),
                                    {"priority=high", "allowed: -999999"},
                                    {"stop-timeout=1", "from 20s"},
                                    {"on_poweroff=sty", "stay"},
                                    {"priority", "=VALUE"},
                                    {"plugin_probe=/no/such -v", "not executable"},
                                    {"nodelist=n1,n22", "no node"},
                                    {"nodelist=n1", "--allow-reboot"}}) {
    EXPECT_THAT(change_settings("web-rs", {"failure-timeout=1h", word}, order).error,
                testing::HasSubstr(error));
  }
  order.consent.reboot = true;
  EXPECT_THAT(change_settings("web-rs", {"domain=new"}, order).error,
              testing::HasSubstr("would not do now"));
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(GuestSettings, RebootTheGuestAfterConsent) {
  order.consent.reboot = true;
  const Outcome outcome = change_settings("web-rs", {"domain=new"}, order);
  EXPECT_THAT(outcome.planned,
              testing::ElementsAre(testing::Field(&PlannedAction::action, "restart")));
  EXPECT_EQ(outcome.error, "");
  EXPECT_FALSE(outcome.needs_attention);
}

TEST_F(GuestSettings, SilenceOurFaultsWithoutOverrulingAHealthAgent) {
  cluster.run(
      "./crm_attribute --name node-health-strategy --update migrate-on-red && "
      "./crm_attribute --node n2 --name '#health-disk' --update red");
  cluster.prefer("n2", "1000");
  EXPECT_TRUE(change_settings("web-rs", {"xvm-ignore-faults=true"}, order).has_changed);
  EXPECT_EQ(cluster.node_of("web-rs"), "n1");
  ClusterOperation operation(order);
  ASSERT_TRUE(operation.read());
  EXPECT_TRUE(operation.snapshot().resources.front().allows_unhealthy_nodes);
  cluster.run("./crm_resource -r web-rs --meta -p allow-unhealthy-nodes -v true && ./happen -S");
  EXPECT_EQ(cluster.node_of("web-rs"), "n2");
}

}  // namespace
}  // namespace xvm::agent
