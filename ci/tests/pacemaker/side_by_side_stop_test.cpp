// Stops that hurt the users of Debian's VirtualDomain, and names that mislead it, beside ours on
// the same real nodes; as side_by_side_test.cpp.
#include "ci/tests/pacemaker/agents.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <future>
#include <thread>
#include <vector>

namespace xvm::pacemaker_agents {
namespace {

using ::testing::Contains;
using ::testing::Gt;
using ::testing::HasSubstr;
using ::testing::Not;

const std::string at_once = "OCF_RESKEY_force_stop=true";

// The guest runs on A, and its console is written to a disk that can hang: then its emulator waits
// in the kernel, where no signal reaches it.
class OnHangingDisk : public Agents {
 public:
  explicit OnHangingDisk(Agent agent) : Agents(agent), disk_(folder() + "/disk") {
    on_a(
        "truncate -s 32M {0}.img; mkfs.ext4 -qF {0}.img; mkdir {0}; mount -o loop {0}.img {0}; "
        "ln -sf {0}/console /var/log/libvirt/web.console");
    EXPECT_EQ(call("A", "start").code, 0);
    on_a("until test -s {0}/console; do sleep 0.1; done");
  }
  ~OnHangingDisk() { on_a("fsfreeze --unfreeze {0}; umount --lazy {0}"); }
  OnHangingDisk(const OnHangingDisk&) = delete;
  OnHangingDisk& operator=(const OnHangingDisk&) = delete;

  void hang(int seconds) const {
    on_a("fsfreeze --freeze {0}; (sleep " + std::to_string(seconds) +
         "; fsfreeze --unfreeze {0}) >/dev/null 2>&1 &");
  }

 private:
  void on_a(const std::string& line) const {
    node(fmt::format("exec A sh -c \"{}\"", fmt::format(fmt::runtime(line), disk_)));
  }
  std::string disk_;
};

// A stop of 120 s destroys a guest that does not die for 30 s; meanwhile libvirtd is restarted, and
// whoever waits for its answer gets an error.
int stop_while_libvirtd_restarts(const OnHangingDisk& a) {
  a.hang(30);
  const auto restart = std::async(std::launch::async, [&] {
    std::this_thread::sleep_for(std::chrono::seconds(8));
    a.node("daemon A kill");
    a.node("daemon A start");
  });
  return a.call("A", "stop", at_once).code;
}

TEST(DestroyFailsOnce, UnderVirtualDomainSoDoesTheStopAndTheNodeIsFenced) {
  EXPECT_EQ(stop_while_libvirtd_restarts(OnHangingDisk(Agent::virtual_domain)), 1);
}

TEST(DestroyFailsOnce, UnderOursTheStopLooksAndGoesOn) {
  const OnHangingDisk a(Agent::ours);
  EXPECT_EQ(stop_while_libvirtd_restarts(a), 0);
  EXPECT_EQ(a.state("A"), "absent");
}

// Every program that a stop runs, as strace prints it.
std::vector<std::string> programs_of_stop(const Agents& a, const std::string& more) {
  const std::string list = a.folder() + "/programs";
  const Ran stop =
      a.call("A", "stop", at_once + " " + more + " strace -f -qq -e trace=execve -z -o " + list);
  EXPECT_EQ(stop.code, 0) << stop.out;
  std::ifstream file(list);
  std::vector<std::string> programs;
  for (std::string line; std::getline(file, line);) programs.push_back(line);
  return programs;
}

// A hypervisor says "destroyed" before the guest is gone. libvirt's QEMU driver does not do so;
// this virsh does. It counts queries, not seconds, so that the machine's speed does not matter.
constexpr const char* virsh_that_destroys_late = R"sh(#!/bin/sh
case "$*" in *destroy*) echo "$*" >"$0.destroy" && exit ;; esac
if [ -e "$0.destroy" ]; then
  echo >>"$0.queries"
  [ "$(wc -l <"$0.queries")" != 20 ] || xargs /usr/bin/virsh <"$0.destroy" >/dev/null
fi
exec /usr/bin/virsh "$@"
)sh";

TEST(SlowDestroy, UnderVirtualDomainRunsVirshWithoutAPause) {
  const Running a(Agent::virtual_domain);
  const std::string virsh = a.folder() + "/virsh";
  std::ofstream(virsh) << virsh_that_destroys_late;
  std::filesystem::permissions(virsh, std::filesystem::perms::owner_all);
  const auto programs =
      programs_of_stop(a, "PATH=" + a.folder() + ":/usr/sbin:/usr/bin:/sbin:/bin");
  EXPECT_THAT(programs, Contains(HasSubstr("execve(\"/usr/bin/virsh")).Times(Gt(20)));
  EXPECT_THAT(programs, Not(Contains(HasSubstr("/sleep"))));
}

TEST(SlowDestroy, UnderOursStartsNone) {
  const OnHangingDisk a(Agent::ours);
  a.hang(3);
  EXPECT_LE(programs_of_stop(a, "").size(), 5u);  // itself, and crm_mon, which says who is a member
}

// A guest that is booting loses the request to shut down. Its console says when one arrives.
TEST(StopOfABootingGuest, UnderVirtualDomainPullsThePlug) {
  const Running a(Agent::virtual_domain, {.values = {{"shutdown_mode", "acpi"}}});
  EXPECT_EQ(a.call("A", "stop", "OCF_RESKEY_CRM_meta_timeout=30000").code, 0);
  EXPECT_THAT(a.console("A"), Not(HasSubstr("power button")));
}

TEST(StopOfABootingGuest, UnderOursShutsItDown) {
  const Running a(Agent::ours);
  EXPECT_EQ(a.call("A", "stop").code, 0);
  EXPECT_THAT(a.console("A"), HasSubstr("power button"));
}

// shutdown_mode=agent, and the guest has no agent: that request would be refused.
TEST(ShutdownMode, OfVirtualDomainDoesNothing) {
  const Running a(Agent::virtual_domain, {.values = {{"shutdown_mode", "agent"}}});
  ASSERT_TRUE(a.boots("A"));
  EXPECT_EQ(a.virsh("A", "shutdown web --mode agent").code, 1);
  EXPECT_EQ(a.call("A", "stop").code, 0);
  EXPECT_THAT(a.console("A"), HasSubstr("power button"));
}

// The guest is called w.b and is off; libvirtd is dead; the stranger "web" runs.
const GuestOptions with_a_dot{
    .edits = {{"<name>web<", "<name>w.b<"}, {"<uuid>........", "<uuid>01234567"}}};

void start_a_stranger(const Agents& a) {
  const std::string stranger = a.folder() + "/stranger.xml";
  std::ofstream(stranger) << a.node("domain web").out;
  EXPECT_EQ(a.virsh("A", "create " + stranger).code, 0);
}

int probe_beside_a_stranger(const Agents& a) {
  start_a_stranger(a);
  a.node("daemon A kill");
  return a.call("A", "probe").code;
}

TEST(NameWithADot, UnderVirtualDomainIsTakenForAnotherGuest) {
  EXPECT_EQ(probe_beside_a_stranger(Agents(Agent::virtual_domain, with_a_dot)), 0);
}

TEST(NameWithADot, UnderOursIsOff) {
  EXPECT_EQ(probe_beside_a_stranger(Agents(Agent::ours, with_a_dot)), 7);
}

// Somebody mistypes the file of a new guest. A stop that failed would cost the node, and whoever
// runs there.
TEST(MistypedFile, OfANewGuestCostsNobodyANode) {
  for (const auto& [agent, name] :
       {std::pair(Agent::virtual_domain, "config"), std::pair(Agent::ours, "domain")}) {
    const Agents a(agent, {.values = {{name, "/no_such_file"}}});
    start_a_stranger(a);
    EXPECT_EQ(a.call("A", "probe").code, 7);
    EXPECT_EQ(a.call("A", "stop").code, 0);
  }
}

}  // namespace
}  // namespace xvm::pacemaker_agents
