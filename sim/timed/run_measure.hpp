// The part of Course for what the agent decides by measuring time: whether a guest hangs, a copy
// stalls, storage is lost or a service is absent, and when a settling gives up. A world has no
// clock for that. Included by sim/timed/run_body.hpp alone.
#pragma once

#include "sim/timed/run.hpp"

namespace xvm::sim {

template <class W>
void Course<W>::follow_time(std::uint8_t domain) {
  const Policy& policy = world_.domains[domain].policy;
  if (policy.heartbeat_s != 0) pulses_.follow(world_, domain, now_us_);
  copies_[domain].follow(flow_of(world_, domain), now_us_);
  if (has_timed_service(world_)) storage_.follow(world_, domain);
  if (domain == 0) heartbeats_.follow(world_);
}

// Before the choice is applied. The verdict goes into its detail, or into the world.
template <class W>
Timing Course<W>::measure(Choice& c) {
  if (c.domain == Choice::no_domain) return Timing::kept;
  const At<W> at{world_, c.domain, c.node, c.probe};
  switch (c.kind) {
    case Kind::begin:
      if (at.d().policy.heartbeat_s != 0) pulses_.recall(at, now_us_);
      break;
    case Kind::land: return measure_call(c);
    case Kind::deliver:
    case Kind::give_up: note_resume(c); break;
    case Kind::pulse_look:
      if (pulses_.is_hung(at, now_us_)) times_of(c).guest_hangs(now_us_);
      return pulses_.ask(at, now_us_);
    case Kind::progress_look: {
      const NodeId source = at.run().calls[c.slot].node;
      const CopyLook look =
          copies_[c.domain].look(reaches_libvirt(world_, c.domain, c.node, source), now_us_);
      c.detail = told(look.verdict);
      return look.timing;
    }
    case Kind::room_look:
      if (!at.run().waited) queued_us_[c.domain][index(c.node)] = now_us_;
      break;
    case Kind::heartbeat_missed:
      c.detail = heartbeats_.is_missed(world_, c.node, now_us_ / second) ? 0 : 1;
      break;
    case Kind::storage_look: return storage_.look(at, now_us_);
    default: break;
  }
  return Timing::kept;
}

template <class W>
Timing Course<W>::measure_call(const Choice& c) {
  const At<W> at{world_, c.domain, c.node, c.probe};
  const Policy& policy = at.d().policy;
  const Call& call = at.run().calls[c.slot];
  if (call.asked == Asked::migrate && !has_journey(at.d())) {
    const std::int64_t left_ms = std::max<std::int64_t>(clock_of(c).until_abort_ms(now_us_), 1);
    copies_[c.domain] =
        WatchedCopy({.stall = {.slows_down = true},
                     .limit_ms = migration_time({.until_abort_ms = left_ms}).limit_ms,
                     .timeout_ms = left_ms,
                     .has_post_copy = policy.post_copy && copying_of(call) == Copying::live},
                    now_us_);
  }
  if (call.asked != Asked::examine || policy.heartbeat_s == 0) return Timing::kept;
  at.place().notes.is_lifeless = false;
  const Examine asked = std::get<Examine>(action_of(call));
  return asked.asks_guest && !asked.waits_for_disk ? pulses_.ask(at, now_us_) : Timing::kept;
}

// As Driver::hear().
template <class W>
void Course<W>::note_resume(const Choice& c) {
  if (static_cast<Asked>(c.more) != Asked::act || static_cast<Verb>(c.detail) != Verb::resume)
    return;
  const auto& d = world_.domains[c.domain];
  const Call& call = d.places[index(c.node)].runs[c.probe].calls[c.slot];
  if (c.kind == Kind::deliver && call.outcome == told(CallOutcome::ok)) return;
  if (const auto end_us = clock_of(c).after_failed_resume_us(now_us_)) {
    domains_[c.domain].bring_forward(
        {Kind::expire, c.domain, c.node, c.probe, 0, told(Timer::settle_limit)}, *end_us);
  }
}

}  // namespace xvm::sim
