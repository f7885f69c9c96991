// Any scenario that the language can say: what is printed is read again as the same, whatever
// comments and blanks people add.
#include "proptests/testing/any_scenario.hpp"
#include "proptests/testing/property.hpp"

#include "sim/scenario/parse.hpp"

#include <sstream>

namespace xvm {
namespace {

using namespace sim;

TEST(AnyScenario, IsReadAgainAsItWasPrinted) {
  EXPECT_TRUE(holds(10'000, [] {
    const Scenario s = any_scenario(*any_seed(), *any_statements());
    const std::string text = print(s);
    const Parsed parsed = parse(text);
    RC_LOG() << text << (parsed ? "" : text_of("it", parsed.error()));
    RC_ASSERT(static_cast<bool>(parsed));
    RC_ASSERT(*parsed == s);
    RC_ASSERT(print(*parsed) == text);
  }));
}

// The header's texts may hold a '#', and timelines keep theirs.
bool takes_comment(const std::string& line) {
  return line.rfind("name:", 0) != 0 && line.rfind("description:", 0) != 0 &&
         line.rfind("origin:", 0) != 0 && line.rfind("  ", 0) != 0;
}

std::string with_remarks(const std::string& text, Dice& dice) {
  std::istringstream lines(text);
  std::string all;
  for (std::string line; std::getline(lines, line);) {
    if (dice.percent(20)) all += "# expect nothing: at 5 s\n";
    if (dice.percent(20)) all += "  \t\n";
    all += line;
    if (dice.percent(30)) all += "  ";
    if (dice.percent(30) && takes_comment(line)) all += " # because";
    all += dice.percent(10) ? "\r\n" : "\n";
  }
  return all;
}

TEST(AnyScenario, IsTheSameWithCommentsAndBlanks) {
  EXPECT_TRUE(holds(3'000, [] {
    const Scenario s = any_scenario(*any_seed(), *any_statements());
    Dice dice(*any_seed());
    const std::string text = with_remarks(print(s), dice);
    const Parsed parsed = parse(text);
    RC_LOG() << text << (parsed ? "" : text_of("it", parsed.error()));
    RC_ASSERT(static_cast<bool>(parsed));
    RC_ASSERT(*parsed == s);
  }));
}

}  // namespace
}  // namespace xvm
