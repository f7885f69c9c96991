#include "model/tables/catalogue.hpp"
#include "model/tables/every_row_test.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>

namespace xvm::diagrams {

// --- state diagram -------------------------------------------------------------------------------

// --- arrows --------------------------------------------------------------------------------------

namespace {

using testing::ElementsAre;

RowView row(std::string_view source, std::string_view target, std::vector<std::string> guards,
            std::vector<std::string> actions) {
  RowView r;
  r.source_name = source;
  r.target_name = target;
  r.event_name = "Heard";
  r.guards = std::move(guards);
  r.actions = std::move(actions);
  return r;
}

TableView table_of(std::vector<RowView> rows) { return {Table::act, "act", rows, {}, nullptr}; }

TEST(Label, HasEventGuardsAndActionsInTheOrderOfUml) {
  EXPECT_EQ(label_of(row("A", "B", {"is good", "is late"}, {"note", "ask"})),
            "Heard [is good and is late] / note, ask");
}

TEST(Label, LeavesOutWhatARowHasNot) { EXPECT_EQ(label_of(row("A", "B", {}, {})), "Heard"); }

TEST(Label, IsBrokenBeforeTheActionsWhenItIsLong) {
  EXPECT_THAT(label_lines(row("A", "B", {"a guard of some length"}, {"an action of some length"})),
              ElementsAre("Heard [a guard of some length]", "  / an action of some length"));
}

TEST(Arrows, RowsBetweenTheSameStatesShareOne) {
  const auto arrows = arrows_of(
      table_of({row("A", "B", {"x"}, {}), row("A", "C", {}, {}), row("A", "B", {"y"}, {})}));
  ASSERT_EQ(arrows.size(), 2u);
  EXPECT_THAT(arrows[0].lines, ElementsAre("Heard [x]", "Heard [y]"));
  EXPECT_THAT(arrows[1].lines, ElementsAre("Heard"));
}

TEST(Arrows, LeaveRowsThatStayToTheState) {
  RowView stays = row("A", "A", {}, {"note"});
  stays.target = RowView::stays;
  EXPECT_TRUE(arrows_of(table_of({stays})).empty());
  EXPECT_EQ(stays_of(table_of({stays})).size(), 1u);
}

}  // namespace

// --- mermaid -------------------------------------------------------------------------------------

namespace {

class Mermaid : public testing::TestWithParam<TableView> {
 protected:
  const std::string text = mermaid_of(GetParam());
};

TEST_P(Mermaid, DrawsEveryRow) {
  for (const RowView& row : GetParam().rows) {
    expect_label(line_of(text, "  " + arrow_begin(row)), row);
  }
}

TEST_P(Mermaid, NamesEveryState) {
  for (std::string_view state : GetParam().states) {
    EXPECT_NE(text.find(" " + std::string(state) + " "), std::string::npos) << state;
  }
}

// What Mermaid's grammar accepts of stateDiagram-v2, as far as it is used here: a label ends at a
// colon or semicolon, and two arrows between the same states would hide one another.
TEST_P(Mermaid, HasOnlyLinesThatItsGrammarReads) {
  const std::regex arrow(R"(  (\[\*\]|\w+) --> (\[\*\]|\w+)( : [^:;#{}%"]+)?)");
  std::istringstream lines(text);
  std::string line;
  ASSERT_TRUE(std::getline(lines, line));
  EXPECT_EQ(line, "stateDiagram-v2");
  ASSERT_TRUE(std::getline(lines, line));
  EXPECT_EQ(line.rfind("  %% ", 0), 0u);
  std::set<std::string> seen;
  while (std::getline(lines, line)) {
    EXPECT_TRUE(std::regex_match(line, arrow)) << line;
    EXPECT_TRUE(seen.insert(line.substr(0, line.find(" : "))).second) << "drawn twice: " << line;
  }
}

INSTANTIATE_TEST_SUITE_P(Model, Mermaid, testing::ValuesIn(catalogue()),
                         [](const auto& tested) { return std::string(tested.param.name); });

}  // namespace

// --- plantuml ------------------------------------------------------------------------------------

namespace {

class PlantUml : public testing::TestWithParam<TableView> {};

TEST_P(PlantUml, DeclaresEveryState) {
  const std::string text = plantuml_of(GetParam());
  for (std::string_view state : GetParam().states) {
    EXPECT_EQ(line_of(text, "state " + std::string(state) + "\n"), "state " + std::string(state));
  }
}

TEST_P(PlantUml, DrawsEveryRow) {
  const std::string text = plantuml_of(GetParam());
  for (const RowView& row : GetParam().rows) {
    if (row.target == RowView::stays) {
      const std::string internal = std::string(row.source_name) + " : ";
      for (const std::string& part : label_lines(row)) {
        EXPECT_NE(text.find("\n" + internal + part + "\n"), std::string::npos) << part;
      }
    } else {
      expect_label(line_of(text, arrow_begin(row)), row);
    }
  }
}

TEST_P(PlantUml, IsFramedBeginsAndEnds) {
  const std::string text = plantuml_of(GetParam());
  EXPECT_EQ(text.rfind("@startuml\n", 0), 0u);
  EXPECT_NE(text.find("\n[*] --> Idle\n"), std::string::npos);
  EXPECT_NE(text.find("\nDone --> [*]\n@enduml\n"), std::string::npos);
}

INSTANTIATE_TEST_SUITE_P(Model, PlantUml, testing::ValuesIn(catalogue()),
                         [](const auto& tested) { return std::string(tested.param.name); });

}  // namespace

// --- pages ---------------------------------------------------------------------------------------

// --- totality ------------------------------------------------------------------------------------

namespace {

const TableView& act_table() { return catalogue().back(); }

std::size_t event_of(std::string_view name) {
  constexpr auto names = NamesOf<AllEvents>::value;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (names[i] == name) return i;
  }
  return names.size();
}

std::size_t state_of(const TableView& table, std::string_view name) {
  for (std::size_t i = 0; i < table.states.size(); ++i) {
    if (table.states[i] == name) return i;
  }
  return table.states.size();
}

std::string mark(std::string_view state, std::string_view event) {
  return mark_of(act_table(), state_of(act_table(), state), event_of(event));
}

TEST(Totality, MarksARowWithoutGuardAsTaken) { EXPECT_EQ(mark("Acting", "Acted"), "T"); }
TEST(Totality, CountsTheRowsWithGuards) { EXPECT_EQ(mark("Rereading", "ClaimRead"), "G4"); }
TEST(Totality, MarksWhatNoRowAnswersAsImpossible) { EXPECT_EQ(mark("Done", "ClaimRead"), "-"); }

TEST(Totality, HasALineForEveryState) {
  EXPECT_EQ(totality_matrix(act_table()),
            "| state | ClaimRead | Acted | Called |\n"
            "|---|---|---|---|\n"
            "| Idle | - | - | T |\n"
            "| Rereading | G4 | - | - |\n"
            "| Acting | - | T | - |\n"
            "| Done | - | - | - |\n");
}

TEST(Totality, ListsTheEventsThatHaveNoColumn) {
  const std::string text = impossible_everywhere(act_table());
  EXPECT_NE(text.find("Migrated"), std::string::npos);
  EXPECT_EQ(text.find("ClaimRead"), std::string::npos);
}

}  // namespace

// --- pages ---------------------------------------------------------------------------------------

namespace {

const std::filesystem::path docs = XVM_DOCS_DIR;

std::string text_of(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream(path, std::ios::binary).rdbuf();
  return text.str();
}

std::string readme() { return pages().back().text; }

TEST(MachinePages, InTheTreeAreCurrent) {
  for (const Page& page : pages()) {
    EXPECT_TRUE(text_of(docs / page.path) == page.text)
        << "docs/" << page.path << " is stale: renew it with: xvm-diagrams --write docs";
  }
}

TEST(MachinePages, AreTheOnlyFilesOfTheirFolder) {
  std::set<std::string> made;
  for (const Page& page : pages()) made.insert(page.path);
  for (const auto& file : std::filesystem::directory_iterator(docs / "machines")) {
    EXPECT_EQ(made.count("machines/" + file.path().filename().string()), 1u)
        << file.path() << " belongs to no table: remove it";
  }
}

TEST(MachinePages, OfATableAreTwoAndTheReadmeIsOne) {
  EXPECT_EQ(pages().size(), 2 * catalogue().size() + 1);
}

TEST(MachinePages, EmbedTheMermaidDiagramOfEveryTable) {
  for (const Page& page : pages()) {
    if (page.path.find(".mmd") == std::string::npos) continue;
    EXPECT_NE(readme().find("```mermaid\n" + page.text + "```\n"), std::string::npos) << page.path;
  }
}

TEST(MachinePages, TellTheNumberOfStatesAndRows) {
  for (const TableView& table : catalogue()) {
    const std::string counts = "It has " + std::to_string(table.states.size()) + " states and " +
                               std::to_string(table.rows.size()) + " rows.";
    EXPECT_NE(readme().find(counts), std::string::npos) << table.name;
  }
}

}  // namespace

}  // namespace xvm::diagrams
