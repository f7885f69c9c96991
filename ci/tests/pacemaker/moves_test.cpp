// What Pacemaker does with a guest (action sequences recorded of a real cluster), with
// ocf:ha-xvm:guest on two real nodes.
#include "ci/tests/pacemaker/agents.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

namespace xvm::pacemaker_agents {
namespace {

using ::testing::HasSubstr;
using Told = Agents::Told;

class Moves : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(a.call("A", "start").code, 0); }
  Agents a{Agent::ours};
};

TEST_F(Moves, LiveMoveKeepsTheGuestAliveAndComesBack) {
  ASSERT_TRUE(a.boots("A"));
  const std::string boot = a.boot_id("A");
  EXPECT_EQ(a.move("A", "B"), "0 0 0");
  EXPECT_EQ(a.runs_on(), "B");
  EXPECT_TRUE(a.eventually([&] { return a.boot_id("B") == boot; }));
  EXPECT_EQ(a.call("B", "monitor").code, 0);
  EXPECT_EQ(a.call("A", "probe").code, 7);
  EXPECT_EQ(a.move("B", "A"), "0 0 0");
  EXPECT_EQ(a.runs_on(), "A");
}

// Then Pacemaker stops both and starts the target anew.
TEST_F(Moves, MoveThatFailsLeavesTheGuestAtHomeUntilPacemakerStopsIt) {
  a.node("drop-port B 49152-49215");
  const Ran left =
      a.call("A", "migrate_to", "OCF_RESKEY_CRM_meta_migrate_target=B OCF_RESKEY_migrate_stall=3");
  EXPECT_EQ(left.code, 1);
  EXPECT_THAT(left.out, HasSubstr("ocf-exit-reason:the migration to B failed"));
  EXPECT_EQ(a.runs_on(), "A");
  a.node("heal");
  EXPECT_EQ(a.call("A", "stop").code, 0);
  EXPECT_EQ(a.call("B", "stop").code, 0);
  EXPECT_EQ(a.call("B", "start").code, 0);
  EXPECT_EQ(a.runs_on(), "B");
}

// As a target does that allocates much memory. libvirtd looks for hooks when it starts.
TEST_F(Moves, TargetThatPreparesSlowlyIsNoStall) {
  const std::string script = a.folder() + "/slow-hook";
  std::ofstream(script) << "#!/bin/sh\n[ \"$2\" != prepare ] || sleep 15\n";
  ASSERT_EQ(a.node(fmt::format("exec B install -D {} /etc/libvirt/hooks/qemu", script)).code, 0);
  a.node("daemon B stop");
  a.node("daemon B start");
  const Ran left =
      a.call("A", "migrate_to", "OCF_RESKEY_CRM_meta_migrate_target=B OCF_RESKEY_migrate_stall=8");
  EXPECT_EQ(left.code, 0) << left.out;
  EXPECT_EQ(a.runs_on(), "B");
  a.node("exec B sed -i /sleep/d /etc/libvirt/hooks/qemu");
}

TEST_F(Moves, FailoverWaitsForTheFencingOfALostNode) {
  a.node("power-off A");
  a.tell_cluster({{"A", Told::lost}, {"B", Told::online}});
  const Ran early = a.call("B", "start");
  EXPECT_EQ(early.code, 1);
  EXPECT_THAT(early.out, HasSubstr("ocf-exit-reason:A has not confirmed that the guest is off"));
  a.tell_cluster({{"A", Told::fenced}, {"B", Told::online}});
  EXPECT_EQ(a.call("B", "start").code, 0);
  EXPECT_EQ(a.state("B"), "running");
  a.node("power-on A");
}

TEST_F(Moves, ForcedStopDoesNotWaitForTheGuest) {
  ASSERT_TRUE(a.boots("A"));
  const Ran stop = a.call("A", "stop", "OCF_RESKEY_force_stop=true");
  EXPECT_EQ(stop.code, 0);
  EXPECT_EQ(a.runs_on(), "");
}

// Such a bridge says "down", and guests run on it.
TEST(MovesAlive, GuestOnABridgeThatNoPortCarries) {
  Agents a(Agent::ours, {.edits = {{"<devices>",
                                    "<devices><interface type='bridge'><source bridge='br-db'/>"
                                    "<model type='virtio'/></interface>"}}});
  for (const char* name : {"A", "B"}) {
    a.node(fmt::format("exec {} ip link add br-db type bridge", name));
    EXPECT_EQ(a.node(fmt::format("exec {} ip link set br-db up", name)).code, 0);
  }
  EXPECT_EQ(a.call("A", "start").code, 0);
  EXPECT_EQ(a.move("A", "B"), "0 0 0");
  EXPECT_EQ(a.runs_on(), "B");
}

// Any file does for the firmware: nothing has to boot.
TEST(MovesAlive, GuestWhoseUefiVariablesAllNodesShare) {
  const std::string variables = std::filesystem::temp_directory_path() / "web_VARS.fd";
  const std::string firmware = "/usr/share/seabios/bios-256k.bin";
  Agents a(Agent::ours,
           {.edits = {{"</type>", fmt::format("</type><loader readonly='yes' type='pflash'>{0}"
                                              "</loader><nvram template='{0}'>{1}</nvram>",
                                              firmware, variables)}}});
  const Ran judged = a.call("A", "validate-all");
  EXPECT_EQ(judged.code, 0) << judged.out;
  const Ran start = a.call("A", "start");
  EXPECT_EQ(start.code, 0) << start.out;
  EXPECT_EQ(a.move("A", "B"), "0 0 0");
  EXPECT_EQ(a.runs_on(), "B");
}

// Somebody mistypes a parameter of a guest that is in service: it must fail over all the same.
TEST_F(Moves, TypingMistakeKeepsNoGuestInServiceFromStarting) {
  const std::string mistake = "OCF_RESKEY_migrate_slots=many";
  EXPECT_EQ(a.call("A", "reload-agent", mistake).code, 0);
  EXPECT_EQ(a.call("A", "monitor", mistake).code, 0);
  EXPECT_EQ(a.call("A", "stop", mistake).code, 0);
  const Ran start = a.call("B", "start", mistake);
  EXPECT_EQ(start.code, 0);
  EXPECT_THAT(start.out, HasSubstr("migrate_slots: 'many' is not a whole number"));
  EXPECT_EQ(a.call("B", "validate-all", mistake).code, 6);
}

}  // namespace
}  // namespace xvm::pacemaker_agents
