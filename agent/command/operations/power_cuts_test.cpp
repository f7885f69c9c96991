#include "agent/command/operations/power_cuts.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

Outcome stop_of_db_with(const std::string& cut_guest, std::uint64_t since_ms,
                        const char* reason = "", bool is_forced = false) {
  Outcome outcome{.planned = {{"db", "stop"}, {"app", "stop"}}, .resources = {{"db", "stopped"}}};
  const HistoryRecord cut{.type = EventType::power_cut,
                          .at_ms = 2'000,
                          .node = "n1",
                          .resource = cut_guest,
                          .text = "why",
                          .reason = reason};
  add_power_cuts(std::vector{cut}, since_ms, outcome, is_forced);
  return outcome;
}

TEST(APowerCut, NeedsAttentionUnlessItWasAskedFor) {
  const Outcome outcome = stop_of_db_with("db", 1'000);
  EXPECT_TRUE(outcome.needs_attention);
  EXPECT_THAT(to_text(outcome), testing::HasSubstr("the power of db was cut on n1: why"));
  const Outcome forced = stop_of_db_with("db", 1'000, requested_power_cut);
  EXPECT_FALSE(forced.needs_attention);
  EXPECT_THAT(forced.power_cut, testing::ElementsAre("db"));
  EXPECT_FALSE(stop_of_db_with("db", 1'000, "", true).needs_attention);
  EXPECT_TRUE(stop_of_db_with("app", 1'000, "", true).needs_attention);
}

TEST(APowerCut, OfAnotherGuestOrOfAnEarlierStopIsNoNews) {
  EXPECT_THAT(stop_of_db_with("web", 1'000).warnings, testing::IsEmpty());
  EXPECT_THAT(stop_of_db_with("db", 3'000).warnings, testing::IsEmpty());
}

}  // namespace
}  // namespace xvm::agent
