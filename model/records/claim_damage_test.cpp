#include "model/records/claim_damage.hpp"

#include <gtest/gtest.h>

namespace xvm::records {
namespace {

TEST(ClaimDamage, IsNotWhatANewerVersionWrote) {
  const ClaimRecord record{
      held({}, NodeId{0}),   "nonce", "n1", "web", "11111111-2222-4333-8444-555555555555",
      "2008-03-19T10:00:00Z"};
  std::string text = *print_claim(record, *NodeNames::of({"n1"}));
  EXPECT_FALSE(is_damaged_claim(text, 1));
  EXPECT_TRUE(is_damaged_claim(text, 2));
  EXPECT_TRUE(is_damaged_claim(text.substr(0, 40), 1));
  EXPECT_TRUE(is_damaged_claim("", 1));
  const std::string_view format = R"("format": 1)";
  text.replace(text.find(format), format.size(), R"("format": 99)");
  EXPECT_FALSE(is_damaged_claim(text, 1));
}

}  // namespace
}  // namespace xvm::records
