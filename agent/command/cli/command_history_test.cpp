#include "agent/command/cli/command_history.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(NotedWords, AreThoseOfAChangeWithoutWhatItRuns) {
  using testing::ElementsAre;
  EXPECT_THAT(noted_words({"drain", "n1"}), ElementsAre("drain", "n1"));
  EXPECT_THAT(noted_words({"change", "web", "--", "backup", "secret"}),
              ElementsAre("change", "web"));
  EXPECT_THAT(noted_words({"drain", "n1", "--dry-run"}), ElementsAre());
  EXPECT_THAT(noted_words({"status"}), ElementsAre());
  EXPECT_THAT(noted_words({"definition", "web", "--show-edit"}), ElementsAre());
  EXPECT_THAT(noted_words({"definition", "web", "--use-edit"}), testing::SizeIs(3));
  EXPECT_THAT(noted_words({"certificates", "--ssh", "sshpass -p secret ssh"}),
              ElementsAre("certificates"));
}

}  // namespace
}  // namespace xvm::agent
