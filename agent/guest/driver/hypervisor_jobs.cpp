// The hypervisor port's requests as calls of agent/hypervisor.
// Implements part of production_jobs.hpp.
#include "agent/guest/definitions/keeper.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/storage/drbd.hpp"
#include "model/methods/open_call.hpp"

#include <fmt/format.h>

#include <chrono>
#include <thread>

namespace xvm::agent {
namespace {

using std::chrono::milliseconds;

void remember_started(const Tools& t) {
  t.state->remember_started(find_emulator(t.resource->key, qemu_pid_folder(t.resource->uri)));
}

// The second witness's process. An administrator may have started the domain anew behind our back:
// then the recorded emulator is gone, and that proves nothing as long as another one runs it.
std::optional<Emulator> present_emulator(const Tools& t) {
  std::optional<Emulator> recorded = t.state->emulator();
  if (recorded && witness(*recorded) != Witness::gone) return recorded;
  auto other = find_emulator(t.resource->key, qemu_pid_folder(t.resource->uri));
  return other ? other : recorded;
}

using Shared = std::shared_ptr<Hypervisor>;

Shared without_daemon(const Shared& h) { return h ? h->without_daemon() : nullptr; }

Witness as_witness(const Observation& seen) {
  if (seen.activity == Activity::unknown) return Witness::unknown;
  return seen.activity == Activity::inactive ? Witness::gone : Witness::alive;
}

// R1: what the second witness says of the domain on this node, whose hypervisor is `h`.
Witness ask_witness(const Tools& t, const Shared& h) {
  if (const Shared direct = without_daemon(h)) {
    return as_witness(direct->observe(t.resource->key).seen);
  }
  if (const std::optional<Emulator> emulator = present_emulator(t)) return witness(*emulator);
  const bool none = proves_no_emulator(t.resource->key.uuid, qemu_pid_folder(t.resource->uri));
  return none ? Witness::gone : Witness::unknown;
}

// R14: a boot or resume of ours may still wait at the hypervisor's door.
bool has_open_call(const Tools& t) {
  return std::ranges::any_of(t.state->read().calls, [boot = stamp_now().boot](const auto& call) {
    return call.begun.boot == boot;
  });
}

// A silent hypervisor whose guest is proven gone has no job left.
bool is_idle_without_hypervisor(const Tools& t, const Shared& h) {
  return ask_witness(t, h) == Witness::gone && !has_open_call(t);
}

// Ends the guest of a silent daemon.
std::optional<Answer> destroy_without_daemon(const Tools& t, const Shared& h, NodeId node) {
  if (const Shared direct = without_daemon(h)) {
    Called end = direct->act(Verb::destroy, t.resource->key);
    return Answer{Acted{Verb::destroy, node, end.outcome}, "bypassing the daemon: " + end.detail};
  }
  const std::optional<Emulator> emulator = present_emulator(t);
  if (!emulator) return std::nullopt;
  Called end = end_emulator(*emulator, milliseconds(5'000));
  // Only the daemon calls the hook, and a node that stays Primary keeps the guest from all others.
  if (end.outcome == CallOutcome::ok) end.detail += Drbd().release(t.resource->key.name);
  return Answer{Acted{Verb::destroy, node, end.outcome}, "emulator: " + end.detail};
}

// The guest runs on, so there is time to hear what became of its source. Half-way that is "shut off
// and defined", which would tell of a copy that it ran past.
void await_clearing_up(const std::atomic<bool>& clears_up, std::int64_t timeout_ms) {
  for (int ms = 0; clears_up && ms < timeout_ms; ms += 2)
    std::this_thread::sleep_for(milliseconds(2));
}

std::string what(std::string_view deed, const Resource& r, NodeId node) {
  return fmt::format("{} {}", deed, r.node_name(node));
}

// Waits until nothing works on the domain. A call of an earlier life of this method that was never
// seen to end (R14) counts as work until the hypervisor has answered twice, some time apart, with
// the same picture: whatever was queued at its door has happened by then.
Answer wait_until_idle(Hypervisor& h, const DomainKey& key, const NodeState& state, NodeId node,
                       std::int64_t patience_ms, bool own) {
  constexpr auto look_again = milliseconds(250);
  constexpr int quiet_looks_needed = 3;
  const auto deadline = std::chrono::steady_clock::now() + milliseconds(patience_ms);
  const bool suspicious = own && !state.read().calls.empty();
  int quiet_looks = 0;
  Observation last;
  while (true) {
    const Called idle = h.job_idle(key);
    if (idle.outcome == CallOutcome::unknown) {
      return {JobIdle{node, CallOutcome::unknown}, idle.detail};
    }
    if (idle.outcome == CallOutcome::ok) {
      if (!suspicious) return {JobIdle{node, CallOutcome::ok}};
      const Observation seen = h.observe(key).seen;
      quiet_looks = seen == last && seen.activity != Activity::unknown ? quiet_looks + 1 : 1;
      last = seen;
      if (quiet_looks >= quiet_looks_needed) {
        return {JobIdle{node, CallOutcome::ok}, state.forget_calls()};
      }
    }
    if (std::chrono::steady_clock::now() + look_again > deadline) {
      return {JobIdle{node, CallOutcome::refused}, idle.detail};
    }
    std::this_thread::sleep_for(look_again);
  }
}

}  // namespace

// A daemon may answer whoever looks and leave every change of this guest waiting: behind a copy
// that a firewall swallows it does so for two minutes.
bool ProductionJobs::hangs_here(NodeId node) const {
  const bool hangs = (*silent_)[index(node)] || abandoned_.contains(node);
  return node == tools_.resource->self && hangs;
}

Job ProductionJobs::make(const Observe& a) {
  auto h = hypervisors_.at(a.node);
  const bool own = a.node == tools_.resource->self;
  const bool ended = own && *ended_its_emulator_;
  const bool left = own && *clears_up_;
  return {what("observe", *tools_.resource, a.node),
          [h, t = tools_, node = a.node, silent = silent_, hangs = hangs_here(a.node), ended,
           left]() -> Answer {
            if (!h) return {Observed{node, {}}, "no PEER_URI"};
            // libvirt would answer only when it has removed the definition as well.
            if (left) {
              return {Observed{node, {.activity = Activity::inactive, .off = OffReason::migrated}},
                      "the guest has left the source"};
            }
            // Whom this method ended itself it need not ask a dead daemon for. Nobody undefined it.
            if (ended && (*silent)[index(node)] && ask_witness(t, h) == Witness::gone) {
              return {Observed{node, {.activity = Activity::inactive, .defined = true}},
                      "its emulator was killed, and the daemon is not responding"};
            }
            Looked looked = h->observe(t.resource->key);
            (*silent)[index(node)] = looked.seen.activity == Activity::unknown;
            // Whose changes wait behind a call hears of its emulator's end no sooner than of them.
            if (hangs && is_active(classify(looked.seen)) && ask_witness(t, h) == Witness::gone) {
              looked.seen = {.activity = Activity::inactive, .defined = looked.seen.defined};
              looked.detail = "its emulator has exited, but the daemon has not noticed yet";
            }
            return {Observed{node, looked.seen}, std::move(looked.detail)};
          }};
}

Job ProductionJobs::make(const SendShutdown& a) {
  auto h = hypervisors_.at(a.node);
  if (const Shared direct = hangs_here(a.node) ? without_daemon(h) : nullptr) h = direct;
  return {what("send shutdown to", *tools_.resource, a.node),
          [h, key = tools_.resource->key, node = a.node]() -> Answer {
            if (!h) return {ShutdownSent{node, CallOutcome::refused}, "no PEER_URI"};
            Called end = h->send_shutdown(key);
            return {ShutdownSent{node, end.outcome}, std::move(end.detail)};
          }};
}

Job ProductionJobs::make(const Act& a) {
  const bool own = a.node == tools_.resource->self;
  const std::string name = what(to_text(a.verb), *tools_.resource, a.node);
  const bool is_silent_destroy = a.verb == Verb::destroy && hangs_here(a.node);
  auto h = hypervisors_.at(a.node);
  const auto places = a.verb == Verb::undefine ? std::optional(places_for(a.node)) : std::nullopt;
  Job job{name,
          [h, t = tools_, a, own, is_silent_destroy, places, ended_it = ended_its_emulator_,
           clears_up = clears_up_]() -> Answer {
            if (is_silent_destroy) {
              if (auto ended = destroy_without_daemon(t, h, a.node)) {
                *ended_it = ended->event == Event(Acted{a.verb, a.node, CallOutcome::ok});
                return *std::move(ended);
              }
            }
            if (!h) return {Acted{a.verb, a.node, CallOutcome::refused}, "no PEER_URI"};
            if (places) {
              Called cleared = clear_for_removal(*places, a.node);
              if (cleared.outcome != CallOutcome::ok) {
                return {Acted{a.verb, a.node, cleared.outcome}, std::move(cleared.detail)};
              }
            }
            // R14: written down before it is begun, forgotten when its end was seen.
            const bool starts = own && (a.verb == Verb::create || a.verb == Verb::resume);
            const std::string call(to_text(a.verb));
            if (starts) t.state->begin_call(call, t.resource->node_name(a.node));
            Called end = h->act(a.verb, t.resource->key);
            if (starts && end.outcome != CallOutcome::unknown) t.state->end_call(call);
            if (starts && end.outcome == CallOutcome::ok) {
              // A probe's resume begins no grace period.
              t.method == Method::probe ? t.note_resume() : remember_started(t);
            }
            if (!own && a.verb == Verb::resume && end.outcome != CallOutcome::ok &&
                classify(h->observe(t.resource->key).seen) == Seen::paused)
              t.note_refused_resume(end.detail);
            if (!own && a.verb == Verb::resume) await_clearing_up(*clears_up, t.bounds.question_ms);
            return {Acted{a.verb, a.node, end.outcome}, std::move(end.detail)};
          }};
  return h && own && a.verb == Verb::create ? boot_when_ready(a, std::move(job)) : job;
}

Job ProductionJobs::make(const AbortJob& a) {
  auto h = hypervisors_.at(a.node);
  return {what("abort job on", *tools_.resource, a.node),
          [h, key = tools_.resource->key]() -> Answer {
            if (!h) return {JobAborted{CallOutcome::refused}, "no PEER_URI"};
            Called end = h->abort_job(key);
            return {JobAborted{end.outcome}, std::move(end.detail)};
          }};
}

Job ProductionJobs::make(const AwaitIdle& a) {
  auto h = hypervisors_.at(a.node);
  const bool own = a.node == tools_.resource->self;
  const bool silent = hangs_here(a.node);
  const bool left = own && *clears_up_;
  return {what("await idle on", *tools_.resource, a.node),
          [h, t = tools_, node = a.node, own, silent, left]() -> Answer {
            Answer idle{JobIdle{node, CallOutcome::ok}, "emulator gone"};
            if (left) return idle;
            // Who was silent in this method would be waited for in vain.
            if (silent && is_idle_without_hypervisor(t, h)) return idle;
            if (!h) return {JobIdle{node, CallOutcome::unknown}, "no PEER_URI"};
            Answer answer =
                wait_until_idle(*h, t.resource->key, *t.state, node, t.bounds.idle_wait_ms, own);
            const bool unknown = std::get<JobIdle>(*answer.event).outcome == CallOutcome::unknown;
            if (unknown && own && is_idle_without_hypervisor(t, h)) return idle;
            return answer;
          }};
}

Job ProductionJobs::make(const AskWitness& a) {
  const bool own = a.node == tools_.resource->self;
  return {
      what("ask witness of", *tools_.resource, a.node),
      [h = own ? hypervisors_.at(a.node) : nullptr, t = tools_, node = a.node, own]() -> Answer {
        if (!own)
          return {Witnessed{node, Witness::unknown}, "cannot check the emulator of another node"};
        // First, or a boot that ends between the two questions would escape both.
        const bool is_call_open = has_open_call(t);
        return {Witnessed{node, witness_for(t.method, ask_witness(t, h), is_call_open)}};
      }};
}

}  // namespace xvm::agent
