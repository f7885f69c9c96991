#include "model/placement/rule.hpp"

#include <gtest/gtest.h>

namespace xvm::placement {
namespace {

using enum RuleKind;

std::string clashing_ids(const Rule& added, const std::vector<Rule>& present) {
  std::string ids;
  for (const Rule& rule : clashes_with(added, present, {"n1", "n2", "n3"}, {"fs", "lock"}))
    ids += rule.id;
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

TEST(Rules, WithACloneClashOnlyAmongResourcesThatRunTogether) {
  const std::vector<Rule> present{{"1", together, true, "a", "fs"},
                                  {"2", together, true, "b", "fs"},
                                  {"3", together, true, "c", "a"},
                                  {"4", only, true, "b", "", {"n1"}},
                                  {"5", together, true, "fs", "lock"}};
  EXPECT_EQ(clashing_ids({"", apart, true, "fs", "a"}, present), "1");
  EXPECT_EQ(clashing_ids({"", apart, true, "c", "fs"}, present), "13");
  EXPECT_EQ(clashing_ids({"", apart, true, "lock", "fs"}, present), "5");
  EXPECT_EQ(clashing_ids({"", apart, true, "a", "b"}, present), "");
  EXPECT_EQ(clashing_ids({"", apart, true, "d", "fs"}, present), "");
  EXPECT_EQ(clashing_ids({"", only, true, "a", "", {"n2"}}, present), "");
  EXPECT_EQ(clashing_ids({"", prefer, false, "fs", "", {"n3"}}, present), "");
  EXPECT_EQ(clashing_ids({"", together, true, "a", "d"},
                         {{"1", together, true, "a", "fs"}, {"2", apart, true, "d", "fs"}}),
            "12");
  EXPECT_EQ(clashing_ids({"", together, true, "b", "fs"},
                         {{"1", together, true, "a", "fs"}, {"2", apart, true, "a", "b"}}),
            "");
}

TEST(Rules, ThatTieGuestsToOneCloneChangeNoVerdictAboutThem) {
  std::vector<Rule> all;
  for (const bool must : {false, true}) {
    for (const std::string one : {"a", "b", "c"}) {
      for (const RuleKind kind : {prefer, only, avoid}) {
        for (const char* node : {"n1", "n2"}) all.push_back({"", kind, must, one, "", {node}});
      }
      for (const RuleKind kind : {apart, together, after}) {
        for (const std::string other : {"a", "b", "c"}) {
          if (other != one) all.push_back({"", kind, must, one, other});
        }
      }
    }
  }
  for (Rule present : all) {
    present.id = "1";
    std::vector<Rule> tied{present};
    for (const char* guest : {"a", "b", "c"}) tied.push_back({"2", together, true, guest, "fs"});
    for (const Rule& added : all)
      ASSERT_EQ(clashing_ids(added, tied), clashing_ids(added, {present}));
  }
}

TEST(Rules, ThatClashAlreadyRefuseNoOther) {
  EXPECT_EQ(clashing_ids({"", apart, true, "a", "c"},
                         {{"1", together, true, "a", "b"}, {"2", apart, false, "a", "b"}}),
            "");
}

}  // namespace
}  // namespace xvm::placement
