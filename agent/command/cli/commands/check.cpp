#include "agent/command/cli/commands/check.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/check/cluster_inquiry.hpp"
#include "agent/command/check/report_text.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/status/metrics.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <algorithm>
#include <ctime>
#include <memory>

namespace xvm::agent {
namespace {

struct CheckOrder {
  std::vector<std::string> resources;
  Options common;
  double timeout_s = 10;
  bool as_json = false;
  bool as_metrics = false;
  bool is_verbose = false;
  bool rehearses = false;
  std::string output;
};

// Nothing at all is known, as when the cluster is stopped on this node.
bool is_blind(const CheckReport& report) {
  return std::ranges::any_of(report.findings, [](const CheckFinding& found) {
    return found.severity == Severity::unknown && found.resource.empty() && found.node.empty();
  });
}

int emit_check_metrics(const CheckOrder& order, const CheckReport& report) {
  const std::string text = report_as_metrics(report, std::time(nullptr));
  if (order.output.empty()) print_exactly(text);
  const std::string trouble = order.output.empty() ? "" : write_metrics(order.output, text);
  return trouble.empty() ? all_is_well : complain(trouble);
}

int run_check(const CheckOrder& order) {
  // Those that are not named still take up memory after a failure.
  std::vector<Options> resources;
  std::vector<std::string> shown;
  std::vector<CheckFinding> unreadable;
  for (const std::string& name : order.resources) {
    Options& o = resources.emplace_back(order.common);
    o.resource = name;
    if (const std::string wrong = complete(o); !wrong.empty()) return complain(wrong);
    if (std::ranges::count(shown, o.resource) == 0) {
      shown.push_back(o.resource);
    } else {
      resources.pop_back();
    }
  }
  for (const std::string& name : known_resources(order.common.state_folder)) {
    if (!order.common.config.empty() || std::ranges::count(shown, name) > 0) continue;
    Options o = order.common;
    o.resource = name;
    if (std::string wrong = complete(o); !wrong.empty()) {
      unreadable.push_back({Severity::error, name, "", std::move(wrong)});
    } else {
      resources.push_back(std::move(o));
    }
  }
  const std::chrono::milliseconds timeout(static_cast<std::int64_t>(order.timeout_s * 1000));
  ObservedCluster cluster =
      inquire_cluster(resources, order.common, timeout, {order.rehearses, shown});
  cluster.findings.insert(cluster.findings.end(), unreadable.begin(), unreadable.end());
  const CheckReport report = judge_failovers(std::move(cluster), shown);
  for (const std::string& name : shown) {
    if (std::ranges::count(report.guests, name, &GuestOutlook::resource) > 0) continue;
    const auto why = std::ranges::find(report.findings, name, &CheckFinding::resource);
    return complain(why == report.findings.end() ? "the cluster has no resource " + name
                                                 : why->text);
  }
  if (order.as_metrics) return emit_check_metrics(order, report);
  if (order.as_json) {
    print_json(report);
  } else {
    print(report_as_text(report, order.is_verbose, wall_time_text()));
  }
  if (is_blind(report)) return refused_or_failed;
  return is_all_clear(report) ? all_is_well : somebody_should_look;
}

}  // namespace

std::vector<Subcommand> add_check_command(CLI::App& app) {
  const auto order = std::make_shared<CheckOrder>();
  CLI::App* words =
      app.add_subcommand("check", "Check that every guest would recover from a node failure");
  words->footer(
      "Asks every node for everything that the guests' definitions refer to, and simulates the\n"
      "failure of each node. Changes nothing. --rehearse also starts and migrates a paused\n"
      "stand-in of each kind of guest on every node, and queries the fence devices.\n"
      "Exit status: 0 all guests recover, 3 there are findings, 1 the check was not possible.\n\n"
      "Examples:\n"
      "  xvm check\n"
      "  xvm check --rehearse\n"
      "  xvm check web db --verbose");
  CLI::Option* names = words->add_option("RESOURCE", order->resources,
                                         "Resources or guests to check (default: all)");
  words->add_flag("--rehearse", order->rehearses,
                  "Try it with stand-ins first; the results are kept");
  words->add_flag("-v,--verbose", order->is_verbose, "Also print recommendations");
  CLI::Option* json = words->add_flag("--json", order->as_json, "Print JSON");
  CLI::Option* metrics =
      words->add_flag("--metrics", order->as_metrics, "Print Prometheus metrics")->excludes(json);
  words->add_option("--output", order->output, "Write the metrics to this file")
      ->type_name("FILE")
      ->needs(metrics);
  words
      ->add_option("--timeout", order->timeout_s,
                   "How long to wait for the next answer (default: 10)")
      ->transform(in_seconds_as_typed)
      ->check(CLI::Range(0.1, 600.0))
      ->type_name("SECONDS");
  Options& common = order->common;
  words->add_option("--config", common.config, "Configuration file of the resource")
      ->type_name("FILE")
      ->needs(names);
  words
      ->add_option("--state-dir,--state-folder", common.state_folder,
                   "State directory of this node")
      ->type_name("DIR");
  words->add_option("--node", common.node, "Name of this node in the node list")->type_name("NAME");
  words
      ->add_option("--cluster-commands", common.cluster_commands,
                   "Directory of Open HA Cluster's commands")
      ->type_name("DIR");
  return {{words, [order] { return run_check(*order); }}};
}

}  // namespace xvm::agent
