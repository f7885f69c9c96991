#include "model/trace/task_trace.hpp"

#include "model/text/json_parse.hpp"

namespace xvm::json {

template <>
struct Shape<node::ResourceStatus> {
  using T = node::ResourceStatus;
  static constexpr std::tuple fields{LaterField{"exists"sv, &T::exists},
                                     LaterField{"hold"sv, &T::hold},
                                     LaterField{"constraint"sv, &T::constraint},
                                     LaterField{"place"sv, &T::place},
                                     LaterField{"quorate"sv, &T::is_quorate},
                                     LaterField{"managed"sv, &T::is_managed},
                                     LaterField{"busy"sv, &T::is_busy},
                                     LaterField{"under_way"sv, &T::is_under_way},
                                     LaterField{"traces"sv, &T::has_traces},
                                     LaterField{"multiple_active"sv, &T::is_multiple_active},
                                     LaterField{"disabled"sv, &T::is_disabled},
                                     LaterField{"restarting"sv, &T::is_restarting},
                                     LaterField{"refused"sv, &T::has_refused},
                                     LaterField{"unfinished_stop"sv, &T::has_unfinished_stop},
                                     LaterField{"drained"sv, &T::is_drained},
                                     LaterField{"on_target"sv, &T::is_on_target},
                                     LaterField{"target_is_member"sv, &T::target_is_member},
                                     LaterField{"target_takes_guests"sv, &T::target_takes_guests},
                                     LaterField{"dependencies"sv, &T::has_dependencies},
                                     LaterField{"holds_outdated"sv, &T::holds_are_outdated},
                                     LaterField{"must_shut_down"sv, &T::must_shut_down},
                                     LaterField{"lacks_ticket"sv, &T::lacks_ticket}};
};
template <>
struct Shape<node::Reply> {
  using T = node::Reply;
  static constexpr std::tuple fields{Field{"ok"sv, &T::ok},
                                     LaterField{"status"sv, &T::status},
                                     LaterField{"moves"sv, &T::moves},
                                     LaterField{"stops"sv, &T::stops},
                                     LaterField{"shuts_down_other"sv, &T::shuts_down_other},
                                     LaterField{"alternatives"sv, &T::alternatives},
                                     Field{"seen"sv, &T::seen},
                                     LaterField{"stale"sv, &T::stale}};
};
template <>
struct Shape<node::TaskSetting> {
  using T = node::TaskSetting;
  static constexpr std::tuple fields{
      LaterField{"overdue"sv, &T::is_overdue}, LaterField{"lasted"sv, &T::has_lasted},
      LaterField{"attempt"sv, &T::attempt}, LaterField{"has_target"sv, &T::has_target}};
};
template <>
struct Shape<trace::TaskStep> {
  using T = trace::TaskStep;
  static constexpr std::tuple fields{Field{"request"sv, &T::request}, Field{"reply"sv, &T::reply}};
};
template <>
struct Shape<trace::TaskTrace> {
  using T = trace::TaskTrace;
  static constexpr std::tuple fields{Field{"task"sv, &T::task}, Field{"setting"sv, &T::setting},
                                     Field{"steps"sv, &T::steps}, Field{"end"sv, &T::end}};
};

}  // namespace xvm::json

namespace xvm::trace {

Fact fact_of(const TaskTrace& task) {
  return {std::string(task_fact), {{"run", json::dump(task)}}};
}

Checked<std::size_t> retrace_task(const Fact& fact) {
  const auto text = fact.fields.find("run");
  const auto task = text == fact.fields.end() ? std::nullopt : json::parse<TaskTrace>(text->second);
  if (!task) return Problem{.text = "cannot parse the task"};
  node::TaskRun run = begin_task(task->task, task->setting);
  for (const TaskStep& step : task->steps) {
    if (step.request != run.request || run.request == node::Request::none) {
      return Problem{.text =
                         fmt::format("{}: the model asks for {}, not for {}", to_text(task->task),
                                     to_text(run.request), to_text(step.request))};
    }
    step_task(run, step.reply);
  }
  if (run.request == node::Request::none && run.end == task->end) return task->steps.size();
  return Problem{.text = fmt::format("{}: the model does not end as {} there", to_text(task->task),
                                     to_text(task->end))};
}

}  // namespace xvm::trace
