#include "agent/guest/driver/reason_words.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

TEST(WordsOfAReason, SayWhereTheManualIsWhenTheyNameAPageOfIt) {
  EXPECT_EQ(words_of(Reason::still_active).remedy_in_full(true),
            "see repairs, a failed stop (in /usr/share/doc/sunwscxvm/manual)");
  EXPECT_EQ(words_of(Reason::started).remedy_in_full(true), "nothing");
}

}  // namespace

}  // namespace xvm::agent
