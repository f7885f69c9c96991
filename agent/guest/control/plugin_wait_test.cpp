#include "agent/guest/control/plugin_wait.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace xvm::agent {

namespace {

constexpr Finish started{Result::success, Reason::started, NodeId::none};
constexpr Finish ready{Result::success, Reason::plugin_said, NodeId::none};
constexpr Finish boots{Result::success, Reason::still_booting, NodeId::none};
constexpr Finish refuses{Result::plugin, Reason::plugin_said, NodeId::none, 3};
constexpr Finish off{Result::not_running, Reason::shut_off, NodeId::none};

struct StartThatWaits : ::testing::Test {
  StartThatWaits() {
    config.wait_for_plugin = true;
    config.plugin_probe = "/bin/true";
    start.method = Method::start;
    start.budget_ms = 20'000;
  }
  CallResult result_of(const Finish& finish) const {
    CallResult r{.finish = finish};
    const auto resource = std::make_shared<Resource>();
    resource->config = config;
    r.resource = resource;
    return r;
  }
  Finish end(const Finish& began = started, std::int64_t budget_ms = 60'000) {
    const Probe probe = [this](const Options& o) {
      EXPECT_EQ(o.method, Method::probe);
      ++looks;
      return result_of(answers[std::min(looks, answers.size()) - 1]);
    };
    return await_plugin(start, result_of(began), CallTime(budget_ms), probe,
                        std::chrono::milliseconds(1))
        .finish;
  }

  Config config;
  Options start;
  std::vector<Finish> answers{refuses, boots, ready};
  std::size_t looks = 0;
};

TEST_F(StartThatWaits, IsOverWhenThePluginSaysThatAllIsWell) {
  EXPECT_EQ(end(), started);
  EXPECT_EQ(looks, 3U);
}

TEST_F(StartThatWaits, FailsWhenTheGuestEndsMeanwhile) {
  answers = {refuses, off, ready};
  EXPECT_EQ(end(), (Finish{Result::failed, Reason::shut_off, NodeId::none}));
}

TEST_F(StartThatWaits, FailsInTimeWithWhatThePluginSaid) {
  answers = {refuses};
  const auto began = Clock::now();
  EXPECT_EQ(end(started, 2'500), (Finish{Result::failed, Reason::plugin_said, NodeId::none, 3}));
  EXPECT_LT(Clock::now() - began, std::chrono::milliseconds(2'500));
}

TEST_F(StartThatWaits, WaitsForNothingWhereNobodyAskedForIt) {
  config.wait_for_plugin = false;
  EXPECT_EQ(end(), started);
  config.wait_for_plugin = true;
  config.plugin_probe.clear();
  EXPECT_EQ(end(), started);
  EXPECT_EQ(looks, 0U);
}

TEST_F(StartThatWaits, LeavesAFailedStartAsItIs) {
  const Finish failed{Result::failed, Reason::admin_unreadable, NodeId::none};
  EXPECT_EQ(end(failed), failed);
  EXPECT_EQ(looks, 0U);
}

}  // namespace

}  // namespace xvm::agent
