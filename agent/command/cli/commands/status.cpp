#include "agent/command/cli/commands/status.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/node/host_programs.hpp"
#include "agent/cluster/survey/host_problems.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/nodes/node_metrics.hpp"
#include "agent/command/nodes/node_survey.hpp"
#include "agent/command/operations/rebalance_operation.hpp"
#include "agent/command/status/metrics.hpp"
#include "agent/command/status/node_versions.hpp"
#include "agent/command/status/situation_text.hpp"
#include "agent/command/status/status_table.hpp"
#include "agent/command/status/status_watch.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"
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
  bool lists_problems = false;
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
                  std::vector<Situation> all, const std::string& of_cluster) {
  std::vector<Measured> measured;
  for (Situation& s : all) {
    const auto o = std::ranges::find(resources, s.resource, &Options::resource);
    Tally tally = read_tally(LocalFolder(o->state_folder, s.resource).path());
    measured.push_back({std::move(s), std::move(tally)});
  }
  const std::string text = to_metrics(measured, std::time(nullptr)) + of_cluster;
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
void print_situations(const StatusRequest& request, const std::vector<Situation>& all,
                      const ClusterSummary& cluster) {
  const bool is_overview = request.resources.empty() && ::isatty(STDOUT_FILENO) != 0;
  if (request.lists_problems) {
    request.as_json ? print_json(cluster.problems) : print_exactly(problem_table(cluster.problems));
  } else if (request.as_json) {
    print_json(with_table_words(all));
  } else if (request.is_brief || (is_overview && !request.has_details)) {
    print_exactly(status_table(all, cluster, style_of_output()));
  } else {
    for (const Situation& s : all) print(to_text(s, wall_time_text()));
    if (!cluster.headline.empty()) print(to_text(cluster));
  }
}

struct HostFindings {
  CrmStatus status{};
  Problems problems{};
};

// The questions about the hosts, which run beside the survey of the guests.
struct HostQuestions {
  HostQuestions(const StatusRequest& request, const std::shared_ptr<CrmMon>& crm_mon) {
    if (!request.resources.empty() || cluster_commands_present(request.locations.cluster_commands))
      return;
    const std::string& folder = request.locations.state_folder;
    findings = in_background([=] {
      return HostFindings{crm_mon->status(), host_problems(*crm_mon, folder)};
    });
    if (request.as_metrics) nodes = in_background([folder] { return ask_nodes(folder); });
    if (request.as_metrics || request.as_json || request.lists_problems) return;
    imbalance = in_background([crm_mon] {
      return !crm_mon->status().nodes.empty() &&
             is_unbalanced(crm_mon->status(), CrmClient{}.within(5'000), 1'000);
    });
  }

  HostFindings await_findings() {
    if (!findings.valid()) return {};
    const ClusterProblem silence{
        ProblemType::node_unreachable,
        "the state of the hosts could not be read in time; see crm_mon -1"};
    return answer_by(findings, in_seconds(10)).value_or(HostFindings{.problems = {silence}});
  }

  std::future<HostFindings> findings;
  std::future<std::optional<NodeList>> nodes;
  std::future<bool> imbalance;
};

template <class T>
T answer_or_none(std::future<T>& question, std::int64_t timeout_s) {
  return question.valid() ? answer_by(question, in_seconds(timeout_s)).value_or(T{}) : T{};
}

int show_status(const StatusRequest& request) {
  if (request.watches) return keep_watching(request);
  const std::string& folder = request.locations.state_folder;
  if (::access(folder.c_str(), R_OK | X_OK) != 0 && errno == EACCES)
    return complain("cannot read " + folder + ": run this as root");
  const auto wanted = wanted_resources(request.locations, request.resources);
  if (!wanted) return refused_or_failed;
  // A node whose first guest is still to come has metrics and problems as well.
  if (wanted->usable.empty() && !request.as_metrics && !request.lists_problems) {
    return wanted->has_unusable ? refused_or_failed : complain_of_no_resource();
  }
  auto versions = std::async(request.as_metrics ? std::launch::deferred : std::launch::async,
                             ask_node_versions, static_cast<std::uint32_t>(request.timeout.ms()));
  const auto crm_mon = std::make_shared<CrmMon>(bound_of_commands(request.timeout.ms()));
  HostQuestions questions(request, crm_mon);
  std::vector<Situation> all = survey(wanted->usable, request.timeout.ms(), crm_mon);
  // What is left of a deleted resource is shown if it is named, or while its guest runs.
  if (request.resources.empty()) std::erase_if(all, is_deleted_and_off);
  for (Situation& s : all) {
    if (s.cluster != "Pacemaker") continue;
    for (std::string& mistake : parameter_mistakes(s.resource))
      s.findings.push_back({ProblemType::definition, std::move(mistake), "", s.resource});
  }
  const HostFindings hosts = questions.await_findings();
  ClusterSummary cluster = summarise(all, hosts.status, hosts.problems);
  if (request.as_metrics) {
    const std::optional<NodeList> nodes = answer_or_none(questions.nodes, 30);
    return print_metrics(request, wanted->usable, std::move(all),
                         to_metrics(cluster.problems) + (nodes ? to_metrics(*nodes) : ""));
  }
  cluster.is_unbalanced = cluster.problems.empty() && answer_or_none(questions.imbalance, 2);
  add_versions(all, versions.get());
  print_situations(request, all, cluster);
  if (wanted->has_unusable ||
      std::ranges::count(cluster.problems, ProblemType::misconfigured, &ClusterProblem::type) > 0)
    return refused_or_failed;
  return cluster.problems.empty() ? all_is_well : somebody_should_look;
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
  CLI::Option* problems =
      command->add_flag("--problems", request->lists_problems, "Only list what needs attention");
  CLI::Option* metrics =
      command->add_flag("--metrics", request->as_metrics, "Print metrics for Prometheus");
  command->add_option("--output", request->output, "With --metrics: replace this file atomically")
      ->type_name("FILE")
      ->needs(metrics);
  CLI::Option* watch = command->add_flag("--watch", request->watches, "Refresh until interrupted");
  command->add_option("--interval", request->interval_s, "With --watch: how often (default: 5)")
      ->type_name("SECONDS")
      ->transform(in_seconds_as_typed)
      ->check(CLI::Range(0.2, 3'600.0))
      ->needs(watch);
  allow_only_one({brief, details, problems, metrics, watch});
  for (CLI::Option* form : {brief, details, metrics, watch}) form->excludes("--json");
  add_timeout_option(*command, request->timeout);
  add_location_options(*command, request->locations);
  return {command, [request] { return show_status(*request); }};
}

}  // namespace xvm::agent
