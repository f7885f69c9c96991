// docs/coming-from-virtualdomain.md cannot fall behind either agent: its table has each parameter
// of the VirtualDomain that is installed, and names only parameters that ours has.
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/cluster/ocf/virtual_domain.hpp"
#include "agent/system/process/command_run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pugixml.hpp>

#include <fstream>
#include <regex>
#include <set>

namespace xvm::agent::pacemaker {
namespace {

constexpr const char* virtual_domain = "/usr/lib/ocf/resource.d/heartbeat/VirtualDomain";

std::set<std::string> names_in(const std::string& cell) {
  static const std::regex word("`([a-z_]+)`");
  std::set<std::string> names;
  for (std::sregex_iterator at(cell.begin(), cell.end(), word), end; at != end; ++at) {
    names.insert((*at)[1]);
  }
  return names;
}

// The table below "## Parameters": theirs and what it becomes.
std::map<std::string, std::set<std::string>> table_of_the_page() {
  std::ifstream page(XVM_SOURCE_DIR "/docs/coming-from-virtualdomain.md");
  std::map<std::string, std::set<std::string>> rows;
  bool inside = false;
  static const std::regex row(R"(^\| `(\w+)` \| ([^|]*) \|.*)");
  std::smatch match;
  for (std::string line; std::getline(page, line);) {
    if (line.rfind("## ", 0) == 0) inside = line == "## Parameters";
    if (inside && std::regex_match(line, match, row)) rows[match[1]] = names_in(match[2]);
  }
  return rows;
}

std::set<std::string> parameters_of_virtual_domain() {
  const CommandRun run =
      run_command({.program = virtual_domain,
                   .words = {"meta-data"},
                   .timeout_ms = 30'000,
                   .environment = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "OCF_ROOT=/usr/lib/ocf"}});
  pugi::xml_document document;
  EXPECT_TRUE(run.succeeded() && document.load_string(run.output.c_str())) << run.note;
  std::set<std::string> names;
  for (const auto& found : document.select_nodes("//parameter")) {
    names.insert(found.node().attribute("name").value());
  }
  return names;
}

TEST(ComingFromVirtualDomain, HasEachOfItsParameters) {
  std::set<std::string> rows;
  for (const auto& [theirs, ours] : table_of_the_page()) rows.insert(theirs);
  EXPECT_EQ(rows, parameters_of_virtual_domain());
  EXPECT_EQ(rows.size(), 27u);
}

// `xvm take-over` has something to say to each.
TEST(ComingFromVirtualDomain, TakesEachOfItsParameters) {
  for (const std::string& name : parameters_of_virtual_domain()) {
    for (const Remark& r : translate({{name, "1"}}, {.admin = "/global/xvm"}).remarks) {
      EXPECT_EQ(r.text.find("is not a parameter"), std::string::npos) << name;
    }
  }
  const Translation typo = translate({{"confg", "1"}}, {});
  EXPECT_NE(typo.remarks.at(0).text.find("is not a parameter"), std::string::npos);
}

TEST(ComingFromVirtualDomain, NamesOnlyParametersThatThereAre) {
  std::set<std::string> known;
  for (const Parameter& p : parameters()) known.insert(std::string(p.name));
  for (const auto& [theirs, ours] : table_of_the_page()) {
    for (const std::string& name : ours)
      EXPECT_TRUE(known.contains(name)) << theirs << ": " << name;
  }
}

std::string text_of(const std::string& path) {
  std::ifstream file(XVM_SOURCE_DIR "/" + path);
  return {std::istreambuf_iterator<char>(file), {}};
}

// The last cell of each row below "## Behaviour" names a suite of tests that calls both agents.
TEST(ComingFromVirtualDomain, NamesTheTestOfEachDifference) {
  const std::string page = text_of("docs/coming-from-virtualdomain.md");
  const std::string tests = text_of("ci/tests/pacemaker/side_by_side_test.cpp") +
                            text_of("ci/tests/pacemaker/side_by_side_stop_test.cpp");
  const std::string table = page.substr(page.find("## Behaviour"));
  static const std::regex last_cell(R"(\| (`(\w+)`|[^|]*) \|\n)");
  std::size_t rows = 0;
  for (std::sregex_iterator at(table.begin(), table.end(), last_cell), end; at != end; ++at) {
    if ((*at)[1] == "test") continue;
    ++rows;
    EXPECT_TRUE((*at)[2].matched && tests.find("(" + (*at)[2].str() + ", ") != std::string::npos)
        << at->str();
  }
  EXPECT_GT(rows, 10u);
}

}  // namespace
}  // namespace xvm::agent::pacemaker
