#include "agent/service/problem_notices.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

std::vector<std::string> events_in(const std::vector<HookEvent>& notices) {
  std::vector<std::string> events;
  events.reserve(notices.size());
  for (const HookEvent& one : notices) events.push_back(one.variables.at("EVENT"));
  return events;
}

TEST(ProblemNotices, TellOnceOfWhatLastsAndOfItsEnd) {
  ProblemNotices notices;
  const auto down = [](const char* text) { return Problems{{ProblemType::down, text, "", "web"}}; };
  EXPECT_THAT(events_in(notices.update(down("for 1 s"), 0)), testing::IsEmpty());
  EXPECT_THAT(events_in(notices.update(down("for 61 s"), 60)), testing::ElementsAre("problem"));
  EXPECT_THAT(events_in(notices.update(down("for 2 min"), 120)), testing::IsEmpty());
  EXPECT_THAT(events_in(notices.update({}, 180)), testing::ElementsAre("problem-resolved"));
}

TEST(ProblemNotices, KeepSilentAboutANodeThatOnlyReboots) {
  ProblemNotices notices;
  const Problems offline{{ProblemType::node_offline, "offline", "n2"}};
  for (const std::int64_t now_s : {0, 600}) EXPECT_TRUE(notices.update(offline, now_s).empty());
  EXPECT_TRUE(notices.update({}, 1'200).empty());
  EXPECT_TRUE(notices.update(offline, 1'800).empty());
}

}  // namespace
}  // namespace xvm::agent
