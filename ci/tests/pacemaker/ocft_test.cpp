// The cases that resource-agents' own suite (tools/ocft) has for VirtualDomain and for Xen, held to
// ocf:ha-xvm:guest on a real node, and ocf-tester, which comes with the package.
#include "ci/tests/pacemaker/agents.hpp"

#include <gmock/gmock.h>

namespace xvm::pacemaker_agents {
namespace {

using ::testing::HasSubstr;

constexpr int success = 0, err_unimplemented = 3, err_installed = 5, err_configured = 6,
              not_running = 7;

class Ocft : public ::testing::Test {
 protected:
  Agents a{Agent::ours};
};

TEST_F(Ocft, CheckBaseEnv) { EXPECT_EQ(a.call("A", "start").code, success); }

TEST_F(Ocft, InvalidConfig) {
  const Ran start = a.call("A", "start", "OCF_RESKEY_domain=/no_such_file");
  EXPECT_EQ(start.code, err_installed);
  EXPECT_THAT(start.out, HasSubstr("ocf-exit-reason:parameter domain: /no_such_file"));
}

// The suite wants 6 of VirtualDomain, and of Xen 5: that one has a default, a file of no guest.
TEST_F(Ocft, UnsetConfig) {
  const Ran start = a.call("A", "start", "OCF_RESKEY_domain=");
  EXPECT_EQ(start.code, err_configured);
  EXPECT_THAT(start.out, HasSubstr("ocf-exit-reason:parameter domain: required"));
}

TEST_F(Ocft, NormalStop) {
  a.call("A", "start");
  EXPECT_EQ(a.call("A", "stop").code, success);
  EXPECT_EQ(a.state("A"), "absent");
}

TEST_F(Ocft, DoubleStart) {
  a.call("A", "start");
  EXPECT_EQ(a.call("A", "start").code, success);
}

TEST_F(Ocft, DoubleStop) {
  a.call("A", "stop");
  EXPECT_EQ(a.call("A", "stop").code, success);
}

TEST_F(Ocft, MonitorWhenRunning) {
  a.call("A", "start");
  EXPECT_EQ(a.call("A", "monitor").code, success);
  EXPECT_EQ(a.call("A", "probe").code, success);
}

TEST_F(Ocft, MonitorWhenNotRunning) {
  EXPECT_EQ(a.call("A", "probe").code, not_running);
  EXPECT_EQ(a.call("A", "monitor").code, not_running);
}

TEST_F(Ocft, UnimplementedCommand) { EXPECT_EQ(a.call("A", "no_cmd").code, err_unimplemented); }

TEST(OcfTester, PassesTheAgent) {
  Agents a(Agent::ours);
  const Ran tester = a.ocf_tester("A");
  EXPECT_EQ(tester.code, 0);
  EXPECT_THAT(tester.out, HasSubstr("passed all tests")) << tester.out;
}

}  // namespace
}  // namespace xvm::pacemaker_agents
