// Visits every state that a model can reach, breadth first and exactly: a state is a 64-bit key
// that the model can turn back into all it stands for. Each state remembers from which one it came,
// so that the first violation is found with a shortest path (docs/developers/simulator.md).
//
//   Search search(model, {.memory_bytes = 2u << 30});
//   const Outcome outcome = search.run([](const Tally& now) { print(now); });
//   search.path()                          // keys from a first state to the violation
//
// A model lists its first states and the successors of a key, always in the same order:
//
//   void begin(auto&& push);                           // push(key)
//   bool expand(std::uint64_t key, auto&& push);       // false: the last one pushed is a violation
//   std::size_t bytes() const;                         // what the model itself keeps
#pragma once

#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <new>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace xvm::sim::explore {

// An array that grows without moving: its addresses are reserved at once and the kernel gives
// memory as it is touched. A search that fills most of the machine cannot afford the copy that a
// growing vector makes. Values begin as zeros.
//
//   ReservedArray<std::uint64_t> states(most);
//   states.push(key);  states[0];
template <class T>
class ReservedArray {
  static_assert(std::is_trivially_copyable_v<T>);

 public:
  ReservedArray() = default;
  explicit ReservedArray(std::size_t most) : most_(most) {
    if (most == 0) return;
    void* const at = mmap(nullptr, most * sizeof(T), PROT_READ | PROT_WRITE,
                          MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (at == MAP_FAILED) throw std::bad_alloc();
    madvise(at, most * sizeof(T), MADV_HUGEPAGE);  // hash tables are read all over; only a hint
    data_ = static_cast<T*>(at);
  }
  ReservedArray(ReservedArray&& other) noexcept { swap(other); }
  ReservedArray& operator=(ReservedArray&& other) noexcept {
    ReservedArray(std::move(other)).swap(*this);
    return *this;
  }
  ~ReservedArray() {
    if (data_ != nullptr) munmap(data_, most_ * sizeof(T));
  }

  void swap(ReservedArray& other) noexcept {
    std::swap(data_, other.data_);
    std::swap(size_, other.size_);
    std::swap(most_, other.most_);
  }

  bool is_full() const { return size_ == most_; }
  void push(const T& value) { data_[size_++] = value; }
  // Room for `count` more, which the caller fills.
  std::span<T> grow(std::size_t count) {
    size_ += count;
    return {data_ + size_ - count, count};
  }
  std::size_t size() const { return size_; }
  std::size_t most() const { return most_; }
  std::size_t bytes() const { return size_ * sizeof(T); }

  T* data() { return data_; }
  T& operator[](std::size_t i) { return data_[i]; }
  const T& operator[](std::size_t i) const { return data_[i]; }

 private:
  T* data_ = nullptr;
  std::size_t size_ = 0;
  std::size_t most_ = 0;
};

// An exact set of 64-bit keys: open addressing, one cache line for most questions, no fingerprints
// that could make two states one. Callers that have many keys prefetch them first.
//
//   KeySet seen;
//   if (seen.insert(key)) ...             // it is new

constexpr std::uint64_t mixed_key(std::uint64_t key) {
  key ^= key >> 32;
  key *= 0xd6e8feb86659fd93u;
  key ^= key >> 32;
  return key * 0xd6e8feb86659fd93u;
}

class KeySet {
 public:
  static constexpr std::uint64_t never = ~std::uint64_t{0};  // no key may be this

  KeySet() : slots_(first_slots) {}

  void prefetch(std::uint64_t key) const { __builtin_prefetch(&slots_[home(key)]); }
  bool insert(std::uint64_t key) {
    if (size_ >= slots_.most() / 4 * 3) grow();
    if (!place(key)) return false;
    ++size_;
    return true;
  }
  // Where a key that is in the set stands, below room(), until another one is inserted.
  std::size_t place_of(std::uint64_t key) const {
    std::size_t at = home(key);
    while (slots_[at] != key + 1) at = after(at);
    return at;
  }
  std::size_t room() const { return slots_.most(); }
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return slots_.most() * sizeof(std::uint64_t); }
  // What it takes beside that to hold so many more: while the set grows, both sizes are there.
  std::size_t bytes_for(std::size_t more) const {
    return size_ + more < slots_.most() / 4 * 3 ? 0 : larger() * sizeof(std::uint64_t);
  }

 private:
  static constexpr std::size_t first_slots = 1u << 12;

  std::size_t larger() const { return slots_.most() / 2 * 3; }
  // Any number of slots: the upper bits of the hash are scaled to it.
  std::size_t home(std::uint64_t key) const {
    __extension__ using Wide = unsigned __int128;
    return static_cast<std::size_t>(Wide{mixed_key(key)} * slots_.most() >> 64);
  }
  std::size_t after(std::size_t at) const { return at + 1 == slots_.most() ? 0 : at + 1; }
  // An empty slot is 0, so that what is kept is the key plus 1.
  bool place(std::uint64_t key) {
    std::size_t at = home(key);
    while (slots_[at] != 0) {
      if (slots_[at] == key + 1) return false;
      at = after(at);
    }
    slots_[at] = key + 1;
    return true;
  }
  // From slot to slot: their order is nearly that of the larger set, so that memory is read and
  // written from one end to the other.
  void grow() {
    ReservedArray<std::uint64_t> old(larger());
    old.swap(slots_);
    for (std::size_t i = 0; i < old.most(); ++i) {
      if (old[i] != 0) place(old[i] - 1);
    }
  }

  ReservedArray<std::uint64_t> slots_;
  std::size_t size_ = 0;
};

enum class Outcome : std::uint8_t {
  complete,   // every reachable state was visited, and nothing is broken
  violated,   // path() leads there
  incomplete  // a limit came first: of what was not visited nothing is known
};

struct Limits {
  std::size_t memory_bytes = std::size_t{2} << 30;
  std::uint64_t states = std::numeric_limits<std::uint64_t>::max();  // the same count each time
  double seconds = std::numeric_limits<double>::infinity();
};

struct Tally {
  std::uint64_t states = 0;
  std::uint64_t expanded = 0;     // states whose successors are known
  std::uint64_t transitions = 0;  // duplicates included
  std::uint32_t depth = 0;        // levels after the first
  std::size_t bytes = 0;
  double seconds = 0;
  std::uint64_t frontier() const { return states - expanded; }
};

template <class Model>
class Search {
 public:
  // At least 12 bytes a state are needed here.
  explicit Search(Model& model, const Limits& limits = {})
      : model_(model), limits_(limits), keys_(most_states(limits)), parents_(most_states(limits)) {}

  // `show` is called about once a second, and at the end.
  template <class Show>
  Outcome run(Show&& show);
  Outcome run() {
    return run([](const Tally&) {});
  }

  const Tally& tally() const { return tally_; }
  // After a violation: the keys of the states on a shortest way there, the broken one last.
  const std::vector<std::uint64_t>& path() const { return path_; }
  std::span<const std::uint64_t> states() { return {keys_.data(), keys_.size()}; }

  // After a complete search: is there a state from which the model never comes to an end, whatever
  // happens? path() leads to the first one. The model says whether a state is an end or one of its
  // successors leads to one:
  //
  //   bool leads_to_end(std::uint64_t key, auto&& is_known);    // is_known(successor)
  bool goes_on_forever();

 private:
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
  static constexpr std::size_t batch = 256;
  static constexpr std::size_t look_every = 256;  // states: at the clock and at the limits
  struct Found {
    std::uint64_t key;
    std::uint32_t parent;
  };

  // A state of which nothing is known before its successor.
  struct Waiting {
    std::size_t successor;  // its place in seen_
    std::uint32_t state;    // its place in keys_
    bool operator<(const Waiting& other) const { return successor < other.successor; }
  };

  static std::size_t most_states(const Limits& limits) {
    return std::min<std::size_t>(limits.memory_bytes / 12, none);
  }
  void add(std::uint64_t key, std::uint32_t parent) {
    seen_.prefetch(key);
    found_[found_count_++] = {key, parent};
    if (found_count_ == batch) settle();
  }
  void settle() {
    for (std::size_t i = 0; i < found_count_; ++i) {
      if (keys_.is_full() || !seen_.insert(found_[i].key)) continue;
      keys_.push(found_[i].key);
      parents_.push(found_[i].parent);
    }
    found_count_ = 0;
  }
  bool expand(std::size_t i) {
    std::uint64_t last = KeySet::never;
    const bool sound = model_.expand(keys_[i], [&](std::uint64_t key) {
      last = key;
      ++tally_.transitions;
      add(key, static_cast<std::uint32_t>(i));
    });
    if (!sound) remember_path(static_cast<std::uint32_t>(i), last);
    return sound;
  }
  void remember_path(std::uint32_t from, std::uint64_t broken) {
    path_ = {broken};
    for (std::uint32_t i = from; i != none; i = parents_[i]) path_.push_back(keys_[i]);
    std::reverse(path_.begin(), path_.end());
  }
  // By place in seen_: from these states the model can come to an end.
  std::vector<Waiting> mark_ends(std::vector<bool>& ends);
  void take_stock() {
    const std::chrono::duration<double> spent = Clock::now() - began_;
    tally_.seconds = spent.count();
    tally_.states = keys_.size();
    tally_.bytes = keys_.bytes() + parents_.bytes() + seen_.bytes() + model_.bytes();
  }
  bool is_at_a_limit() const {
    const std::size_t next = seen_.bytes_for(look_every * 64);
    return keys_.is_full() || tally_.bytes + next > limits_.memory_bytes ||
           tally_.states >= limits_.states || tally_.seconds > limits_.seconds;
  }

  using Clock = std::chrono::steady_clock;
  Model& model_;
  Limits limits_;
  ReservedArray<std::uint64_t> keys_;  // in the order of their discovery: also the queue
  ReservedArray<std::uint32_t> parents_;
  KeySet seen_;
  std::array<Found, batch> found_{};  // not yet looked up: their cache lines are on the way
  std::size_t found_count_ = 0;
  Tally tally_{};
  std::vector<std::uint64_t> path_;
  Clock::time_point began_ = Clock::now();
};

template <class Model>
template <class Show>
Outcome Search<Model>::run(Show&& show) {
  model_.begin([&](std::uint64_t key) { add(key, none); });
  settle();
  std::size_t level_end = keys_.size();
  double shown_s = 0;
  Outcome outcome = Outcome::complete;
  for (std::size_t i = 0; outcome == Outcome::complete; ++i) {
    if (i == level_end) {
      settle();
      if (i == keys_.size()) break;
      level_end = keys_.size();
      ++tally_.depth;
    }
    if (!expand(i)) outcome = Outcome::violated;
    tally_.expanded = i + 1;
    if (i % look_every != 0) continue;
    take_stock();
    if (is_at_a_limit()) outcome = Outcome::incomplete;
    if (tally_.seconds < shown_s + 1) continue;
    shown_s = tally_.seconds;
    show(tally_);
  }
  settle();
  take_stock();
  show(tally_);
  return outcome;
}

// Successors mostly stand behind, so that from the last state to the first most are known at once.
// The others wait for one of their successors.
template <class Model>
auto Search<Model>::mark_ends(std::vector<bool>& ends) -> std::vector<Waiting> {
  std::vector<Waiting> waiting;
  for (std::size_t i = keys_.size(); i-- > 0;) {
    const std::size_t before = waiting.size();
    const bool ends_now = model_.leads_to_end(keys_[i], [&](std::uint64_t key) -> bool {
      waiting.push_back({seen_.place_of(key), static_cast<std::uint32_t>(i)});
      return ends[waiting.back().successor];
    });
    if (!ends_now) continue;
    ends[seen_.place_of(keys_[i])] = true;
    waiting.resize(before);
  }
  std::sort(waiting.begin(), waiting.end());
  return waiting;
}

template <class Model>
bool Search<Model>::goes_on_forever() {
  std::vector<bool> ends(seen_.room());
  const std::vector<Waiting> waiting = mark_ends(ends);
  std::vector<std::size_t> news;
  const auto tell = [&](const Waiting& w) {
    const std::size_t place = seen_.place_of(keys_[w.state]);
    if (!ends[place]) news.push_back(place);
    ends[place] = true;
  };
  for (const Waiting& w : waiting) {
    if (ends[w.successor]) tell(w);
  }
  while (!news.empty()) {
    const Waiting of{news.back(), 0};
    news.pop_back();
    const auto [first, last] = std::equal_range(waiting.begin(), waiting.end(), of);
    std::for_each(first, last, tell);
  }
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    if (ends[seen_.place_of(keys_[i])]) continue;
    remember_path(parents_[i], keys_[i]);
    return true;
  }
  return false;
}

}  // namespace xvm::sim::explore
