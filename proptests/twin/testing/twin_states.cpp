// Prints what of the simulated world the Promela twin has too
// (proptests/twin/testing/projection.hpp): every state that the explorer reaches in the twin's
// bounded configuration, each once, one a line. Standard error tells how many worlds look like
// that.
//
//   build/release/bin/twin-states | sort
#include "proptests/twin/testing/projection.hpp"

#include "sim/explore/exploration.hpp"
#include "sim/explore/world_model.hpp"

#include <set>

namespace xvm::sim::explore {
namespace {

using W = World21;

// Nobody comes back, nobody probes, and nothing is so slow that its time runs out: the twin knows
// no clock. Who waits for a dead node gives up at any moment (settle-limit).
bool is_left_out(const Choice& c) {
  if (c.kind == Kind::boot_host) return true;
  if (c.kind == Kind::expire) {
    const auto timer = static_cast<Timer>(c.detail);
    return timer != Timer::settle_limit && timer != Timer::settle_poll && timer != Timer::repeat;
  }
  if (c.kind != Kind::rgm_timer) return false;
  return static_cast<rgm::TimerName>(c.detail) != rgm::TimerName::next_step;
}

// The shipped world without these moves.
class BoundedModel {
 public:
  explicit BoundedModel(const W& first)
      : whole_(first, {.any_faults = 1, .order = Order::every, .most_bytes = 1u << 28}) {}

  template <class Push>
  void begin(Push&& push) {
    whole_.begin(push);
  }
  template <class Push>
  bool expand(std::uint64_t key, Push&& push) {
    next_.clear();
    const bool sound = whole_.expand(key, [this](std::uint64_t next) { next_.push_back(next); });
    if (!sound) return push(next_.back()), false;  // whatever led there: the words are the same
    for (const std::uint64_t next : next_) {
      if (!is_left_out(whole_.choices_between(key, next).front())) push(next);
    }
    return true;
  }
  std::size_t bytes() const { return whole_.bytes(); }
  std::string projection(std::uint64_t key) { return projection_of(whole_.restore(key)); }
  std::string broken() const {
    const Verdict& verdict = whole_.failure().verdict;
    return verdict ? std::string(name_of(verdict)) : std::string("L1");
  }

 private:
  WorldModel<W> whole_;
  std::vector<std::uint64_t> next_;
};

// The domain executes on the first node, and an administrator orders the switch to the second.
W first_world() {
  Exploration e{.formation = alike({.nodes = 2, .domains = 1}), .any_faults = 1};
  e.faults[static_cast<std::size_t>(Fault::host_crash)] = 1;
  W world = Explorer<W>::first_world(e);
  Scratch scratch;
  apply(world,
        {Kind::command, 0, NodeId{1}, 0, 0, static_cast<std::uint8_t>(rgm::Verb::switch_to), 0, 0},
        scratch);
  return world;
}

int print_states() {
  const auto model = std::make_unique<BoundedModel>(first_world());
  Search search(*model, {.memory_bytes = std::size_t{1} << 28});
  const Outcome outcome = search.run();
  if (outcome == Outcome::incomplete) {
    fmt::print(stderr, "twin-states: not all states were visited: out of memory\n");
    return 2;
  }
  if (outcome == Outcome::violated) {
    fmt::print("breaks {}\n", model->broken());
    return 1;
  }
  fmt::print(stderr, "{}\n", search.states().size());
  std::set<std::string> found;
  for (const std::uint64_t key : search.states()) found.insert(model->projection(key));
  for (const std::string& line : found) fmt::print("{}\n", line);
  return 0;
}

bool takes(int argc, char** argv) {
  if (argc == 1) return true;
  fmt::print(stderr, "twin-states: found '{}', expected {}\n", argv[1], "no argument");
  return false;
}

}  // namespace
}  // namespace xvm::sim::explore

int main(int argc, char** argv) {
  return xvm::sim::explore::takes(argc, argv) ? xvm::sim::explore::print_states() : 2;
}
