// What a start (or take-over) does next, given the newest claim and what was seen on every node
// (2008 design, section 4; R3, R5, R9, R14).
//
//   judge_start(view) -> {StartMove::take}       // link held(self), look again, then create
//
// The start loops: look, judge, do one thing, look again. Nothing is remembered between the looks
// but what the claim says, so a start that is killed and called again continues (R12).
#pragma once

#include "model/ports/cluster.hpp"
#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

#include <array>

namespace xvm {

// What was seen of one domain on every node that was asked: the input of the decisions.
//
//   Survey s;  s.ask(others);  s.note(peer, observation);  if (s.complete()) judge(...);
struct Survey {
  std::array<Seen, max_nodes> seen{};  // Seen::unknown until answered
  NodeSet defined = {};                // nodes on which a definition was seen, active or not
  NodeSet saved = {};                  // nodes that keep the guest's memory: a managed save
  NodeSet waiting = {};                // asked, not answered

  constexpr Seen at(NodeId n) const {
    return index(n) < max_nodes ? seen[index(n)] : Seen::unknown;
  }
  constexpr bool complete() const { return waiting.empty(); }

  // Forgets earlier answers of these nodes: an old observation proves nothing.
  constexpr void ask(NodeSet nodes) {
    waiting = waiting | nodes;
    defined = defined.without(nodes);
    saved = saved.without(nodes);
    for (NodeId n : nodes) seen[index(n)] = Seen::unknown;
  }
  constexpr void note(NodeId n, const Observation& o) {
    if (index(n) >= max_nodes) return;
    waiting = waiting.without(n);
    seen[index(n)] = classify(o);
    defined = o.defined && o.activity != Activity::unknown ? defined.with(n) : defined.without(n);
    saved = is_saved_memory(o) ? saved.with(n) : saved.without(n);
  }
  constexpr NodeSet active() const { return where(is_active); }
  constexpr NodeSet executing() const {
    return where([](Seen s) { return s == Seen::executing; });
  }
  template <class Is>
  constexpr NodeSet where(Is&& is) const {
    NodeSet nodes;
    for (unsigned i = 0; i < max_nodes; ++i) {
      if (is(seen[i])) nodes = nodes.with(static_cast<NodeId>(i));
    }
    return nodes;
  }

  friend constexpr bool operator==(const Survey&, const Survey&) = default;
};

enum class StartMove : std::uint8_t {
  refuse,      // end with failure: reason and node say why
  settle,      // a migration is unfinished: finish it first
  done,        // executing here and ours: the (NO-OP) start is complete but for the export
  take,        // link held(self)
  condemn,     // link condemned(node): an unwanted copy must go before anybody boots
  bring_down,  // shut the condemned (or our own dead) copy on node down
  pull,        // hand-over from node to here
  clear,       // destroy what a failed migration left on node, while this one executes (R4)
  retire,      // quarantine and undefine a shut-off definition on node (R9)
  create,      // everything is proven: define if need be, create
};

struct StartVerdict {
  StartMove move = StartMove::refuse;
  Reason reason = Reason::none;
  NodeId node = NodeId::none;
  friend constexpr bool operator==(const StartVerdict&, const StartVerdict&) = default;
};

struct StartView {
  const Setting& setting;
  const Facts& facts;
  const Claim& claim;
  const Survey& survey;
  bool may_pull;            // no hand-over was tried by this start yet
  NodeSet unretired;        // definitions that could not be retired: left, they are off
  NodeSet suspects = {};    // claims that this start replaced named them, or it saw a copy there
  NodeSet cleared = {};     // nodes whose leftover copy this start tried to destroy
  bool has_linked = false;  // this start linked a claim, or nobody can
  bool is_invalid = false;  // validate refuses the domain
};

// Where a method may deal with a copy, instead of waiting for a fencing. Pacemaker does not fence a
// node that has left in order, so nothing else would remove a copy that has crashed there.
NodeSet nodes_in_reach(const Setting& setting, const Facts& facts, const Survey& survey);

StartVerdict judge_start(const StartView& view);

// Neither a copy nor a definition was seen on these nodes: what was owed there is paid. A node that
// did not answer says nothing; whoever forgets debts keeps its.
bool leaves_nothing(const Survey& survey, NodeSet nodes);

// The nodes that count as members: all of the list when the cluster's facts are unreadable.
NodeSet members_of(const Setting& setting, const Facts& facts);

}  // namespace xvm
