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
}

}  // namespace
}  // namespace xvm::agent
