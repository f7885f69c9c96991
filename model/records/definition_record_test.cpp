#include "model/records/resource_records.hpp"
#include "model/records/testing/records.hpp"

#include <gtest/gtest.h>

namespace xvm::records {

// --- record --------------------------------------------------------------------------------------

namespace {

TEST(ContentMark, DescribesOnlyItsOwnBytes) {
  const ContentMark mark{17, example_hash};
  EXPECT_TRUE(describes(mark, 17, example_hash));
  EXPECT_FALSE(describes(mark, 18, example_hash));
  EXPECT_FALSE(describes(mark, 17, "00000000000000000000000000000000"));
}

TEST(ExportRecord, OfAnEmptyDefinitionIsRefused) {
  ExportRecord record = Example<ExportRecord>::value();
  record.content.bytes = 0;
  EXPECT_FALSE(print_record(record));
}

TEST(DefinitionRecords, OfADomainWithoutANameAreRefused) {
  ExportRecord exported = Example<ExportRecord>::value();
  exported.name.clear();
  EXPECT_FALSE(print_record(exported));
  QuarantineRecord quarantined = Example<QuarantineRecord>::value();
  quarantined.name.clear();
  EXPECT_FALSE(print_record(quarantined));
}

}  // namespace

// --- switch hint ---------------------------------------------------------------------------------

namespace {

TEST(SwitchHint, CountsForTheClaimThatItWasWrittenFor) {
  const SwitchHint hint = Example<SwitchHint>::value();
  const Claim newest{7, ClaimState::held, NodeId{0}, NodeId::none, false};
  EXPECT_EQ(target_of(hint, newest, example_nodes()), NodeId{1});
  EXPECT_EQ(target_of(hint, held(newest, NodeId{0}), example_nodes()), std::nullopt);
  EXPECT_EQ(target_of(hint, Claim{}, example_nodes()), std::nullopt);
}

TEST(SwitchHint, ToANodeOutsideTheNodeListIsNoTarget) {
  SwitchHint hint = Example<SwitchHint>::value();
  hint.target = "n9";
  const Claim newest{7, ClaimState::held, NodeId{0}, NodeId::none, false};
  EXPECT_EQ(target_of(hint, newest, example_nodes()), std::nullopt);
}

}  // namespace

}  // namespace xvm::records
