#include "agent/control/disk_fault.hpp"

#include "agent/control/guest_care.hpp"
#include "agent/control/method_lock.hpp"
#include "agent/control/storage_health.hpp"
#include "agent/process/background_call.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/store/atomic_file.hpp"

#include <fmt/format.h>

#include <chrono>
#include <memory>
#include <thread>

namespace xvm::agent {

namespace {

// In the state directory while the paused guest waits for storage that no node reads.
constexpr const char* outage_note = "outage";

bool is_paused_by_disk(const Observation& seen) {
  return seen.activity == Activity::paused && seen.pause == PauseReason::io_error;
}

// ADMIN may be on the very storage that failed: what cannot be read gives nothing to anybody (R2).
bool is_ours_alone(const Prepared& p, const CallTime& time) {
  const Resource& r = *p.resource;
  const ClaimStore claims(AdminFolder(r.config.admin, r.name), *p.names,
                          {.resource = r.name, .uuid = r.key.uuid, .self = r.node_name(r.self)});
  const auto read = bounded(time.bound_ms(5'000), [claims] { return claims.read().read; });
  return read && read->outcome == StoreOutcome::ok && read->newest.held_by(r.self) &&
         !read->newest.unsettled();
}

// What the guest does after it was set going, and why it was not. The disk is tried by that: the
// hypervisor repeats the request that failed, and pauses the guest anew if it fails again.
Looked resume(const Prepared& p, const std::shared_ptr<Hypervisor>& h, const CallTime& time) {
  const Resource& r = *p.resource;
  // A reconcile waits for nobody, and a stop ends it.
  const MethodLock lock = take_method_lock(p.state->folder(), Method::reconcile, time);
  if (!lock.lock.held()) return {{}, lock.trouble};
  if (!is_ours_alone(p, time)) return {{}, "this node is not the only owner of the guest"};
  const auto looked = bounded(time.bound_ms(10'000), [h, key = r.key, state = p.state,
                                                      node = r.node_name(r.self)] {
    if (Looked now = h->observe(key); !is_paused_by_disk(now.seen)) return now;
    const std::string call(to_text(Verb::resume));
    state->begin_call(call, node);  // R14
    Called end = h->act(Verb::resume, key);
    if (end.outcome != CallOutcome::unknown) state->end_call(call);
    if (end.outcome != CallOutcome::ok) return Looked{{}, std::move(end.detail)};
    std::this_thread::sleep_for(std::chrono::milliseconds(500));  // for the request to fail again
    return h->observe(key);
  });
  if (!looked) h->withdraw();
  return looked.value_or(Looked{{}, "the hypervisor does not answer"});
}

}  // namespace

std::optional<DiskVerdict> judge_disk_fault(const Prepared& p, const Finish& found,
                                            const Hypervisors::Make& make, const CallTime& time,
                                            std::optional<node::Care> care) {
  if (found.result != Result::degraded || found.reason != Reason::healthy_paused) return {};
  const std::shared_ptr<Hypervisor> h = make(p.resource->uri, false);
  const auto seen =
      bounded(time.bound_ms(5'000), [h, key = p.resource->key] { return h->observe(key).seen; });
  if (!seen || !is_paused_by_disk(*seen)) return {};
  const std::string fault = "paused by an I/O error on its disk";
  const NodeId self = p.resource->self;
  const OnIoError policy = p.resource->config.on_io_error;
  if (policy == OnIoError::leave) return DiskVerdict{found, fault};
  const OpenedFolder notes = open_folder(p.state->folder().path());
  const storage::PausedRemedy remedy =
      policy == OnIoError::resume
          ? storage::PausedRemedy::resume
          : storage::judge_paused(reach_of_storage(p, h, time),
                                  notes.status && notes.folder.read(outage_note).status);
  if (remedy == storage::PausedRemedy::wait) {
    if (notes.status) (void)notes.folder.replace(outage_note, "");
    return DiskVerdict{found, fault + "; it stays paused until a node can read its storage"};
  }
  if (remedy == storage::PausedRemedy::reboot) {
    if (notes.status) (void)notes.folder.remove(outage_note);
    if (policy == OnIoError::restart) {
      return DiskVerdict{{Result::unhealthy, found.reason, self}, fault + "; restarting it"};
    }
    return DiskVerdict{{Result::plugin, found.reason, self, wants_another_node},
                       fault + "; failing over to another node"};
  }
  if (!care) care = ask_care(p.resource->name, CrmClient{}.within(time.bound_ms(5'000)));
  if (!may_resume(*care)) {
    const bool is_silent = *care == node::Care::silent;
    return DiskVerdict{found,
                       fmt::format("{}; not resumed: {}", fault,
                                   is_silent ? "crm_mon does not answer" : "it is unmanaged")};
  }
  const Looked after = resume(p, h, time);
  // The outage explains one error only.
  if (notes.status && classify(after.seen) != Seen::unknown) (void)notes.folder.remove(outage_note);
  if (classify(after.seen) == Seen::executing) {
    return DiskVerdict{{Result::success, Reason::healthy, self}, {}};
  }
  const bool again = is_paused_by_disk(after.seen);
  return DiskVerdict{
      found,
      fmt::format("{}; {}", fault, again ? "the error persists" : "not resumed: " + after.detail)};
}

}  // namespace xvm::agent
