#include "model/text/command_line.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

namespace xvm::CLI {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct Words {
  std::string name;
  std::vector<std::string> files;
  int number = 3;
  bool is_quiet = false;
};

void describe(App& app, Words& words) {
  app.add_option("-n,--name", words.name, "of it")->check(IsMember({"web", "db"}));
  app.add_option("--number", words.number, "how many")->check(Range(1, 9))->capture_default_str();
  app.add_flag("--quiet", words.is_quiet, "no word")->excludes("--number");
  app.add_option("FILE", words.files, "some")->required();
}

// What is wrong with them; empty: nothing.
std::string complaint(std::initializer_list<const char*> said, Words& words) {
  App app("A program", "program");
  describe(app, words);
  std::vector<const char*> argv{"program"};
  argv.insert(argv.end(), said);
  try {
    app.parse(static_cast<int>(argv.size()), argv.data());
  } catch (const ParseError& e) {
    return e.what();
  }
  return {};
}

TEST(ACommandLine, IsReadIntoValues) {
  Words words;
  EXPECT_EQ(complaint({"--name", "web", "a", "b", "--number=7"}, words), "");
  EXPECT_EQ(words.name, "web");
  EXPECT_EQ(words.number, 7);
  EXPECT_FALSE(words.is_quiet);
  EXPECT_THAT(words.files, ElementsAre("a", "b"));
}

TEST(ACommandLine, IsRefusedWithTheWordThatIsWrong) {
  Words words;
  EXPECT_THAT(complaint({"a", "--name", "mail"}, words), HasSubstr("mail not in {web,db}"));
  EXPECT_THAT(complaint({"a", "--number", "10"}, words), HasSubstr("10 not in range 1 to 9"));
  EXPECT_THAT(complaint({"a", "--number", "2", "--quiet"}, words), HasSubstr("excludes"));
  EXPECT_THAT(complaint({}, words), HasSubstr("FILE is required"));
}

TEST(Help, IsAskedForByAnExceptionOfItsOwn) {
  App app("A program", "program");
  Words words;
  describe(app, words);
  const std::array argv{"program", "--help"};
  EXPECT_THROW(app.parse(2, argv.data()), CallForHelp);
  EXPECT_THAT(app.help(), HasSubstr("how many"));
  EXPECT_THAT(app.help(), HasSubstr("INT:INT in [1 - 9]=3"));
  EXPECT_THAT(app.long_names(), ElementsAre("help", "name", "number", "quiet"));
}

TEST(ACommand, IsKnownByItsNameAndDoesWhatItIsFor) {
  App app("A program", "program");
  std::string done;
  app.require_subcommand(1);
  for (const std::string name : {"go", "stay"}) {
    app.add_subcommand(name, "does it")->callback([&done, name] { done = name; });
  }
  const std::array argv{"program", "stay"};
  app.parse(2, argv.data());
  EXPECT_EQ(done, "stay");
  ASSERT_EQ(app.get_subcommands().size(), 1u);
  EXPECT_EQ(app.get_subcommands().front()->get_name(), "stay");
  EXPECT_EQ(app.all_subcommands().size(), 2u);
}

}  // namespace
}  // namespace xvm::CLI
