// A small model whose exact number of states and transitions is known from three other engines
// (Spin, TLC, a search of its own): what the search is measured and checked with. It is a
// benchmark, not a model of the agent. Nodes own domains, define, run, migrate and lose them; a
// bounded number of crashes.
//
//   CountingToy toy({.nodes = 3, .domains = 3, .crashes = 4});
//   Search search(toy);  search.run();              // 3,672,695 states, 33,172,485 transitions
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace xvm::sim::explore {

struct ToySize {
  unsigned nodes = 2;      // 1..3
  unsigned domains = 1;    // 1..4
  unsigned crashes = 1;    // 0..7
  bool symmetric = false;  // one state stands for all that are alike but for names
};

// A state in 64 bits: for each domain 3 bits of each node's value, the owner and whether its
// definition is saved; then which nodes are up and how many crashes there were.
class CountingToy {
 public:
  explicit CountingToy(const ToySize& size) : size_(size) {}

  template <class Push>
  void begin(Push&& push) const {
    std::uint64_t s = std::uint64_t{all_up()} << up_at;
    for (unsigned d = 0; d < size_.domains; ++d) s |= std::uint64_t{nobody} << owner_at(d);
    push(s);
  }

  // Nothing is ever broken here.
  template <class Push>
  bool expand(std::uint64_t s, Push&& push) const {
    const auto tell = [&](std::uint64_t next) {
      push(size_.symmetric ? representative(next) : next);
    };
    for (unsigned node = 0; node < size_.nodes; ++node) {
      if (!is_up(s, node)) {
        tell(s | std::uint64_t{1} << (up_at + node));  // boot
        continue;
      }
      if (crashes(s) < size_.crashes) tell(crashed(s, node));
      for (unsigned d = 0; d < size_.domains; ++d) act(s, node, d, tell);
    }
    return true;
  }
  std::size_t bytes() const { return 0; }

  // The least of all states that differ by the names of nodes and domains alone.
  std::uint64_t representative(std::uint64_t s) const;

 private:
  enum Value : unsigned { absent, defined, starting, running, stopping, leaving, arriving };
  static constexpr unsigned nobody = 3;
  static constexpr unsigned domain_bits = 12;  // 3 * 3 values, owner, saved
  static constexpr unsigned up_at = 4 * domain_bits;
  static constexpr unsigned crashes_at = up_at + 3;

  static constexpr unsigned value_at(unsigned node, unsigned d) {
    return d * domain_bits + 3 * node;
  }
  static constexpr unsigned owner_at(unsigned d) { return d * domain_bits + 9; }
  static constexpr unsigned saved_at(unsigned d) { return d * domain_bits + 11; }
  unsigned all_up() const { return (1u << size_.nodes) - 1; }
  static unsigned value(std::uint64_t s, unsigned node, unsigned d) {
    return s >> value_at(node, d) & 7u;
  }
  static unsigned owner(std::uint64_t s, unsigned d) { return s >> owner_at(d) & 3u; }
  static bool is_saved(std::uint64_t s, unsigned d) { return s >> saved_at(d) & 1u; }
  static bool is_up(std::uint64_t s, unsigned node) { return s >> (up_at + node) & 1u; }
  static unsigned crashes(std::uint64_t s) { return s >> crashes_at & 7u; }
  static std::uint64_t with_value(std::uint64_t s, unsigned node, unsigned d, unsigned v) {
    return (s & ~(std::uint64_t{7} << value_at(node, d))) | std::uint64_t{v} << value_at(node, d);
  }
  static std::uint64_t with_owner(std::uint64_t s, unsigned d, unsigned node) {
    return (s & ~(std::uint64_t{3} << owner_at(d))) | std::uint64_t{node} << owner_at(d);
  }
  std::uint64_t crashed(std::uint64_t s, unsigned node) const {
    s &= ~(std::uint64_t{1} << (up_at + node));
    s += std::uint64_t{1} << crashes_at;
    for (unsigned d = 0; d < size_.domains; ++d) {
      s = with_value(s, node, d, absent);
      if (owner(s, d) == node) s = with_owner(s, d, nobody);
    }
    return s;
  }

  // What a node that is up can do about a domain.
  template <class Tell>
  void act(std::uint64_t s, unsigned node, unsigned d, Tell&& tell) const {
    const bool owns = owner(s, d) == node;
    if (owner(s, d) == nobody) tell(with_owner(s, d, node));
    switch (value(s, node, d)) {
      case absent:
        if (owns) tell(with_value(s, node, d, defined));
        return;
      case defined:
        if (owns) tell(with_value(s, node, d, starting));
        return;
      case starting:
        if (owns) tell(with_value(s, node, d, running) | std::uint64_t{1} << saved_at(d));
        return tell(with_value(s, node, d, defined));
      case running:
        tell(with_value(s, node, d, stopping));
        if (is_saved(s, d)) begin_migrations(s, node, d, tell);
        return;
      case stopping: return tell(with_owner(with_value(s, node, d, absent), d, nobody));
      case leaving: return go_on_migrating(s, node, d, tell);
      default: return tell(with_value(s, node, d, absent));  // arriving
    }
  }
  template <class Tell>
  void begin_migrations(std::uint64_t s, unsigned node, unsigned d, Tell&& tell) const {
    for (unsigned to = 0; to < size_.nodes; ++to) {
      if (to == node || !is_up(s, to) || value(s, to, d) != absent) continue;
      tell(with_value(with_value(s, node, d, leaving), to, d, arriving));
    }
  }
  template <class Tell>
  void go_on_migrating(std::uint64_t s, unsigned node, unsigned d, Tell&& tell) const {
    for (unsigned to = 0; to < size_.nodes; ++to) {
      if (to == node) continue;
      if (!is_up(s, to)) tell(with_value(s, node, d, stopping));
      if (!is_up(s, to) || value(s, to, d) != arriving) continue;
      const std::uint64_t here_absent = with_value(s, node, d, absent);
      tell(with_owner(with_value(here_absent, to, d, running), d, to));
      tell(with_value(with_value(s, node, d, stopping), to, d, absent));
    }
  }

  ToySize size_;
};

}  // namespace xvm::sim::explore
