#include "model/records/node_copies.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace xvm::records {
namespace {

// Each writer publishes, then looks at any later moment: every order of these steps.
TEST(NodeCopies, LetAtMostOneOfThreeWritersOfANumberGoOn) {
  std::string steps = "aabbcc";
  int with_a_winner = 0;
  do {
    std::vector<NodeCopy> published;
    int winners = 0;
    for (const char writer : steps) {
      const NodeCopy own{5, std::string(1, writer)};
      const auto place = std::ranges::find(published, own.text, &NodeCopy::text);
      if (place == published.end()) {
        published.push_back(own);
      } else if (has_rival(own, published)) {
        published.erase(place);
      } else {
        ++winners;
      }
    }
    EXPECT_LE(winners, 1) << steps;
    with_a_winner += winners;
  } while (std::ranges::next_permutation(steps).found);
  EXPECT_GT(with_a_winner, 0);
}

TEST(NodeCopies, OnDiskCountOnlyWhileNobodyPublishes) {
  const NodeCopy published{2, "published"};
  const NodeCopy on_disk{9, "on disk"};
  EXPECT_EQ(choose_copy(published, on_disk).copy.text, "published");
  EXPECT_FALSE(choose_copy(published, on_disk).is_recalled);
  EXPECT_TRUE(choose_copy({}, on_disk).is_recalled);
}

}  // namespace
}  // namespace xvm::records
