#include "model/node/local_history.hpp"

#include <gtest/gtest.h>

namespace xvm::node {
namespace {

TEST(LocalHistory, FindsAGuestThatIsBackAfterItsStop) {
  for (const Method arrival : {Method::start, Method::take_over}) {
    LocalHistory history;
    for (const Method method : {arrival, Method::probe, Method::stop}) {
      history.note(method, Result::success, Reason::none);
      EXPECT_FALSE(history.was_found());
    }
    history.note(Method::probe, Result::degraded, Reason::healthy_paused);
    EXPECT_TRUE(history.was_found());
  }
}

}  // namespace
}  // namespace xvm::node
