#include "agent/cluster/access/migration_abort.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/job_wait.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/records/resource_records.hpp"

#include <fmt/format.h>

#include <chrono>
#include <thread>

namespace xvm::agent {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::int64_t store_patience_ms = 5'000;
constexpr std::int64_t abort_patience_ms = 10'000;
constexpr auto abort_pause = std::chrono::milliseconds(500);

}  // namespace

std::optional<Claim> MoveUnderWay::newest_claim() const {
  const auto answer = bounded(store_patience_ms, [r = p_.resource, names = *p_.names] {
    return ClaimStore(AdminFolder(r->config.admin, r->name), names, {r->name, {}, {}}).read();
  });
  const bool is_read = answer && answer->read.outcome == StoreOutcome::ok;
  return is_read ? std::optional(answer->read.newest) : std::nullopt;
}

std::string MoveUnderWay::abort(const Claim& moving) const {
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
          source->keep_text(cancel_request_uuid(key), "ha-xvm: cancelled migration of " + key.name,
                            std::to_string(moving.epoch));
        }
        return end;
      });
      said = called ? called->detail : node(moving.owner) + " does not answer";
    }
    std::this_thread::sleep_for(abort_pause);
  }
  return said.empty() ? "the migration has not ended yet" : said;
}

std::string MoveUnderWay::too_late(const Claim& moving) const {
  const std::optional<Claim> now = newest_claim();
  if (!now || now->held_by(moving.owner)) return {};
  return fmt::format("too late: {} has arrived on {}", name(), node(moving.other));
}

CommandRun MoveUnderWay::run(const std::string& program, std::vector<std::string> words) const {
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end_ - Clock::now());
  return run_command({.program = program,
                      .words = std::move(words),
                      .timeout_ms = static_cast<std::uint32_t>(
                          std::max<std::int64_t>(left.count(), abort_patience_ms)),
                      .environment = own_environment()});
}

std::string MoveUnderWay::write_hint(const Claim& moving) const {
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

void MoveUnderWay::remove_hint() const {
  (void)bounded(store_patience_ms, [r = p_.resource] {
    return AdminFolder(r->config.admin, r->name).remove_hint().ok();
  });
}

jobs::CallEnd abort_migration(Options resource, const std::string& source, Deadline deadline) {
  if (!complete(resource).empty()) return {.ok = false};
  const Prepared p = prepare_resource(resource);
  if (!p.errors.empty()) return {.ok = false};
  const MoveUnderWay move(p, deadline);
  const std::optional<Claim> claim = move.newest_claim();
  if (!claim) return {.ok = false};
  const NodeId home = source.empty() ? p.resource->self : node_called(source, p.resource->nodes);
  if (!claim->is_moving()) return {.has_arrived = !claim->held_by(home)};
  return {.ok = move.abort(*claim).empty(), .has_arrived = !move.too_late(*claim).empty()};
}

}  // namespace xvm::agent
