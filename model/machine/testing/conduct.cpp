#include "model/machine/testing/walk.hpp"

#include "model/methods/settling.hpp"
#include "model/methods/start_judgement.hpp"
#include "model/methods/stop_judgement.hpp"

#include <algorithm>
#include <variant>

namespace xvm {
namespace {

template <class... Kinds>
bool is_one_of(const Action& action) {
  return (std::holds_alternative<Kinds>(action) || ...);
}

// The claim that the event brought, if the event is a claim that could be read.
const Claim* claim_in(const Event& event) {
  const auto* read = std::get_if<ClaimRead>(&event);
  return read != nullptr && read->outcome == StoreOutcome::ok ? &read->newest : nullptr;
}

bool runs(const Machine& m, Table table) {
  return std::any_of(m.frames.begin(), m.frames.begin() + m.depth,
                     [table](const Frame& f) { return f.table == table; });
}

// "Dying" is no death: on Xen a source dies once its guest has left.
bool has_crashed(const Observation& seen) {
  return seen.activity == Activity::crashed || seen.pause == PauseReason::crashed;
}

// The node that a request is about; nothing for requests about no node.
std::optional<NodeId> node_of(const Action& action) {
  return std::visit(
      [](const auto& a) -> std::optional<NodeId> {
        if constexpr (requires {
                        a.source;
                        a.target;
                      }) {
          return a.source;
        } else if constexpr (
            requires { a.node; } && !requires { a.reason; }) {
          return a.node;
        } else {
          return std::nullopt;  // Finish and Report may be about no node at all
        }
      },
      action);
}

}  // namespace

void Conduct::check(ConductRule rule, bool holds) {
  ++exercised[static_cast<std::size_t>(rule)];
  if (!holds && !broken_) broken_ = rule;
}

void Conduct::learn(const Machine& before, const Event& event) {
  if (const auto* e = std::get_if<FactsRead>(&event)) {
    // Settling asks who is a member; why the method was called stays as it was.
    if (!runs(before, Table::settling)) {
      facts_ = e->facts;
    } else if (e->facts.readable) {
      facts_.members = e->facts.members;
    }
  }
  if (const auto* e = std::get_if<Observed>(&event)) known_[index(e->node)] = classify(e->seen);
  if (const auto* e = std::get_if<Witnessed>(&event)) {
    if (e->witness == Witness::gone) known_[index(e->node)] = Seen::defined;
  }
  if (const auto* e = std::get_if<TargetChecked>(&event)) {
    fit_ = first_fault(e->report) ? fit_.without(e->node) : fit_.with(e->node);
  }
  if (const auto* e = std::get_if<Migrated>(&event)) {
    arrived_ = e->outcome == CallOutcome::ok ? NodeSet::of(before.context.target) : NodeSet{};
  }
  // Of a node that is fenced no job survives.
  if (const auto* e = std::get_if<JobIdle>(&event)) {
    const bool idle = e->outcome == CallOutcome::ok ||
                      (e->outcome == CallOutcome::unknown && !is_member(e->node));
    idle_ = idle ? idle_.with(e->node) : idle_.without(e->node);
  }
  if (const auto* e = std::get_if<Defined>(&event)) {
    if (e->outcome == CallOutcome::ok) saved_ = saved_.with(e->node);
    if (e->outcome == CallOutcome::ok) not_for_boot_ = not_for_boot_.without(e->node);
  }
  if (const auto* e = std::get_if<Exported>(&event)) {
    not_for_boot_ = e->not_for_boot ? not_for_boot_.with(e->node) : not_for_boot_.without(e->node);
    saved_ = e->outcome == ExportOutcome::failed ? saved_.without(e->node) : saved_.with(e->node);
  }
  if (const auto* e = std::get_if<Quarantined>(&event)) {
    saved_ = e->outcome == ExportOutcome::failed ? saved_.without(e->node) : saved_.with(e->node);
  }
}

// What was known of a node is no proof any more once something was done there.
void Conduct::forget(const Action& action) {
  if (const auto* a = std::get_if<Act>(&action)) known_[index(a->node)] = Seen::unknown;
  if (const auto* a = std::get_if<SendShutdown>(&action)) known_[index(a->node)] = Seen::unknown;
  if (const auto* a = std::get_if<StartMigration>(&action)) {
    known_[index(a->source)] = Seen::unknown;
    known_[index(a->target)] = Seen::unknown;
    fit_ = fit_.without(a->target);
    idle_ = idle_.without(a->source);
    died_ = died_.without(a->source);
  }
}

bool Conduct::is_member(NodeId n) const { return members_of(setting_, facts_).contains(n); }

bool Conduct::has_left(NodeId source) const {
  return is_member(source) && known(source) == Seen::absent && !died_.contains(source);
}

// Migration, step 4: of two copies one goes, and then the other one runs on.
void Conduct::check_settling(const Claim& believed, const Act& act) {
  using enum ConductRule;
  if (act.verb == Verb::resume) {
    const NodeId other = believed.other;
    const bool fenced = !is_member(other) && !is_active(known(other));
    check(r7_resume_after_proof, other == NodeId::none || is_known_inactive(other) || fenced);
  }
  if (act.verb == Verb::destroy && believed.state == ClaimState::held) {
    const Seen owner = known(believed.owner);
    const bool owner_runs = owner == Seen::executing || owner == Seen::dead;
    check(r4_running_copy_stays, known(act.node) != Seen::executing || owner_runs);
  }
}

void Conduct::check_act(const Machine& before, const Event& event, const Act& act,
                        const Machine& after) {
  using enum ConductRule;
  const Claim& believed = before.context.claim;
  // R7: the one act that follows a look, and no reading.
  if (setting_.resumes_first && act.verb == Verb::resume && believed.is_moving() &&
      arrived_.contains(act.node)) {
    check(r6_settles_when_idle, idle_.contains(believed.owner));
    check(r7_copy_is_evident, std::holds_alternative<Observed>(event) && has_left(believed.owner) &&
                                  is_member(act.node) && known(act.node) == Seen::paused);
    return;
  }
  const Claim* read = claim_in(event);
  const bool own = act.node == setting_.self;
  if (read != nullptr) {
    check(r4_act_follows_reread, *read == believed);
  } else {
    check(r4_act_follows_reread, std::holds_alternative<ClaimRead>(event));
    const bool takes_down = act.verb == Verb::destroy || act.verb == Verb::undefine;
    check(r4_blind_is_a_stop_here, setting_.method == Method::stop && own && takes_down);
  }
  if (runs(after, Table::settling)) check_settling(believed, act);
  const bool unsettled_there = believed.unsettled() && believed.involves(act.node);
  switch (act.verb) {
    case Verb::create:
      check(r4_create_is_held, own && believed.held_by(act.node));
      check(r8_create_is_saved, saved_.without(not_for_boot_).contains(act.node));
      break;
    case Verb::resume:
      check(r4_resume_is_owed, believed.held_by(act.node) &&
                                   believed.resume_owed != (setting_.method == Method::probe));
      break;
    case Verb::undefine:
      check(r8_undefine_is_saved, saved_.contains(act.node));
      check(s6_evidence_is_kept, !unsettled_there);
      if (setting_.method == Method::stop) {
        check(r14_undefine_is_drained, idle_.contains(act.node));
      }
      break;
    case Verb::destroy: check_destroy(believed, act.node, after); break;
  }
}

void Conduct::check_destroy(const Claim& believed, NodeId node, const Machine& after) {
  using enum ConductRule;
  if (node == setting_.self) {
    const bool hand_over = setting_.method == Method::hand_over;
    if (hand_over) check(s8_hand_over_never_stops, runs(after, Table::settling));
    const bool sweeps = setting_.method == Method::probe ||
                        (setting_.method == Method::reconcile && !runs(after, Table::settling));
    if (sweeps) check_sweep(believed);
    return;
  }
  const bool condemned = believed.state == ClaimState::condemned && believed.owner == node;
  const bool rest_of_migration =
      believed.state == ClaimState::held && believed.other == node && believed.resume_owed;
  // R15: what the last stop here migrated away is taken down when the resource is disabled.
  const bool follows = setting_.method == Method::stop && setting_.engine == Engine::gds &&
                       believed.migrated_away_from(setting_.self) && believed.owner == node;
  // R13: the paused copy of a failed migration, while its owner executes here.
  const Seen copy = known(node);
  const bool pays = setting_.method == Method::reconcile || setting_.method == Method::start ||
                    setting_.method == Method::take_over;
  const bool is_debt = pays && believed.held_by(setting_.self) && believed.other == node &&
                       known(setting_.self) == Seen::executing && is_active(copy) &&
                       copy != Seen::executing;
  check(r4_peer_destroy_is_named, condemned || rest_of_migration || follows || is_debt);
}

void Conduct::check_migration(const Machine& before, const StartMigration& r) {
  const Facts& f = facts_;
  const bool is_paused = known(r.source) == Seen::paused;
  const bool waits_for_disk =
      is_paused && setting_.method == Method::stop && setting_.migrates_on_io_error;
  const bool waits = waits_for_disk || (is_paused && setting_.method == Method::hand_over);
  bool allowed = setting_.failover != FailoverType::normal && r.source != r.target &&
                 setting_.nodes.contains(r.target) &&
                 r.live == (setting_.failover == FailoverType::migrate_live) &&
                 (known(r.source) == Seen::executing || waits) &&
                 before.context.claim.moving_from(r.source) &&
                 before.context.claim.other == r.target;
  if (setting_.method == Method::stop) {
    allowed = allowed && setting_.engine == Engine::gds && f.readable &&
              f.on_off == OnOffSwitch::enabled && f.rg_state == RgState::pending_offline &&
              f.targets == TargetNodes::one && f.target == r.target &&
              (f.status_ok || waits_for_disk) && f.last_plugin_ok && !f.giveover &&
              r.source == setting_.self;
  } else if (setting_.method == Method::hand_over) {
    allowed = allowed && r.source == setting_.self && r.target == setting_.hand_over_to &&
              f.status_ok && f.last_plugin_ok;
  } else if (setting_.method == Method::start) {
    allowed = allowed && r.target == setting_.self && f.readable && !f.online.contains(r.source);
  } else {
    allowed = false;
  }
  check(ConductRule::r10_migration_is_allowed, allowed);
  check(
      ConductRule::r17_no_way_back,
      !r.post_copy || (setting_.post_copy && before.context.claim.state == ClaimState::post_copy));
  check(ConductRule::s5_target_is_fit, fit_.contains(r.target));
}

void Conduct::check_link(const Machine& before, const LinkClaim& link) {
  const Claim& believed = before.context.claim;
  check(ConductRule::r4_links_next_epoch, link.next.epoch == believed.epoch + 1);
  const bool starts = setting_.method == Method::start || setting_.method == Method::take_over;
  const bool takes = link.next.held_by(setting_.self) && link.next.other == NodeId::none &&
                     !believed.held_by(setting_.self);
  if (!starts || !takes) return;
  const NodeSet named = believed.named().without(setting_.self) & members_of(setting_, facts_);
  // R19: a copy that waits beside one that executes is stale, whatever the claim says.
  const bool adopts =
      setting_.engine == Engine::pacemaker && known(setting_.self) == Seen::executing;
  for (NodeId n : named) {
    check(ConductRule::r3_named_are_proven,
          is_known_inactive(n) || (adopts && is_left_behind(known(n))));
  }
}

// Migration, step 3: only a source that is absent and undefined proves that nothing ran past a copy
// that waits; a copy that executes is the guest.
void Conduct::check_commit(const Claim& believed, const LinkClaim& link) {
  const NodeId source = believed.owner;
  if (believed.state == ClaimState::post_copy && known(source) == Seen::incomplete) {
    return check(ConductRule::r17_no_way_back, !link.next.held_by(source));
  }
  if (!link.next.held_by(believed.other)) return;
  check(ConductRule::r7_copy_is_evident,
        has_left(source) || known(believed.other) == Seen::executing);
}

void Conduct::check_sweep(const Claim& believed) {
  const bool condemned = believed.state == ClaimState::condemned && believed.owner == setting_.self;
  const bool runs_elsewhere =
      believed.state == ClaimState::held && known(believed.owner) == Seen::executing;
  check(ConductRule::r4_sweep_is_proven, condemned || runs_elsewhere);
}

// R15: a second stop finds nothing here, because the first one had migrated the guest.
void Conduct::check_target_off(const Context& c) {
  const bool is_switch =
      stop_intent(setting_.engine, facts_, setting_.self) == StopIntent::switch_over;
  const bool left = c.claim.migrated_away_from(setting_.self) && !c.claim.unsettled();
  if (setting_.engine != Engine::gds || is_switch || !left || !c.admin_readable) return;
  if (c.migration_spent || !is_member(c.claim.owner)) return;
  check(ConductRule::r15_off_is_off, is_known_inactive(c.claim.owner));
}

void Conduct::check_finish(const Finish& finish, const Machine& after) {
  using enum ConductRule;
  if (finish.result != Result::success) return;
  switch (setting_.method) {
    case Method::stop:
      // A stop that is about its own copy says nothing of another one.
      if (finish.node != setting_.self) check_target_off(after.context);
      check(s4_stop_is_proven,
            is_known_inactive(setting_.self) &&
                (finish.reason != Reason::stopped || is_known_inactive(finish.node)));
      break;
    case Method::start:
    case Method::take_over:
      check(s4_start_is_proven,
            known(setting_.self) ==
                (finish.reason == Reason::paused_tolerated ? Seen::paused : Seen::executing));
      break;
    case Method::hand_over: {
      // A copy that crashed once it ran at the target was handed over all the same: the take-over
      // tells. A NO-OP hand-over rests on the claim and on nothing being active here.
      const Seen there = known(setting_.hand_over_to);
      check(s4_hand_over_is_proven,
            there == Seen::executing || there == Seen::dead || is_known_inactive(setting_.self));
      break;
    }
    case Method::validate:
    case Method::probe:
    case Method::reconcile: break;
  }
}

void Conduct::check_scope(const Action& action) {
  using enum ConductRule;
  switch (setting_.method) {
    case Method::probe: {
      const bool resumes = action == Action{Act{Verb::resume, setting_.self}} &&
                           setting_.on_io_error != OnIoError::leave;
      const bool looks =
          is_one_of<Observe, ReadClaim, AskWitness, RunPlugin, Examine, ArmTimer, Finish>(action);
      const bool sweeps =
          setting_.is_initial && (is_one_of<ReadFacts, Report>(action) ||
                                  action == Action{Act{Verb::destroy, setting_.self}});
      check(r13_probe_only_looks, looks || resumes || sweeps);
      break;
    }
    case Method::validate: check(validate_only_inspects, is_one_of<Inspect, Finish>(action)); break;
    case Method::reconcile: {
      const auto* act = std::get_if<Act>(&action);
      const bool creates = act != nullptr && act->verb == Verb::create;
      check(r13_janitor_never_starts,
            !creates && !is_one_of<Define, StartMigration, SendShutdown>(action));
      break;
    }
    case Method::hand_over: {
      // It gives a transient guest its definition here, before it is copied, and nobody else one.
      const auto* defines = std::get_if<Define>(&action);
      const bool elsewhere = defines != nullptr && defines->node != setting_.self;
      check(s8_hand_over_never_stops, !elsewhere && !is_one_of<SendShutdown>(action));
      break;
    }
    case Method::start:
    case Method::stop:
    case Method::take_over: break;
  }
}

void Conduct::check_reconcile(const Claim& believed, const Action& action) {
  if (setting_.method != Method::reconcile || !believed.unsettled()) return;
  if (!is_one_of<Act, LinkClaim, AbortJob>(action)) return;
  check(ConductRule::r13_methods_settle, facts_.readable && facts_.methods.empty());
}

void Conduct::check_action(const Machine& before, const Event& event, const Action& action,
                           const Machine& after) {
  check_scope(action);
  if (const auto node = node_of(action)) {
    check(ConductRule::node_of_the_list, setting_.nodes.contains(*node));
  }
  if (const auto* a = std::get_if<Act>(&action)) check_act(before, event, *a, after);
  if (const auto* a = std::get_if<LinkClaim>(&action)) {
    check_link(before, *a);
    const bool settles = before.top().table == Table::settling && before.context.claim.is_moving();
    if (settles) {
      check(ConductRule::r6_settles_when_idle, idle_.contains(before.context.source));
      check_commit(before.context.claim, *a);
    }
  }
  check_reconcile(before.context.claim, action);
  if (const auto* a = std::get_if<Finish>(&action)) check_finish(*a, after);
  if (const auto* a = std::get_if<StartMigration>(&action)) {
    const Claim* read = claim_in(event);
    check(ConductRule::r4_act_follows_reread, read != nullptr && *read == before.context.claim);
    check_migration(before, *a);
  }
  forget(action);
}

std::optional<ConductRule> Conduct::see(const Machine& before, const Event& event,
                                        const Outbox& out, const Machine& after) {
  learn(before, event);
  const auto* observed = std::get_if<Observed>(&event);
  const bool in_mid_copy = observed != nullptr && before.top().table == Table::migration;
  if (in_mid_copy && has_crashed(observed->seen)) died_ = died_.with(observed->node);
  for (const Action& action : out) check_action(before, event, action, after);
  const auto* expired = std::get_if<Expired>(&event);
  const bool takes_too_long = expired != nullptr && expired->timer == Timer::migration_limit &&
                              before.top().table == Table::migration;
  if (takes_too_long) {
    check(ConductRule::r11_copy_is_aborted,
          std::any_of(out.begin(), out.end(),
                      [](const Action& a) { return is_one_of<AbortJob>(a); }));
  }
  const auto ends =
      std::count_if(out.begin(), out.end(), [](const Action& a) { return is_one_of<Finish>(a); });
  const bool is_last = !out.empty() && is_one_of<Finish>(*(out.end() - 1));
  check(ConductRule::ends_with_finish, after.finished() ? ends == 1 && is_last : ends == 0);
  return broken_;
}

}  // namespace xvm
