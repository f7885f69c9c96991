#include "agent/operations/guest_settings.hpp"

#include "agent/operations/testing/operated_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using GuestSettings = OperatedCluster;

TEST_F(GuestSettings, AreChangedTogetherAndReadBack) {
  EXPECT_TRUE(change_settings("web-rs", {"priority=7", "stop_timeout=15min"}, order).has_changed);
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
  EXPECT_EQ(cluster.configuration(), before);
}

}  // namespace
}  // namespace xvm::agent
