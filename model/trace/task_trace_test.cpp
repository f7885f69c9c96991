#include "model/trace/task_trace.hpp"

#include <gtest/gtest.h>

namespace xvm::trace {
namespace {

TEST(TaskTrace, IsAcceptedOnlyAsTheModelRunsIt) {
  TaskTrace recorded{.task = node::Task::check_hold};
  node::TaskRun run = begin_task(recorded.task);
  for (node::Hold hold = node::Hold::retry; run.request != node::Request::none;) {
    if (run.request == node::Request::release_hold) hold = node::Hold::none;
    recorded.steps.push_back({run.request, {.status = {.hold = hold}}});
    step_task(run, recorded.steps.back().reply);
  }
  EXPECT_EQ(retrace_task(fact_of(recorded)).value_or(0), 4);
  TaskTrace without_quorum = recorded;
  without_quorum.steps.front().reply.status.is_quorate = false;
  EXPECT_FALSE(retrace_task(fact_of(without_quorum)));
  recorded.steps.pop_back();
  EXPECT_FALSE(retrace_task(fact_of(recorded)));
  EXPECT_FALSE(retrace_task({"task", {}}));
}

}  // namespace
}  // namespace xvm::trace
