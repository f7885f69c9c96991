#include "agent/command/check/failover_verdict.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

struct FailoverVerdict : testing::Test {
  ObservedCluster cluster{
      .nodes = {{"n1", {}}, {"n2", {{4096, 3072}}}, {"n3", {}}},
      .guests = {
          {.resource = "web", .home = "n1", .nodes = {"n1", "n2", "n3"}, .memory_kib = 2048}}};

  void find(Severity severity, const std::string& node) {
    cluster.findings.push_back({severity, "web", node, "fault"});
  }
  std::string fate(std::size_t guest = 0) const {
    const CheckReport report = judge_failovers(cluster);
    const GuestOutlook& outlook = report.guests.at(guest);
    return fmt::format("{} {}{}", to_text(outlook.recovers), outlook.recovers_on,
                       is_all_clear(report) ? "" : "!");
  }
};

TEST_F(FailoverVerdict, AFailedStartSendsTheGuestToTheNextNode) {
  EXPECT_EQ(fate(), "yes n2");
  find(Severity::error, "n2");
  EXPECT_EQ(fate(), "yes n3!");
  find(Severity::error, "n3");
  EXPECT_EQ(fate(), "no !");
}

TEST_F(FailoverVerdict, AStartOnTheWrongDataDoesNot) {
  find(Severity::data_loss, "n2");
  EXPECT_EQ(fate(), "no !");
}

TEST_F(FailoverVerdict, UnknownIsNeverClear) {
  find(Severity::unknown, "n2");
  EXPECT_EQ(fate(), "unknown n2!");
}

TEST_F(FailoverVerdict, AnExcludedNodeMattersOnlyWhenNoOtherIsLeft) {
  cluster.guests[0].excluded["n3"] = {"standby", "wake it"};
  find(Severity::unknown, "n3");
  EXPECT_EQ(fate(), "yes n2");
  cluster.guests[0].excluded["n2"] = {"banned", "clear it"};
  EXPECT_EQ(fate(), "no !");
  EXPECT_EQ(judge_failovers(cluster).findings.front().cure, "clear it");
}

TEST_F(FailoverVerdict, GuestsOfOneNodeShareTheFreeMemory) {
  cluster.guests.push_back(
      {.resource = "db", .home = "n1", .nodes = {"n1", "n2"}, .memory_kib = 2048});
  EXPECT_EQ(fate(1), "yes n2!");
  cluster.guests[1].reserves_memory = true;
  EXPECT_EQ(fate(1), "no !");
  EXPECT_TRUE(is_all_clear(judge_failovers(cluster, {"web"})));
  cluster.guests[0].home = "n3";
  cluster.guests[0].nodes = {"n2", "n3"};
  EXPECT_EQ(fate(1), "yes n2");
}

TEST_F(FailoverVerdict, ADisabledGuestRaisesNoAlarm) {
  cluster.guests[0].home.clear();
  find(Severity::error, "n2");
  EXPECT_EQ(fate(), "stopped !");
  cluster.guests[0].is_disabled = true;
  EXPECT_EQ(fate(), "disabled ");
  EXPECT_EQ(judge_failovers(cluster).guests[0].nodes[1].state, Readiness::blocked);
}

TEST_F(FailoverVerdict, AnUnprotectedGuestIsAFindingUnlessOthersAreNamed) {
  cluster.unprotected = {{"my vm", "n2"}};
  EXPECT_EQ(fate(), "yes n2!");
  EXPECT_EQ(judge_failovers(cluster).findings.front().cure, "xvm protect 'my vm'");
  EXPECT_TRUE(is_all_clear(judge_failovers(cluster, {"web"})));
}

TEST_F(FailoverVerdict, AFaultOfQuorumDeniesNoMigration) {
  cluster.guests[0].migrates_live = true;
  review_failover_only(cluster, [this] { find(Severity::error, ""); });
  EXPECT_EQ(fate(), "no !");
  EXPECT_EQ(judge_failovers(cluster).guests[0].migrates_live, true);
}

}  // namespace
}  // namespace xvm::agent
