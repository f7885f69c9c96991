#include "ci/tests/replay/performance.hpp"

#include <gmock/gmock.h>

namespace xvm::lab {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

const std::vector<std::string> moved{
    "-   switch web to n2",
    "n1  stop of web begins",
    "n1  stop of web ended success migrated-away",
    "n2  probe of web ended failed guest-crashed",
    "n2  start of web begins",
};

TEST(Differences, AreNoneBetweenEqualOrders) {
  EXPECT_THAT(differences(told(moved, {}), told(moved, {})), IsEmpty());
}

TEST(Differences, AreNotInHowAMethodEndsAfterTheFile) {
  std::vector<std::string> longer = moved;
  longer.push_back("n2  start of web ended success migrated-here");
  EXPECT_THAT(differences(told(longer, {}), told(moved, {})), IsEmpty());
}

TEST(Differences, AreNotInWhatOneHadBegunWhenTheFileWasOver) {
  const std::vector<std::string> story(moved.begin(), moved.end() - 1);
  EXPECT_THAT(differences(told(moved, {}), told(story, {moved.back()})), IsEmpty());
  EXPECT_THAT(differences(told(moved, {}), told(story, {})), SizeIs(1));
}

TEST(Differences, NameThePlaceAndBothOrders) {
  const Told cold = told({"n1  stop of web begins", "n1  stop of web ended success stopped"}, {});
  EXPECT_THAT(differences(told(moved, {}), cold),
              ElementsAre("n1 web: lab: stop success migrated-away; simulator: stop success "
                          "stopped",
                          "n2 web: lab: start (goes on); simulator: nothing"));
}

}  // namespace

}  // namespace xvm::lab
