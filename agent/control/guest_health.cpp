#include "agent/control/guest_health.hpp"

#include "agent/control/guest_care.hpp"
#include "agent/control/method_budget.hpp"
#include "agent/control/method_lock.hpp"
#include "agent/control/storage_health.hpp"
#include "agent/control/waiting_probe.hpp"
#include "agent/process/background_call.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/store/atomic_file.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <thread>

namespace xvm::agent {

// --- heartbeat -----------------------------------------------------------------------------------

namespace {

constexpr const char* pulse_file = "pulse";

attendance::Reply reply_of(GuestAgent agent) {
  if (agent == GuestAgent::answers) return attendance::Reply::answers;
  return agent == GuestAgent::silent ? attendance::Reply::silent : attendance::Reply::absent;
}

PulseNote read_note(const Folder& folder) {
  const FileContent content = folder.read(pulse_file);
  const auto note = content.status ? records::parse_record<PulseNote>(content.text)
                                   : Checked<PulseNote>(Problem{});
  return note ? *note : PulseNote{};
}

}  // namespace

std::string judge_heartbeat(const Prepared& p, const Finish& found, const Hypervisors::Make& make,
                            const CallTime& time) {
  const std::uint32_t heartbeat_s = p.resource->config.heartbeat_s;
  if (heartbeat_s == 0 || found.result != Result::success) return {};
  const std::shared_ptr<Hypervisor> h = make(p.resource->uri, false);
  const auto deeds =
      bounded(time.bound_ms(3'000), [h, key = p.resource->key] { return h->count_deeds(key); });
  const OpenedFolder own = open_folder(p.state->folder().path());
  if (!deeds || !*deeds || !own.status) return {};
  // The agent has 5 s. libvirt, which answered just now, waits longer if somebody asked it before.
  const auto agent =
      bounded(time.bound_ms(8'000), [h, key = p.resource->key] { return h->ask_guest_agent(key); });
  const attendance::Pulse pulse{reply_of(agent.value_or(GuestAgent::silent)), **deeds};
  const records::Stamp now = stamp_now();
  const PulseNote before = read_note(own.folder);
  const PulseNote note = judge_pulse(before, p.state->read().started, pulse, now);
  // The disk is not written to for every answer.
  PulseNote but_for_deeds = note;
  but_for_deeds.deeds = before.deeds;
  if (pulse.reply == attendance::Reply::silent ? note != before : but_for_deeds != before) {
    const auto text = records::print_record(note);
    if (text) own.folder.replace(pulse_file, *text);
  }
  if (!is_lifeless(note, now, heartbeat_s)) return {};
  return fmt::format("no reply from the guest agent and no disk or network activity for {} s",
                     (now.at_ms - note.silent_since->at_ms) / 1'000);
}

// --- disk fault ----------------------------------------------------------------------------------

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
                                            std::optional<attendance::Care> care) {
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
  if (!care) care = ask_care(p.resource->name, static_cast<std::uint32_t>(time.bound_ms(5'000)));
  if (!may_resume(*care)) {
    const bool is_silent = *care == attendance::Care::silent;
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

// --- ready guest ---------------------------------------------------------------------------------

CallResult await_plugin(const Options& start, CallResult started, const CallTime& time,
                        const Probe& probe, std::chrono::milliseconds pause) {
  const bool went_well = started.errors.empty() && started.finish.result == Result::success;
  if (!went_well || !started.resource) return started;
  const Config& config = started.resource->config;
  if (!config.wait_for_plugin || config.plugin_probe.empty()) return started;
  const std::int64_t look_ms = std::int64_t{config.plugin_timeout_s} * 1'000 + 5'000;
  Options look = start;
  look.method = Method::probe;
  for (;;) {
    const std::int64_t left_ms = time.left_ms();
    if (look.budget_ms) look.budget_ms = std::min(look_ms, left_ms);
    CallResult found = probe(look);
    using attendance::Readiness;
    const Readiness now =
        found.errors.empty() ? attendance::judge_readiness(found.finish.result, found.finish.reason)
                             : Readiness::not_yet;
    if (now == Readiness::ready) return started;
    const bool goes_on = now == Readiness::not_yet && time.left_ms() > pause.count() + 2'000;
    if (!goes_on) {
      found.finish.result = Result::failed;
      return found;
    }
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace xvm::agent
