// One task of the node controller in a trace: a Fact, which readers of earlier versions pass over.
#pragma once

#include "model/node/task.hpp"
#include "model/trace/trace.hpp"

#include <string>
#include <vector>

namespace xvm::trace {

struct TaskStep {
  node::Request request = node::Request::none;
  node::Reply reply{};
};

struct TaskTrace {
  node::Task task = node::Task::none;
  node::TaskSetting setting{};
  std::vector<TaskStep> steps{};
  node::TaskEnd end = node::TaskEnd::done;
};

inline constexpr std::string_view task_fact = "task";

Fact fact_of(const TaskTrace& task);

// The number of its steps if the model makes each of them, and ends as it did.
Checked<std::size_t> retrace_task(const Fact& fact);

}  // namespace xvm::trace
