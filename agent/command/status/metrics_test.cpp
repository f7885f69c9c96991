#include "agent/cluster/survey/situation.hpp"

#include "agent/command/status/metrics.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <sys/stat.h>

namespace xvm::agent {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

Measured web() {
  Measured m;
  Situation& s = m.situation;
  s.resource = "web";
  s.cluster = "Pacemaker";
  s.nodes = {
      {.node = "n1", .seen = {.activity = Activity::running, .defined = true}},
      {.node = "n2", .seen = {.activity = Activity::paused, .pause = PauseReason::io_error}}};
  s.claim.claim = {7, ClaimState::held, "n1", {}, false};
  s.exported = {.intact = true, .writer = "n1", .written = "2001-09-09T01:46:40Z"};
  s.findings = {{ProblemType::paused, "it is paused on n2 (io-error)", "n2"}};
  m.tally.methods = {{Method::start, Result::failed, Reason::peer_not_proven, 3, 1'500}};
  m.tally.moves = {.times = 2,
                   .took_ms = 4'000,
                   .pauses = 1,
                   .paused_ms = 90,
                   .last_took_ms = 1'900,
                   .last_paused_ms = 90};
  return m;
}

TEST(Metrics, NameThePathThatHangs) {
  Measured m = web();
  m.situation.nodes[0].storage = {{"web", Reason::storage_unavailable, "/a", "/a hangs"}};
  EXPECT_THAT(to_metrics({m}, 0), HasSubstr("reason=\"storage-unavailable\",path=\"/a\"} 1\n"));
}

TEST(Metrics, TellWhenNoOtherNodeHasTheDefinition) {
  Measured m = web();
  EXPECT_THAT(to_metrics({m}, 0), Not(HasSubstr("xvm_export_peers")));
  m.situation.exported.peers = 0;
  EXPECT_THAT(to_metrics({m}, 0), HasSubstr("xvm_export_peers{resource=\"web\"} 0\n"));
}

TEST(Metrics, DoNotCallANodeSilentThatIsNotAsked) {
  Measured m = web();
  m.situation.nodes[1] = {.node = "n2", .is_asked = false};
  EXPECT_THAT(to_metrics({m}, 0), Not(HasSubstr("node=\"n2\"")));
}

TEST(Metrics, TellOfCopiesClaimExportMovesAndFailures) {
  const std::string text = to_metrics({web()}, 1'000'000'060);
  for (const char* line :
       {"xvm_guest_state{resource=\"web\",node=\"n1\",state=\"running\",reason=\"\"} 1\n",
        "xvm_guest_state{resource=\"web\",node=\"n2\",state=\"paused\",reason=\"io-error\"} 1\n",
        "xvm_guest_copies{resource=\"web\"} 1\n", "xvm_guest_remarks{resource=\"web\"} 1\n",
        "xvm_claim_info{resource=\"web\",state=\"held\",owner=\"n1\",other=\"\"} 1\n",
        "xvm_claim_epoch{resource=\"web\"} 7\n",
        "xvm_export_timestamp_seconds{resource=\"web\"} 1000000000\n",
        "xvm_methods_total{resource=\"web\",method=\"start\",result=\"failed\","
        "reason=\"peer-not-proven\"} 3\n",
        "xvm_failures_total{resource=\"web\",method=\"start\"} 3\n",
        "xvm_failures_total{resource=\"web\",method=\"stop\"} 0\n",
        "xvm_failures_by_reason_total{reason=\"peer-not-proven\"} 3\n",
        "xvm_failures_by_reason_total{reason=\"admin-unreadable\"} 0\n",
        "xvm_move_seconds_count{resource=\"web\"} 2\n",
        "xvm_move_seconds_sum{resource=\"web\"} 4\n",
        "xvm_move_pause_seconds_sum{resource=\"web\"} 0.09\n", "xvm_cluster_answers 1\n",
        "xvm_metrics_timestamp_seconds 1000000060\n"}) {
    EXPECT_THAT(text, HasSubstr(line));
  }
}

TEST(Metrics, KeepForeignTextInsideItsLabel) {
  Measured m = web();
  m.situation.nodes[0].node = "a\"b\\c\nd\xff";
  EXPECT_THAT(to_metrics({m}, 0), HasSubstr(R"(node="a\"b\\c\\nd\\xff",)"));
}

TEST(Metrics, SayNothingOfWhatIsNotKnown) {
  Measured m = web();
  m.situation.claim.trouble = "admin cannot be read";
  m.situation.exported = {};
  m.tally = {};
  EXPECT_THAT(to_metrics({m}, 0),
              AllOf(Not(HasSubstr("xvm_claim_info")), Not(HasSubstr("xvm_export_timestamp")),
                    Not(HasSubstr("xvm_move"))));
}

TEST(Metrics, OfANodeWithoutGuestsSayWhenTheyWereMade) {
  EXPECT_THAT(to_metrics({}, 5), AllOf(HasSubstr("xvm_metrics_timestamp_seconds 5\n"),
                                       Not(HasSubstr("xvm_cluster_answers"))));
}

using MetricsFile = CommandFolder;

TEST_F(MetricsFile, IsReplacedAsAWholeAndReadableForTheCollector) {
  put("ha-xvm.prom", "old", 0600);
  EXPECT_EQ(write_metrics(at("ha-xvm.prom"), "xvm_cluster_answers 1\n"), "");
  EXPECT_EQ(get("ha-xvm.prom"), "xvm_cluster_answers 1\n");
  struct stat st {};
  ASSERT_EQ(::stat(at("ha-xvm.prom").c_str(), &st), 0);
  EXPECT_EQ(st.st_mode & 0777, 0644u);
  const std::filesystem::directory_iterator files(path_);
  EXPECT_EQ(std::distance(begin(files), end(files)), 1);
}

TEST_F(MetricsFile, SaysWhyItCannotBeWritten) {
  EXPECT_THAT(write_metrics(at("none/ha-xvm.prom"), "x 1\n"),
              AllOf(HasSubstr("--output: cannot create"), HasSubstr("No such file")));
  std::filesystem::create_directory(at("folder.prom"));
  EXPECT_THAT(write_metrics(at("folder.prom"), "x 1\n"), HasSubstr("cannot replace"));
}

}  // namespace
}  // namespace xvm::agent
