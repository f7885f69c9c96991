#include "model/invariants/invariants.hpp"

namespace xvm {

// --- state invariants ----------------------------------------------------------------------------

namespace {

// Nodes that execute without an excuse; of an excused overlap the others remain.
NodeSet answerable(const ClusterView& view) {
  NodeSet set;
  for (NodeId n : view.executing()) {
    if (!view.at(n).is_excused()) set = set.with(n);
  }
  return set;
}

NodeId last_of(NodeSet set) {
  NodeId last = NodeId::none;
  for (NodeId n : set) last = n;
  return last;
}

bool claim_explains(const ClusterView& view, NodeId paused, NodeId other) {
  const Claim& claim = view.claim;
  if (claim.state == ClaimState::condemned) return claim.owner == paused || claim.owner == other;
  return claim.unsettled() && claim.involves(paused) && claim.involves(other);
}

bool is_paused_copy(const NodeView& node) {
  return node.has_copy() && node.guest.kind != Copy::executing;
}

}  // namespace

Broken two_execute(const ClusterView& view) {
  const NodeSet set = answerable(view);
  return set.size() > 1 ? Broken{Violation::two_execute, last_of(set)} : Broken{};
}

Broken stale_executes(const ClusterView& view) {
  for (NodeId n : answerable(view)) {
    if (view.at(n).guest.memory.is_behind(view.furthest)) return {Violation::stale_executes, n};
  }
  return {};
}

Broken paused_beside_another(const ClusterView& view) {
  for (NodeId n : view.all()) {
    if (!is_paused_copy(view.at(n)) || view.at(n).is_excused()) continue;
    for (NodeId o : view.all().without(n)) {
      const bool beside = view.at(o).has_copy() && !view.at(o).is_excused();
      if (beside && !claim_explains(view, n, o)) return {Violation::paused_beside_another, n};
    }
  }
  return {};
}

Broken defined_twice(const ClusterView& view) {
  if (!view.quiescent || !view.admin_readable) return {};
  NodeSet defined;
  for (NodeId n : view.all()) {
    const NodeView& node = view.at(n);
    if (node.up && node.member && node.defined) defined = defined.with(n);
  }
  return defined.size() > 1 ? Broken{Violation::defined_twice, last_of(defined)} : Broken{};
}

Broken definition_lost(const ClusterView& view) {
  if (!view.had_definition || view.all_destroyed || view.intact_export) return {};
  for (NodeId n : view.all()) {
    const NodeView& node = view.at(n);
    if (node.member && (node.defined || node.local_copy)) return {};
  }
  return {Violation::definition_lost, NodeId::none};
}

Broken online_without_domain(const ClusterView& view) {
  if (!view.quiescent) return {};
  for (NodeId n : view.all()) {
    const NodeView& node = view.at(n);
    const bool online = view.believed[index(n)] == Believed::online;
    if (online && node.up && node.member && node.guest.kind == Copy::none) {
      return {Violation::online_without_domain, n};
    }
  }
  return {};
}

Broken find_violation(const ClusterView& view) {
  constexpr std::array predicates{two_execute,   stale_executes,  paused_beside_another,
                                  defined_twice, definition_lost, online_without_domain};
  for (const auto predicate : predicates) {
    if (const Broken broken = predicate(view)) return broken;
  }
  return {};
}

int count_excused_overlaps(const ClusterView& view) {
  const int all = view.executing().size();
  const int plain = answerable(view).size();
  const int shared = plain > 0 ? all - plain : all - plain - 1;
  return shared > 0 ? shared : 0;
}

Broken affinity_broken(std::span<const ClusterView> views, const AffinityRule& rule) {
  const ClusterView& a = views[rule.first];
  const ClusterView& b = views[rule.second];
  if (!rule.in_transit && !(a.quiescent && b.quiescent)) return {};
  const NodeSet shared = a.executing() & b.executing();
  if (rule.kind == Affinity::apart) {
    return shared.empty() ? Broken{} : Broken{Violation::affinity_broken, last_of(shared)};
  }
  if (!(a.quiescent && b.quiescent) || a.executing().empty() || b.executing().empty()) return {};
  return shared.empty() ? Broken{Violation::affinity_broken, last_of(a.executing())} : Broken{};
}

// --- step invariants -----------------------------------------------------------------------------

namespace {

Seen seen_at(const MethodEnded& ended, NodeId n) {
  return index(n) < max_nodes ? ended.seen[index(n)] : Seen::unknown;
}

bool starts(Method method) { return method == Method::start || method == Method::take_over; }

bool is_good_migrated_copy(const ClusterView& view, NodeId n) {
  return view.claim.held_by(n) && view.claim.other != NodeId::none && !view.claim.resume_owed &&
         view.at(n).is_executing();
}

// The first violation of several answers.
template <class... Rest>
Broken first_of(const Broken& broken, const Rest&... rest) {
  if constexpr (sizeof...(Rest) == 0) {
    return broken;
  } else {
    return broken ? broken : first_of(rest...);
  }
}

}  // namespace

Broken unproven_stop(const MethodEnded& ended) {
  if (ended.setting.method != Method::stop || ended.result != Result::success) return {};
  const NodeId self = ended.setting.self;
  if (!proves_inactive(seen_at(ended, self))) return {Violation::unproven_stop, self};
  const bool names_another = ended.reason == Reason::stopped && ended.node != NodeId::none;
  if (names_another && !proves_inactive(seen_at(ended, ended.node))) {
    return {Violation::unproven_stop, ended.node};
  }
  return {};
}

Broken unproven_start(const MethodEnded& ended) {
  if (!starts(ended.setting.method) || ended.result != Result::success) return {};
  const Seen here = seen_at(ended, ended.setting.self);
  const bool waits = ended.reason == Reason::paused_tolerated && here == Seen::paused;
  if (here == Seen::executing || waits) return {};
  return {Violation::unproven_start, ended.setting.self};
}

Broken forbidden_migration(const MigrationBegun& begun) {
  const Setting& s = begun.setting;
  const NodeId source = begun.request.source;
  const Broken broken{Violation::forbidden_migration, source};
  const bool is_paused = begun.source_seen == Seen::paused;
  // The probe calls a guest degraded that an I/O error has paused.
  const bool waits_for_disk = is_paused && s.method == Method::stop && s.migrates_on_io_error;
  const bool waits = waits_for_disk || (is_paused && s.method == Method::hand_over);
  if (s.failover == FailoverType::normal) return broken;
  if (begun.source_seen != Seen::executing && !waits) return broken;
  if (s.method == Method::start) return begun.request.target == s.self ? Broken{} : broken;
  if (s.method != Method::stop && s.method != Method::hand_over) return broken;
  if (!begun.facts.status_ok && !waits_for_disk) return broken;
  if (source != s.self || !begun.facts.last_plugin_ok) return broken;
  const bool asked = s.method == Method::stop ? begun.intent == StopIntent::switch_over &&
                                                    begun.facts.target == begun.request.target
                                              : s.hand_over_to == begun.request.target;
  return asked ? Broken{} : broken;
}

Broken act_of_old_epoch(const ClusterView& before, const ActDone& done) {
  if (done.blind) {
    const bool allowed = done.method == Method::stop && done.act.node == done.actor &&
                         (done.act.verb == Verb::destroy || done.act.verb == Verb::undefine);
    return allowed ? Broken{} : Broken{Violation::act_of_old_epoch, done.act.node};
  }
  if (done.epoch_of_actor == before.claim.epoch) return {};
  return {Violation::act_of_old_epoch, done.act.node};
}

Broken destroyed_unheld(const ClusterView& before, const ActDone& done) {
  if (done.act.verb != Verb::destroy || done.act.node == done.actor) return {};
  const NodeId n = done.act.node;
  const Claim& claim = before.claim;
  const bool condemned = claim.state == ClaimState::condemned && claim.owner == n;
  const bool held_elsewhere = claim.state == ClaimState::held && claim.owner != n;
  const bool settles = claim.unsettled() && claim.other == n;
  // R15: the stop of the source takes down what it migrated away.
  const bool follows =
      done.method == Method::stop && claim.migrated_away_from(done.actor) && claim.owner == n;
  if (condemned || settles || follows || (held_elsewhere && done.owner_executes)) return {};
  return {Violation::destroyed_unheld, n};
}

Broken claim_skips(const ClusterView& before, const ClusterView& after) {
  const std::uint32_t was = before.claim.epoch;
  const std::uint32_t is = after.claim.epoch;
  if (is == was || is == was + 1) return {};
  return {Violation::claim_skips, after.claim.owner};
}

Broken claim_changed(const ClusterView& before, const ClusterView& after) {
  if (before.claim.epoch != after.claim.epoch || before.claim == after.claim) return {};
  return {Violation::claim_changed, after.claim.owner};
}

Broken good_copy_destroyed(const ClusterView& before, const ActDone& done) {
  const NodeId n = done.act.node;
  const bool kills = starts(done.method) && done.act.verb == Verb::destroy;
  if (!kills || index(n) >= before.node_count || !is_good_migrated_copy(before, n)) return {};
  return {Violation::good_copy_destroyed, n};
}

Broken good_copy_refused(const ClusterView& after, const MethodEnded& ended) {
  const NodeId self = ended.setting.self;
  const bool refuses = starts(ended.setting.method) && ended.result == Result::failed;
  // What it was told: a start that could not ask, or was told otherwise, had reason to refuse.
  const bool knew = after.admin_readable && seen_at(ended, self) == Seen::executing;
  if (!refuses || !knew || index(self) >= after.node_count) return {};
  return is_good_migrated_copy(after, self) ? Broken{Violation::good_copy_refused, self} : Broken{};
}

Broken find_violation(const ClusterView& before, const ClusterView& after) {
  return first_of(claim_skips(before, after), claim_changed(before, after));
}

Broken find_violation(const ClusterView& before, const ActDone& done, const ClusterView& after) {
  return first_of(act_of_old_epoch(before, done), destroyed_unheld(before, done),
                  good_copy_destroyed(before, done), find_violation(before, after));
}

Broken find_violation(const ClusterView& before, const MigrationBegun& begun,
                      const ClusterView& after) {
  return first_of(forbidden_migration(begun), find_violation(before, after));
}

Broken find_violation(const ClusterView& before, const MethodEnded& ended,
                      const ClusterView& after) {
  return first_of(unproven_stop(ended), unproven_start(ended), good_copy_refused(after, ended),
                  find_violation(before, after));
}

}  // namespace xvm
