#include "agent/command/check/failed_arrivals.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

TEST(FailedArrival, CountsUntilARealOneOrARehearsalOfItsCauseHasSucceeded) {
  const InquiredGuest web{.guest = {.resource = "web", .home = "n1", .nodes = {"n1", "n2"}},
                          .tried_disks = {{"disk 1"}}};
  std::vector<HistoryRecord> history{{.type = EventType::start_failed,
                                      .at_ms = 5'000,
                                      .node = "n2",
                                      .resource = "web",
                                      .text = "Unknown driver 'http'",
                                      .reason = "not-executing"}};
  const auto counts_after_rehearsal_at = [&](std::uint64_t time_s) {
    ObservedCluster cluster;
    apply_failed_arrivals({{&web}}, {{"n2", {{TrialType::storage, "disk 1", "", "", time_s}}}},
                          history, cluster);
    return !cluster.findings.empty();
  };
  EXPECT_TRUE(counts_after_rehearsal_at(4));
  EXPECT_FALSE(counts_after_rehearsal_at(6));
  history[0].text = "Hook script execution failed";
  EXPECT_TRUE(counts_after_rehearsal_at(6));
  history.push_back(
      {.type = EventType::migrated, .node = "n1", .resource = "web", .subject = "n2"});
  EXPECT_FALSE(counts_after_rehearsal_at(4));
}

TEST(FailedArrival, IsOnlyANoteOnceTheCheckFindsTheFileThatWasMissing) {
  InquiredGuest web{.guest = {.resource = "web", .home = "n1", .nodes = {"n1", "n2"}}};
  std::vector<HistoryRecord> history{
      {.type = EventType::start_failed,
       .node = "n2",
       .resource = "web",
       .text = "Could not open '/srv/web.img': No such file or directory",
       .reason = "not-executing"},
      {.type = EventType::command, .at_ms = 1, .words = {"edit", "web"}},
      {.type = EventType::command_failed, .at_ms = 2, .since_ms = 1}};
  const auto severity = [&] {
    ObservedCluster cluster;
    apply_failed_arrivals({{&web}}, {}, history, cluster);
    return cluster.findings.at(0).severity;
  };
  EXPECT_EQ(severity(), Severity::unknown);
  history.back().type = EventType::command_succeeded;
  EXPECT_EQ(severity(), Severity::note);
  history.resize(1);
  web.needs.push_back({.name = "/srv/web.img"});
  EXPECT_EQ(severity(), Severity::note);
}

}  // namespace
}  // namespace xvm::agent
