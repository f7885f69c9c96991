#include "agent/service/problem_notices.hpp"

#include "agent/cluster/controller/service_presence.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/text/json_parse.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

HookEvent notice_of(const ClusterProblem& problem, const std::string& event) {
  const std::string text = (event == "problem" ? "" : "no longer: ") + problem.text;
  const std::map<std::string, std::string> fields{
      {"type", event},
      {"time", wall_time_text()},
      {"to", problem.node},
      {"resource", problem.resource},
      {"text", text},
      {"problem", std::string(xvm::to_text(problem.type))},
      {"severity", std::string(xvm::to_text(problem.severity))}};
  return {json::dump(fields),
          {{"EVENT", event},
           {"TIME", fields.at("time")},
           {"RESOURCE", problem.resource},
           {"TO", problem.node},
           {"TEXT", text},
           {"PROBLEM", fields.at("problem")},
           {"SEVERITY", fields.at("severity")}}};
}

// Nothing: Pacemaker does not tell.
std::optional<bool> is_first_service(const CrmClient& crm) {
  const std::optional<CrmStatus> status = crm.ask_members().status;
  if (!status || status->member_count() == 0) return std::nullopt;
  ServicePresence presence(crm);
  presence.read({}, 1);
  const auto first = std::ranges::find_if(status->nodes, [&](const CrmNode& node) {
    return node.is_member() && node.can_be_hypervisor &&
           presence.of(node.name) == jobs::Service::running;
  });
  return first != status->nodes.end() && first->name == pacemaker::own_name({}, 5'000);
}

// In a process of its own, which ends whatever still waits for a dead node.
std::optional<Problems> ask_problems(const std::string& state_folder) {
  const CommandRun run = run_command(
      {.program = HostPrograms().xvm,
       .words = {"status", "--problems", "--json", "--timeout", "20", "--state-dir", state_folder},
       .timeout_ms = 120'000,
       .environment = own_environment(),
       .kept_bytes = std::size_t{16} * 1024 * 1024});
  return json::parse<Problems>(run.output);
}

}  // namespace

std::vector<HookEvent> ProblemNotices::update(const Problems& present, std::int64_t now_s) {
  std::vector<HookEvent> notices;
  auto ended = std::exchange(known_, {});
  for (const ClusterProblem& one : present) {
    const std::tuple key{one.type, one.resource, one.node};
    if (auto before = ended.extract(key)) known_.insert(std::move(before));
    Known& known = known_.try_emplace(key, Known{one, now_s}).first->second;
    if (now_s - known.since_s < notice_after_s(one.severity) || std::exchange(known.is_told, true))
      continue;
    known.problem = one;
    notices.push_back(notice_of(one, "problem"));
  }
  for (const auto& [key, known] : ended) {
    if (known.is_told) notices.push_back(notice_of(known.problem, "problem-resolved"));
  }
  return notices;
}

Duty report_problems(const std::string& state_folder, const CrmClient& crm, const Tell& tell) {
  return Duty([=, notices = ProblemNotices()]() mutable {
    constexpr std::chrono::seconds pause{notice_after_s(ProblemSeverity::critical)};
    const std::vector<std::string> hooks = hook_programs(event_hook_directory);
    const std::optional<bool> reports =
        hooks.empty() ? false : is_first_service(crm.within(10'000));
    if (reports == false) notices = {};
    const std::optional<Problems> present =
        reports == true ? ask_problems(state_folder) : std::nullopt;
    if (!present) return pause;
    for (const HookEvent& notice : notices.update(*present, uptime_s()))
      std::ranges::for_each(run_hooks(hooks, notice), tell);
    return pause;
  });
}

}  // namespace xvm::agent
