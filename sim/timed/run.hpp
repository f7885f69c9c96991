// One seeded run on a virtual clock: a storm of faults, then calm in which everything is repaired
// and every domain must come back (L1). The same options give the same run, event by event. Large,
// so keep it on the heap. A run allocates nothing after it was made.
//
//   auto run = std::make_unique<Course<World33>>(draw_options(7));
//   const RunResult r = run->go();
//   r.ok();  r.hash;                             // of every event and its moment
#pragma once

#include "sim/timed/guest_pulses.hpp"
#include "sim/timed/hidden_outages.hpp"
#include "sim/timed/options.hpp"
#include "sim/timed/recovery_waits.hpp"
#include "sim/timed/service_heartbeats.hpp"
#include "sim/timed/storage_outages.hpp"
#include "sim/timed/watched_copy.hpp"
#include "sim/world/apply.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/cluster.hpp"
#include "sim/world/faults.hpp"
#include "sim/world/formation.hpp"
#include "sim/world/judge.hpp"
#include "sim/world/protection.hpp"

#include <bitset>
#include <cstdint>
#include <limits>

namespace xvm::sim {

// --- agenda --------------------------------------------------------------------------------------

// The event queue: for each domain and for the cluster, what can happen and when it will. Its room
// is fixed by the capacities of the world. What stays possible keeps its moment; what is new draws
// one.
//
//   list.refresh(choices, [&](const Choice& c) { return due_us; });
//   list.due_us();  list.first();          // the earliest; of two such, the one listed first

struct Appointment {
  Choice choice{};
  std::int64_t due_us = 0;
};

template <std::size_t Capacity>
class AgendaList {
 public:
  static constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

  std::int64_t due_us() const { return size_ == 0 ? never : list_[first_].due_us; }
  const Choice& first() const { return list_[first_].choice; }

  // The choice is done: should it be possible again, that is another time. It holds its place until
  // the next refresh.
  void drop_first() { list_[first_].choice.even = 1; }

  // It happens by then, if it is listed. That counts from the next refresh on.
  void bring_forward(const Choice& choice, std::int64_t due_us) {
    for (std::size_t i = 0; i < size_; ++i) {
      if (list_[i].choice == choice) list_[i].due_us = std::min(list_[i].due_us, due_us);
    }
  }

  template <class List, class Draw>
  void refresh(const List& now, Draw&& draw) {
    replace(0, size_, now, draw);
  }

  // Only the run of the first has new choices. They are listed side by side.
  template <class List, class Draw>
  void refresh_run(const List& now, Draw&& draw) {
    std::size_t begin = first_;
    std::size_t end = first_ + 1;
    while (begin > 0 && is_of_same_run(list_[begin - 1].choice, first())) --begin;
    while (end < size_ && is_of_same_run(list_[end].choice, first())) ++end;
    replace(begin, end, now, draw);
  }

 private:
  template <class List, class Draw>
  void replace(std::size_t begin, std::size_t end, const List& now, Draw& draw) {
    std::size_t at = begin;  // both have the same order, so that the search hardly ever goes far
    for (std::size_t i = 0; i < now.size(); ++i) {
      const Appointment* known = find(now[i], at, end);
      if (known == nullptr) known = find(now[i], begin, at);
      if (known != nullptr) at = static_cast<std::size_t>(known - list_.data()) + 1;
      moments_us_[i] = known != nullptr ? known->due_us : draw(now[i]);
    }
    const std::size_t behind = size_ - end;
    size_ = begin + now.size() + behind;
    if (size_ > Capacity) std::abort();  // as a list of choices does
    if (behind != 0 && begin + now.size() != end) {
      std::memmove(&list_[begin + now.size()], &list_[end], behind * sizeof(Appointment));
    }
    for (std::size_t i = 0; i < now.size(); ++i) list_[begin + i] = {now[i], moments_us_[i]};
    choose_first();
  }
  const Appointment* find(const Choice& c, std::size_t begin, std::size_t end) const {
    const std::uint64_t bits = c.bits();
    for (std::size_t i = begin; i < end; ++i) {
      if (list_[i].choice.bits() == bits) return &list_[i];
    }
    return nullptr;
  }
  void choose_first() {
    std::size_t first = 0;
    std::int64_t earliest_us = never;
    for (std::size_t i = 0; i < size_; ++i) {
      first = list_[i].due_us < earliest_us ? i : first;
      earliest_us = std::min(earliest_us, list_[i].due_us);
    }
    first_ = first;
  }

  std::array<Appointment, Capacity> list_{};
  std::array<std::int64_t, Capacity> moments_us_{};
  std::size_t size_ = 0;
  std::size_t first_ = 0;
};

// --- run -----------------------------------------------------------------------------------------

// The smallest of the compiled capacities that a cluster fits into. Each is compiled on its own
// (capacity.cpp.in), so that a build goes on in parallel.
//
//   return with_capacity({.nodes = 5, .domains = 8}, [&]<class W>(CapacityOf<W>) {
//     return std::make_unique<Course<W>>(options)->go();
//   });

inline constexpr ClusterSize largest_size{max_nodes, rgm::max_groups};

template <class W>
struct CapacityOf {
  using World = W;
  static constexpr bool fits(ClusterSize size) {
    return size.nodes <= W::node_capacity && size.domains <= W::domain_capacity;
  }
};

// The size must fit World1664.
template <class F>
auto with_capacity(ClusterSize size, F&& use) {
  if (CapacityOf<World33>::fits(size)) return use(CapacityOf<World33>{});
  return use(CapacityOf<World1664>{});
}

// Under that cluster manager.
template <class F>
auto with_world(Engine engine, ClusterSize size, F&& use) {
  if (engine == Engine::gds) return with_capacity(size, use);
  if (CapacityOf<PacemakerWorld33>::fits(size)) return use(CapacityOf<PacemakerWorld33>{});
  return use(CapacityOf<PacemakerWorld1664>{});
}

// Why a domain does not execute on exactly one node after the calm.
enum class Unfit : std::uint8_t { none, stands_still, nowhere, twice, unwatched };

struct RunResult {
  Verdict verdict{};
  Unfit unfit = Unfit::none;
  std::uint8_t unfit_domain = 0;
  NoRecovery unfit_reason = NoRecovery::none;  // that does not count any more
  Lapse lapse = Lapse::none;
  std::uint64_t events = 0;
  std::uint64_t hash = 0;
  std::uint64_t overtaken_acts = 0;
  std::uint64_t excused_overlaps = 0;  // made by hand or by a false fencing
  std::int64_t simulated_us = 0;
  std::array<std::uint32_t, fault_kinds> struck{};
  std::array<std::uint32_t, enum_count<Method>> ended{};         // methods, by kind
  std::array<std::uint32_t, enum_count<Method>> failed{};        // of these
  std::array<std::uint32_t, enum_count<BootFinding>> boots{};    // by the agent (S10)
  std::array<std::uint32_t, enum_count<RebootCause>> reboots{};  // of healthy guests (S11)
  RecoveryWaits recovery_waits{};
  OutageExcuses hidden_outages{};
  HangExcuses hidden_hangs{};
  std::array<std::uint32_t, enum_count<ShutdownExcuse>> unasked{};  // S16
  std::array<std::uint32_t, enum_count<LapseExcuse>> lapses{};      // when left alone (L2)
  std::array<std::uint32_t, enum_count<HoldExcuse>> hold_harms{};   // S13 and L3
  std::uint32_t killed_refusals = 0;                                // between their writes
  std::uint32_t migrations = 0;
  std::uint32_t migrated = 0;  // a migration that came to its commit
  // Domains that executed nowhere for a reason: left alone, and after administrators had helped.
  std::array<std::uint32_t, enum_count<NoRecovery>> left_alone{};
  std::array<std::uint32_t, enum_count<NoRecovery>> unrecovered{};
  bool ok() const { return !verdict && unfit == Unfit::none; }
};

struct Happened {
  std::int64_t at_us = 0;
  Choice choice{};
};

// Who looks on while a run goes, to record it. Must not change the world.
template <class W>
class RunWatch : public StepWatch {
 public:
  virtual void before(std::int64_t at_us, const Choice& choice, const W& world) = 0;
  // The deeds are those of this choice; the verdict is the judge's about it.
  virtual void after(std::int64_t at_us, const Choice& choice, const W& world, const Deeds& deeds,
                     const Verdict& verdict) = 0;
};

template <class W>
class Course {
 public:
  static constexpr std::size_t ring_size = 256;

  explicit Course(const RunOptions& options)
      : options_(options),
        latency_(options, ~options.seed),
        repairs_(options, options.seed ^ 0x2545f491u),
        storm_(options.seed ^ 0x5bd1e995u),
        world_(form<W>(options.formation, scratch_)),
        judge_(world_) {
    world_.has_clock = true;
    for (std::size_t f = 0; f < fault_kinds; ++f) draw_fault(f);
    refresh_all();
  }

  RunResult go();
  // One event; false when the storm or the calm is over. For tests that look in between.
  bool advance(std::int64_t end_us);

  W& world() { return world_; }
  const W& world() const { return world_; }
  const RunResult& result() const { return result_; }
  std::int64_t now_us() const { return now_us_; }
  // Nothing happens until then.
  void pass_to(std::int64_t at_us) { now_us_ = std::max(now_us_, at_us); }
  // The last events, oldest first: at(0) .. at(count() - 1).
  std::size_t count() const { return std::min<std::size_t>(result_.events, ring_size); }
  const Happened& at(std::size_t i) const {
    return ring_[(result_.events - count() + i) % ring_size];
  }
  // nullptr: nobody looks on any more. The watch outlives the run or its own end.
  void watch(RunWatch<W>* watch) {
    watch_ = watch;
    scratch_.watch = watch;
  }
  // Something out of the ordinary happens now: a scenario's deed, or a test's.
  void happen(const Choice& choice);
  // Nothing is under way but probes, and nothing is broken.
  bool is_at_rest() const;
  void look_again() {
    judge_.look(world_);
    refresh_all();
  }

 private:
  using Domains = std::array<AgendaList<domain_choices<W::node_capacity>>, W::domain_capacity>;

  std::int64_t due_us(const Choice& c);
  std::int64_t call_due_us(const Choice& c, MethodClock& clock);
  std::int64_t expire_due_us(const Choice& c);
  std::int64_t lock_due_us(const Choice& c);
  MethodClock& clock_of(const Choice& c) { return clocks_[c.domain][index(c.node)][c.probe]; }
  MethodTimes& times_of(const Choice& c) { return times_[c.domain][index(c.node)][c.probe]; }
  Timing timing_of(const Choice& c);
  Timing measure(Choice& c);
  Timing measure_call(const Choice& c);
  void note_resume(const Choice& c);
  void follow_time(std::uint8_t domain);
  std::int64_t pulse_due_us(const Choice& c);
  std::int64_t turn_due_us(const Choice& c);
  void begin_clock(const Choice& c);
  void carry_out(Choice choice);
  void refresh(std::uint8_t domain);
  void refresh_run(const Choice& step);
  void note_agenda(std::uint8_t domain);
  void refresh_cluster();
  void refresh_all();
  void refresh_touched();
  void draw_fault(std::size_t f);
  void fall_due(std::size_t f);
  bool strikes_now();
  bool is_busy(std::uint8_t domain) const;
  void strike(std::size_t f);
  void aim_at_arrival(std::uint8_t domain);
  void strike_arrival();
  void note_end();
  void end_storm();
  void repair();
  bool pass(std::int64_t seconds);
  void settle(std::int64_t least_s, std::int64_t most_s);
  bool waits_for_another_start();
  void judge_recovery(unsigned domain, bool last);
  void judge_rest(bool last);
  struct OpenLapse {
    Lapse lapse = Lapse::none;
    std::int64_t since_us = 0;
    std::int64_t overdue_us = 0;  // 0: it is not
    LapseExcuse excuse = LapseExcuse::none;
  };
  void note_lapse(std::uint8_t domain, OpenLapse& open);
  void judge_calm();

  RunOptions options_;
  Latency latency_;
  Latency repairs_;  // as storm_: a scenario's deeds may stand for them
  Dice storm_;  // of the faults alone: without one of them the rest of the run keeps its latencies
  RunWatch<W>* watch_ = nullptr;
  Scratch scratch_{};
  W world_;
  Judge<W> judge_;
  RestJudge<W> rest_;
  RecoveryClock<W> waits_{};
  HiddenOutages<W> outages_{};
  StorageOutages<W> storage_{};
  ServiceHeartbeats<W> heartbeats_{};
  std::array<WatchedCopy, W::domain_capacity> copies_{};
  RunResult result_{};
  GuestPulses<W> pulses_{result_.hidden_hangs};
  std::int64_t now_us_ = 0;
  std::int64_t repaired_us_ = 0;  // the last time
  std::array<LostMigrationClaim, W::domain_capacity> lost_claims_{};
  std::array<std::int64_t, fault_kinds> fault_due_us_{};
  std::size_t next_fault_ = 0;          // the first of the earliest
  std::bitset<fault_kinds> pending_{};  // faults that wait for something to disturb
  std::uint64_t busy_ = 0;   // domains of which a method runs or a migration is under way
  std::uint64_t ahead_ = 0;  // domains that execute where Pacemaker does not know them yet
  struct Aim {
    Fault fault = Fault::disk_change;
    std::uint8_t domain = 0;
    NodeId node = NodeId::none;
    std::int64_t due_us = AgendaList<1>::never;
  } aim_{};
  Domains domains_{};
  std::array<std::int64_t, W::domain_capacity> domain_due_us_{};  // of each list's first
  AgendaList<cluster_choices<W::node_capacity>> cluster_{};
  DomainChoices<W::node_capacity> domain_list_{};
  ClusterChoices<W::node_capacity> cluster_list_{};
  FaultChoices<W::node_capacity, W::domain_capacity> fault_list_{};
  template <class T>
  using OfEachNode = std::array<std::array<T, W::node_capacity>, W::domain_capacity>;
  OfEachNode<std::array<MethodClock, 2>> clocks_{};
  OfEachNode<std::array<MethodTimes, 2>> times_{};
  OfEachNode<std::int64_t> queued_us_{};  // a method has waited for the lock since; 0: none
  std::array<Happened, ring_size> ring_{};
};

extern template class Course<World33>;
extern template class Course<World1664>;
extern template class Course<PacemakerWorld33>;
extern template class Course<PacemakerWorld1664>;

}  // namespace xvm::sim

namespace xvm {
template <>
struct EnumText<sim::Unfit> {
  static constexpr std::array text{"none"sv, "no rest within the calm"sv, "L1: executes nowhere"sv,
                                   "L1: executes twice"sv, "L2: left unwatched"sv};
};
}  // namespace xvm
