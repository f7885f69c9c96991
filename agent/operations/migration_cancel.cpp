#include "agent/operations/migration_cancel.hpp"

#include "agent/control/cluster.hpp"
#include "agent/control/find_domain.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/driver/production_jobs.hpp"
#include "agent/gds/cluster_commands.hpp"
#include "agent/hypervisor/job_wait.hpp"
#include "agent/operations/cluster_operation.hpp"
#include "agent/operations/switch_over.hpp"
#include "agent/process/background_call.hpp"
#include "agent/process/command_run.hpp"
#include "agent/process/deadline.hpp"
#include "agent/status/known_resources.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/xen/domain0_hypervisor.hpp"
#include "agent/xen/toolstack_hypervisor.hpp"
#include "model/records/resource_records.hpp"

#include <fmt/format.h>

#include <chrono>
#include <future>
#include <thread>

namespace xvm::agent {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::int64_t store_patience_ms = 5'000;
constexpr std::int64_t abort_patience_ms = 10'000;
constexpr auto pause = std::chrono::milliseconds(500);

// One move, from the moment that it was looked for.
class MoveUnderWay {
 public:
  MoveUnderWay(const Prepared& p, Deadline end) : p_(p), end_(end) {}

  const std::string& name() const { return p_.resource->name; }
  Deadline deadline() const { return end_; }
  std::string node(NodeId n) const { return p_.resource->node_name(n); }

  std::optional<Claim> newest_claim() const {
    const auto answer = bounded(store_patience_ms, [r = p_.resource, names = *p_.names] {
      return ClaimStore(AdminFolder(r->config.admin, r->name), names, {r->name, {}, {}}).read();
    });
    const bool is_read = answer && answer->read.outcome == StoreOutcome::ok;
    return is_read ? std::optional(answer->read.newest) : std::nullopt;
  }

  // A copy that waits has no job yet: it is left a request, and aborted until its method settled.
  // What libvirt said last, where that did not come in time.
  std::string abort(const Claim& moving) const {
    const FoundDomain found = find_domain(p_, make_hypervisor);
    if (found.key.uuid.empty()) return found.why;
    const std::string uri = Hypervisors(*p_.resource, nullptr).uri_of(moving.owner);
    const bool is_peer = moving.owner != p_.resource->self;
    std::string said = "PEER_URI is not set, so xvm cannot reach " + node(moving.owner);
    while (!uri.empty() && Clock::now() < end_) {
      const std::optional<Claim> now = newest_claim();
      if (now && now->epoch != moving.epoch && !now->unsettled()) {
        (void)bounded(store_patience_ms, [uri, is_peer, key = found.key] {
          return make_hypervisor(uri, is_peer)->forget_text(cancel_request_uuid(key));
        });
        return {};
      }
      if (now && now->epoch == moving.epoch) {
        const auto called = bounded(abort_patience_ms, [uri, is_peer, moving, key = found.key] {
          const auto source = make_hypervisor(uri, is_peer);
          Called end = source->abort_job(key);
          if (end.outcome == CallOutcome::refused) {
            source->keep_text(cancel_request_uuid(key),
                              "ha-xvm: cancelled migration of " + key.name,
                              std::to_string(moving.epoch));
          }
          return end;
        });
        said = called ? called->detail : node(moving.owner) + " does not answer";
      }
      std::this_thread::sleep_for(pause);
    }
    return said.empty() ? "the migration has not ended yet" : said;
  }

  std::string too_late(const Claim& moving) const {
    const std::optional<Claim> now = newest_claim();
    if (!now || now->held_by(moving.owner)) return {};
    return fmt::format("too late: {} has arrived on {}", name(), node(moving.other));
  }

  CommandRun run(const std::string& program, std::vector<std::string> words) const {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end_ - Clock::now());
    return run_command({.program = program,
                        .words = std::move(words),
                        .timeout_ms = static_cast<std::uint32_t>(
                            std::max<std::int64_t>(left.count(), abort_patience_ms)),
                        .environment = own_environment()});
  }

  // The stop that runs the copy reads it once the copy has failed.
  std::string write_hint(const Claim& moving) const {
    const auto text = records::print_record(records::SwitchHint{.resource = name(),
                                                                .target = node(moving.owner),
                                                                .writer = node(p_.resource->self),
                                                                .epoch = moving.epoch,
                                                                .written = wall_time_text()});
    if (!text) return text.error().text;
    const auto written = bounded(store_patience_ms, [r = p_.resource, text = *text] {
      return AdminFolder(r->config.admin, r->name).write_hint(text).text;
    });
    return written.value_or(p_.resource->config.admin + " does not answer");
  }
  void remove_hint() const {
    (void)bounded(store_patience_ms, [r = p_.resource] {
      return AdminFolder(r->config.admin, r->name).remove_hint().ok();
    });
  }

 private:
  const Prepared& p_;
  Clock::time_point end_;
};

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
    std::this_thread::sleep_for(pause);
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

jobs::CallEnd abort_migration(Options resource, Deadline deadline) {
  if (!complete(resource).empty()) return {.ok = false};
  const Prepared p = prepare_resource(resource);
  if (!p.errors.empty()) return {.ok = false};
  const MoveUnderWay move(p, deadline);
  const std::optional<Claim> claim = move.newest_claim();
  if (!claim) return {.ok = false};
  if (!claim->is_moving()) return {.has_arrived = !claim->held_by(p.resource->self)};
  return {.ok = move.abort(*claim).empty(), .has_arrived = !move.too_late(*claim).empty()};
}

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
