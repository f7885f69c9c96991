#include "agent/command/cli/commands/history.hpp"

#include "agent/cluster/node/history_exchange.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/guest/history/history_page.hpp"
#include "agent/guest/history/history_text.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>
#include <unistd.h>

namespace xvm::agent {
namespace {

struct HistoryRequest {
  Options resource{};
  std::string since{};
  AnswerTimeout timeout{};
  bool as_json = false;
  bool as_html = false;
};

int print_history(HistoryRequest& request) {
  Options& o = request.resource;
  HistoryScope scope{.resource = o.resource, .now_ms = unix_time_ms()};
  const auto since = request.since.empty() ? 0 : read_moment(request.since, scope.now_ms);
  if (!since) {
    complain(
        fmt::format("--since: cannot read {}; expected an age (30m, 12h, 7d) or a local time "
                    "(2026-12-24, '2026-12-24 18:00')",
                    text::in_quotes(request.since)));
    return wrong_usage;
  }
  scope.since_ms = *since;
  const std::string directory = HistoryLog::of(o.state_folder).directory();
  if (::access(directory.c_str(), R_OK) != 0 && errno == EACCES)
    return complain("cannot read " + directory + ": run this as root");
  const History history = ask_history(o.state_folder, scope, request.timeout.ms());
  // A deleted resource keeps its history.
  if (!o.resource.empty() && history.periods.empty() && history.events.empty()) {
    if (const std::string wrong = complete(o); !wrong.empty()) return complain(wrong);
  }
  if (request.as_json) {
    print_json(history);
  } else {
    print_exactly(request.as_html ? history_as_html(history) : history_as_text(history));
  }
  return all_is_well;
}

}  // namespace

History ask_history(const std::string& state_folder, const HistoryScope& scope,
                    std::int64_t timeout_ms) {
  const HistoryLog log = HistoryLog::of(state_folder);
  std::vector<std::string> silent =
      gather_history(log, find_peers(state_folder), std::chrono::milliseconds(timeout_ms));
  History history = history_of(log.read(), scope);
  history.not_asked = std::move(silent);
  return history;
}

Subcommand add_history_command(CLI::App& app) {
  auto request = std::make_shared<HistoryRequest>();
  CLI::App* command = add_command(
      app, "history",
      "Show what happened to the guests on all nodes, why, and how long they were down.",
      "xvm history --since 12h\nxvm history web\nxvm history --html > history.html");
  command->add_option("RESOURCE", request->resource.resource, "Only this resource or guest")
      ->type_name("NAME");
  command->add_option("--since", request->since, "An age (30m, 12h, 7d) or a local time")
      ->type_name("TIME");
  add_json_option(*command, request->as_json);
  command->add_flag("--html", request->as_html, "Print a page with a timeline")->excludes("--json");
  add_timeout_option(*command, request->timeout);
  add_state_directory_option(*command, request->resource.state_folder);
  return {command, [request] { return print_history(*request); }};
}

}  // namespace xvm::agent
