#include "agent/command/cli/commands/status.hpp"

#include "agent/cluster/node/host_programs.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/status/metrics.hpp"
#include "agent/command/status/node_versions.hpp"
#include "agent/command/status/situation_text.hpp"
#include "agent/command/status/status_table.hpp"
#include "agent/command/status/status_watch.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/command_run.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <future>

namespace xvm::agent {
namespace {

struct StatusRequest {
  Options locations{};
  std::vector<std::string> resources{};  // empty: all
  AnswerTimeout timeout{};
  bool is_brief = false;
  bool has_details = false;
  bool as_json = false;
  bool as_metrics = false;
  std::string output{};
  bool watches = false;
  double interval_s = 5;
};

bool is_deleted_and_off(const Situation& s) {
  return s.order == Order::deleted && std::ranges::none_of(s.nodes, [](const NodeSituation& n) {
           return is_active(classify(n.seen));
         });
}

// Zero also when something needs attention: whoever reads the numbers decides that.
int print_metrics(const StatusRequest& request, const std::vector<Options>& resources,
                  std::vector<Situation> all) {
  std::vector<Measured> measured;
  for (Situation& s : all) {
    const auto o = std::ranges::find(resources, s.resource, &Options::resource);
    Tally tally = read_tally(o->state_folder + "/" + s.resource);
    measured.push_back({std::move(s), std::move(tally)});
  }
  const std::string text = to_metrics(measured, std::time(nullptr));
  if (request.output.empty()) {
    print_exactly(text);
    return all_is_well;
  }
  const std::string trouble = write_metrics(request.output, text);
  return trouble.empty() ? all_is_well : complain(trouble);
}

int keep_watching(const StatusRequest& request) {
  const Options& o = request.locations;
  std::vector<std::string> words{"status", "--patience",
                                 fmt::format("{}", request.timeout.seconds)};
  const auto add_path = [&](const char* option, const std::string& path) {
    if (path.empty()) return;
    words.insert(words.end(), {option, std::filesystem::absolute(path).string()});
  };
  add_path("--config", o.config);
  add_path("--state-folder", o.state_folder);
  add_path("--cluster-commands", o.cluster_commands);
  if (!o.node.empty()) words.insert(words.end(), {"--node", o.node});
  for (const std::string& name : request.resources) words.insert(words.end(), {"-R", name});
  const CommandOrder look{.program = HostPrograms().xvm,
                          .words = std::move(words),
                          .timeout_ms = static_cast<std::uint32_t>(request.timeout.ms() + 30'000),
                          .environment = own_environment(),
                          .kept_bytes = std::size_t{16} * 1024 * 1024};
  const auto text = [&look] {
    const CommandRun run = run_command(look);
    const bool is_told = !run.output.empty() || !run.errors.empty();
    return is_told ? run.output + run.errors : "xvm: " + run.note + "\n";
  };
  watch_status(text, request.interval_s);
  return all_is_well;
}

TableStyle style_of_output() {
  if (::isatty(STDOUT_FILENO) == 0) return {};
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string_view(value == nullptr ? "" : value);
  };
  winsize size{};
  (void)::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
  const bool is_dumb = variable("TERM").empty() || variable("TERM") == "dumb";
  return {.width = size.ws_col, .has_colour = !is_dumb && variable("NO_COLOR").empty()};
}

// Scripts read the details through a pipe; people get the table.
void print_situations(const StatusRequest& request, const std::vector<Situation>& all) {
  const bool is_overview = request.resources.empty() && ::isatty(STDOUT_FILENO) != 0;
  if (request.as_json) {
    print_json(with_table_words(all));
    return;
  }
  if (request.is_brief || (is_overview && !request.has_details)) {
    print_exactly(status_table(all, style_of_output()));
  } else {
    for (const Situation& s : all) print(to_text(s, wall_time_text()));
  }
}

int show_status(const StatusRequest& request) {
  if (request.watches) return keep_watching(request);
  const auto wanted = wanted_resources(request.locations, request.resources);
  if (!wanted) return refused_or_failed;
  // A node whose first guest is still to come has metrics as well.
  if (wanted->usable.empty() && !request.as_metrics) {
    return wanted->has_unusable ? refused_or_failed : complain_of_no_resource();
  }
  auto versions = std::async(request.as_metrics ? std::launch::deferred : std::launch::async,
                             ask_node_versions, static_cast<std::uint32_t>(request.timeout.ms()));
  std::vector<Situation> all = survey(wanted->usable, request.timeout.ms());
  // What is left of a deleted resource is shown if it is named, or while its guest runs.
  if (request.resources.empty()) std::erase_if(all, is_deleted_and_off);
  for (Situation& s : all) {
    if (s.cluster != "Pacemaker") continue;
    std::ranges::move(parameter_mistakes(s.resource), std::back_inserter(s.remarks));
  }
  if (request.as_metrics) return print_metrics(request, wanted->usable, std::move(all));
  add_versions(all, versions.get());
  print_situations(request, all);
  const auto has_errors = [](const Situation& s) { return !s.errors.empty(); };
  const auto has_remarks = [](const Situation& s) { return !s.remarks.empty(); };
  if (wanted->has_unusable || std::ranges::any_of(all, has_errors)) return refused_or_failed;
  return std::ranges::any_of(all, has_remarks) ? somebody_should_look : all_is_well;
}

}  // namespace

Subcommand add_status_command(CLI::App& app) {
  auto request = std::make_shared<StatusRequest>();
  CLI::App* command =
      add_command(app, "status",
                  "Show where the guests run and what needs attention. On a terminal, each guest\n"
                  "has one line; named guests and piped output have the details.",
                  "xvm status\nxvm status web");
  command
      ->add_option("-R,--resource,RESOURCE", request->resources, "Only these resources or guests")
      ->type_name("NAME...");
  CLI::Option* brief = command->add_flag("--brief", request->is_brief, "One line for each guest");
  CLI::Option* details =
      command->add_flag("--details", request->has_details, "Every node's view of each guest");
  add_json_option(*command, request->as_json);
  CLI::Option* metrics =
      command->add_flag("--metrics", request->as_metrics, "Print metrics for Prometheus");
  command->add_option("--output", request->output, "With --metrics: replace this file atomically")
      ->type_name("FILE")
      ->needs(metrics);
  CLI::Option* watch = command->add_flag("--watch", request->watches, "Refresh until interrupted");
  command->add_option("--interval", request->interval_s, "With --watch: how often (default: 5)")
      ->type_name("SECONDS")
      ->check(CLI::Range(0.2, 3'600.0))
      ->needs(watch);
  allow_only_one({brief, details, metrics, watch});
  for (CLI::Option* form : {brief, details, metrics, watch}) form->excludes("--json");
  add_timeout_option(*command, request->timeout);
  add_location_options(*command, request->locations);
  return {command, [request] { return show_status(*request); }};
}

}  // namespace xvm::agent
