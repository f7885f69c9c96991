#include "model/records/claim_record.hpp"
#include "model/records/testing/records.hpp"
#include "model/text/testing/samples.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::records {

// --- name ----------------------------------------------------------------------------------------

namespace {

TEST(ClaimName, ReturnsEveryEpochUnchanged) {
  for (const std::uint32_t epoch : {1u, 9u, 10u, 4294967295u}) {
    EXPECT_EQ(epoch_of_claim_name(claim_name(epoch)), epoch);
  }
}

TEST(ClaimName, SortsLikeItsEpoch) {
  EXPECT_EQ(claim_name(9), "claim.0000000009");
  EXPECT_LT(claim_name(9), claim_name(10));
  EXPECT_LT(claim_name(999999999), claim_name(4294967295u));
}

TEST(ClaimName, IsTheOnlyNameOfItsEpoch) {
  for (const char* name :
       {"claim.7", "claim.00000000007", "claim.0000000007~", "claim.0000000007.tmp",
        ".claim.0000000007", "Claim.0000000007", "claim.+000000007", "claim.000000007x", "claim.",
        "claim", "", "claim.0000000000", "claim.4294967296", "claim. 000000007"}) {
    EXPECT_EQ(epoch_of_claim_name(name), std::nullopt) << name;
  }
}

}  // namespace

// --- record --------------------------------------------------------------------------------------

namespace {

using testing::HasSubstr;

const NodeId no_node = NodeId::none;
constexpr NodeId n1{0};
constexpr NodeId n2{1};
constexpr NodeId beyond{3};  // example_nodes has three

ClaimRecord with_claim(const Claim& claim) {
  ClaimRecord record = Example<ClaimRecord>::value();
  record.claim = claim;
  return record;
}

// Every combination of state, owner, other and resume_owed, good and bad.
std::vector<Claim> all_claims() {
  std::vector<Claim> claims;
  for (const ClaimState state : json::samples<ClaimState>()) {
    for (const NodeId owner : {no_node, n1, n2, beyond}) {
      for (const NodeId other : {no_node, n1, n2, beyond}) {
        for (const bool owed : {false, true}) {
          for (const std::uint32_t epoch : {0u, 1u, 7u, UINT32_MAX}) {
            claims.push_back({epoch, state, owner, other, owed});
          }
        }
      }
    }
  }
  return claims;
}

// What the functions of vocabulary/claim.hpp can make for two nodes of three.
bool is_made_by_the_vocabulary(const Claim& c) {
  const Claim before{c.epoch - 1, ClaimState::held, n1, no_node, false};
  for (const NodeId a : {n1, n2}) {
    if (c == held(before, a) || c == released(before, a) || c == condemned(before, a)) return true;
    const NodeId b = a == n1 ? n2 : n1;
    if (c == moving_by_post_copy(before, a, b)) return true;
    for (const bool owed : {false, true}) {
      if (c == held_after_migration(before, a, b, owed) || c == moving(before, a, b)) return true;
    }
  }
  return false;
}

TEST(ClaimRecord, IsWrittenAndReadBackExactlyForTheClaimsThatExist) {
  int written = 0;
  for (const Claim& claim : all_claims()) {
    const auto text = print_claim(with_claim(claim), example_nodes());
    ASSERT_EQ(text.ok(), claim.epoch != 0 && is_made_by_the_vocabulary(claim))
        << to_text(claim.state) << " " << claim.epoch << " " << index(claim.owner) << " "
        << index(claim.other) << " " << claim.resume_owed;
    if (!text) continue;
    ++written;
    const auto back = parse_claim(*text, claim.epoch, example_nodes());
    ASSERT_TRUE(back) << back.error().text;
    EXPECT_EQ(back->claim, claim);
  }
  // Two owners: held, held after a migration with and without debt, moving, post-copy, released,
  // condemned.
  EXPECT_EQ(written, 3 * 2 * 7);
}

TEST(ClaimRecord, NamesNodesSoThatAnEditedNodeListDoesNotSwapOwners) {
  const auto text = print_claim(with_claim(held(Claim{}, n1)), example_nodes());
  EXPECT_EQ(parse_claim(*text, 1, *NodeNames::of({"n2", "n1"}))->claim.owner, n2);
}

TEST(ClaimRecord, NamingANodeOutsideTheNodeListIsToldApart) {
  const auto text = print_claim(with_claim(held(Claim{}, n2)), example_nodes());
  const auto read = parse_claim(*text, 1, *NodeNames::of({"n1", "n3"}));
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().fault, Fault::unknown_node);
  EXPECT_THAT(read.error().text,
              HasSubstr("refers to node n2, which is not in the node list (n1 n3)"));
}

TEST(ClaimRecord, UnderAFileNameOfAnotherEpochIsRefused) {
  const auto text = Example<ClaimRecord>::print(Example<ClaimRecord>::value());
  EXPECT_THAT(parse_claim(*text, 8, example_nodes()).error().text,
              HasSubstr("has epoch 7, but its file name says 8"));
}

TEST(ClaimRecord, LooksLikeThis) {
  EXPECT_EQ(*Example<ClaimRecord>::print(Example<ClaimRecord>::value()), R"({
  "record": "claim",
  "format": 1,
  "claim": {
    "epoch": 7,
    "state": "held",
    "owner": "n2",
    "other": "n1",
    "resume_owed": true
  },
  "nonce": "f00d",
  "writer": "n1",
  "resource": "web-rs",
  "uuid": "4dea22b3-1d52-d8f3-2516-782e98ab3fa0",
  "written": "then"
}
)");
}

TEST(ClaimRecord, NeedsANonceAWriterAResourceAndAUuid) {
  for (std::string ClaimRecord::*part :
       {&ClaimRecord::nonce, &ClaimRecord::writer, &ClaimRecord::resource, &ClaimRecord::uuid}) {
    for (const char* bad : {"", "two words", "../up", "\x7f"}) {
      ClaimRecord record = Example<ClaimRecord>::value();
      record.*part = bad;
      EXPECT_FALSE(print_claim(record, example_nodes())) << bad;
    }
  }
}

TEST(NodeNames, AreDifferentWordsAndNoMoreThanNodesExist) {
  std::vector<std::string> many;
  for (unsigned i = 0; i < max_nodes; ++i) many.push_back(fmt::format("n{}", i));
  EXPECT_TRUE(NodeNames::of(many));
  many.push_back("last");
  EXPECT_FALSE(NodeNames::of(many));
  EXPECT_FALSE(NodeNames::of({}));
  EXPECT_FALSE(NodeNames::of({"n1", "n1"}));
  EXPECT_FALSE(NodeNames::of({"n1", ""}));
}

TEST(NodeNames, MapBothWaysAndKnowNoOthers) {
  const NodeNames names = example_nodes();
  for (const NodeId node : names.all()) EXPECT_EQ(names.id_of(*names.name_of(node)), node);
  EXPECT_EQ(names.all().size(), 3);
  EXPECT_EQ(names.name_of(beyond), std::nullopt);
  EXPECT_EQ(names.name_of(no_node), std::nullopt);
  EXPECT_EQ(names.id_of("n4"), std::nullopt);
}

// Pacemaker takes any letters in the id of a resource.
TEST(ClaimRecord, TakesNamesInAnyLetters) {
  ClaimRecord record = with_claim(held(Claim{}, n1));
  record.resource = "büro";
  const auto text = print_claim(record, example_nodes());
  ASSERT_TRUE(text) << text.error().text;
  EXPECT_EQ(*parse_claim(*text, record.claim.epoch, example_nodes()), record);
}

TEST(ClaimRecord, NamesNodesThatLeftTheList) {
  const auto text = print_claim(with_claim(moving(Claim{}, n1, n2)), example_nodes());
  ASSERT_TRUE(text);
  EXPECT_FALSE(parse_claim(*text, 1, *NodeNames::of({"another"})));
  const auto named = parse_named_claim(*text);
  ASSERT_TRUE(named);
  EXPECT_EQ(named->owner, example_nodes().name_of(n1));
  EXPECT_EQ(named->other, example_nodes().name_of(n2));
  EXPECT_FALSE(parse_named_claim("{}"));
}

}  // namespace

}  // namespace xvm::records
