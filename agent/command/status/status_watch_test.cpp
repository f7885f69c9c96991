#include "agent/command/status/status_watch.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const std::string well = "db (guest db): runs on n1\n  n1  running  member, online\n  claim: n1\n";
const std::string paused =
    "web (guest web): paused on n2\n  n2  paused\n  claim: n2\n  ! it is paused on n2 (io-error)\n";

TEST(PictureOfTheStatus, IsAllOfItWhereItFits) {
  EXPECT_THAT(picture(blocks_of(well), 24, "12:00:01"),
              ElementsAre("12:00:01  no problems", "db (guest db): runs on n1",
                          "  n1  running  member, online", "  claim: n1"));
}

TEST(PictureOfTheStatus, BeginsOnASmallTerminalWithWhoNeedsSomebody) {
  const std::vector<Block> blocks = blocks_of(well + paused);
  EXPECT_THAT(picture(blocks, 4, "12:00:01"),
              ElementsAre("12:00:01  1 of 2 need attention", "web (guest web): paused on n2",
                          "  ! it is paused on n2 (io-error)", "db (guest db): runs on n1"));
  EXPECT_THAT(picture(blocks, 3, "12:00:01"),
              ElementsAre("12:00:01  1 of 2 need attention", "web (guest web): paused on n2",
                          "... 2 more lines"));
  EXPECT_THAT(picture(blocks, 1, "12:00:01"), ElementsAre("... 4 more lines"));
}

TEST(ChangesOfTheStatus, AreTheHeadlinesAtFirstAndThenWhatIsNew) {
  const std::vector<Block> before = blocks_of(well);
  EXPECT_THAT(changes({}, before, "12:00:01"), ElementsAre("12:00:01 db (guest db): runs on n1"));
  // An age that grew is no change.
  EXPECT_THAT(changes(before, blocks_of("db (guest db): runs on n1\n  claim: n1 (2 s ago)\n"), ""),
              IsEmpty());
  const std::vector<Block> now = blocks_of(well + paused);
  EXPECT_THAT(changes(before, now, "12:00:06"),
              ElementsAre("12:00:06 web: ! it is paused on n2 (io-error)",
                          "12:00:06 web (guest web): paused on n2"));
  EXPECT_THAT(changes(now, blocks_of(well + "web (guest web): runs on n2\n"), "12:00:11"),
              ElementsAre("12:00:11 web (guest web): runs on n2",
                          "12:00:11 web: no longer: it is paused on n2 (io-error)"));
}

}  // namespace
}  // namespace xvm::agent
