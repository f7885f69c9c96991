// What all commands have in common, checked over xvm's own list of them. A new command changes
// something unless it is named here.
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/system/process/command_run.hpp"

#include <gmock/gmock.h>

#include <regex>
#include <set>
#include <sstream>

namespace xvm::agent {
namespace {

CommandRun run_xvm(std::vector<std::string> words) {
  return run_command({.program = XVM, .words = std::move(words), .timeout_ms = 60'000});
}

std::vector<std::string> all_commands() {
  std::vector<std::string> names;
  std::istringstream lines(run_xvm({"complete"}).output);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with('-')) names.push_back(line);
  }
  EXPECT_THAT(names, testing::Contains("rebalance"));
  return names;
}

TEST(AllCommands, ThatChangeSomethingHaveADryRunJsonAndAReason) {
  const std::set<std::string> only_show{"status", "explain",  "history", "jobs",
                                        "nodes",  "check",    "plan",    "trace",
                                        "report", "template", "console", "follow"};
  const std::set<std::string> for_services{"attend", "watch",   "leave",
                                           "guard",  "examine", "prepare-boot"};
  for (const std::string& name : all_commands()) {
    if (only_show.contains(name) || for_services.contains(name)) continue;
    EXPECT_THAT(run_xvm({name, "--help"}).output,
                testing::AllOf(testing::HasSubstr("  --dry-run"), testing::HasSubstr("  --json"),
                               testing::HasSubstr("  --reason")))
        << name;
  }
}

// The parsers' own tests have the spellings. The complaint shows which parser an option has.
TEST(AllCommands, ReadDurationsAndSizesWithTheOneParser) {
  const std::regex option("\n  (--[a-z-]+)[^ ]* (SECONDS|MIB)");
  int count = 0;
  for (const std::string& name : all_commands()) {
    const std::string help = run_xvm({name, "--help"}).output;
    for (std::sregex_iterator at(help.begin(), help.end(), option), end; at != end; ++at, ++count) {
      std::string word = "5 parsecs";
      const std::string complaint = (*at)[2] == "MIB" ? in_mib(word) : in_whole_seconds(word);
      ASSERT_NE(complaint, "");
      EXPECT_THAT(run_xvm({name, (*at)[1], word}).errors, testing::HasSubstr(complaint))
          << name << " " << (*at)[1];
    }
  }
  EXPECT_GT(count, 15);
}

TEST(NodeName, IsRefusedOnlyIfItIsAmbiguous) {
  const std::vector<std::string> nodes{"n1.a.example", "n2.a.example", "n2.b.example"};
  std::string word = "N1";
  EXPECT_EQ(as_name_among(word, nodes), "");
  EXPECT_EQ(word, "n1.a.example");
  word = "n2";
  EXPECT_EQ(as_name_among(word, nodes), "'n2' can mean n2.a.example or n2.b.example");
}

}  // namespace
}  // namespace xvm::agent
