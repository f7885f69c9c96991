#include "agent/service/peer_link.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

TEST(SignsOfLife, DateADeathAlsoWhenTheNodeIsBack) {
  SignsOfLife signs;
  EXPECT_EQ(signs.death_before(50'000), 0);
  signs.note(18'000);
  signs.note(20'000);
  EXPECT_EQ(signs.death_before(50'000), 21'000);
  signs.note(60'000);
  EXPECT_EQ(signs.death_before(50'000), 21'000);
  EXPECT_EQ(signs.death_before(10'000), 0);
}

}  // namespace
}  // namespace xvm::agent
