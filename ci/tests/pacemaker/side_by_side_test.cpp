// What Debian's ocf:heartbeat:VirtualDomain (resource-agents 4.12.0) does in states that hurt its
// users, and what ocf:ha-xvm:guest does in the same ones, on the same real nodes. The numbers are
// OCF exit codes: 0 success, 1 error, 7 not running.
#include "ci/tests/pacemaker/agents.hpp"

#include <gmock/gmock.h>

namespace xvm::pacemaker_agents {
namespace {

using ::testing::HasSubstr;

// The node that runs the guest loses the folder of its definition, as when a shared file system
// blinks. Pacemaker: the monitor failed, so stop; the start here fails, so stop, and start on the
// other node. No stop fails, so nobody is fenced.
class ConfigurationLost : public ::testing::Test {
 protected:
  static std::string recover(const Agents& a) {
    a.lose_configuration("A");
    std::string codes = std::to_string(a.call("A", "monitor").code);
    for (const auto& [node, action] :
         {std::pair("A", "stop"), {"A", "start"}, {"A", "stop"}, {"B", "start"}}) {
      codes += " " + std::to_string(a.call(node, action).code);
    }
    return codes;
  }
};

TEST_F(ConfigurationLost, UnderVirtualDomainTheGuestRunsOnTwoNodes) {
  const Running a(Agent::virtual_domain);
  EXPECT_EQ(recover(a), "1 0 5 0 0");
  EXPECT_EQ(a.runs_on(), "AB");
  EXPECT_EQ(a.call("A", "probe").code, 7);
}

TEST_F(ConfigurationLost, UnderOursTheMonitorSeesTheGuestAndAStopStopsIt) {
  const Running a(Agent::ours);
  a.lose_configuration("A");
  EXPECT_EQ(a.call("A", "monitor").code, 0);
  EXPECT_EQ(a.call("A", "probe").code, 0);
  EXPECT_EQ(a.call("A", "stop").code, 0);
  EXPECT_EQ(a.runs_on(), "");
}

// Should Pacemaker start it there all the same: the copy that runs is fetched, not doubled.
TEST_F(ConfigurationLost, UnderOursAStartElsewhereMovesTheGuest) {
  const Running a(Agent::ours);
  ASSERT_TRUE(a.boots("A"));
  const std::string boot = a.boot_id("A");
  a.lose_configuration("A");
  EXPECT_EQ(a.call("B", "start").code, 0);
  EXPECT_EQ(a.runs_on(), "B");
  EXPECT_TRUE(a.eventually([&] { return a.boot_id("B") == boot; }));
}

// libvirtd is dead, its guest lives.
TEST(LibvirtDead, UnderVirtualDomainAStopFailsSoTheNodeIsFenced) {
  const Running a(Agent::virtual_domain);
  a.node("daemon A kill");
  EXPECT_EQ(a.call("A", "stop").code, 1);
}

TEST(LibvirtDead, UnderOursTheMonitorWaitsAndAStopEndsTheEmulator) {
  const Running a(Agent::ours);
  a.node("daemon A kill");
  EXPECT_EQ(a.call("A", "monitor").code, 0);
  EXPECT_EQ(a.call("A", "stop").code, 0);
  a.node("daemon A start");
  EXPECT_EQ(a.runs_on(), "");
}

// A node boots: Pacemaker probes before libvirtd is there. The definition leaves the choice of the
// emulator to libvirt; where it names one, VirtualDomain looks for its process.
const GuestOptions without_emulator{.edits = {{"<emulator>.*</emulator>", ""}}};

TEST(ProbeBeforeLibvirt, UnderVirtualDomainFindsNoAnswerUntilItsTimeout) {
  const Agents a(Agent::virtual_domain, without_emulator);
  a.node("daemon B kill");
  EXPECT_EQ(a.call("B", "probe", "timeout 5").code, 124);
}

TEST(ProbeBeforeLibvirt, UnderOursProvesThatNoEmulatorRuns) {
  const Running a(Agent::ours, without_emulator);
  a.node("daemon B kill");
  EXPECT_EQ(a.call("B", "probe").code, 7);
}

// Somebody installed the commands of Xen, too, on a node of QEMU, and started the guest by hand.
// Then libvirtd died.
int probe_beside_xl(const Agents& a) {
  const std::string bin = a.folder() + "/bin";
  a.node("exec A sh -c \"mkdir -p " + bin + "; ln -sf /bin/false " + bin + "/xl\"");
  a.virsh("A", "create " + a.folder() + "/conf/web.xml");
  EXPECT_EQ(a.runs_on(), "A");
  a.node("daemon A kill");
  return a.call("A", "probe", "PATH=" + bin + ":$PATH timeout 20").code;
}

TEST(XlInstalled, UnderVirtualDomainMakesAGuestLookStopped) {
  EXPECT_EQ(probe_beside_xl(Agents(Agent::virtual_domain, without_emulator)), 7);
}

TEST(XlInstalled, UnderOursChangesNothing) {
  EXPECT_EQ(probe_beside_xl(Agents(Agent::ours, without_emulator)), 0);
}

// The guest's kernel crashed, and libvirt keeps it for a look (on_crash=preserve).
TEST(GuestCrashed, UnderVirtualDomainCannotBeStartedOver) {
  const Running a(Agent::virtual_domain);
  ASSERT_TRUE(a.boots("A"));
  a.virsh("A", "inject-nmi web");
  ASSERT_TRUE(a.eventually([&] { return a.state("A") == "crashed"; }));
  EXPECT_EQ(a.call("A", "monitor").code, 1);
  EXPECT_EQ(a.call("A", "start").code, 1);
}

TEST(GuestCrashed, UnderOursIsSaidSoAndAStartBootsItAnew) {
  const Running a(Agent::ours);
  ASSERT_TRUE(a.boots("A"));
  a.virsh("A", "inject-nmi web");
  ASSERT_TRUE(a.eventually([&] { return a.state("A") == "crashed"; }));
  const Ran monitor = a.call("A", "monitor");
  EXPECT_EQ(monitor.code, 1);
  EXPECT_THAT(monitor.out, HasSubstr("ocf-exit-reason:the guest crashed"));
  EXPECT_EQ(a.call("A", "start").code, 0);
  EXPECT_EQ(a.runs_on(), "A");
}

// Somebody's metadata holds a second <name>.
const GuestOptions with_another_name{
    .edits = {{"</domain>",
               "<metadata><t:t xmlns:t='urn:t'>\n<name>tmpl</name>\n</t:t></metadata></domain>"}}};

TEST(NameInMetadata, UnderVirtualDomainMeansAnotherDomain) {
  const Agents a(Agent::virtual_domain, with_another_name);
  EXPECT_NE(a.call("A", "start", "timeout 10").code, 0);
}

TEST(NameInMetadata, UnderOursMeansNothing) {
  const Agents a(Agent::ours, with_another_name);
  EXPECT_EQ(a.call("A", "start").code, 0);
  EXPECT_EQ(a.call("A", "monitor").code, 0);
}

// A migrated copy that arrived paused serves nobody; one that never arrives comes no later.
TEST(ArrivedPaused, UnderVirtualDomainIsASuccess) {
  const Running a(Agent::virtual_domain);
  ASSERT_EQ(a.virsh("A", "migrate web qemu+tcp://B/system --live --suspend").code, 0);
  EXPECT_EQ(a.call("B", "migrate_from").code, 0);
  EXPECT_EQ(a.state("B"), "paused");
}

TEST(ArrivedPaused, UnderOursIsSettledFirst) {
  const Running a(Agent::ours);
  ASSERT_EQ(
      a.virsh("A", "migrate web qemu+tcp://B/system --live --suspend --persistent --undefinesource")
          .code,
      0);
  const Ran arrived = a.call("B", "migrate_from");
  EXPECT_EQ(arrived.code, 1);
  EXPECT_THAT(arrived.out, HasSubstr("ocf-exit-reason:no migrated guest arrived"));
}

TEST(NeverArrived, UnderVirtualDomainIsWaitedForUntilTheTimeout) {
  const Agents a(Agent::virtual_domain);
  EXPECT_EQ(a.call("B", "migrate_from", "timeout 5").code, 124);
}

TEST(NeverArrived, UnderOursIsSaidAtOnce) {
  const Agents a(Agent::ours);
  const Ran arrived = a.call("B", "migrate_from");
  EXPECT_EQ(arrived.code, 1);
  EXPECT_LT(arrived.seconds, 10);
}

// A monitor of the guest's inside that hangs.
TEST(HangingMonitorScript, UnderVirtualDomainUsesUpTheStart) {
  const Agents a(Agent::virtual_domain, {.values = {{"monitor_scripts", "/usr/bin/yes"}}});
  EXPECT_EQ(a.call("A", "start", "timeout 10").code, 124);
}

TEST(HangingMonitorScript, UnderOursIsKilledAndSaid) {
  const Agents a(Agent::ours, {.values = {{"plugin_probe", "/usr/bin/sleep 1000"},
                                          {"plugin_timeout", "2"},
                                          {"probe_grace", "0"}}});
  EXPECT_EQ(a.call("A", "start").code, 0);
  EXPECT_EQ(a.call("A", "monitor").code, 0);
  EXPECT_EQ(a.call("A", "monitor").code, 0);
  const Ran monitor = a.call("A", "monitor");
  EXPECT_EQ(monitor.code, 1);
  EXPECT_THAT(monitor.out, HasSubstr("the plugin probe timed out"));
}

}  // namespace
}  // namespace xvm::pacemaker_agents
