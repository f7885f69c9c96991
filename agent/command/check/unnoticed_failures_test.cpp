#include "agent/command/check/unnoticed_failures.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(UnnoticedFailures, AreThoseThatNoDeviceOrCheckReports) {
  Config config;
  const auto with = [&](const std::string& devices) {
    return unnoticed_failures("<domain type='kvm'><devices>" + devices + "</devices></domain>",
                              config);
  };
  const std::string agent = "<channel><target name='org.qemu.guest_agent.0'/></channel>";
  EXPECT_THAT(with(agent + "<watchdog model='itco'/>"), testing::StartsWith("a kernel panic"));
  EXPECT_EQ(with("<watchdog model='i6300esb'/>"), "");
  config.heartbeat_s = 60;
  EXPECT_THAT(with("<panic/>"), testing::StartsWith("a hang would"));
  EXPECT_EQ(with(agent), "");
}

}  // namespace
}  // namespace xvm::agent
