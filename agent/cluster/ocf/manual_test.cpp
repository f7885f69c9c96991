// ocf_ha-xvm_guest(7) cannot fall behind the table of parameters.
#include "agent/cluster/ocf/parameters.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <regex>

namespace xvm::agent::pacemaker {
namespace {

using testing::HasSubstr;

// The page on one line, "\-" as "-".
std::string page() {
  std::ifstream file(XVM_SOURCE_DIR "/agent/package/man/ocf_ha-xvm_guest.7");
  std::string text;
  for (std::string line; std::getline(file, line);) text += line + " ";
  return std::regex_replace(text, std::regex(R"(\\-)"), "-");
}

TEST(ManualPageOfTheAgent, SaysOfEveryParameterWhatTheMetaDataSays) {
  const std::string text = page();
  for (const Parameter& p : parameters()) {
    const std::string restart = is_reloadable(p) ? "" : "A change restarts the guest. ";
    const std::string value =
        p.required ? "Required. "
                   : (p.default_value.empty() ? "" : fmt::format("Default: {}. ", p.default_value));
    EXPECT_THAT(text,
                HasSubstr(fmt::format(".TP .B {} {} {}{}", p.name, text_of(p), value, restart)));
  }
}

TEST(ManualPageOfTheAgent, NamesEveryAction) {
  const std::string text = page();
  for (const ActionAdvice& a : actions()) EXPECT_THAT(text, HasSubstr(std::string(a.name)));
}

}  // namespace
}  // namespace xvm::agent::pacemaker
