#include "agent/command/operations/migration_cancel.hpp"

#include "agent/cluster/access/migration_abort.hpp"
#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/command/operations/cluster_operation.hpp"

#include <fmt/format.h>

#include <chrono>
#include <thread>

namespace xvm::agent {
namespace {

SwitchEnd called_off(const MoveUnderWay& move, const Claim& moving, const std::string& remark) {
  return {
      .exit_code = 0,
      .output = fmt::format("{} stays on {}: the migration to {} was cancelled\n{}", move.name(),
                            move.node(moving.owner), move.node(moving.other), remark)};
}

// The service does it, so this process may be killed. The claim tells what has come of it.
SwitchEnd call_off_by_pacemaker(const SwitchOrder& order, const MoveUnderWay& move,
                                const Claim& moving) {
  const std::string& name = move.name();
  const std::string source = move.node(moving.owner);
  OperationOrder cancellation{.crm = order.crm, .timeout_s = order.timeout_s};
  // If this command has to stand in, it goes by the files that it was given.
  cancellation.access.abort_migration =
      [own = order.common](const Options&, const std::string& from, Deadline deadline) {
        return abort_migration(own, from, deadline);
      };
  ClusterOperation operation(cancellation);
  if (order.tell) order.tell("cancelling the migration of " + name);
  if (!operation.request({name}, jobs::RequestGoal::cancel, source, move.node(moving.other))) {
    return {.error =
                (operation.has_request({name}) ? "" : "cannot cancel: ") + operation.outcome.error};
  }
  const std::optional<Claim> now = move.newest_claim();
  if (!now) return {.error = "cannot read the claims, so cannot tell where " + name + " is"};
  if (now->epoch == moving.epoch) {
    return {.error = fmt::format(
                "cannot cancel: {} could not be held, or its migration not be aborted; journalctl "
                "-u ha-xvm on {} says why",
                name, source)};
  }
  const bool moves_again = now->moving_from(moving.owner) ||
                           (operation.status_of(name).is_managed && operation.is_busy_with({name}));
  if (!now->moving_from(moving.owner) && !now->held_by(moving.owner))
    return {.error = fmt::format("too late: {} has arrived on {}", name, move.node(moving.other))};
  if (moves_again)
    return {.error = "too late: Pacemaker is moving " + name + " again; repeat this command"};
  const std::string remark = fmt::format(
      "Pacemaker would migrate it again, so {0} stays unmanaged until that changes, its node "
      "stops, or you run xvm drain or xvm migrate\n",
      name);
  return called_off(move, moving, is_ours(operation.status_of(name).hold) ? remark : "");
}

// The stop fails, since the guest is not off. That failure is cleared, and the group brought online
// where its guest runs.
SwitchEnd call_off_by_rgm(const SwitchOrder& order, const MoveUnderWay& move, const Claim& moving) {
  const Options& o = order.common;
  const ClusterCommands cluster({.folder = o.cluster_commands}, 8'000);
  const ClusterAnswer mode =
      cluster.ask({"scha_resource_get", {"-O", "FAILOVER_MODE", "-R", o.resource, "-G", o.group}});
  if (mode.lines.size() != 1 || mode.lines.front() == "HARD") {
    return {.error = fmt::format(
                "cannot cancel: {}",
                mode.lines.size() == 1
                    ? "with Failover_mode HARD the cluster would reset " + move.node(moving.owner)
                    : mode.note)};
  }
  if (const std::string why = move.write_hint(moving); !why.empty()) {
    return {.error = "cannot cancel: " + why};
  }
  const std::string trouble = move.abort(moving);
  const std::string source = move.node(moving.owner);
  const std::string late = trouble.empty() ? move.too_late(moving) : "";
  const std::string state = "ERROR_STOP_FAILED";
  for (int look = 0; trouble.empty() && late.empty() && look < 120; ++look) {
    const ClusterAnswer now =
        cluster.ask({"scha_resourcegroup_get", {"-O", "RG_STATE_NODE", "-G", o.group, source}});
    if (now.lines == AnswerLines{state}) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
  move.remove_hint();
  if (!trouble.empty() || !late.empty()) return {.error = trouble + late};
  const CommandRun clear = move.run(o.cluster_commands + "/clrs",
                                    {"clear", "-f", "STOP_FAILED", "-n", source, o.resource});
  const CommandRun online =
      move.run(o.cluster_commands + "/clrg", {"switch", "-n", source, o.group});
  std::string remark;
  if (!clear.succeeded() || !online.succeeded()) {
    remark = fmt::format(
        "the cluster does not manage it yet: clrs clear -f STOP_FAILED {}; "
        "clrg switch -n {} {}\n",
        o.resource, source, o.group);
  }
  return called_off(move, moving, remark);
}

}  // namespace

SwitchEnd call_off(const SwitchOrder& order, bool is_dry_run) {
  const Prepared p = prepare_resource(order.common);
  if (!p.errors.empty()) return {.error = p.errors.front()};
  const MoveUnderWay move(p, in_seconds(order.timeout_s));
  const std::optional<Claim> claim = move.newest_claim();
  if (!claim) return {.error = "cannot read the claims, so cannot tell whether it is migrating"};
  if (!claim->is_moving()) {
    return {.exit_code = 0,
            .output = move.name() + " is not migrating: nothing was changed.\n",
            .has_changed = false};
  }
  if (is_dry_run) {
    return {.exit_code = 0,
            .output = fmt::format("Dry run: the migration of {} to {} would be cancelled.\n",
                                  move.name(), move.node(claim->other)),
            .has_changed = false};
  }
  return cluster_commands_present(order.common.cluster_commands)
             ? call_off_by_rgm(order, move, *claim)
             : call_off_by_pacemaker(order, move, *claim);
}

}  // namespace xvm::agent
