#include "agent/cluster/ocf/agent_call.hpp"
#include "agent/guest/control/status_report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

namespace xvm::agent::pacemaker {

namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

TEST(ExitCode, OfAProbeIsSuccessOnlyWhenTheGuestIsSeen) {
  const Finish silent{Result::degraded, Reason::unknown_within_grace, NodeId{0}};
  EXPECT_EQ(exit_code(silent, /*first_look=*/false), 0);
  EXPECT_EQ(exit_code(silent, /*first_look=*/true), 1);
  const Finish gone{Result::unhealthy, Reason::emulator_gone, NodeId{0}};
  EXPECT_EQ(exit_code(gone, /*first_look=*/false), 1);
  EXPECT_EQ(exit_code(gone, /*first_look=*/true), 7);
}

TEST(ExitReason, NamesTheNodeThatItIsAbout) {
  EXPECT_THAT(exit_reason({Result::failed, Reason::peer_not_proven, NodeId{1}}, {"n1", "n2"}),
              StartsWith("n2 has not confirmed that the guest is off"));
}

TEST(ExitReason, PointsToCheckOnlyWhereTheCauseLeavesRoom) {
  const Finish finish{Result::failed, Reason::peer_not_proven, NodeId{1}};
  const std::string cause(80, 'c');
  EXPECT_THAT(exit_reason(finish, {"n1", "n2"}, "refused"), HasSubstr("refused (see xvm check)"));
  EXPECT_THAT(fitted(exit_reason(finish, {"n1", "n2"}, cause)), testing::EndsWith(cause));
}

TEST(ExitReason, IsASentenceForEveryReason) {
  for (std::size_t i = 0; i < enum_count<Reason>; ++i) {
    const auto reason = static_cast<Reason>(i);
    const std::string text = exit_reason({Result::failed, reason, NodeId::none}, {"n1"});
    EXPECT_FALSE(text.empty()) << to_text(reason);
    EXPECT_EQ(text.find('\n'), std::string::npos) << to_text(reason);
  }
  EXPECT_THAT(exit_reason({Result::not_running, Reason::shut_off, NodeId{0}}, {"n1"}),
              HasSubstr("shut off"));
}

TEST(ExitReason, GivesTheWordsOfWhoRefused) {
  const Finish finish{Result::failed, Reason::admin_unreadable, NodeId{0}};
  EXPECT_EQ(exit_reason(finish, {"n1"}, "cannot open directory /global/xvm/web: No such file"),
            "cannot read the guest's ownership record: cannot open directory /global/xvm/web: No "
            "such file");
  const Finish silent{Result::unhealthy, Reason::unknown_too_long, NodeId{0}};
  EXPECT_THAT(exit_reason(silent, {"n1"}, "Connection refused"), HasSubstr(": Connection refused"));
}

TEST(ExitReason, FitsIntoWhatPacemakerKeeps) {
  const Finish finish{Result::failed, Reason::not_executing, NodeId{0}};
  const std::string long_one = exit_reason(
      finish, {"n1"},
      "internal error: process exited while connecting to monitor: " + std::string(300, 'x') +
          ": Failed to get \"write\" lock");
  const std::string fit = fitted(long_one);
  EXPECT_LE(fit.size(), longest_reason);
  EXPECT_THAT(fit, StartsWith("the guest failed to start: "));
  EXPECT_THAT(fit, EndsWith("Failed to get \"write\" lock"));
  EXPECT_EQ(fitted("short"), "short");
  EXPECT_LE(fitted(std::string(500, 'x')).size(), longest_reason);
}

TEST(ExitReason, OfOurOwnFitsWhole) {
  const std::vector<std::string> nodes{"node1.example", "node2.example"};
  for (std::size_t i = 0; i < enum_count<Reason>; ++i) {
    const std::string text =
        exit_reason({Result::failed, static_cast<Reason>(i), NodeId{1}}, nodes);
    EXPECT_EQ(fitted(text), text);
  }
}

// What the manual says below "## Exit reasons", "| exit reason | ...": whole, or as far as it is
// the same for everybody.
std::vector<std::string> explained() {
  std::ifstream page(XVM_SOURCE_DIR "/docs/manual/messages.md");
  std::vector<std::string> found;
  bool below = false;
  for (std::string line; std::getline(page, line);) {
    if (line.rfind("#", 0) == 0) below = line.rfind("## Exit reasons", 0) == 0;
    if (below && line.rfind("| ", 0) == 0) found.push_back(line.substr(2, line.find(" | ") - 2));
  }
  return found;
}

TEST(ExitReason, IsExplainedByTheManualWhereItIsOurOwn) {
  const std::vector<std::string> rows = explained();
  std::size_t own = 0;
  for (std::size_t i = 0; i < enum_count<Reason>; ++i) {
    const Finish finish{Result::failed, static_cast<Reason>(i), NodeId{1}};
    const std::string text = exit_reason(finish, {"node1", "node2"});
    if (text == report_status(finish).message) continue;
    ++own;
    EXPECT_TRUE(std::any_of(rows.begin(), rows.end(), [&](const std::string& row) {
      return text.rfind(row, 0) == 0;
    })) << text;
  }
  EXPECT_EQ(own + 1, rows.size());  // and the head of the table
}

using testing::ElementsAre;
using testing::Pair;

// As recorded of a real cluster (Pacemaker 2.1.5).
const std::vector<std::string> migrate_to{"OCF_EXIT_REASON_PREFIX=ocf-exit-reason:",
                                          "OCF_RA_VERSION_MAJOR=1",
                                          "OCF_RESKEY_CRM_meta_migrate_source=n2",
                                          "OCF_RESKEY_CRM_meta_migrate_target=n3",
                                          "OCF_RESKEY_CRM_meta_name=migrate_to",
                                          "OCF_RESKEY_CRM_meta_on_node=n2",
                                          "OCF_RESKEY_CRM_meta_timeout=30000",
                                          "OCF_RESKEY_crm_feature_set=3.16.1",
                                          "OCF_RESKEY_domain=web=1",
                                          "OCF_RESOURCE_INSTANCE=vm1"};

TEST(AgentCall, IsReadFromWhatPacemakerTells) {
  const AgentCall call = read_call("migrate_to", migrate_to);
  EXPECT_EQ(call.resource, "vm1");
  EXPECT_EQ(call.node, "n2");
  EXPECT_EQ(call.migrate_target, "n3");
  EXPECT_EQ(call.timeout_ms, 30'000);
  EXPECT_TRUE(call.by_cluster);
  EXPECT_THAT(call.values, ElementsAre(Pair("crm_feature_set", "3.16.1"), Pair("domain", "web=1")));
}

TEST(AgentCall, IsAProbeUnlessItIsRepeated) {
  EXPECT_TRUE(read_call("monitor", {}).is_first_look());
  EXPECT_TRUE(read_call("monitor", {"OCF_RESKEY_CRM_meta_interval=0"}).is_first_look());
  EXPECT_FALSE(read_call("monitor", {"OCF_RESKEY_CRM_meta_interval=10000"}).is_first_look());
}

TEST(AgentCall, TakesNoNonsenseForATime) {
  EXPECT_EQ(read_call("start", {"OCF_RESKEY_CRM_meta_timeout=soon"}).timeout_ms, std::nullopt);
  EXPECT_EQ(read_call("start", {"OCF_RESKEY_CRM_meta_timeout=-1"}).timeout_ms, std::nullopt);
}

}  // namespace

}  // namespace xvm::agent::pacemaker
