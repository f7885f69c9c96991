#include "agent/command/cli/commands/explain.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/command/cli/commands/history.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/status/present_state.hpp"
#include "agent/command/status/situation_text.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <future>

namespace xvm::agent {
namespace {

struct ExplainRequest {
  Options resource{};
  std::string method{};  // empty: the last one that matters
  AnswerTimeout timeout{};
  bool as_json = false;
  bool is_verbose = false;
};

std::optional<Method> method_called(const std::string& name) {
  if (name == "monitor") return Method::probe;
  if (name == "migrate_to") return Method::hand_over;
  if (name == "migrate_from") return Method::take_over;
  return from_text<Method>(name);
}

int explain_last_action(ExplainRequest& request) {
  if (const std::string wrong = complete(request.resource); !wrong.empty()) return complain(wrong);
  const Options& o = request.resource;
  auto history = std::async(
      request.as_json ? std::launch::deferred : std::launch::async, ask_history, o.state_folder,
      HistoryScope{.resource = o.resource, .now_ms = unix_time_ms()}, request.timeout.ms());
  const Situation s = survey({request.resource}, request.timeout.ms()).front();
  if (!s.errors.empty()) return complain(s.errors.front());
  if (request.as_json) {
    std::vector<KeptDecision> all;
    for (const NodeSituation& n : s.nodes) {
      all.insert(all.end(), n.decisions.begin(), n.decisions.end());
    }
    print_json(all);
  } else {
    print(present_state(s, history.get(), wall_time_text(), reasons_for_place(o.resource)) + "\n");
    print(explain(s, method_called(request.method), wall_time_text(), request.is_verbose));
  }
  return all_is_well;
}

}  // namespace

Subcommand add_explain_command(CLI::App& app) {
  auto request = std::make_shared<ExplainRequest>();
  CLI::App* command = add_command(app, "explain",
                                  "Tell how a guest is now, how it came to that, and what to do; "
                                  "then the agent's\nlast significant action, on any node.",
                                  "xvm explain web --method stop");
  add_resource_option(*command, request->resource);
  command
      ->add_option("--method", request->method,
                   "The last start, stop, probe (monitor),\nreconcile, hand-over (migrate_to) or\n"
                   "take-over (migrate_from)")
      ->type_name("ACTION")
      ->check(CLI::IsMember(explained_methods()));
  command->add_flag("-v,--verbose", request->is_verbose, "Also print each step of that action");
  add_json_option(*command, request->as_json);
  add_timeout_option(*command, request->timeout);
  add_location_options(*command, request->resource);
  return {command, [request] { return explain_last_action(*request); }};
}

}  // namespace xvm::agent
