// Makes worlds equal that nothing can tell apart from here on, so that the search visits one of
// them: counters keep their order and whether one follows directly on the other, and what nobody
// will read again is as if it had never been. Bytes between members are zero.
//
//   put_in_normal_form(world);
//
// Soundness rests on who reads what (docs/developers/simulator.md, "Reductions"); a test
// compares with a search that goes without.
#pragma once

#include "sim/explore/search.hpp"
#include "sim/world/cluster.hpp"
#include "sim/world/controller.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <span>
#include <tuple>
#include <vector>

namespace xvm::sim::explore {

// The Resource Group Manager counts restarts and probe results within Retry_interval, each in a
// slot with a timer of its own. Only how many there are counts, or their sum: so the first slots
// are taken. Restarts beyond Retry_count only take longer to be forgotten, while nothing else
// happens, and so do complete failures beyond the first. Else 2^16 windows would be told apart that
// are three.
//
//   close_up_slots(world);
template <class D, class SlotOf>
void move_timers(D& d, rgm::TimerName name, SlotOf&& slot_of) {
  for (unsigned i = 0; i < d.timer_count; ++i) {
    rgm::Timer& timer = d.timers[i].timer;
    if (timer.name == name) timer.slot = static_cast<std::uint8_t>(slot_of(timer.slot));
  }
}

template <class D>
void close_up(D& d, rgm::TimerName name, std::uint16_t& taken) {
  const std::uint32_t old = taken;
  const auto before = [old](unsigned slot) { return std::popcount(old & ((1u << slot) - 1)); };
  move_timers(d, name, before);
  taken = static_cast<std::uint16_t>((1u << std::popcount(old)) - 1);
}

template <class D, class IsSpare>
void drop_timers(D& d, rgm::TimerName name, IsSpare&& is_spare) {
  const auto end = d.timers.begin() + d.timer_count;
  const auto kept = std::remove_if(d.timers.begin(), end, [&](const auto& armed) {
    return armed.timer.name == name && is_spare(armed.timer.slot);
  });
  std::fill(kept, end, std::decay_t<decltype(*kept)>{});
  d.timer_count = static_cast<std::uint8_t>(kept - d.timers.begin());
}

template <class D>
void forget_restarts(D& d, rgm::Group& group) {
  const unsigned most = group.config.retry_count;
  if (std::popcount(group.restarts) <= static_cast<int>(most)) return;
  group.restarts = static_cast<std::uint16_t>((1u << most) - 1);
  drop_timers(d, rgm::TimerName::restarts, [most](unsigned slot) { return slot >= most; });
}

// One complete failure weighs as much as several. So does one probe that only failed itself: it
// counts 1, and no Retry_interval is long enough for a hundred of them. Any result may be forgotten
// first: so the heavier ones take the first slots. Only the last one differs: it takes in what
// comes when all are taken.
template <class D>
void close_up_history(D& d, rgm::Group& group) {
  auto& history = group.history;
  const auto is_spare = [old = history](std::uint8_t slot) {
    const bool counts_once = old[slot] == 1 || old[slot] == 100;
    return counts_once && std::find(old.begin(), old.end(), old[slot]) != old.begin() + slot;
  };
  drop_timers(d, rgm::TimerName::history, is_spare);
  for (std::size_t slot = 0; slot < history.size(); ++slot) {
    if (is_spare(static_cast<std::uint8_t>(slot))) history[slot] = 0;
  }
  const auto weights = history;
  constexpr unsigned last = rgm::history_slots - 1;
  std::sort(history.begin(), history.end() - 1, std::greater<>());
  move_timers(d, rgm::TimerName::history, [&](unsigned slot) {
    if (slot == last) return last;
    unsigned before = 0;
    for (unsigned other = 0; other < last; ++other) {
      const bool is_alike = weights[other] == weights[slot];
      before += weights[other] > weights[slot] || (is_alike && other < slot) ? 1 : 0;
    }
    return before;
  });
}

template <RgmWorld W>
void close_up_slots(W& w) {
  for (unsigned i = 0; i < w.domain_count; ++i) {
    rgm::Group& group = w.rgm.groups[i];
    close_up(w.domains[i], rgm::TimerName::restarts, group.restarts);
    forget_restarts(w.domains[i], group);
    close_up(w.domains[i], rgm::TimerName::deaths, group.deaths);
    close_up_history(w.domains[i], group);
  }
}
template <PacemakerWorld W>
void close_up_slots(W&) {}

// Numbers that are only compared and counted up by one: each keeps its distance to the next lower
// one if that is 1, and else gets 2. Zero stays zero. Above `top` distances stay as they are.
class Ranks {
 public:
  // Hardly ever more than a handful differ.
  void note(std::uint32_t number) {
    std::size_t at = count_;
    while (at > 0 && numbers_[at - 1] > number) --at;
    if (number == 0 || (at > 0 && numbers_[at - 1] == number)) return;
    std::copy_backward(numbers_.begin() + at, numbers_.begin() + count_,
                       numbers_.begin() + count_ + 1);
    numbers_[at] = number;
    ++count_;
  }
  void settle(std::uint32_t top) {
    std::uint32_t last = 0;
    std::uint32_t rank = 0;
    for (std::size_t i = 0; i < count_; ++i) {
      const std::uint32_t gap = numbers_[i] - last;
      rank += numbers_[i] > top ? gap : std::min<std::uint32_t>(gap, 2);
      last = numbers_[i];
      ranks_[i] = rank;
    }
  }
  std::uint32_t of(std::uint32_t number) const {
    if (number == 0) return 0;
    return ranks_[static_cast<std::size_t>(std::find(numbers_.begin(), numbers_.end(), number) -
                                           numbers_.begin())];
  }

 private:
  static constexpr std::size_t most = 512;
  std::array<std::uint32_t, most> numbers_;
  std::array<std::uint32_t, most> ranks_;
  std::size_t count_ = 0;
};

// Every claim of a domain, wherever it is kept, read or on its way.
template <class D, class Use>
void for_each_claim(D& d, Use&& use) {
  use(d.newest);
  use(d.before);
  for (Late& late : d.late) use(late.claim);
  for (auto& place : d.places) {
    use(place.notes.last_seen);
    use(place.cached);
    for (auto& run : place.runs) {
      if (run.life != Life::running) continue;
      use(run.at_reading);
      use(run.machine.context.claim);
      use(run.machine.context.setting.last_seen);
      for (Call& call : run.calls) use(call.claim);
    }
  }
}

template <class D>
void rank_epochs(D& d) {
  Ranks ranks;
  for_each_claim(d, [&](Claim& claim) { ranks.note(claim.epoch); });
  ranks.settle(d.newest.epoch);
  for_each_claim(d, [&](Claim& claim) { claim.epoch = ranks.of(claim.epoch); });
}

// What copies that still exist know of the domain's execution, and how far it came at the furthest.
template <class D, class Use>
void for_each_memory(D& d, Use&& use) {
  for (auto& place : d.places) {
    use(place.cell.guest.memory);
    use(place.cell.saved);
  }
}

template <class D>
void rank_memories(D& d) {
  Ranks boots;
  Ranks executed;
  bool is_known = false;
  for_each_memory(d, [&](fakes::Memory& m) {
    boots.note(m.incarnation);
    executed.note(m.executed);
    is_known = is_known || (m.incarnation != 0 && m.incarnation == d.furthest.incarnation);
  });
  if (!is_known) d.furthest = {};  // any boot to come is later
  boots.note(d.furthest.incarnation);
  executed.note(d.furthest.executed);
  boots.settle(~0u);
  executed.settle(~0u);
  std::uint16_t last = 0;
  const auto rank = [&](fakes::Memory& m) {
    m = {static_cast<std::uint16_t>(boots.of(m.incarnation)),
         static_cast<std::uint16_t>(executed.of(m.executed))};
    last = std::max(last, m.incarnation);
  };
  for_each_memory(d, rank);
  rank(d.furthest);
  d.incarnation = last;
}

// A method that has ended is only told of, one that has not begun knows nothing yet.
template <class Run>
void forget_run(Run& run) {
  run.waited = false;
  if (run.life == Life::running) return;
  static const Run blank{};
  const auto [life, method, exit_code, killed] =
      std::tuple(run.life, run.method, run.exit_code, run.killed);
  run = blank;
  run.life = life;
  run.method = method;
  run.exit_code = exit_code;
  run.killed = killed;
}

template <class W>
void forget(W& w, typename W::Domain& d) {
  const auto rolled_back = static_cast<std::size_t>(Fault::claim_rolled_back);
  if (!keeps_claims(w) || w.faults_left[rolled_back] == 0) d.before = {};
  for (unsigned n = 0; n < W::node_capacity; ++n) {
    auto& place = d.places[n];
    place.notes.starts = 0;  // tells one PROBE_GRACE from the next on a clock
    if (!reads_own_copy(w, node_at(n))) place.cached = {};
    if (!fakes::active(place.cell)) {
      place.cell.guest.memory = {};
      place.ran_past = false;
    }
    for (auto& run : place.runs) forget_run(run);
  }
  const auto earlier = [](const auto& a, const auto& b) {
    return std::memcmp(&a.timer, &b.timer, sizeof a.timer) < 0;
  };
  std::sort(d.timers.begin(), d.timers.begin() + d.timer_count, earlier);
}

// Calls that nobody waits for have no order.
template <class D>
void sort_late(D& d) {
  std::sort(d.late.begin(), d.late.end(), [](const Late& a, const Late& b) {
    return std::memcmp(&a, &b, sizeof a) > 0;  // free places are the last ones
  });
}

// What of the cluster manager is only compared with its like.
template <RgmWorld W>
void rank_records(W&) {}
template <PacemakerWorld W>
void rank_records(W& w) {
  Ranks ranks;
  const auto for_each = [&](auto&& use) {
    for (auto& cells : w.pacemaker.cells) {
      for (pacemaker::Cell& c : cells) {
        for (auto* r : {&c.start, &c.stop, &c.migrate_to, &c.migrate_from, &c.not_running}) use(*r);
      }
    }
  };
  for_each([&](const pacemaker::Record& r) { ranks.note(r.order); });
  ranks.settle(~0u);
  w.pacemaker.last_order = 0;
  for_each([&](pacemaker::Record& r) {
    r.order = ranks.of(r.order);
    w.pacemaker.last_order = std::max(w.pacemaker.last_order, r.order);
  });
}

// Without a clock every pause of the service is over, and it sweeps once after each move. A review
// runs out of time at a look that no news has caused, or after a call that it might repeat.
inline constexpr std::int64_t end_of_review_s = 1'000;

inline void forget_times(GuestInProcess& guest, bool leaves) {
  jobs::GuestMemory& memory = guest.memory;
  const jobs::GuestMemory m = memory;
  memory = {.review = m.review,
            .progress = m.progress,
            .boot_checks = m.boot_checks,
            .observed_in = m.review.is_open() || leaves ? m.observed_in : 0,
            .is_absent = m.is_absent,
            .nodes = m.nodes,
            .left_s = -1'000,
            .held_s = -1'000,
            .marked_s = -1'000,
            .checked_in = m.checked_in,
            .check_s = m.check_s == 0 || leaves ? 0 : 2,
            .refusal_s = -1'000,
            .retry = {.next_s = 1},
            .has_yielded = m.has_yielded,
            .yield_s = 1,
            .start = {.next_s = 1},
            .sweep_s = m.sweep_s == 0 ? 0 : 2 * end_of_review_s};
  memory.progress.waits_since_s = memory.progress.idle_since_s = 0;
  const jobs::CallEnd& ended = guest.ended;
  const bool may_repeat =
      ended.call != jobs::Call::none && !(ended.call == jobs::Call::refresh && ended.ok);
  if (m.review.is_open()) memory.review.until_s = may_repeat ? 1 : end_of_review_s;
}

// A look is offered only if it would do something.
template <PacemakerWorld W>
void forget_news(W& w, NodeId n) {
  auto& loop = w.loops[index(n)];
  const auto has_review = [n](const auto& control) {
    return control.nodes[index(n)].service.memory.review.is_open();
  };
  const bool waits = w.stopping.contains(n) || std::ranges::any_of(w.controls, has_review);
  loop.memory = {};
  loop.look_s = jobs::idle_look_s;
  loop.wake_s = waits ? end_of_review_s : 0;
  loop.has_committed &= waits;
  w.leaves[index(n)] = {1, release_timeout_s};
  const bool looks = runs_controller(w, n) && !w.jobs[index(n)].has_decided && has_work(w, n);
  loop.news = looks ? News::configuration : News::none;
}

template <RgmWorld W>
void forget_times(W&) {}
template <PacemakerWorld W>
void forget_times(W& w) {
  w.version = 0;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    CommandProcess& command = w.controls[d].command;
    command.memory = {};
    if (command.is_running()) forget_times(command.guest, false);
    for (const NodeId n : NodeSet::first(w.node_count)) {
      GuestOnNode& guest = w.controls[d].nodes[index(n)];
      guest.monitored_as = 0;
      if (!w.has_service) continue;
      jobs::GuestMemory& memory = guest.service.memory;
      const unsigned side = w.pacemaker.nodes[index(n)].side;
      if (side == pacemaker::no_side ||
          memory.nodes != status_of(w.pacemaker, side, resource_at(d)).active.bits())
        memory.nodes = 0;
      if (memory.nodes == 0) memory.sweep_s = 0;
      forget_times(guest.service, w.stopping.contains(n));
      const auto is_under_way = [](const auto& run) { return run.life != Life::none; };
      guest.was_ill &= std::ranges::any_of(w.domains[d].places[index(n)].runs, is_under_way);
      // The service lets starts repeat.
      std::uint16_t& failures = w.pacemaker.cells[d][index(n)].failures;
      failures = std::min<std::uint16_t>(failures, 1);
    }
  }
  for (const NodeId n : NodeSet::first(w.has_service ? w.node_count : 0)) forget_news(w, n);
}

// The bytes of a world that no == looks at: found by changing them one by one.
template <class W>
class Padding {
 public:
  Padding() {
    static_assert(sizeof(W) % sizeof(std::uint64_t) == 0 || alignof(W) < sizeof(std::uint64_t));
    const auto one = std::make_unique<W>();
    const auto other = std::make_unique<W>(*one);
    auto* const bytes = reinterpret_cast<std::byte*>(other.get());
    for (std::size_t i = 0; i < sizeof(W); ++i) {
      bytes[i] ^= std::byte{1};
      if (*one == *other) offsets_.push_back(static_cast<std::uint32_t>(i));
      bytes[i] ^= std::byte{1};
    }
  }
  void clear(W& w) const {
    auto* const bytes = reinterpret_cast<std::byte*>(&w);
    for (const std::uint32_t offset : offsets_) bytes[offset] = std::byte{0};
  }
  std::size_t size() const { return offsets_.size(); }

 private:
  std::vector<std::uint32_t> offsets_;
};

template <class W>
void put_in_normal_form(W& w) {
  static const Padding<W> padding;
  close_up_slots(w);
  for (auto& d : w.domains_in_use()) {
    forget(w, d);
    rank_epochs(d);
    rank_memories(d);
    sort_late(d);
  }
  for (unsigned d = 0; d < w.domain_count && w.has_versions; ++d) rank_times(scene_of(w, d));
  rank_records(w);
  forget_times(w);
  padding.clear(w);
}

// Keeps states of a few hundred to a few thousand bytes in 8 bytes each, exactly. A state is cut
// into parts; each different part is kept once and has a number, each different pair of numbers as
// well, and so on until two numbers are left: the key. Most states differ from others in one or two
// parts, so that hardly anything new is kept for them (tree compression; facts and figures in
// docs/developers/simulator.md).
//
//   Folder folder(parts, most_bytes);
//   const std::uint32_t number = folder.part(bytes);
//   const std::uint64_t key = folder.fold(numbers);        // unfold(key, numbers) is its inverse

// Numbers of values that are kept once. What is equal is up to the caller, who has the values.
class Numbers {
 public:
  Numbers() : slots_(1u << 10) {}

  // The number of an equal value, or a new one: size() - 1, under which the caller keeps it.
  template <class IsEqual>
  std::uint32_t find_or_add(std::uint32_t hash, IsEqual&& is_equal) {
    if (size_ >= slots_.most() / 4 * 3) grow();
    std::size_t at = home(hash);
    for (; slots_[at].next != 0; at = after(at)) {
      if (slots_[at].hash == hash && is_equal(slots_[at].next - 1)) return slots_[at].next - 1;
    }
    slots_[at] = {static_cast<std::uint32_t>(++size_), hash};
    return static_cast<std::uint32_t>(size_ - 1);
  }
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return slots_.most() * sizeof(Slot); }

 private:
  struct Slot {
    std::uint32_t next;  // the number plus 1; 0: free
    std::uint32_t hash;
  };

  std::size_t home(std::uint32_t hash) const { return std::uint64_t{hash} * slots_.most() >> 32; }
  std::size_t after(std::size_t at) const { return at + 1 == slots_.most() ? 0 : at + 1; }
  void grow() {
    ReservedArray<Slot> old(slots_.most() / 2 * 3);
    old.swap(slots_);
    for (std::size_t i = 0; i < old.most(); ++i) {
      if (old[i].next == 0) continue;
      std::size_t at = home(old[i].hash);
      while (slots_[at].next != 0) at = after(at);
      slots_[at] = old[i];
    }
  }

  ReservedArray<Slot> slots_;
  std::size_t size_ = 0;
};

class Folder {
 public:
  // Addresses for `most_bytes` are reserved for each kind of thing that is kept, but no memory.
  explicit Folder(std::size_t most_bytes)
      : bytes_(most_bytes), ends_(most_bytes / 16), pairs_(most_bytes / 8) {}

  std::uint32_t part(std::span<const std::byte> bytes);
  std::span<const std::byte> part(std::uint32_t number) const {
    const std::size_t begin = number == 0 ? 0 : ends_[number - 1];
    return {&bytes_[begin], ends_[number] - begin};
  }

  // At least two numbers; always as many.
  std::uint64_t fold(std::span<const std::uint32_t> numbers);
  void unfold(std::uint64_t key, std::span<std::uint32_t> numbers) const;

  std::size_t bytes() const {
    return bytes_.bytes() + ends_.bytes() + pairs_.bytes() + parts_.bytes() + pair_numbers_.bytes();
  }

 private:
  std::uint32_t pair(std::uint64_t both, std::uint32_t& last);

  ReservedArray<std::byte> bytes_;   // of all parts, one after the other
  ReservedArray<std::size_t> ends_;  // of each
  ReservedArray<std::uint64_t> pairs_;
  Numbers parts_;
  Numbers pair_numbers_;
  std::vector<std::uint32_t> last_pairs_;  // the last state's tree: most of the next one's too
};

}  // namespace xvm::sim::explore
