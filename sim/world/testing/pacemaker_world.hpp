// For tests only: three nodes under Pacemaker with one domain, whose actions end as a test says,
// whose timers run out when it says so.
//
//   struct Stack : PacemakerCluster { ... };
//   settle();  happen(Kind::isolate, c);
#pragma once

#include "sim/world/apply.hpp"
#include "sim/world/choices.hpp"
#include "sim/world/cluster.hpp"

#include <gtest/gtest.h>

#include <memory>

namespace xvm::sim {

struct PacemakerCluster : testing::Test {
  using W = PacemakerWorld33;
  using Op = pacemaker::Op;
  static constexpr NodeId a{0};
  static constexpr NodeId b{1};
  static constexpr NodeId c{2};

  static Formation plan() {
    Formation f = alike({.nodes = 3, .domains = 1});
    f.engine = Engine::pacemaker;
    f.pacemaker.stickiness = 100;
    return f;
  }

  void happen(Kind kind, NodeId n, unsigned detail = 0, unsigned slot = 0) {
    apply(w,
          {kind, Choice::no_domain, n, 0, static_cast<std::uint8_t>(slot),
           static_cast<std::uint8_t>(detail), 0, 0},
          *scratch);
  }
  void order(pacemaker::Verb verb, NodeId n = NodeId::none) { command(w, 0, verb, n, *scratch); }
  // The timers of the stack that run now run out.
  void time_passes() {
    const auto timers = w.stack_timers;
    for (unsigned i = 0, count = w.stack_timer_count; i < count; ++i) {
      const pacemaker::Timer& t = timers[i].timer;
      const auto end = w.stack_timers.begin() + w.stack_timer_count;
      const bool cancelled = std::find(w.stack_timers.begin(), end, timers[i]) == end;
      if (!cancelled) happen(Kind::stack_timer, t.node, static_cast<unsigned>(t.name), t.slot);
    }
  }
  auto& run(NodeId n, Op op) { return w.domains[0].places[index(n)].runs[is_probe(op) ? 1 : 0]; }
  bool is_launched(NodeId n, Op op) {
    return run(n, op).life == Life::launched && run(n, op).method == op;
  }
  void end(NodeId n, Op op, std::uint8_t exit_code = 0) {
    ASSERT_TRUE(is_launched(n, op)) << to_text(op);
    run(n, op).life = Life::ended;
    run(n, op).exit_code = exit_code;
    tell_end(At<W>{w, 0, n, static_cast<std::uint8_t>(is_probe(op) ? 1 : 0)}, *scratch);
  }
  // The nodes have joined, the domain was probed and started on node a.
  void start() {
    time_passes();
    for (const NodeId n : {a, b, c}) end(n, Op::probe, 7);
    end(a, Op::start);
    end(a, Op::monitor);
  }
  NodeSet members() { return pacemaker::members(w.pacemaker); }

  std::unique_ptr<Scratch> scratch = std::make_unique<Scratch>();
  std::unique_ptr<W> world = std::make_unique<W>(form<W>(plan(), *scratch));
  W& w = *world;
};

}  // namespace xvm::sim
