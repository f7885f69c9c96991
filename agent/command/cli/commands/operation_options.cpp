#include "agent/command/cli/commands/operation_options.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/operations/power_cuts.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>

namespace xvm::agent {
namespace {

Situation situation_of(Options o, const std::string& resource) {
  o.resource = resource;
  return complete(o).empty() ? survey({o}, 3'000).front() : Situation{};
}

GuestLocations locate(const Options& locations, const ResourceNames& guests) {
  std::vector<Options> all;
  for (const std::string& resource : guests) {
    Options o = locations;
    o.resource = resource;
    if (complete(o).empty()) all.push_back(std::move(o));
  }
  GuestLocations found;
  for (const Situation& s : survey(all, 3'000)) {
    std::set<std::string> active;
    std::set<std::string> silent;
    for (const NodeSituation& n : s.nodes) {
      if (is_active(classify(n.seen))) active.insert(n.node);
      if (classify(n.seen) == Seen::unknown && n.member != false) silent.insert(n.node);
    }
    if (active.size() == 1) {
      found[s.resource].node = *active.begin();
    } else if (s.errors.empty()) {
      silent.merge(active);
      found[s.resource].maybe_on = std::move(silent);
    }
  }
  return found;
}

}  // namespace

void add_operation_options(CLI::App& command, OperationRequest& request) {
  allow_only_one(
      {command.add_flag("--no-wait", request.order.does_not_wait,
                        "Return once the cluster has the request"),
       command.add_flag("--dry-run", request.order.is_dry_run, "Only show what would happen")});
  add_json_option(command, request.as_json);
  add_timeout_option(command, request.order.timeout_s, "Time to wait for the cluster");
  add_state_directory_option(command, request.locations.state_folder);
}

void add_consent_options(CLI::App& command, node::Consent& consent) {
  command.add_flag("--allow-reboot", consent.reboot, "Accept that a guest is rebooted for it");
  command.add_flag("--allow-stop", consent.stop, "Accept that a guest is stopped for it");
}

void add_abort_backup_option(CLI::App& command, bool& aborts_backup) {
  command.add_flag("--abort-backup", aborts_backup,
                   "Abort a backup or block job instead of\nwaiting for it");
}

std::string prepare_operation(OperationRequest& request, ResourceNames& names) {
  const Options& locations = request.locations;
  if (cluster_commands_present(locations.cluster_commands)) {
    return "this command needs Pacemaker; under Open HA Cluster, use clrs and clrg";
  }
  for (std::string& name : names) {
    Options o = locations;
    o.resource = name;
    if (std::string wrong = complete(o); !wrong.empty()) return wrong;
    name = o.resource;
  }
  request.order.crm = request.order.crm.with_live_cib();
  request.order.diagnose = [locations](const std::string& resource) {
    return without_numbers(
        fmt::format("{}", fmt::join(texts_of(situation_of(locations, resource).findings), "; ")));
  };
  request.order.locate = std::bind_front(locate, locations);
  request.order.find_storage_losses = storage_loss_finder(locations.state_folder);
  if (request.as_json) return {};
  request.order.tell = [](const std::string& line) {
    end_progress();
    std::fprintf(stderr, "%s\n", text::one_line(line).c_str());
  };
  request.order.show_copy = [locations](const std::string& resource) {
    Options o = locations;
    o.resource = resource;
    const std::string copy = complete(o).empty() ? progress_of_copy(o) : "";
    if (!copy.empty()) show_progress(resource + ": " + copy);
  };
  return {};
}

int report(const OperationRequest& request, Outcome outcome) {
  add_power_cuts(request.locations.state_folder, request.began_ms, outcome,
                 request.order.is_forced);
  end_progress();
  if (request.as_json) {
    print_json(outcome);
  } else {
    print(to_text(outcome));
  }
  std::fflush(stdout);
  if (!outcome.error.empty()) return complain(outcome.error);
  return outcome.needs_attention ? somebody_should_look : all_is_well;
}

void show_progress(const std::string& progress) {
  static Clock::time_point next{};
  const std::string line = text::one_line(progress);
  if (::isatty(STDERR_FILENO) != 0) {
    // Without wrapping: a narrow terminal cuts it.
    std::fprintf(stderr, "\r\x1b[?7l%s\x1b[K\x1b[?7h", line.c_str());
  } else if (Clock::now() >= next) {
    std::fprintf(stderr, "%s\n", line.c_str());
    next = Clock::now() + std::chrono::seconds(10);
  }
}

void end_progress() {
  if (::isatty(STDERR_FILENO) != 0) std::fputs("\r\x1b[K", stderr);
}

}  // namespace xvm::agent
