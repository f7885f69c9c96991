// What the search follows from a world: everything that can happen next, less what only repeats
// another order of things that do not touch each other. Faults can strike in every state.
//
//   Moves<World21> moves;
//   moves.list(world, Order::reduced);
//   for (const Move& move : moves) ...
#pragma once

#include "sim/explore/exploration.hpp"
#include "sim/world/choices.hpp"
#include "sim/world/faults.hpp"

#include <functional>
#include <vector>

namespace xvm::sim::explore {

// Time without a clock. What takes milliseconds happens before what takes seconds or minutes; of
// things that take long any can be first. What a fault leaves behind, its repair and the calls of a
// method that was killed come at any moment. Slowness beyond that is a fault.
//
//   haste_of(world, choice) == Haste::at_once
//
// These are assumptions (docs/developers/verification.md): what they leave out the seeded runs
// visit.
enum class Haste : std::uint8_t {
  first,     // before whatever else happens at once
  at_once,   // before any time passes
  any_time,  // now, later, or between any two others
  in_time,   // when nothing is left that happens at once
  at_rest,   // longer than anything else that can be under way: when only probes are due
  never      // production sees to it that something else comes first
};

// Somebody will answer this call, or refuses it: its caller's patience is longer.
template <class W>
bool is_served(W& w, const Choice& c) {
  DomainChoices<W::node_capacity> unused;
  const At<W> at{w, c.domain, c.node, c.probe};
  const Call& call = at.run().calls[c.slot];
  if (can_land(at, call) || Lister<W>{w, unused, c.domain}.can_deliver(at, call)) return true;
  if (call.stage != Stage::working) return false;
  // The copy is aborted first (R11), and then its call has some time to come back.
  if (at.run().armed.contains(Timer::migration_limit)) return true;
  return fakes::advance(crossing(w, at.d()), fakes::Turn::proceed).has_value();
}

// Methods end before their timeouts, whatever hangs (model/methods/time_plan.hpp), unless their
// node stands still or nobody hears of their end.
template <RgmWorld W>
Haste haste_of_timer(const W& w, const Choice& c) {
  switch (static_cast<rgm::TimerName>(c.detail)) {
    case rgm::TimerName::next_step: return Haste::at_once;  // 0 s
    case rgm::TimerName::method:
    case rgm::TimerName::probe: return in_touch(w, c.node) ? Haste::never : Haste::in_time;
    case rgm::TimerName::start_wait:
    case rgm::TimerName::probe_due: return Haste::in_time;
    default: return Haste::at_rest;  // Retry_interval, Pingpong_interval
  }
}
template <PacemakerWorld W>
Haste haste_of_timer(const W& w, const Choice& c) {
  const auto name = static_cast<pacemaker::TimerName>(c.detail);
  if (name == pacemaker::TimerName::failure_expiry) return Haste::at_rest;
  const bool times_method = name == pacemaker::TimerName::operation;
  return times_method && in_touch(w, c.node) ? Haste::never : Haste::in_time;
}

// A daemon that has read the call takes the job at once; only the copy of the memory takes long,
// and whoever gives up waits long.
inline Haste haste_of_turn(const Choice& c) {
  if (static_cast<fakes::Turn>(c.detail) != fakes::Turn::proceed) return Haste::in_time;
  const auto phase = static_cast<fakes::Phase>(c.slot);
  if (phase == fakes::Phase::begin) return Haste::first;
  return phase == fakes::Phase::perform ? Haste::in_time : Haste::at_once;
}

// The service's pauses are over whenever the search likes, and so is a monitor's wait. Its
// requests start a tool of Pacemaker each, which takes longer than a method's call.
inline Haste haste_of_controller(const Choice& c) {
  const bool aborts = static_cast<jobs::Call>(c.detail) == jobs::Call::abort_migration;
  switch (c.kind) {
    case Kind::call_timeout: return aborts ? Haste::in_time : Haste::never;
    case Kind::copies_end:
    case Kind::lease_expires:
    case Kind::monitor_wakes: return Haste::never;
    case Kind::leave_ends: return c.detail != 0 ? Haste::at_rest : Haste::in_time;
    default: return Haste::in_time;
  }
}

inline bool runs_tool(const Choice& c) {
  return c.kind == Kind::service_commit ||
         (c.kind == Kind::call_step &&
          static_cast<jobs::Call>(c.detail) != jobs::Call::abort_migration);
}

template <class W>
Haste haste_of(W& w, const Choice& c) {
  if (is_repair(c)) return Haste::any_time;
  if (is_of_controller(c.kind)) return haste_of_controller(c);
  switch (c.kind) {
    case Kind::begin:
    case Kind::land:
    case Kind::deliver:
    case Kind::admin_answers:
    case Kind::tell_end: return Haste::at_once;
    case Kind::lock_refused: return c.detail != 0 ? Haste::at_once : Haste::in_time;  // killed
    case Kind::turn: return haste_of_turn(c);
    case Kind::late:
    case Kind::vanish:
    case Kind::change_saved:
    case Kind::fence:
    case Kind::join: return Haste::any_time;
    case Kind::give_up: return is_served(w, c) ? Haste::never : Haste::in_time;
    case Kind::time_over: return Haste::never;
    case Kind::rgm_timer: return haste_of_timer(w, c);
    case Kind::evacuated: return Haste::at_rest;
    default: return Haste::in_time;
  }
}

// Nothing but the next probe is awaited, or the service's next look: it may change nothing.
template <class W>
bool is_probe_due(const Choice& c) {
  if (c.kind == Kind::service_look) return true;
  if (c.kind != Kind::rgm_timer) return false;
  if constexpr (W::engine == Engine::gds) {
    return static_cast<rgm::TimerName>(c.detail) == rgm::TimerName::probe_due;
  } else {
    return static_cast<pacemaker::TimerName>(c.detail) == pacemaker::TimerName::monitor_due;
  }
}

enum class Order : std::uint8_t {
  reduced,  // of steps that are alone in what they touch, one order
  every     // every order: what the reduced search is compared with
};

struct Move {
  Choice choice{};
  bool is_fault = false;
  Fault fault = Fault::host_crash;  // if it is one
};

template <class W>
class Moves {
 public:
  explicit Moves(Repairs repairs = Repairs::any_time, Copies copies = Copies::may_time_out,
                 Tools tools = Tools::may_be_slow)
      : repairs_(repairs), copies_(copies), tools_(tools) {}

  void list(W& w, Order order) {
    moves_.clear();
    first_.clear();
    at_once_.clear();
    in_time_.clear();
    at_rest_.clear();
    for (unsigned d = 0; d < w.domain_count; ++d) {
      list_domain(w, static_cast<std::uint8_t>(d), domain_list_);
      for (const Choice& c : domain_list_) sort_in(w, c);
    }
    list_cluster(w, cluster_list_);
    for (const Choice& c : cluster_list_) sort_in(w, c);
    is_at_rest_ = moves_.empty() && first_.empty() && at_once_.empty() &&
                  std::all_of(in_time_.begin(), in_time_.end(), is_probe_due<W>);
    if (!first_.empty()) {
      add(first_);
    } else if (!at_once_.empty()) {
      add_at_once(order);
    } else {
      if (tools_ == Tools::quick) let_tools_end();
      add(in_time_);
      if (is_at_rest_) add(at_rest_);
    }
    add_faults(w);
  }
  // Only the next probes and the ends of long intervals are awaited.
  bool is_at_rest() const { return is_at_rest_; }

  std::size_t size() const { return moves_.size(); }
  const Move& operator[](std::size_t i) const { return moves_[i]; }
  const Move* begin() const { return moves_.data(); }
  const Move* end() const { return moves_.data() + moves_.size(); }

 private:
  using Choices = std::vector<Choice>;

  static bool cuts_a_copy_short(W& w, const Choice& c) {
    const bool is_limit =
        c.kind == Kind::expire && static_cast<Timer>(c.detail) == Timer::migration_limit;
    // Pacemaker's migrate_to waits for the copy of a job as long as it would for its own.
    bool ends_job = false;
    if constexpr (PacemakerWorld<W>)
      ends_job = c.kind == Kind::lock_refused && works_on_job(w, c.domain, c.node);
    if (!is_limit && !ends_job) return false;
    return fakes::advance(crossing(w, w.domains[c.domain]), fakes::Turn::proceed).has_value();
  }
  void sort_in(W& w, const Choice& c) {
    if (copies_ == Copies::quick && cuts_a_copy_short(w, c)) return;
    switch (haste_of(w, c)) {
      case Haste::first: return first_.push_back(c);
      case Haste::at_once: return at_once_.push_back(c);
      case Haste::any_time:
        if (repairs_ == Repairs::between && c.kind != Kind::late) return in_time_.push_back(c);
        return moves_.push_back({c});
      case Haste::in_time: return in_time_.push_back(c);
      case Haste::at_rest: return at_rest_.push_back(c);
      case Haste::never: return;
    }
  }
  void let_tools_end() {
    if (std::ranges::any_of(in_time_, runs_tool)) std::erase_if(in_time_, std::not_fn(runs_tool));
    // A node that joins first is reset while it runs, and lost again: one crash would be any
    // number.
    if (std::ranges::count(in_time_, Kind::fence, &Choice::kind) > 0)
      std::erase_if(in_time_, [](const Choice& c) { return c.kind == Kind::join; });
  }
  void add(const Choices& choices) {
    for (const Choice& c : choices) moves_.push_back({c});
  }

  static bool is_of_one_run(const Choice& a, const Choice& b) {
    return a.domain == b.domain && a.node == b.node && a.probe == b.probe;
  }
  // Steps inside a domain: nothing that the cluster manager hears of.
  static bool is_inside(const Choice& c) {
    const auto asked = static_cast<Asked>(c.more);
    return c.kind == Kind::deliver || c.kind == Kind::turn ||
           (c.kind == Kind::land && asked != Asked::silence && asked != Asked::refusal);
  }
  // 1. An answer that has been given is told to its method: only the method notices when.
  // 2. Steps inside one domain touch no other domain: the first domain goes first.
  // 3. A method that is alone asks its questions in their order: nobody else changes the answers.
  void add_at_once(Order order) {
    if (order == Order::every) return add(at_once_);
    for (const Choice& c : at_once_) {
      if (c.kind == Kind::deliver) return moves_.push_back({c});
    }
    const auto first = std::find_if(at_once_.begin(), at_once_.end(), is_inside);
    if (first == at_once_.end()) return add(at_once_);
    const std::uint8_t domain = first->domain;
    bool alone = true;
    bool inside = true;
    for (const Choice& c : at_once_) {
      if (c.domain != domain) continue;
      alone = alone && c.kind == Kind::land && is_of_one_run(c, *first);
      inside = inside && is_inside(c);
    }
    if (!inside) return add(at_once_);
    if (alone) return moves_.push_back({*first});
    for (const Choice& c : at_once_) {
      if (c.domain == domain) moves_.push_back({c});
    }
  }
  void add_faults(const W& w) {
    for (std::size_t f = 0; f < fault_count; ++f) {
      if (w.faults_left[f] == 0) continue;
      list_faults(w, static_cast<Fault>(f), fault_list_);
      for (const Choice& c : fault_list_) moves_.push_back({c, true, static_cast<Fault>(f)});
    }
  }

  Repairs repairs_;
  Copies copies_;
  Tools tools_;
  DomainChoices<W::node_capacity> domain_list_;
  ClusterChoices<W::node_capacity> cluster_list_;
  FaultChoices<W::node_capacity, W::domain_capacity> fault_list_;
  Choices first_;
  Choices at_once_;
  Choices in_time_;
  Choices at_rest_;
  std::vector<Move> moves_;
  bool is_at_rest_ = false;
};

}  // namespace xvm::sim::explore
