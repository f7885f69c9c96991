#include "agent/cluster/node/cluster_health.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using enum node::Uplink;

// web runs on n1, with the networks a and b; a is down there.
ClusterHealth health_with(node::Uplink b_on_n1, const HealthReport& n2) {
  const HealthReport n1{.networks = {{"a", down, {"web"}}, {"b", b_on_n1, {"web"}}}};
  return ClusterHealth({{"n1", to_attribute(n1)}, {"n2", to_attribute(n2)}, {"n3", "{"}});
}
bool is_n2_better(node::Uplink b_on_n1, const HealthReport& n2) {
  const ClusterHealth health = health_with(b_on_n1, n2);
  return node::is_better(health.fault_set("n2", "web"), health.fault_set("n1", "web"));
}

TEST(NodeHealth, IsBetterWhereAGuestGainsANetworkAndLosesNothing) {
  EXPECT_TRUE(is_n2_better(up, {.networks = {{"a", up}, {"b", up}, {"unused", down}}}));
  EXPECT_TRUE(is_n2_better(down, {.networks = {{"a", up}, {"b", down}}}));
  EXPECT_FALSE(is_n2_better(up, {.networks = {{"a", up}, {"b", down}}}));
  EXPECT_FALSE(is_n2_better(up, {.networks = {{"a", down}, {"b", up}}}));
  EXPECT_FALSE(is_n2_better(up, {.networks = {{"b", up}}}));
  EXPECT_FALSE(is_n2_better(up, {{{node::NodeFault::hypervisor}}, {{"a", up}, {"b", up}}}));
}

TEST(NodeHealth, ConcernsOnlyTheGuestsThatMeetTheFault) {
  const ClusterHealth health = health_with(up, {{{node::NodeFault::emulator, "frozen", "db"}}});
  EXPECT_THAT(health.faults_of("n1", "web"), testing::SizeIs(1));
  EXPECT_THAT(health.faults_of("n1", "db"), testing::IsEmpty());
  EXPECT_THAT(health.faults_of("n2", "db"), testing::SizeIs(1));
  EXPECT_THAT(health.faults_of("n2", "mail"), testing::IsEmpty());
}

}  // namespace
}  // namespace xvm::agent
