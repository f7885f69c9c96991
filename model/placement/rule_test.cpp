#include "model/placement/rule.hpp"

#include <gtest/gtest.h>

namespace xvm::placement {
namespace {

using enum RuleKind;

std::string clashing_ids(const Rule& added, const std::vector<Rule>& present) {
  std::string ids;
  for (const Rule& rule : clashes_with(added, present, {"n1", "n2", "n3"})) ids += rule.id;
  return ids;
}

TEST(Rules, ClashThroughChainsAndNameNoOthers) {
  const std::vector<Rule> present{
      {"1", together, true, "a", "b"},    {"2", together, true, "c", "b"},
      {"3", after, false, "a", "b"},      {"4", after, true, "b", "d"},
      {"5", only, true, "c", "", {"n1"}}, {"6", apart, true, "d", "a"}};
  EXPECT_EQ(clashing_ids({"", apart, false, "c", "a"}, present), "12");
  EXPECT_EQ(clashing_ids({"", together, false, "d", "b"}, present), "16");
  EXPECT_EQ(clashing_ids({"", after, false, "d", "a"}, present), "34");
  EXPECT_EQ(clashing_ids({"", prefer, false, "b", "", {"n2"}}, present), "25");
  EXPECT_EQ(clashing_ids({"", only, true, "d", "", {"n1"}}, present), "1256");
  EXPECT_EQ(clashing_ids({"", only, true, "d", "", {"n1", "n2"}}, present), "");
  EXPECT_EQ(clashing_ids({"", after, true, "a", "d"}, present), "");
}

TEST(Rules, ThatClashAlreadyRefuseNoOther) {
  EXPECT_EQ(clashing_ids({"", apart, true, "a", "c"},
                         {{"1", together, true, "a", "b"}, {"2", apart, false, "a", "b"}}),
            "");
}

}  // namespace
}  // namespace xvm::placement
