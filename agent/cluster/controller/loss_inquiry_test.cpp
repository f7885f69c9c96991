#include "agent/cluster/controller/loss_inquiry.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>

namespace xvm::agent {
namespace {

TEST(LossInquiry, DoesNotWaitForAHypervisorThatHangsAndGivesItsAnswerOnce) {
  std::promise<void> thaw;
  const auto woken = std::make_shared<std::promise<void>>();
  const auto calls = std::make_shared<std::atomic<int>>(0);
  const auto ask = [calls, thawed = thaw.get_future().share()](const Schedule&, const Schedule&) {
    thawed.wait();
    return LossInquiry::Losses(++*calls == 1 ? 1 : 0);
  };
  LossInquiry inquiry(ask, [woken, once = std::make_shared<std::once_flag>()] {
    std::call_once(*once, [&] { woken->set_value(); });
  });
  const Schedule goal{.actions = {{.subject = "fs", .action = "stop", .from = "n1"}}};
  EXPECT_FALSE(inquiry.find({}, goal));
  EXPECT_FALSE(inquiry.find({}, goal));
  thaw.set_value();
  woken->get_future().wait();
  EXPECT_EQ(inquiry.find({}, goal).value_or(LossInquiry::Losses{}).size(), 1U);
  EXPECT_TRUE(inquiry.find({}, goal).value_or(LossInquiry::Losses{}).empty());
}

TEST(LossInquiry, KeepsAQuestionThatOutlastsTheLifetimeOfAnAnswer) {
  std::promise<void> thaw;
  const auto calls = std::make_shared<std::atomic<int>>(0);
  const auto ask = [calls, thawed = thaw.get_future().share()](const Schedule&, const Schedule&) {
    ++*calls;
    thawed.wait();
    return LossInquiry::Losses{};
  };
  LossInquiry inquiry(
      ask, [] {}, std::chrono::milliseconds(1));
  EXPECT_FALSE(inquiry.find({}, {}));
  EXPECT_FALSE(inquiry.find({}, {}));
  EXPECT_LE(*calls, 1);
  thaw.set_value();
}

}  // namespace
}  // namespace xvm::agent
