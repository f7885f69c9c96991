#include "agent/driver/reason_words.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <gmock/gmock.h>
#include <fstream>
#include <string>

namespace xvm::agent {

namespace {

// The row that explains it in the manual, without its marks.
std::string row_of(Reason reason) {
  std::ifstream page(XVM_SOURCE_DIR "/docs/manual/messages.md");
  bool inside = false;
  for (std::string line; std::getline(page, line);) {
    if (line.rfind('#', 0) == 0) inside = line.rfind("## Reasons", 0) == 0;
    const std::string name = "`" + std::string(to_text(reason)) + "`";
    if (!inside || line.rfind("| ", 0) != 0 || line.find(name) > line.find(" | ")) continue;
    std::erase_if(
        line, [](char c) { return std::string_view("`*[]").find(c) != std::string_view::npos; });
    return line.substr(line.find(" | "));
  }
  return "no row";
}

TEST(WordsOfAReason, AreThoseOfTheManual) {
  for (std::size_t i = 0; i < enum_count<Reason>; ++i) {
    const auto reason = static_cast<Reason>(i);
    const ReasonWords& words = words_of(reason);
    EXPECT_EQ(row_of(reason),
              " | " + std::string(words.means) + " | " + std::string(words.remedy) + " |")
        << to_text(reason);
  }
}

TEST(WordsOfAReason, SayWhereTheManualIsWhenTheyNameAPageOfIt) {
  EXPECT_EQ(words_of(Reason::still_active).remedy_in_full(true),
            "see repairs, a failed stop (in /usr/share/doc/sunwscxvm/manual)");
  EXPECT_EQ(words_of(Reason::started).remedy_in_full(true), "nothing");
}

}  // namespace

}  // namespace xvm::agent
