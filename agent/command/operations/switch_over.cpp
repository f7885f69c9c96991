#include "agent/command/operations/switch_over.hpp"

#include "agent/cluster/access/migration_outlook.hpp"
#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/command/operations/plan_text.hpp"
#include "agent/command/status/situation_text.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/history/request.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/records/resource_records.hpp"

#include <fmt/format.h>
#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <future>
#include <thread>

namespace xvm::agent {
namespace {

constexpr std::int64_t admin_patience_ms = 5'000;
constexpr int booted_anew = 3;

// Empty: the hint lies in ADMIN.
std::string write_hint(const Prepared& p, const std::string& target) {
  const auto written = bounded(
      admin_patience_ms, [resource = p.resource, names = *p.names, target]() -> std::string {
        const AdminFolder admin(resource->config.admin, resource->name);
        const auto [claim, note] = ClaimStore(admin, names, {resource->name, {}, {}}).read();
        if (claim.outcome != StoreOutcome::ok) return note;
        const auto text =
            records::print_record(records::SwitchHint{.resource = resource->name,
                                                      .target = target,
                                                      .writer = resource->node_name(resource->self),
                                                      .epoch = claim.newest.epoch,
                                                      .written = wall_time_text()});
        if (!text) return text.error().text;
        const FileStatus status = admin.write_hint(*text);
        return status ? std::string() : status.text;
      });
  return written.value_or(p.resource->config.admin + " does not answer");
}

void remove_hint(const Prepared& p) {
  (void)bounded(admin_patience_ms, [resource = p.resource] {
    return AdminFolder(resource->config.admin, resource->name).remove_hint().ok();
  });
}

// Before any other thread is begun: each inherits who hears of signals. The cluster's command goes
// on, and so does the move; `xvm attend` removes its constraint afterwards.
void tell_when_interrupted(const SwitchOrder& order) {
  sigset_t asked{};
  ::sigemptyset(&asked);
  for (const int one : {SIGINT, SIGTERM, SIGHUP}) ::sigaddset(&asked, one);
  ::pthread_sigmask(SIG_BLOCK, &asked, nullptr);
  std::thread([asked, order] {
    int which = 0;
    ::sigwait(&asked, &which);
    const char* const name = order.common.resource.c_str();
    std::fprintf(stderr,
                 "\nxvm: a migration in progress continues; xvm status %s shows its progress, "
                 "xvm migrate %s --cancel cancels it\n",
                 name, name);
    ::_exit(128 + which);
  }).detach();
}

void tell_progress_of(const SwitchOrder& order) {
  if (!order.tell) return;
  const std::string copy = progress_of_copy(order.common);
  if (!copy.empty()) order.tell(copy);
}

std::string refusal_of_target(const SwitchOrder& order, const Prepared& p) {
  const std::vector<std::string>& nodes = p.resource->nodes;
  if (std::ranges::count(nodes, order.target) == 0) {
    return fmt::format("'{}' is not a node of this resource; its nodes are {}", order.target,
                       fmt::join(nodes, ", "));
  }
  return {};
}

bool submit_move(ClusterOperation& operation, const SwitchOrder& order, const Prepared& p) {
  auto obstacle = std::async(std::launch::async, obstacle_on_target, p, order.target).share();
  const auto review = [&]() -> std::string {
    operation.outcome.warnings = warnings_of_broken_rules(operation.snapshot(), operation.plan());
    // A node in standby has no storage mounted. The migration is refused for the standby itself.
    if (operation.plan().is_refused() || obstacle.get().empty()) return {};
    return fmt::format(
        "cannot migrate {0} to {1}: {2}; it stays where it runs. Correct that, or see xvm check "
        "{0}",
        order.common.resource, order.target, obstacle.get());
  };
  return operation.apply({.command = jobs::Command::migrate,
                          .consent = {order.allows_reboot, order.allows_stop, order.aborts_backup}},
                         {order.common.resource}, order.target, review);
}

// Waits for the cluster's command, and tells meanwhile how far the copy is.
CommandRun run_and_tell(const CommandOrder& command, const SwitchOrder& order) {
  auto end = std::async(std::launch::async, [&command] { return run_command(command); });
  while (end.wait_for(std::chrono::seconds(1)) != std::future_status::ready)
    tell_progress_of(order);
  return end.get();
}

// Of all nodes. Without a shared folder each is asked for its own, side by side: one that has died
// during the move must not cost the answers of the others.
std::vector<KeptDecision> all_decisions(const Prepared& p) {
  using Decisions = std::vector<KeptDecision>;
  std::vector<std::future<Decisions>> asked;
  if (is_in_cluster(p.resource->config.admin)) {
    for (const NodeId n : p.resource->node_set()) {
      asked.push_back(in_background([r = p.resource, n] {
        const auto there = Hypervisors(*r, make_hypervisor).at(n);
        return there ? decisions_of(*there, r->name) : Decisions{};
      }));
    }
  } else {
    asked.push_back(in_background(
        [r = p.resource] { return read_decisions(r->config.admin + "/" + r->name); }));
  }
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(admin_patience_ms);
  Decisions all;
  for (auto& question : asked)
    std::ranges::move(answer_by(question, end).value_or(Decisions{}), std::back_inserter(all));
  return all;
}

struct Failure {
  std::string why{};           // empty: no method of this move has failed
  bool was_cancelled = false;  // by `xvm switch --cancel`, or through libvirt
  bool was_rebooted = false;
  std::set<std::string> arrivals{};  // nodes
};

Failure failure_since(const Prepared& p, const std::string& began) {
  Failure failure;
  for (const KeptDecision& kept : all_decisions(p)) {
    const Decision& d = kept.decision;
    const bool moves = d.method == Method::hand_over || d.method == Method::take_over ||
                       d.method == Method::start || d.method == Method::stop;
    if (!moves || d.ended < began) continue;
    // Times have whole seconds. A boot that ended in the first one came before the move.
    failure.was_rebooted |= d.reason == Reason::started && d.ended > began;
    if (d.method == Method::take_over && d.result != Result::failed && d.ended > began)
      failure.arrivals.insert(d.node);
    if (d.result != Result::failed || !failure.why.empty()) continue;
    const std::string because = without_numbers(because_of(d));
    const std::string_view what = d.refusal.empty() ? words_of(d.reason).means : "refused";
    failure.why =
        fmt::format("{} on {}: {}", to_text(d.method), d.node, because.empty() ? what : because);
    failure.was_cancelled = was_cancelled(d);
  }
  return failure;
}

bool is_claimed_by(const Prepared& p, const std::string& node) {
  const auto owner = bounded(admin_patience_ms, [r = p.resource, names = *p.names] {
    const ClaimStore claims(AdminFolder(r->config.admin, r->name), names, {r->name, {}, {}});
    return claims.read().read.newest.owner;
  });
  return owner && *owner != NodeId::none && p.resource->node_name(*owner) == node;
}

SwitchEnd stays(const SwitchOrder& order) {
  return {.error = order.common.resource + " stays where it runs: the migration was cancelled" +
                   (is_by_pacemaker(order)
                        ? "; if nobody did that, journalctl -u ha-xvm on its node says why"
                        : "")};
}

// False if the configuration cannot be read.
bool moves_by_reboot(const SwitchOrder& order) {
  pugi::xml_document cib;
  return cib.load_string(order.crm.cib().query("configuration").output.c_str()) &&
         !pacemaker::allows_migration(cib.child("configuration"), order.common.resource);
}

// The cluster did what it could; whether the guest is there, and whether it came alive, is another
// question.
SwitchEnd judge_move(const SwitchOrder& order, const Prepared& p, const std::string& began,
                     bool is_reboot_planned, const std::vector<std::string>& now) {
  const auto [why, was_cancelled, was_rebooted, arrivals] = failure_since(p, began);
  const std::string& name = order.common.resource;
  // Pacemaker may still look where the guest is.
  if (was_cancelled && !is_claimed_by(p, order.target)) return stays(order);
  const bool is_there = now.size() == 1 && now.front() == order.target;
  if (is_there && !was_rebooted) return {.exit_code = 0};
  if (is_there && why.empty() && moves_by_reboot(order)) {
    return {.exit_code = 0,
            .output =
                fmt::format("{} is on {}: it was rebooted, because its allow-migrate is not true\n",
                            name, order.target)};
  }
  if (is_there) {
    const char* otherwise = is_reboot_planned ? "its orders, colocations or capacity required that"
                                              : "no failed migration is on record; see xvm history";
    if (p.resource->config.failover == FailoverType::normal) otherwise = "it has failover=normal";
    return {.exit_code = booted_anew,
            .output = fmt::format("{} is on {}, but it was rebooted instead of migrated: {}\n",
                                  name, order.target, why.empty() ? otherwise : why)};
  }
  if (why.empty() && now.empty()) {
    return {.error = fmt::format(
                "{0} is not running: it is disabled or cannot start; xvm status {0}", name)};
  }
  const std::string where =
      now.empty() ? "runs on no node" : fmt::format("is on {}", fmt::join(now, " and "));
  if (why.empty() && arrivals.contains(order.target)) {
    return {.error =
                fmt::format("{0} arrived on {1}, but was moved again and {2}; see xvm history {0}",
                            name, order.target, where)};
  }
  // A node whose libvirt hangs cannot tell the others of its failure.
  if (why.empty()) {
    return {.error = fmt::format(
                "{0} {1}, not on {2}: see xvm explain {0} on its node. If no migration has failed, "
                "the reason is among those that it lists under \"placement\"",
                name, where, order.target)};
  }
  if (now.size() == 1 && !was_rebooted) {
    return {.error = fmt::format(
                "{0} keeps running on {1}: its migration to {2} failed: {3}; see xvm explain {0}",
                name, now.front(), order.target, why)};
  }
  return {.error = fmt::format("{0} {1}{2}, not on {3}: {4}; see xvm explain {0}", name,
                               was_rebooted ? "was rebooted and " : "", where, order.target, why)};
}

SwitchEnd with_constraint_note(SwitchEnd end, const std::string& resource, bool has_constraint) {
  if (!has_constraint || !end.error.empty()) return end;
  end.output += fmt::format(
      "{0} prefers another node, so a constraint keeps it where it is now; to let it return: "
      "xvm rule remove cli-prefer-{0}\n",
      resource);
  return end;
}

SwitchEnd follow_migration(ClusterOperation& operation, const SwitchOrder& order, const Prepared& p,
                           bool is_reboot_planned) {
  const std::string& resource = order.common.resource;
  const std::string began = wall_time_text();
  operation.settle({resource});
  if (!operation.outcome.error.empty()) return {.error = operation.outcome.error};
  const CibSnapshot& s = operation.snapshot();
  if (operation.node_of(resource) != order.target && !operation.status_of(resource).is_managed &&
      !is_set_by_us(operation.status_of(resource).hold))
    return {.error =
                "the migration was aborted: " + refusal_of(jobs::Refusal::unmanaged, resource, "")};
  if (!s.is_open(s.node_called(order.target)) && operation.node_of(resource) != order.target) {
    const jobs::Node target = s.node_called(order.target);
    return {.error = fmt::format("{0} is not on {1}, which {2} meanwhile; see xvm status {0}",
                                 resource, order.target,
                                 !s.is_member(target)    ? "went offline"
                                 : s.is_draining(target) ? "was drained"
                                                         : "went into standby or maintenance")};
  }
  const CrmResource* guest = operation.cluster().resource(resource);
  return with_constraint_note(
      judge_move(order, p, began, is_reboot_planned,
                 guest != nullptr ? guest->nodes : std::vector<std::string>()),
      resource, operation.status_of(resource).constraint == node::Constraint::foreign);
}

SwitchEnd switch_by_pacemaker(const SwitchOrder& order, const Prepared& p) {
  ClusterOperation operation(operation_for(order));
  if (!submit_move(operation, order, p)) return {.error = operation.outcome.error};
  const bool reboots = std::ranges::any_of(operation.outcome.planned, [&](const PlannedAction& a) {
    return a.resource == order.common.resource && a.action == "move";
  });
  if (operation.submission() != jobs::Submission::queued &&
      operation.node_of(order.common.resource) == order.target) {
    return {.exit_code = 0,
            .output = fmt::format("{} is already on {}\n", order.common.resource, order.target),
            .has_changed = false};
  }
  SwitchEnd end = follow_migration(operation, order, p, reboots);
  if (!end.error.empty()) return end;
  operation.warn_if_flagged(order.common.resource);
  end.planned = operation.outcome.planned;
  end.warnings = operation.outcome.warnings;
  return end;
}

}  // namespace

bool is_by_pacemaker(const SwitchOrder& order) {
  return !cluster_commands_present(order.common.cluster_commands) && order.crm.is_installed();
}

OperationOrder operation_for(const SwitchOrder& order) {
  return {.crm = order.crm,
          .timeout_s = order.timeout_s,
          .show_copy = [&order](const std::string&) { tell_progress_of(order); },
          .find_storage_losses = order.find_storage_losses};
}

Outcome submit_migration(const SwitchOrder& order, bool is_dry_run) {
  const Prepared p = prepare_resource(order.common);
  if (!p.errors.empty()) return {.error = p.errors.front()};
  if (std::string why = refusal_of_target(order, p); !why.empty()) return {.error = std::move(why)};
  ClusterOperation operation({.crm = order.crm,
                              .timeout_s = order.timeout_s,
                              .is_dry_run = is_dry_run,
                              .does_not_wait = true,
                              .tell =
                                  [&order](const std::string& line) {
                                    if (order.warn) order.warn(line);
                                  },
                              .find_storage_losses = order.find_storage_losses});
  if (submit_move(operation, order, p)) operation.settle(operation.planned_guests());
  return operation.outcome;
}

bool has_booted_since(const Prepared& prepared, const std::string& time) {
  return prepared.errors.empty() && failure_since(prepared, time).was_rebooted;
}

SwitchEnd switch_over(const SwitchOrder& order) {
  tell_when_interrupted(order);
  const Prepared p = prepare_resource(order.common);
  if (!p.errors.empty()) return {.error = p.errors.front()};
  if (std::string why = refusal_of_target(order, p); !why.empty()) return {.error = std::move(why)};
  if (is_by_pacemaker(order)) return switch_by_pacemaker(order, p);
  if (const std::string why = write_hint(p, order.target); !why.empty()) {
    return {.error = "cannot migrate: cannot record the destination: " + why};
  }
  const std::string began = wall_time_text();
  note_requested({order.common.resource});
  const CommandRun run =
      run_and_tell({.program = order.common.cluster_commands + "/clrg",
                    .words = {"switch", "-n", order.target, order.common.group},
                    .timeout_ms = static_cast<std::uint32_t>(order.timeout_s * 1000),
                    .environment = own_environment()},
                   order);
  remove_hint(p);
  if (run.end != CommandEnd::exited) return {.error = run.note};
  if (run.number != 0 && failure_since(p, began).was_cancelled) return stays(order);
  return {.exit_code = run.number, .output = run.output + run.errors};
}

}  // namespace xvm::agent
