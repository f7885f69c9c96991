// The manual (docs/manual) cannot fall behind the code: it names every reason, every fault of a
// migration target and every finding of validate, each in a row of the table that explains it
// (xvm-parameters writes the parameters). Links lead somewhere. docs/developers/design-2008.md
// names files and tests that exist.
#include "model/ports/hypervisor.hpp"
#include "model/ports/inspection.hpp"
#include "model/vocabulary/method.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace xvm {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

// The rows of the tables below the heading that begins with `heading`, up to the next heading.
std::vector<std::string> rows_below(const std::string& heading, const std::string& page) {
  std::vector<std::string> rows;
  bool inside = false;
  for (const std::string& line : lines_of(page)) {
    if (line.rfind('#', 0) == 0) inside = line.rfind(heading, 0) == 0;
    if (inside && line.rfind("| ", 0) == 0) rows.push_back(line);
  }
  return rows;
}

// Names a row explains: `in backticks` in its first cell.
bool explains(const std::string& row, std::string_view name) {
  const std::string first_cell = row.substr(0, row.find(" | "));
  return first_cell.find("`" + std::string(name) + "`") != std::string::npos;
}

std::vector<std::string> missing(const std::vector<std::string_view>& names,
                                 const std::string& heading, const std::string& page) {
  const std::vector<std::string> rows = rows_below(heading, page);
  std::vector<std::string> absent;
  for (const std::string_view name : names) {
    bool found = false;
    for (const std::string& row : rows) found = found || explains(row, name);
    if (!found) absent.emplace_back(name);
  }
  return absent;
}

template <class E>
std::vector<std::string_view> words_of() {
  return {EnumText<E>::text.begin(), EnumText<E>::text.end()};
}

std::string read_page(const std::string& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

std::string manual(const std::string& name) {
  return read_page(XVM_SOURCE_DIR "/docs/manual/" + name);
}

std::ptrdiff_t columns_of(const std::string& line) {
  return std::count_if(line.begin(), line.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xc0u) != 0x80u;  // not inside a UTF-8 character
  });
}

TEST(MissingRows, AreNamed) {
  const std::string page = "## 1 A\n| `one` | b |\n| c | `two` |\n## 2 B\n| `three` | d |\n";
  EXPECT_THAT(missing({"one", "two", "three"}, "## 1", page), ElementsAre("two", "three"));
}

TEST(Manual, ExplainsEveryReason) {
  EXPECT_THAT(missing(words_of<Reason>(), "## Reasons", manual("messages.md")), IsEmpty());
}

TEST(Manual, ExplainsEveryFaultOfAMigrationTarget) {
  EXPECT_THAT(missing(words_of<TargetFault>(), "## Why a migration", manual("messages.md")),
              IsEmpty());
}

TEST(Manual, ExplainsEveryFindingOfValidate) {
  EXPECT_THAT(missing(words_of<Finding>(), "## What validate finds", manual("messages.md")),
              IsEmpty());
}

// What stands in `backticks` in the cell of that number, of every row whose first cell is a number
// of the design.
std::vector<std::string> named_in_cell(const std::string& page, int cell) {
  std::vector<std::string> names;
  for (const std::string& line : lines_of(page)) {
    if (line.rfind("| ", 0) != 0 || line.size() < 3 || line[2] < '1' || line[2] > '9') continue;
    std::istringstream cells(line);
    std::string text;
    for (int i = 0; i <= cell + 1; ++i) std::getline(cells, text, '|');
    for (std::size_t at = text.find('`'); at != std::string::npos; at = text.find('`', at + 1)) {
      const std::size_t end = text.find('`', at + 1);
      if (end == std::string::npos) break;
      names.push_back(text.substr(at + 1, end - at - 1));
      at = end;
    }
  }
  return names;
}

// The page without its last chapter, whose cells are prose.
std::string design_rows() {
  const std::string page = read_page(XVM_SOURCE_DIR "/docs/developers/design-2008.md");
  return page.substr(0, page.find("## Deviations"));
}

// The source of every test, and the lists of what ctest is told to run.
std::string all_tests() {
  std::string text;
  for (const char* room : {"model", "agent", "fakes", "ci"}) {
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(std::string(XVM_SOURCE_DIR "/") + room)) {
      const std::string name = entry.path().filename();
      if (name.ends_with("_test.cpp") || name == "CMakeLists.txt") {
        text += read_page(entry.path().string());
      }
    }
  }
  return text;
}

// "Suite.Name" as a macro, or "package.deb" as the name of a test of ctest.
bool is_a_test(const std::string& name, const std::string& tests) {
  const std::size_t dot = name.find('.');
  if (dot == std::string::npos) return false;
  for (const char* declaration : {"add_test(NAME ", "xvm_long_test(", "xvm_lab_test("}) {
    if (tests.find(declaration + name) != std::string::npos) return true;
  }
  const std::string suite = name.substr(0, dot);
  for (const char* gap : {", ", ",\n       ", ",\n     "}) {
    if (tests.find("(" + suite + gap + name.substr(dot + 1) + ")") != std::string::npos)
      return true;
  }
  return false;
}

TEST(Design2008, NamesFilesThatExist) {
  const std::vector<std::string> files = named_in_cell(design_rows(), 2);
  EXPECT_GT(files.size(), 50u);
  for (const std::string& file : files) {
    EXPECT_TRUE(std::filesystem::exists(XVM_SOURCE_DIR "/" + file)) << file;
  }
}

TEST(Design2008, NamesTestsThatExist) {
  const std::string tests = all_tests();
  const std::vector<std::string> names = named_in_cell(design_rows(), 3);
  EXPECT_GT(names.size(), 50u);
  for (const std::string& name : names) EXPECT_TRUE(is_a_test(name, tests)) << name;
}

std::vector<std::filesystem::path> pages_in(const std::string& folder) {
  std::vector<std::filesystem::path> pages;
  for (const auto& entry : std::filesystem::directory_iterator(XVM_SOURCE_DIR "/" + folder)) {
    if (entry.path().extension() == ".md") pages.push_back(entry.path());
  }
  return pages;
}

TEST(Manual, KeepsItsLinesWithin160Columns) {
  for (const auto& page : pages_in("docs/manual")) {
    for (const std::string& line : lines_of(read_page(page))) {
      EXPECT_LE(columns_of(line), 160) << page.filename() << ": " << line;
    }
  }
}

// As GitHub makes it of a heading.
std::string anchor_of(const std::string& heading) {
  std::string anchor;
  for (const char c : heading.substr(heading.find(' ') + 1)) {
    const auto letter = static_cast<unsigned char>(c);
    if (std::isalnum(letter) != 0 || c == '-' || c == '_' || letter > 127) {
      anchor += static_cast<char>(std::tolower(letter));
    } else if (c == ' ') {
      anchor += '-';
    }
  }
  return anchor;
}

bool has_anchor(const std::string& page, const std::string& anchor) {
  bool in_block = false;
  for (const std::string& line : lines_of(page)) {
    if (line.starts_with("```")) in_block = !in_block;
    if (!in_block && line.starts_with("#") && anchor_of(line) == anchor) return true;
  }
  return false;
}

// The page without blocks of commands and `code`, which may look like links.
std::string prose_of(const std::string& page) {
  static const std::regex code("```[^`]*```|`[^`\n]*`");
  return std::regex_replace(page, code, "code");
}

// The local targets of [words](target), and of [words] with "[words]: target" below.
std::vector<std::string> links_of(const std::filesystem::path& path) {
  static const std::regex target(R"((\]\(|\n\[[^\]\n]+\]: )([^)\s]+))");
  const std::string page = prose_of("\n" + read_page(path));
  std::vector<std::string> links;
  for (std::sregex_iterator at(page.begin(), page.end(), target), end; at != end; ++at) {
    if (!(*at)[2].str().starts_with("http")) links.push_back((*at)[2]);
  }
  return links;
}

std::filesystem::path file_of(const std::filesystem::path& page, const std::string& link) {
  const std::string name = link.substr(0, link.find('#'));
  return (name.empty() ? page : page.parent_path() / name).lexically_normal();
}

std::vector<std::string> broken_links(const std::filesystem::path& path) {
  std::vector<std::string> broken;
  for (const std::string& link : links_of(path)) {
    const std::size_t mark = link.find('#');
    const std::filesystem::path file = file_of(path, link);
    const bool found =
        std::filesystem::exists(file) &&
        (mark == std::string::npos || has_anchor(read_page(file), link.substr(mark + 1)));
    if (!found) broken.push_back(link);
  }
  return broken;
}

// [words] without a target, where the page has targets at its end.
std::vector<std::string> undefined_words(const std::filesystem::path& path) {
  static const std::regex words(R"(\[([^\[\]]+)\](?![(:]))");
  const std::string page = prose_of(read_page(path));
  std::vector<std::string> undefined;
  for (std::sregex_iterator at(page.begin(), page.end(), words), end; at != end; ++at) {
    std::string name = std::regex_replace((*at)[1].str(), std::regex("\\s+"), " ");
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (page.find("\n[" + name + "]: ") == std::string::npos) undefined.push_back(name);
  }
  return undefined;
}

TEST(EveryPage, HasLinksThatLeadSomewhere) {
  std::vector<std::filesystem::path> pages{XVM_SOURCE_DIR "/README.md"};
  for (const char* folder : {"docs", "docs/manual", "docs/machines", "docs/developers"}) {
    for (const auto& page : pages_in(folder)) pages.push_back(page);
  }
  EXPECT_GT(pages.size(), 20U);
  for (const auto& page : pages) EXPECT_THAT(broken_links(page), IsEmpty()) << page;
}

TEST(Manual, LinksOnlyToPagesThatThePackageInstalls) {
  static const std::regex installed(R"(\$\{docs\}/([\w-]+\.md))");
  const std::string rules = read_page(XVM_SOURCE_DIR "/agent/package/CMakeLists.txt");
  std::vector<std::filesystem::path> pages = pages_in("docs/manual");
  for (std::sregex_iterator at(rules.begin(), rules.end(), installed), end; at != end; ++at) {
    pages.emplace_back(XVM_SOURCE_DIR "/docs/" + (*at)[1].str());
  }
  for (auto& page : pages) page = page.lexically_normal();
  for (const auto& page : pages) {
    for (const std::string& link : links_of(page)) {
      EXPECT_TRUE(std::ranges::count(pages, file_of(page, link)) == 1) << page << ": " << link;
    }
  }
}

TEST(Manual, HasATargetForEachOfItsLinks) {
  for (const auto& page : pages_in("docs/manual")) {
    EXPECT_THAT(undefined_words(page), IsEmpty()) << page;
  }
}

}  // namespace
}  // namespace xvm
