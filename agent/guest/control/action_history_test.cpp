#include "agent/guest/control/action_history.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

TEST(ActionHistory, CountsNoGuestAsRunningThatArrivedOrWasFoundPaused) {
  for (const Method method : {Method::take_over, Method::start}) {
    Decision decision;
    decision.method = method;
    decision.result = Result::success;
    decision.reason = Reason::paused_tolerated;
    EXPECT_EQ(record_of(decision, {}).value_or(HistoryRecord{}).type, EventType::paused);
  }
}

}  // namespace
}  // namespace xvm::agent
