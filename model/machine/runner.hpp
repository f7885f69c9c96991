// Between the machine and whoever carries out what it asks for: which timers run, which nodes are
// watched, whose answers still count, how long a call may take and what its silence means. A run is
// a plain value, and whoever owns one is its host: production (agent/guest/driver) with threads and
// a clock, the simulated cluster (sim/world) with virtual time, the search (sim/explore) with every
// order of what may happen. So what was searched is what runs.
//
//   Run run{begin_method(setting)};
//   feed(run, Begin{}, host);                        // asks the host for calls
//   answer(run, Observed{node, seen}, Asker::machine, host);
//   run_out(run, Timer::graceful, host);             // when the host's clock says so
//   look(run, node, host);                           // at a watched node
#pragma once

#include "model/machine/step.hpp"
#include "model/methods/time_plan.hpp"

#include <concepts>
#include <cstdint>
#include <optional>

namespace xvm {

struct Run {
  Machine machine{};
  TimerSet armed{};
  NodeSet watched{};
  friend bool operator==(const Run&, const Run&) = default;
};

// A watch looks at its node as often as its host sees fit; nobody waits for the answer when the
// watch is over.
enum class Asker : std::uint8_t { machine, watch };

// What a host does. R is a Run, or has its members among its own.
template <class H, class R>
concept HostOf = requires(H& host, R& run, const Event& event, const Action& action, Timer timer,
                          NodeId node, const Finish& finish, Asker asker) {
  // Steps the machine and records it; the actions are there until the next step.
  { host.step(run, event) } -> std::convertible_to<const Outbox&>;
  host.ask(action, asker);                          // begins a call
  host.arm(timer);                                  // its time begins now
  { host.is_looking(node) } -> std::same_as<bool>;  // a watch's look is under way
  host.forget_look(node);                           // ... and nobody waits for it any more
  host.watch(node);                                 // events of the hypervisor may hasten looks
  host.unwatch(node);
  host.finish(finish);
};

template <class R, HostOf<R> H>
void carry_out(R& run, const Action& action, H& host) {
  if (const auto* a = std::get_if<ArmTimer>(&action)) {
    run.armed.insert(a->timer);
    host.arm(a->timer);
  } else if (std::holds_alternative<DisarmTimers>(action)) {
    run.armed.clear();
  } else if (const auto* begun = std::get_if<Watch>(&action)) {
    run.watched = run.watched.with(begun->node);
    host.forget_look(begun->node);  // what was seen before this watch is old
    host.watch(begun->node);
  } else if (const auto* ended = std::get_if<Unwatch>(&action)) {
    run.watched = run.watched.without(ended->node);
    host.forget_look(ended->node);
    host.unwatch(ended->node);
  } else if (const auto* finish = std::get_if<Finish>(&action)) {
    host.finish(*finish);
  } else if (!std::holds_alternative<Report>(action)) {  // whoever records the step has that
    host.ask(action, Asker::machine);
  }
}

template <class R, HostOf<R> H>
void feed(R& run, const Event& event, H& host) {
  for (const Action& action : host.step(run, event)) carry_out(run, action, host);
}

// The answer to a call, or its silence.
template <class R, HostOf<R> H>
void answer(R& run, const Event& event, Asker asker, H& host) {
  if (run.machine.finished()) return;
  const auto* seen = std::get_if<Observed>(&event);
  const bool is_unheard = asker == Asker::watch && seen && !run.watched.contains(seen->node);
  if (!is_unheard) feed(run, event, host);
}

template <class R, HostOf<R> H>
void run_out(R& run, Timer timer, H& host) {
  run.armed.erase(timer);
  feed(run, Expired{timer}, host);
}

template <class R, HostOf<R> H>
void look(R& run, NodeId node, H& host) {
  if (run.watched.contains(node) && !host.is_looking(node)) host.ask(Observe{node}, Asker::watch);
}

// What the machine hears of a request that nobody answers: unknown, and never a no. None for notes,
// of which it hears nothing.
std::optional<Event> silence_of(const Action& request);

// What the time for an answer depends on beside the request.
struct Callee {
  bool is_member = true;            // of the cluster: a node that is looked at
  bool was_silent = false;          // ... when it was asked before
  std::int64_t until_abort_ms = 0;  // of a migration: the machine aborts the copy then
};
// How long a host waits.
std::int64_t bound_ms(const Action& request, const CallBounds& bounds, const Callee& callee = {});

}  // namespace xvm
