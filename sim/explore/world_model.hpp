// The simulated world as a model that Search visits: the shipped machines, the fake nodes and the
// cluster manager's, with a bounded number of faults. Every step is held against the invariants, as
// in seeded runs. Where only probes are due, and they change nothing, the cluster is at rest for
// good: there every domain must execute on exactly one node, or a reason is named (L1). Large, so
// keep it on the heap.
//
//   WorldModel<World21> model(world, {.most_bytes = 1u << 30});
//   Search search(model);  search.run();
//   model.failure()                                      // what the last key of the path breaks
#pragma once

#include "sim/explore/moves.hpp"
#include "sim/explore/normal_form.hpp"
#include "sim/world/apply.hpp"
#include "sim/world/judge.hpp"

namespace xvm::sim::explore {

// How many faults can still strike, of each kind (WorldOf::faults_left) and of all together.
struct ModelOptions {
  std::uint8_t any_faults = 0;
  Order order = Order::reduced;
  Repairs repairs = Repairs::any_time;
  Copies copies = Copies::may_time_out;
  Tools tools = Tools::may_be_slow;
  std::size_t most_bytes = std::size_t{2} << 30;
};

// A world is folded in parts that change one at a time: each run of a method, the rest of its place
// on a node, the rest of its domain, its group, and the rest of the cluster.
template <class W>
class Parts {
 public:
  struct Part {
    std::size_t begin = 0;
    std::size_t size = 0;
  };

  explicit Parts(const W& w) : origin_(address(w)) {
    for (const auto& d : w.domains) {
      cut(d);
      if (w.has_versions) {
        cut(d.definitions.history);
        for (const auto& node : d.definitions.nodes) cut(node);
      }
      for (const auto& place : d.places) {
        cut(place);
        for (const auto& run : place.runs) cut(run);
      }
    }
    if constexpr (W::engine == Engine::gds) {
      for (const auto& group : w.rgm.groups) cut(group);
      for (const auto& cells : w.rgm.cells) cut(cells);
    } else {
      for (const auto& resource : w.pacemaker.resources) cut(resource);
      for (const auto& cells : w.pacemaker.cells) cut(cells);
      for (unsigned d = 0; w.has_service && d < w.domain_count; ++d) {
        for (const GuestOnNode& guest : w.controls[d].nodes) cut(guest);
      }
    }
    cuts_.push_back(0);
    cuts_.push_back(sizeof(W));
    std::sort(cuts_.begin(), cuts_.end());
    cuts_.erase(std::unique(cuts_.begin(), cuts_.end()), cuts_.end());
    for (std::size_t i = 0; i + 1 < cuts_.size(); ++i) {
      parts_.push_back({cuts_[i], cuts_[i + 1] - cuts_[i]});
    }
  }
  std::size_t size() const { return parts_.size(); }
  auto begin() const { return parts_.begin(); }
  auto end() const { return parts_.end(); }

 private:
  template <class T>
  static const std::byte* address(const T& value) {
    return reinterpret_cast<const std::byte*>(&value);
  }
  template <class T>
  void cut(const T& value) {
    const auto begin = static_cast<std::size_t>(address(value) - origin_);
    cuts_.push_back(begin);
    cuts_.push_back(begin + sizeof value);
  }

  const std::byte* origin_;
  std::vector<std::size_t> cuts_;
  std::vector<Part> parts_;
};

// What is wrong. At rest L1 is judged too, and then its verdict is empty.
struct Failure {
  Verdict verdict{};
  unsigned domain = 0;
  unsigned executing = 1;     // nodes, at rest
  bool stands_still = false;  // nothing can happen any more, and the cluster is not at rest
  Lapse lapse = Lapse::none;
  explicit operator bool() const {
    return verdict || executing != 1 || stands_still || lapse != Lapse::none;
  }
};

// L1 and L2. A guest that was given up is tried again when its failures expire, which is still to
// come.
template <class W>
Failure failure_at_rest(W& w, unsigned domain) {
  const Recovery r = recovery_of(w, domain);
  if (r.executing > 1 || (r.executing == 0 && r.why == NoRecovery::none)) {
    return {.domain = domain, .executing = r.executing};
  }
  const Lapse lapse = lapse_of(w, domain).lapse;
  return {.domain = domain, .lapse = lapse == Lapse::given_up ? Lapse::none : lapse};
}

template <class W>
class WorldModel {
 public:
  WorldModel(const W& first, const ModelOptions& options)
      : options_(options),
        parts_(first),
        folder_(options.most_bytes),
        now_(first),
        judge_(first),
        next_judge_(first),
        moves_(options.repairs, options.copies, options.tools),
        probe_moves_(options.repairs, options.copies, options.tools),
        on_the_way_(options.repairs, options.copies, options.tools) {
    numbers_.resize(parts_.size() + 1);
    next_numbers_.resize(parts_.size() + 1);
  }

  template <class Push>
  void begin(Push&& push) {
    put_in_normal_form(now_);
    left_ = options_.any_faults;
    push(fold_first());
  }

  template <class Push>
  bool expand(std::uint64_t key, Push&& push) {
    restore(key);
    if (std::any_of(now_.domains.begin(), now_.domains.end(), waits_as_stray<typename W::Domain>)) {
      ++strays_;
    }
    moves_.list(now_, options_.order);
    if (!stands_well()) {
      push(key);
      return false;
    }
    judge_.look(now_);
    for (const Move& move : moves_) {
      const bool sound = go(move) && pass_through();
      push(fold_next());
      if (!sound) return false;
    }
    return true;
  }
  std::size_t bytes() const { return folder_.bytes(); }
  // States in which the cluster rests for good: as many whatever the order of steps.
  std::uint64_t ends() const { return ends_; }
  // States in which a stray waits beside another copy (sim/world/judge.hpp).
  std::uint64_t strays() const { return strays_; }

  // Search::goes_on_forever. An end is a cluster at rest for good; no more faults strike.
  template <class IsKnown>
  bool leads_to_end(std::uint64_t key, IsKnown&& is_known) {
    restore(key);
    moves_.list(now_, options_.order);
    if (moves_.is_at_rest() && rests_for_good()) return true;
    judge_.look(now_);
    for (const Move& move : moves_) {
      if (move.is_fault) return false;  // they are the last ones
      if (go(move)) pass_through();
      if (is_known(fold_next())) return true;
    }
    return false;
  }

  // The world that a key stands for.
  const W& restore(std::uint64_t key) {
    folder_.unfold(key, numbers_);
    auto* const bytes = reinterpret_cast<std::byte*>(&now_);
    std::size_t i = 0;
    for (const auto& part : parts_) {
      std::memcpy(bytes + part.begin, folder_.part(numbers_[i++]).data(), part.size);
    }
    left_ = static_cast<std::uint8_t>(numbers_.back());
    return now_;
  }
  // What happens between one key and the next one.
  std::vector<Choice> choices_between(std::uint64_t from, std::uint64_t to) {
    restore(from);
    moves_.list(now_, options_.order);
    judge_.look(now_);
    for (const Move& move : moves_) {
      if (go(move)) pass_through();
      if (fold_next() == to) return passed_;
    }
    std::abort();  // moves depend on the world alone
  }
  const Failure& failure() const { return failure_; }

 private:
  bool go(const Move& move) {
    std::memcpy(static_cast<void*>(&next_), &now_, sizeof(W));
    next_left_ = left_;
    if (move.is_fault) take_fault(move.fault);
    passed_.assign(1, move.choice);
    apply(next_, move.choice, scratch_);
    next_judge_ = judge_;
    failure_ = {.verdict = next_judge_.check(next_, scratch_.deeds)};
    return !failure_;
  }
  // Where only one thing can happen, it happens: such a world is judged, but not kept. False: what
  // happened broke something.
  bool pass_through() {
    if (options_.order == Order::every) return true;
    constexpr int most_steps = 1000;  // there may be no end
    for (int i = 0; i < most_steps; ++i) {
      on_the_way_.list(next_, options_.order);
      if (on_the_way_.is_at_rest() || on_the_way_.size() != 1) return true;
      const Move& only = on_the_way_[0];
      if (only.is_fault) return true;
      // As if it had been kept. Most steps stay in a method and change nothing that is judged.
      if (!scratch_.deeds.stays_in_run) {
        put_in_normal_form(next_);
        next_judge_.look(next_);
      }
      passed_.push_back(only.choice);
      apply(next_, only.choice, scratch_);
      failure_ = {.verdict = next_judge_.check(next_, scratch_.deeds)};
      if (failure_) return false;
    }
    return true;
  }

  // Of the world as it is, whatever led there.
  bool stands_well() {
    failure_ = {};
    if (moves_.is_at_rest()) {
      if (!rests_for_good()) return true;
      ++ends_;
      return rests_well();
    }
    failure_.stands_still = moves_.size() == 0 || moves_[0].is_fault;
    return !failure_.stands_still;
  }
  // Each probe that is due leaves everything as it is.
  bool rests_for_good() {
    for (const Move& move : moves_) {
      if (is_probe_due<W>(move.choice) && !comes_back(move.choice)) return false;
    }
    return true;
  }
  bool comes_back(const Choice& first) {
    constexpr int most_steps = 200;
    std::memcpy(static_cast<void*>(&next_), &now_, sizeof(W));
    Choice choice = first;
    for (int i = 0; i < most_steps; ++i) {
      apply(next_, choice, scratch_);
      if (!scratch_.deeds.stays_in_run) put_in_normal_form(next_);
      probe_moves_.list(next_, Order::reduced);
      if (probe_moves_.is_at_rest())
        return std::memcmp(bytes_of(next_), bytes_of(now_), sizeof(W)) == 0;
      if (probe_moves_.size() == 0 || probe_moves_[0].is_fault) return false;
      choice = probe_moves_[0].choice;
    }
    return false;
  }
  bool rests_well() {
    for (unsigned d = 0; d < now_.domain_count; ++d) {
      failure_ = failure_at_rest(now_, d);
      if (failure_) return false;
    }
    failure_ = {.verdict = rest_judge_.check(now_)};
    return !failure_;
  }

  static const std::byte* bytes_of(const W& world) {
    return reinterpret_cast<const std::byte*>(&world);
  }

  // What cannot strike any more is as if it had never been able to.
  void take_fault(Fault fault) {
    --next_.faults_left[static_cast<std::size_t>(fault)];
    --next_left_;
    for (std::uint8_t& left : next_.faults_left) left = std::min(left, next_left_);
  }

  std::uint64_t fold_first() {
    const auto* const bytes = bytes_of(now_);
    std::size_t i = 0;
    for (const auto& part : parts_) numbers_[i++] = folder_.part({bytes + part.begin, part.size});
    numbers_.back() = left_;
    return folder_.fold(numbers_);
  }
  // Most parts are as they were.
  std::uint64_t fold_next() {
    put_in_normal_form(next_);
    const auto* const old = bytes_of(now_);
    const auto* const bytes = bytes_of(next_);
    std::size_t i = 0;
    for (const auto& part : parts_) {
      const bool same = std::memcmp(old + part.begin, bytes + part.begin, part.size) == 0;
      next_numbers_[i] = same ? numbers_[i] : folder_.part({bytes + part.begin, part.size});
      ++i;
    }
    next_numbers_.back() = next_left_;
    return folder_.fold(next_numbers_);
  }

  ModelOptions options_;
  Parts<W> parts_;
  Folder folder_;
  W now_;
  W next_{};
  std::uint8_t left_ = 0;
  std::uint8_t next_left_ = 0;
  Judge<W> judge_;
  Judge<W> next_judge_;
  RestJudge<W> rest_judge_;
  Failure failure_{};
  std::uint64_t ends_ = 0;
  std::uint64_t strays_ = 0;
  Scratch scratch_{};
  Moves<W> moves_;
  Moves<W> probe_moves_;
  Moves<W> on_the_way_;
  std::vector<Choice> passed_;
  std::vector<std::uint32_t> numbers_;
  std::vector<std::uint32_t> next_numbers_;
};

}  // namespace xvm::sim::explore
