#include "agent/command/check/report_text.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;

CheckReport report_of_two() {
  const std::vector<NodeReadiness> nodes{{"n1", Readiness::runs}, {"n2", Readiness::blocked}};
  return {.asked_on = "n1",
          .nodes = {"n1", "n2"},
          .guests = {{"web", "web", "n1", Recovery::no, "", true, nodes},
                     {"d\"b", "db", "n1", Recovery::no, "", {}, nodes}},
          .findings = {{Severity::error, "web", "n2", "no bridge br7", "add it"},
                       {Severity::error, "d\"b", "n2", "no bridge br7", "add it"},
                       {Severity::advice, "", "", "tune it"}}};
}

TEST(ReportText, HasATableAndSaysEachFindingOnce) {
  const std::string text = report_as_text(report_of_two(), false);
  EXPECT_THAT(
      text, testing::StartsWith("RESOURCE  n1    n2  AFTER A NODE FAILURE  LIVE MIGRATION\n"
                                "web       runs  NO  DOES NOT RECOVER      yes\n"
                                "d\"b       runs  NO  DOES NOT RECOVER      ?\n\n"
                                "error: web, d\"b on n2: no bridge br7\n  fix: add it\n\n0 of 2 "));
  EXPECT_THAT(report_as_text(report_of_two(), true), HasSubstr("advice: cluster: tune it\n"));
}

TEST(ReportText, HasTheDowntimeWithItsLargestPart) {
  CheckReport report = report_of_two();
  report.guests[0].downtime = {
      {92'000, {8'000, 3'000, 79'000, 2'000}, DowntimePart::storage, "do"}};
  EXPECT_THAT(report_as_text(report, false),
              HasSubstr("  web: 92 s (detection 8 s, fencing 3 s, storage 79 s, start 2 s)\n"
                        "    storage takes longest: do\n"));
  EXPECT_THAT(report_as_metrics(report, 7),
              HasSubstr(R"(xvm_check_downtime_seconds{resource="web",part="storage"} 79)"));
}

TEST(ReportText, MetricsEscapeTheirLabels) {
  const std::string metrics = report_as_metrics(report_of_two(), 7);
  EXPECT_THAT(metrics, HasSubstr("xvm_check_recovers{resource=\"d\\\"b\",answer=\"no\"} 1\n"));
  EXPECT_THAT(metrics, HasSubstr("xvm_check_migrates_live{resource=\"web\"} 1\n"));
  EXPECT_THAT(metrics, HasSubstr("xvm_check_findings{severity=\"error\"} 2\n"));
}

}  // namespace
}  // namespace xvm::agent
