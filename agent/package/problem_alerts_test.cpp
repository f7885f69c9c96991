// Walks the list of problems: each reaches an example alert and the example mail hook.
#include "agent/command/status/metrics.hpp"
#include "agent/service/problem_notices.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

class EveryProblem : public CommandFolder {
 protected:
  // Each on a guest or node of its own name.
  EveryProblem() {
    for (std::size_t i = 0; i < enum_count<ProblemType>; ++i) {
      ClusterProblem one{static_cast<ProblemType>(i), "text"};
      (one.is_of_guest() ? one.resource : one.node) = xvm::to_text(one.type);
      all.push_back(one);
    }
  }
  const std::string package = XVM_SOURCE_DIR "/agent/package";
  Problems all;
};

TEST_F(EveryProblem, FiresOneAlertOfItsSeverity) {
  if (::access("/usr/bin/promtool", X_OK) != 0) GTEST_SKIP() << "promtool is not installed";
  std::string series;
  std::string checks;
  for (const ClusterProblem& one : all) {
    const std::string text = to_metrics(Problems{one});
    const std::size_t from = text.find("xvm_problem{");
    series += fmt::format("  - {{series: '{}', values: 1x300}}\n",
                          text.substr(from, text.rfind('}') + 1 - from));
    checks += fmt::format(
        R"(  - {{expr: 'count(ALERTS{{alertstate="firing", severity="{}", {}="{}"}})', )"
        "eval_time: {}s, exp_samples: [{{labels: '{{}}', value: 1}}]}}\n",
        one.severity == ProblemSeverity::critical ? "critical" : "warning",
        one.is_of_guest() ? "resource" : "node", xvm::to_text(one.type),
        notice_after_s(one.severity) + 300);
  }
  const std::string file =
      put("test.yml",
          fmt::format("rule_files: [{}/monitoring/ha-xvm.rules.yml]\ntests:\n- interval: 1m\n"
                      "  input_series:\n{}  promql_expr_test:\n{}",
                      package, series, checks),
          0600);
  const CommandRun run = run_command(
      {.program = "/usr/bin/promtool", .words = {"test", "rules", file}, .timeout_ms = 60'000});
  EXPECT_TRUE(run.succeeded()) << run.output << run.errors;
}

TEST_F(EveryProblem, IsMailed) {
  script("mail", "cat >>" + at("mailed"));
  const std::string hook =
      script("hook", fmt::format("PATH={}:/usr/bin exec {}/events/mail", path_, package));
  ProblemNotices notices;
  (void)notices.update(all, 0);
  for (const HookEvent& notice : notices.update(all, notice_after_s(ProblemSeverity::reminder)))
    EXPECT_THAT(run_hooks({hook}, notice), testing::IsEmpty());
  EXPECT_EQ(std::ranges::count(get("mailed"), '\n'), std::ssize(all));
}

TEST_F(EveryProblem, IsInTheManual) {
  std::ifstream page(XVM_SOURCE_DIR "/docs/manual/monitoring.md");
  const std::string text(std::istreambuf_iterator<char>(page), {});
  for (const ClusterProblem& one : all)
    EXPECT_NE(text.find(fmt::format("`{}`", xvm::to_text(one.type))), std::string::npos)
        << xvm::to_text(one.type);
}

}  // namespace
}  // namespace xvm::agent
