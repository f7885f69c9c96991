// What must hold in every state of a cluster, and between two states (docs/developers/rules.md).
#pragma once

#include "model/ports/cluster.hpp"
#include "model/ports/hypervisor.hpp"
#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/method.hpp"

#include <array>
#include <span>

namespace xvm {

// --- state invariants ----------------------------------------------------------------------------

// What must hold in every single state of a cluster (docs/developers/rules.md). Each predicate
// names the first node that breaks it.
//
//   if (const Broken broken = find_violation(view)) stop_and_report(broken);

// The bounded list of what can be wrong, one word for each, shared by reports, tests and planted
// bugs (docs/developers/rules.md).
//
//   const Broken broken = find_violation(view);
//   if (broken) std::cerr << to_text(broken.violation);
enum class Violation : std::uint8_t {
  none,
  two_execute,            // S1
  stale_executes,         // S1b
  paused_beside_another,  // S1b
  defined_twice,          // S2
  definition_lost,        // S3
  unproven_stop,          // S4
  unproven_start,         // S4
  forbidden_migration,    // S5
  act_of_old_epoch,       // S7: R4
  destroyed_unheld,       // S7: R4
  claim_skips,            // section 4
  claim_changed,          // section 4
  online_without_domain,  // S8
  good_copy_destroyed,    // S8b
  good_copy_refused,      // S8b
  affinity_broken,        // S9
  superseded_boot,        // S10
  healthy_rebooted,       // S11
  setting_overridden,     // S12
  booted_by_adoption,     // S12
  dependency_stopped,     // S13
  fenced_for_hold,        // S14
  request_repeated,       // S15
  killed_with_host,       // S16
  transition_loop,        // L3
  told_before_work,       // L4
};
template <>
struct EnumText<Violation> {
  static constexpr std::array text{"none"sv,
                                   "S1-two-execute"sv,
                                   "S1b-stale-executes"sv,
                                   "S1b-paused-beside-another"sv,
                                   "S2-defined-twice"sv,
                                   "S3-definition-lost"sv,
                                   "S4-unproven-stop"sv,
                                   "S4-unproven-start"sv,
                                   "S5-forbidden-migration"sv,
                                   "S7-act-of-old-epoch"sv,
                                   "S7-destroyed-unheld"sv,
                                   "claim-skips"sv,
                                   "claim-changed"sv,
                                   "S8-online-without-domain"sv,
                                   "S8b-good-copy-destroyed"sv,
                                   "S8b-good-copy-refused"sv,
                                   "S9-affinity-broken"sv,
                                   "S10-superseded-boot"sv,
                                   "S11-healthy-rebooted"sv,
                                   "S12-setting-overridden"sv,
                                   "S12-booted-by-adoption"sv,
                                   "S13-dependency-stopped"sv,
                                   "S14-fenced-for-hold"sv,
                                   "S15-request-repeated"sv,
                                   "S16-killed-with-host"sv,
                                   "L3-transition-loop"sv,
                                   "L4-told-before-work"sv};
};
static_assert(enum_count<Violation> == static_cast<std::size_t>(Violation::told_before_work) + 1);

struct Broken {
  Violation violation = Violation::none;
  NodeId node = NodeId::none;  // the node that the violation is about, or none
  constexpr explicit operator bool() const { return violation != Violation::none; }
  friend constexpr bool operator==(const Broken&, const Broken&) = default;
};

// A plain snapshot of a whole cluster as far as one domain is concerned: what really is, not what
// anybody believes. The simulator, the explorer and the labs fill it; the predicates
// below judge it (docs/developers/rules.md).
//
//   ClusterView view{.node_count = 2, .claim = held(Claim{}, NodeId{0})};
//   view.at(NodeId{0}).guest = {.kind = Copy::executing, .memory = {.incarnation = 1, .executed =
//   5}}; find_violation(view);                      // {Violation::none, NodeId::none}

// What of the domain is active on a node. Crashed and dying copies never execute again.
enum class Copy : std::uint8_t { none, executing, paused, incomplete, dead };

// How far a copy's memory has come. Every boot is a new incarnation; `executed` counts what that
// incarnation did up to this memory. A migrated copy keeps both numbers of its source.
struct Memory {
  std::uint32_t incarnation = 0;  // 0: no memory
  std::uint32_t executed = 0;

  // The other copy wrote to the disk what this memory knows nothing of.
  constexpr bool is_behind(const Memory& o) const {
    return incarnation < o.incarnation || (incarnation == o.incarnation && executed < o.executed);
  }
  friend constexpr bool operator==(const Memory&, const Memory&) = default;
};

struct Guest {
  Copy kind = Copy::none;
  Memory memory = {};
  bool by_administrator =
      false;  // somebody started or resumed it by hand: its overlaps count apart
  friend constexpr bool operator==(const Guest&, const Guest&) = default;
};

struct NodeView {
  bool up = true;              // the machine runs; a node that is down executes nothing
  bool member = true;          // says the cluster manager
  bool fencing_false = false;  // reported as fenced, but it runs on: its overlaps count apart
  bool defined = false;        // a persistent definition
  bool local_copy = false;     // an intact node-local copy of the definition (R1)
  Guest guest = {};

  constexpr bool is_executing() const { return up && guest.kind == Copy::executing; }
  constexpr bool has_copy() const {
    return up && guest.kind != Copy::none && guest.kind != Copy::dead;
  }
  constexpr bool is_excused() const { return fencing_false || guest.by_administrator; }
  friend constexpr bool operator==(const NodeView&, const NodeView&) = default;
};

// What the cluster manager believes of the resource on a node.
enum class Believed : std::uint8_t { offline, online, starting, stopping };

struct ClusterView {
  std::uint8_t node_count = 0;  // 0..16; nodes beyond do not exist
  std::array<NodeView, max_nodes> nodes{};
  std::array<Believed, max_nodes> believed{};
  Claim claim = {};      // the newest one linked, whether or not anybody can read it
  Memory furthest = {};  // the furthest that the domain ever executed, on any node
  bool admin_readable = true;
  bool intact_export = true;   // on ADMIN, read back or not
  bool had_definition = true;  // one was seen once: from then on it must not be lost
  bool all_destroyed = false;  // the faults injected destroyed every definition: nothing to keep
  bool quiescent = false;      // no method runs, no call is pending, no fault is outstanding

  constexpr NodeView& at(NodeId n) { return nodes[index(n)]; }
  constexpr const NodeView& at(NodeId n) const { return nodes[index(n)]; }
  constexpr NodeSet all() const {
    return NodeSet(static_cast<std::uint16_t>((1u << node_count) - 1u));
  }
  constexpr NodeSet executing() const {
    NodeSet set;
    for (NodeId n : all()) {
      if (at(n).is_executing()) set = set.with(n);
    }
    return set;
  }
  friend constexpr bool operator==(const ClusterView&, const ClusterView&) = default;
};

// S1: at most one node executes the domain; overlaps made by administrators or by a false fencing
// confirmation are counted apart (count_excused_overlaps).
Broken two_execute(const ClusterView& view);

// S1b: no copy executes whose memory is behind what the domain executed elsewhere already.
Broken stale_executes(const ClusterView& view);

// S1b: a paused copy beside another copy exists only while the claim says that a migration of these
// two is unfinished (moving, or held with a resume owed), or that one of them is condemned.
Broken paused_beside_another(const ClusterView& view);

// S2: at quiescence, ADMIN readable, the domain is defined on at most one member.
Broken defined_twice(const ClusterView& view);

// S3: an intact export, a node-local copy on a member or a definition on a member exists.
Broken definition_lost(const ClusterView& view);

// S8: at quiescence no resource is online on a node that is a member and has no copy of the domain.
Broken online_without_domain(const ClusterView& view);

// Every predicate above, in this order; the first violation.
Broken find_violation(const ClusterView& view);

// How many further nodes execute the domain for reasons that no agent can prevent.
int count_excused_overlaps(const ClusterView& view);

// Strong affinities between two domains.
enum class Affinity : std::uint8_t { together, apart };
struct AffinityRule {
  std::uint8_t first = 0;  // positions in the list of views
  std::uint8_t second = 0;
  Affinity kind = Affinity::apart;
  bool in_transit = false;  // RGM with Pre_evict: a negative affinity holds at every moment
};

// S9: strong affinities hold at quiescence, negative ones under RGM with Pre_evict in transit too;
// `together` is judged only when both domains execute somewhere.
Broken affinity_broken(std::span<const ClusterView> views, const AffinityRule& rule);

// --- step invariants -----------------------------------------------------------------------------

// What must hold between two states of a cluster, given what happened in between
// (docs/developers/rules.md). These catch what no single state shows: a stop that says "stopped"
// without having looked, an act of an old epoch, a claim that was rewritten.
//
//   ActDone done{.act = {Verb::destroy, peer}, .actor = self, .epoch_of_actor = 7};
//   if (const Broken broken = find_violation(before, done, after)) stop_and_report(broken);

// A method ended. `seen` is what it was told last of a node after its last act there; unknown when
// it was told nothing since, or when an act came later.
struct MethodEnded {
  Setting setting = {};
  Result result = Result::failed;
  Reason reason = Reason::none;
  NodeId node = NodeId::none;  // of the Finish
  std::array<Seen, max_nodes> seen{};
  friend constexpr bool operator==(const MethodEnded&, const MethodEnded&) = default;
};

// An act took effect, now, on behalf of a method that believed in that epoch when it issued it.
struct ActDone {
  Act act{Verb::create, NodeId::none};
  NodeId actor = NodeId::none;
  std::uint32_t epoch_of_actor = 0;
  bool blind = false;           // R1: a stop of its own node without a readable claim
  bool owner_executes = false;  // the claim's owner was observed executing before a destroy
  Method method = Method::stop;
  friend constexpr bool operator==(const ActDone&, const ActDone&) = default;
};

// A migration began, asked for by a method with these facts.
struct MigrationBegun {
  Setting setting = {};
  Facts facts = {};
  StartMigration request{NodeId::none, NodeId::none, false};
  StopIntent intent = StopIntent::evacuate;  // of a stop
  Seen source_seen = Seen::unknown;          // the last observation before it
  friend constexpr bool operator==(const MigrationBegun&, const MigrationBegun&) = default;
};

// S4: no stop reports success unless it was told that the domain is inactive on its node (and on
// the node that it says it stopped).
Broken unproven_stop(const MethodEnded& ended);

// S4: no start reports success unless it was told that the domain executes, or waits paused, here.
Broken unproven_start(const MethodEnded& ended);

// S5: what R10 forbids never migrates.
Broken forbidden_migration(const MigrationBegun& begun);

// S7, R4: an act takes effect only while the claim its actor believed in is the newest, or blind as
// R1 allows.
Broken act_of_old_epoch(const ClusterView& before, const ActDone& done);

// S7, R4: a copy on another node than the actor's is destroyed only while it is condemned, or while
// the claim is held elsewhere by a node that was observed executing, or while a migration with that
// copy is unsettled.
Broken destroyed_unheld(const ClusterView& before, const ActDone& done);

// Section 4: claims only grow, by exactly one epoch at a time.
Broken claim_skips(const ClusterView& before, const ClusterView& after);

// Section 4: a claim that was linked never changes.
Broken claim_changed(const ClusterView& before, const ClusterView& after);

// S8b: start neither refuses nor destroys a good migrated copy: held here by a migration, nothing
// owed, executing here.
Broken good_copy_destroyed(const ClusterView& before, const ActDone& done);
Broken good_copy_refused(const ClusterView& after, const MethodEnded& ended);

// Every predicate that applies to what happened; the first violation.
Broken find_violation(const ClusterView& before, const ClusterView& after);
Broken find_violation(const ClusterView& before, const ActDone& done, const ClusterView& after);
Broken find_violation(const ClusterView& before, const MigrationBegun& begun,
                      const ClusterView& after);
Broken find_violation(const ClusterView& before, const MethodEnded& ended,
                      const ClusterView& after);

}  // namespace xvm
