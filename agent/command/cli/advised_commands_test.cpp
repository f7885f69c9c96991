// Every command that the agent or the manual advises exists, with its options: virsh, Pacemaker's
// tools and xvm are asked for their own help. Whether it also helps: ci/tests/pacemaker,
// ci/cluster.
#include "agent/system/process/command_run.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <regex>
#include <set>
#include <sstream>

namespace xvm::agent {
namespace {

namespace fs = std::filesystem;

std::string content(const fs::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

// What the program prints: literals, those that follow each other as one.
std::string literals_of(const std::string& source) {
  static const std::regex literal(R"re("((?:[^"\\\n]|\\.)*)"(\s*(?="))?)re");
  std::string text;
  for (std::sregex_iterator at(source.begin(), source.end(), literal), end; at != end; ++at) {
    text += (*at)[1].str() + ((*at)[2].matched ? "" : "\n");
  }
  return text;
}

struct Advised {
  std::string text;
  std::string where;
};

std::vector<Advised> advice() {
  const fs::path root(XVM_SOURCE_DIR);
  std::vector<Advised> all;
  for (const auto& entry : fs::recursive_directory_iterator(root / "agent")) {
    const std::string name = entry.path().filename();
    if (!name.ends_with(".cpp") || name.find("_test") != std::string::npos) continue;
    all.push_back({literals_of(content(entry.path())), name});
  }
  for (const char* folder : {"docs", "docs/manual", "docs/developers"}) {
    for (const auto& entry : fs::directory_iterator(root / folder)) {
      if (entry.path().extension() != ".md") continue;
      all.push_back({content(entry.path()), entry.path().filename()});
    }
  }
  return all;
}

// "virsh pool-start", "crm_resource --refresh --resource"
std::map<std::string, std::string> commands_like(const std::regex& pattern) {
  std::map<std::string, std::string> found;  // and where
  for (const Advised& a : advice()) {
    for (std::sregex_iterator at(a.text.begin(), a.text.end(), pattern), end; at != end; ++at) {
      found.emplace(at->str(), a.where);
    }
  }
  return found;
}

std::vector<std::string> options_in(const std::string& command) {
  static const std::regex option(R"(--[a-z][a-z-]+)");
  std::vector<std::string> found;
  for (std::sregex_iterator at(command.begin(), command.end(), option), end; at != end; ++at) {
    found.push_back(at->str());
  }
  return found;
}

std::string help_of(const std::string& program, const std::vector<std::string>& words) {
  const CommandRun run = run_command({.program = program,
                                      .words = words,
                                      .timeout_ms = 60'000,
                                      .environment = own_environment(),
                                      .kept_bytes = 1'000'000});
  return run.succeeded() ? run.output : std::string();
}

std::vector<std::string> xvm_completions(std::vector<std::string> words) {
  words.insert(words.begin(), "complete");
  std::istringstream lines(help_of(XVM, words));
  return {std::istream_iterator<std::string>(lines), {}};
}

bool is_here(const std::string& program) {
  if (::access(program.c_str(), X_OK) == 0) return true;
  std::cout << "not checked: no " << program << " here\n";
  return false;
}

TEST(AdvisedCommands, OfVirshExist) {
  if (!is_here("/usr/bin/virsh")) GTEST_SKIP() << "no virsh here";
  const auto commands = commands_like(
      std::regex(R"(virsh (?:-[a-z] \S+ )?([a-z]+(?:-[a-z]+)*)((?: [a-z0-9]+)?(?: --[a-z-]+)+)?)"));
  EXPECT_GT(commands.size(), 20U);
  std::map<std::string, std::string> help;
  for (const auto& [command, where] : commands) {
    static const std::regex name(R"(virsh (?:-[a-z] \S+ )?([a-z-]+))");
    std::smatch found;
    ASSERT_TRUE(std::regex_search(command, found, name));
    const std::string sub = found[1];
    if (help.count(sub) == 0) help[sub] = help_of("/usr/bin/virsh", {"help", sub});
    EXPECT_NE(help[sub], "") << where << ": " << command;
    for (const std::string& option : options_in(command)) {
      EXPECT_THAT(help[sub], testing::HasSubstr(option)) << where << ": " << command;
    }
  }
}

TEST(AdvisedCommands, OfPacemakerExist) {
  const auto commands = commands_like(
      std::regex(R"((crm_resource|crm_attribute|crm_standby|crm_mon|cibadmin)( [^\n`;|&"]*)?)"));
  EXPECT_GT(commands.size(), 10U);
  std::map<std::string, std::string> help;
  for (const auto& [command, where] : commands) {
    const std::string program = "/usr/sbin/" + command.substr(0, command.find(' '));
    if (help.count(program) == 0) {
      help[program] = is_here(program) ? help_of(program, {"--help-all"}) : std::string();
    }
    if (help[program].empty()) continue;
    for (const std::string& option : options_in(command)) {
      EXPECT_THAT(help[program], testing::HasSubstr(option)) << where << ": " << command;
    }
  }
}

TEST(AdvisedCommands, OfXvmExist) {
  const auto commands = commands_like(std::regex(R"(\bxvm ([a-z]+)((?: \S+)?(?: --[a-z-]+)+)?)"));
  const std::vector<std::string> known = xvm_completions({});
  const std::set<std::string> names(known.begin(), known.end());
  std::map<std::string, std::vector<std::string>> has;
  std::size_t checked = 0;
  for (const auto& [command, where] : commands) {
    const std::string name = command.substr(4, command.find(' ', 4) - 4);
    const std::vector<std::string> options = options_in(command);
    if (names.count(name) == 0) {
      EXPECT_TRUE(options.empty()) << where << ": " << command;  // else a word of a sentence
      continue;
    }
    ++checked;
    if (!has.contains(name)) has[name] = xvm_completions({name});
    for (const std::string& option : options) {
      EXPECT_THAT(has[name], testing::Contains(option)) << where << ": " << command;
    }
  }
  EXPECT_GT(checked, 10U);
}

}  // namespace
}  // namespace xvm::agent
