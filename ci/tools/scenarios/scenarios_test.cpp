// Every scenario goes as its file expects, and would fail if it did not. scenarios/README.md cannot
// fall behind the files: it lists every one of them, names none that is not there, and no sentence
// of the design and no failed migration is left out.
#include "ci/tools/scenarios/catalogue.hpp"
#include "ci/tools/scenarios/spoiling.hpp"
#include "sim/replay/player.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <unistd.h>

#include <fstream>
#include <iterator>
#include <regex>
#include <set>

namespace xvm::scenarios {
namespace {

namespace fs = std::filesystem;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

const fs::path source = XVM_SOURCE_DIR;

std::string text_of(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

const Catalogue& all() {
  static const Catalogue listed = list_scenarios(source / "scenarios");
  return listed;
}

const std::string& page() {
  static const std::string text = text_of(source / "scenarios/README.md");
  return text;
}

// From the heading that begins with `heading` up to the next one of its kind.
std::string chapter(const std::string& heading) {
  const std::size_t begin = page().find("\n" + heading);
  if (begin == std::string::npos) return "";
  return page().substr(begin, page().find("\n## ", begin + 1) - begin);
}

// What stands between `open` and `close`, each time.
std::vector<std::string> between(const std::string& text, const std::string& open,
                                 const std::string& close) {
  std::vector<std::string> found;
  for (std::size_t at = text.find(open); at != std::string::npos; at = text.find(open, at)) {
    at += open.size();
    const std::size_t end = text.find(close, at);
    if (end == std::string::npos) break;
    found.push_back(text.substr(at, end - at));
  }
  return found;
}

std::vector<std::string> first_cells(const std::string& text) {
  return between(text, "\n| ", " |");
}

// Each row of a table as the text of its first cell and what the scenarios that it names say of
// their origins.
std::vector<std::pair<std::string, std::string>> rows_with_origins(const std::string& text) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const std::string& line : between(text, "\n| ", " |\n")) {
    const std::size_t bar = line.find(" | ");
    if (bar == std::string::npos || line.find(".scn`") == std::string::npos) continue;
    std::string origins;
    for (const Listed& file : all().files) {
      const bool named = line.find("`" + file.path + "`", bar) != std::string::npos;
      if (named) origins += file.scenario.origin + '\n';
    }
    rows.emplace_back(line.substr(0, bar), origins);
  }
  return rows;
}

// The numbers of issues and commits in the name of a thread.
std::vector<std::string> numbers_of(const std::string& thread) {
  static const std::regex number("#[0-9]+|[0-9a-f]{9,}|[0-9]{7}");
  std::vector<std::string> found;
  for (std::sregex_iterator at(thread.begin(), thread.end(), number), end; at != end; ++at) {
    found.push_back(at->str());
  }
  return found;
}

// Cuts "row" out of `Row{"row", ...}` of the tables that were measured.
std::vector<std::string> measured_rows() {
  const std::string test = text_of(source / "fakes/node/migration_test.cpp");
  return between(test.substr(0, test.find("// \"Flags\"")), "Row{\"", "\"");
}

// Sentences of the design that say what a cluster does.
std::vector<std::string> sentences() {
  static const std::set<std::string> of_files{"3.9", "4.10", "5.13", "6.7"};
  std::vector<std::string> found;
  const std::string design = text_of(source / "docs/developers/design-2008.md");
  for (const std::string& number : first_cells(design.substr(0, design.find("## 7 to 12 Files")))) {
    const bool behaviour = number[0] >= '1' && number[0] <= '6' && number[0] != '2';
    if (behaviour && !of_files.contains(number)) found.push_back(number);
  }
  return found;
}

// The recordings of a real Corosync and Pacemaker that fakes/pacemaker is held against, by number.
std::vector<std::string> recordings() {
  std::vector<std::string> found;
  for (const char* kind : {"migration", "nodes", "placement"}) {
    const std::string file = "fakes/pacemaker/recorded_" + std::string(kind) + "_test.cpp";
    for (const std::string& test : between(text_of(source / file), "TEST_F(Recorded", ")")) {
      const std::size_t number = test.find(", ") + 2;
      found.push_back(test.substr(number, test.find('_', number) - number));
    }
  }
  return found;
}

// "recorded sequences S1-migrate and S1b-clear": S1, S1b.
std::set<std::string> replayed_recordings() {
  std::set<std::string> found;
  for (const Listed& file : all().files) {
    const std::string& origin = file.scenario.origin;
    if (origin.rfind("recorded sequence", 0) != 0) continue;
    for (std::size_t at = origin.find(" S"); at != std::string::npos; at = origin.find(" S", at)) {
      ++at;
      found.insert(origin.substr(at, origin.find_first_of("- ,;", at) - at));
    }
  }
  return found;
}

// Stories that do not go as they should yet stand apart, and say so.
bool is_open(const Listed& file) { return file.path.rfind("open/", 0) == 0; }

bool goes_well(const sim::Scenario& s) {
  for (const sim::EngineWord engine : s.engines) {
    if (sim::perform(s, engine, s.seed).problem) return false;
  }
  return true;
}

// The sanitizers' build is not optimised: a part of the files shows the same there.
#ifdef XVM_SANITIZED
constexpr std::size_t every = 8;
#else
constexpr std::size_t every = 1;
#endif

// A folder with one scenario, gone with the test.
class Folder : public testing::Test {
 protected:
  Folder() { fs::create_directories(root_ / "cluster"); }
  ~Folder() override { fs::remove_all(root_); }

  void put(const std::string& name, const std::string& text) const {
    std::ofstream(root_ / "cluster" / name) << text;
  }

  const fs::path root_ =
      fs::path(testing::TempDir()) / ("xvm-scenarios-" + std::to_string(getpid()));
  const std::string good_ =
      "name: a\ndescription: b | c\norigin: d\nengine: gds\nnodes: n1\ndomain: web\n\n"
      "expect web runs on n1\n";
};
using Listing = Folder;

TEST_F(Listing, TakesWhatItSaysFromTheHeader) {
  put("first.scn", good_);
  EXPECT_THAT(chapter_of(list_scenarios(root_)),
              HasSubstr("### cluster\n\n| file | what it shows | origin |\n|---|---|---|\n"
                        "| [first](cluster/first.scn) | b \\| c | d |\n"));
}

TEST_F(Listing, NamesAFileThatCannotBeUnderstood) {
  put("first.scn", good_ + "nonsense\n");
  EXPECT_THAT(list_scenarios(root_).problems, Contains(HasSubstr("cluster/first.scn:9:")));
}

TEST_F(Listing, TouchesNoOtherChapter) {
  put("first.scn", good_);
  const std::string listed = chapter_of(list_scenarios(root_));
  EXPECT_EQ(with_chapter("# Page\n\n## 7 The files\nold\n", listed), "# Page\n\n" + listed);
}

TEST(Scenarios, CanAllBeUnderstood) { EXPECT_THAT(all().problems, IsEmpty()); }

TEST(Scenarios, AreManyAndEachHasItsOwnName) {
  std::set<std::string> names;
  for (const Listed& file : all().files) names.insert(file.scenario.name);
  EXPECT_EQ(names.size(), all().files.size());
  EXPECT_GE(names.size(), 80u);
}

TEST(Scenarios, AllExpectSomething) {
  for (const Listed& file : all().files) {
    bool expects = false;
    for (const sim::Statement& s : file.scenario.statements) {
      expects = expects || std::holds_alternative<sim::Expectation>(s.what);
    }
    EXPECT_TRUE(expects) << file.path;
  }
}

TEST(Scenarios, GoAsExpected) {
  unsigned performed = 0;
  for (const Listed& file : all().files) {
    if (is_open(file)) continue;
    for (const sim::EngineWord engine : file.scenario.engines) {
      const sim::Performance p = sim::perform(file.scenario, engine, file.scenario.seed);
      ++performed;
      EXPECT_FALSE(p.problem) << text_of(file.path, *p.problem);
    }
  }
  EXPECT_GE(performed, 80u);
}

TEST(Scenarios, FailWhenWhatTheyExpectDoesNotCome) {
  for (std::size_t i = 0; i < all().files.size(); i += every) {
    const Listed& file = all().files[i];
    if (is_open(file)) continue;
    std::size_t failures = 0;
    for (const Spoiled& spoiled : spoil_each(file.scenario)) {
      const bool well = goes_well(spoiled.scenario);
      if (!well) ++failures;
      EXPECT_FALSE(well && spoiled.at_a_moment) << file.path << ':' << spoiled.line;
    }
    EXPECT_GT(failures, 0u) << file.path;
  }
}

TEST(ReadmeOfScenarios, ListsEveryFile) {
  EXPECT_TRUE(page() == with_chapter(page(), chapter_of(all())))
      << "renew it with: xvm-scenarios --write scenarios";
}

TEST(ReadmeOfScenarios, NamesFilesThatExist) {
  for (const std::string& file : between(page(), "`", "`")) {
    if (file.ends_with(".scn") && file.find('/') != std::string::npos) {
      EXPECT_TRUE(fs::exists(source / "scenarios" / file)) << file;
    }
  }
}

TEST(ReadmeOfScenarios, CoversEverySentenceOfTheDesign) {
  const std::vector<std::string> covered = first_cells(chapter("## 1 "));
  EXPECT_GT(sentences().size(), 35u);
  for (const std::string& number : sentences()) EXPECT_THAT(covered, Contains(number));
}

TEST(ReadmeOfScenarios, CoversEveryFailedMigration) {
  const std::vector<std::string> covered = first_cells(chapter("## 2 "));
  EXPECT_GT(measured_rows().size(), 35u);
  for (const std::string& row : measured_rows()) EXPECT_THAT(covered, Contains(row));
}

TEST(ReadmeOfScenarios, NamesForEveryFailedMigrationAScenarioThatSaysItComesFromIt) {
  const auto rows = rows_with_origins(chapter("## 2 "));
  EXPECT_GT(rows.size(), 35u);
  for (const auto& [row, origins] : rows) EXPECT_THAT(origins, HasSubstr('"' + row + '"'));
}

TEST(ReadmeOfScenarios, NamesForEveryThreadScenariosThatSayTheyComeFromIt) {
  const auto rows = rows_with_origins(chapter("## 6 "));
  EXPECT_GT(rows.size(), 30u);
  for (const auto& [thread, origins] : rows) {
    for (const std::string& number : numbers_of(thread)) EXPECT_THAT(origins, HasSubstr(number));
  }
}

TEST(ReadmeOfScenarios, CoversEveryRecordedSequence) {
  std::set<std::string> covered;
  for (const std::string& name : first_cells(chapter("## 5 "))) {
    covered.insert(name.substr(0, name.find('-')));
  }
  EXPECT_GT(recordings().size(), 40u);
  for (const std::string& number : recordings()) {
    EXPECT_THAT(covered, Contains(number));
    EXPECT_THAT(replayed_recordings(), Contains(number));
  }
}

}  // namespace
}  // namespace xvm::scenarios
