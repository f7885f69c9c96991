#include "agent/command/operations/migration_cancel.hpp"

#include "agent/cluster/access/migration_abort.hpp"
#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/command/operations/cluster_operation.hpp"

#include <fmt/format.h>

#include <chrono>
#include <future>
#include <thread>

namespace xvm::agent {
namespace {

SwitchEnd called_off(const MoveUnderWay& move, const Claim& moving, const std::string& remark) {
  return {
      .exit_code = 0,
      .output = fmt::format("{} stays on {}: the migration to {} was cancelled\n{}", move.name(),
                            move.node(moving.owner), move.node(moving.other), remark)};
}

// If this process is killed, `xvm attend` releases the hold.
SwitchEnd call_off_by_pacemaker(const SwitchOrder& order, const MoveUnderWay& move,
                                const Claim& moving) {
  const std::string& name = move.name();
  OperationOrder cancellation{.crm = order.crm, .timeout_s = order.timeout_s};
  // On a worker. It gives up at the command's deadline, so its answer is waited for.
  const auto abort_error = std::make_shared<std::promise<std::string>>();
  std::future<std::string> not_aborted = abort_error->get_future();
  cancellation.access.abort_migration = [&, abort_error](const Options&, Deadline) {
    if (order.tell) order.tell("cancelling the migration of " + name);
    const std::string error = move.abort(moving);
    const jobs::CallEnd end{.ok = error.empty(),
                            .has_arrived = error.empty() && !move.too_late(moving).empty()};
    abort_error->set_value(error);
    return end;
  };
  ClusterOperation operation(cancellation);
  if (!operation.read()) return {.error = "cannot cancel: " + operation.outcome.error};
  operation.supervised(name).memory.cancelled_target =
      operation.snapshot().node_called(move.node(moving.other));
  const bool is_over = operation.pursue({name}, jobs::Wish::cancel);
  const GuestSupervisor::Guest& guest = operation.supervised(name);
  const std::string later = "; the service ha-xvm will make " + name + " managed again";
  const bool has_aborted =
      guest.memory.review.stage == jobs::ReviewStage::aborting ||
      not_aborted.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
  if (!has_aborted)
    return {.error = "cannot cancel: " + (is_over ? guest.trouble : operation.outcome.error)};
  if (const std::string error = not_aborted.get(); !error.empty()) return {.error = error + later};
  if (!is_over) return {.error = operation.outcome.error + later};
  if (guest.memory.is_too_late) {
    const std::string late = move.too_late(moving);
    return {.error = late.empty()
                         ? "too late: Pacemaker is moving " + name + " again; repeat this command"
                         : late};
  }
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

SwitchEnd call_off(const SwitchOrder& order) {
  const Prepared p = prepare_resource(order.common);
  if (!p.errors.empty()) return {.error = p.errors.front()};
  const MoveUnderWay move(p, in_seconds(order.timeout_s));
  const std::optional<Claim> claim = move.newest_claim();
  if (!claim) return {.error = "cannot read the claims, so cannot tell whether it is migrating"};
  if (!claim->is_moving()) return {.error = move.name() + " is not migrating: nothing to cancel"};
  return cluster_commands_present(order.common.cluster_commands)
             ? call_off_by_rgm(order, move, *claim)
             : call_off_by_pacemaker(order, move, *claim);
}

}  // namespace xvm::agent
