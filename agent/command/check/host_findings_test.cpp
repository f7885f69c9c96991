#include "agent/command/check/host_findings.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

class HostFindings : public testing::Test {
 protected:
  Recovery recovery(const HostLimits& on_n1, const HostLimits& on_n2) const {
    ObservedCluster cluster{.nodes = {{"n1", {}}, {"n2", {}}}, .guests = {web.guest}};
    apply_limits({&web}, {{"n1", on_n1}, {"n2", on_n2}}, {"192.0.2.7"}, cluster);
    return judge_failovers(cluster).guests.at(0).recovers;
  }

  InquiredGuest web{.guest = {.resource = "web", .home = "n1", .nodes = {"n1", "n2"}}};
};

TEST_F(HostFindings, NeedTheAgentToRunAndWriteAndTheImageThatIsOpen) {
  web.open_images = {"/srv/web.img"};
  EXPECT_EQ(recovery({.unopened_images = {"/srv/db.img"}}, {}), Recovery::yes);
  EXPECT_EQ(recovery({.unopened_images = web.open_images}, {}), Recovery::no);
  EXPECT_EQ(recovery({}, {.agent_failure = "Permission denied"}), Recovery::no);
  EXPECT_EQ(recovery({}, {.unwritable = {{"web", "full"}}}), Recovery::unknown);
  web.guest.memory_kib = 2'048;
  EXPECT_EQ(recovery({}, {.memory_left_kib = 1'024}), Recovery::unknown);
  EXPECT_EQ(recovery({}, {.locked_images = {{"/srv/web.img", "qemu-nbd"}}}), Recovery::no);
}

TEST_F(HostFindings, KnowAServerThatFailsWithANode) {
  web.servers = {"192.0.2.1", "192.0.2.7"};
  const HostLimits serves{.own_servers = {"192.0.2.1"}};
  EXPECT_EQ(recovery(serves, {}), Recovery::unknown);
  EXPECT_EQ(recovery(serves, serves), Recovery::yes);
  EXPECT_EQ(recovery({.own_servers = {"192.0.2.7"}}, {}), Recovery::yes);
}

TEST_F(HostFindings, DoNotVouchForWhatNoGuestHasStartedWith) {
  const HostLimits hooked{.guest_hooks = {{"web", "a"}}};
  EXPECT_EQ(recovery(hooked, hooked), Recovery::yes);
  EXPECT_EQ(recovery({}, hooked), Recovery::unknown);
  EXPECT_EQ(recovery({.with_untried_hooks = {"web"}}, {}), Recovery::yes);
  EXPECT_EQ(recovery({}, {.with_untried_hooks = {"web"}}), Recovery::unknown);
  EXPECT_EQ(recovery({.changed_boot_files = {{"web", "/boot/initrd"}}}, {}), Recovery::unknown);
}

TEST_F(HostFindings, NeedTheSameUnderEachNameAsWhereTheGuestRuns) {
  web.needs = {{HostNeed::Kind::network, "lan"}};
  const auto with = [this](const char* words) {
    return HostLimits{.fingerprints = {{question_of(web.needs.front()), words}}};
  };
  EXPECT_EQ(recovery(with("nat"), with("nat")), Recovery::yes);
  EXPECT_EQ(recovery(with("nat"), with("isolated")), Recovery::unknown);
}

TEST_F(HostFindings, TellNothingOfASecretButThatItDiffersOrWasNotRead) {
  web.needs = {{HostNeed::Kind::secret, "luks"}};
  const auto told = [this](const char* on_n2) {
    const std::string name = question_of(web.needs.front());
    ObservedCluster cluster;
    apply_limits({&web},
                 {{"n1", {.fingerprints = {{name, "checksum 1111"}}}},
                  {"n2", {.fingerprints = {{name, on_n2}}}}},
                 {}, cluster);
    return cluster.findings.at(0).text;
  };
  EXPECT_EQ(told("checksum 2222"),
            "secret luks is not as on n1 (its value differs): make it the same on both");
  EXPECT_TRUE(told("unreadable").starts_with("secret luks was not compared"));
}

TEST_F(HostFindings, CompareClocksAndTheCpuOfAGuestThatHasItsHosts) {
  const auto findings = [this](const HostLimits& on_n2) {
    ObservedCluster cluster;
    apply_limits({&web}, {{"n1", {.clock_s = 1'000, .cpu_flags = {"sse", "avx"}}}, {"n2", on_n2}},
                 {}, cluster);
    return cluster.findings.size();
  };
  EXPECT_EQ(findings({.clock_s = 1'005, .cpu_flags = {"sse"}}), 0);
  EXPECT_EQ(findings({.clock_s = 900}), 1);
  web.has_host_cpu = true;
  EXPECT_EQ(findings({.cpu_flags = {"sse"}}), 1);
  EXPECT_EQ(findings({.cpu_flags = {"sse", "avx", "avx2"}}), 0);
}

}  // namespace
}  // namespace xvm::agent
