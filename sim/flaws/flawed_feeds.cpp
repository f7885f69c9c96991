// What the flawed stepper feeds: the shipped tables, which hear and believe what flawed_feeds.cpp
// says, and a few courses of events that no row has.
#include "model/machine/step.hpp"
#include "sim/flaws/flaw.hpp"

namespace xvm::sim {

// --- mistakes ------------------------------------------------------------------------------------

namespace {

constexpr Observation off{.activity = Activity::inactive};
constexpr Observation shut_off{.activity = Activity::inactive, .defined = true};

bool takes_silence_for_off(Table table, const Context& c, NodeId n) {
  const bool here = n == c.setting.self;
  switch (table) {
    case Table::start: return !here && planted(Flaw::silent_peer_is_off);
    case Table::stop:
    case Table::shutdown: return planted(Flaw::silence_is_stopped);
    case Table::settling: return n == c.source && planted(Flaw::silent_source_is_gone);
    default: return false;
  }
}

struct Hearing {
  Table table;
  const Context& c;

  Event operator()(const Observed& e) const {
    const bool is_silent = e.seen.activity == Activity::unknown;
    if (is_silent && takes_silence_for_off(table, c, e.node)) return Observed{e.node, off};
    const bool is_peer = table == Table::start && e.node != c.setting.self;
    if (is_peer && planted(Flaw::no_peer_check)) return Observed{e.node, off};
    return e;
  }
  Event operator()(const ClaimRead& e) const {
    const bool is_lost = e.outcome == StoreOutcome::ok && e.newest.epoch < c.claim.epoch;
    return is_lost && planted(Flaw::lost_write_believed) ? ClaimRead{e.outcome, c.claim} : e;
  }
  Event operator()(const FactsRead& e) const {
    if (table != Table::reconcile || !planted(Flaw::settles_under_a_method)) return e;
    FactsRead alone = e;
    alone.facts.readable = true;
    alone.facts.methods = {};
    return alone;
  }
  Event operator()(const TargetChecked& e) const {
    if (!planted(Flaw::abandoned_call_ignored)) return e;
    constexpr auto abandoned = 1u << static_cast<unsigned>(TargetFault::abandoned_call);
    return TargetChecked{e.node, {static_cast<std::uint16_t>(e.report.faults & ~abandoned)}};
  }
  template <class Other>
  Event operator()(const Other& e) const {
    return e;
  }
};

using Answer = std::optional<Event>;

struct Believing {
  Table table;
  std::string_view state;
  const Context& c;

  bool in(Table t, std::string_view s, Flaw f) const {
    return table == t && state == s && planted(f);
  }
  Answer operator()(const ReadClaim&) const {
    const bool before_act = in(Table::act, "Rereading", Flaw::no_reread);
    const bool before_copy = in(Table::migration, "Rereading", Flaw::no_reread);
    if (!before_act && !before_copy) return std::nullopt;
    return ClaimRead{StoreOutcome::ok, c.claim};
  }
  Answer operator()(const Export& a) const {
    const bool skipped = in(Table::stop, "Exporting", Flaw::undefines_unsaved) ||
                         in(Table::start, "ExportingBefore", Flaw::exports_late) ||
                         in(Table::migration, "Exporting", Flaw::exports_late);
    return skipped ? Answer(Exported{a.node, ExportOutcome::intact}) : std::nullopt;
  }
  Answer operator()(const AwaitIdle& a) const {
    const bool skipped = in(Table::stop, "Draining", Flaw::stragglers_forgotten) ||
                         in(Table::settling, "AwaitingIdle", Flaw::running_job_ignored) ||
                         in(Table::settling, "Calming", Flaw::running_job_ignored);
    return skipped ? Answer(JobIdle{a.node, CallOutcome::ok}) : std::nullopt;
  }
  Answer operator()(const CheckTarget& a) const {
    const bool skipped = in(Table::migration, "Checking", Flaw::unchecked_target);
    return skipped ? Answer(TargetChecked{a.target, {}}) : std::nullopt;
  }
  Answer operator()(const Observe& a) const {
    const bool destroyed = in(Table::shutdown, "Proving", Flaw::destroy_believed) ||
                           in(Table::stop, "LastLook", Flaw::destroy_believed);
    if (destroyed) return Observed{a.node, shut_off};
    if (!in(Table::start, "ProvingRun", Flaw::create_believed)) return std::nullopt;
    return Observed{a.node, {.activity = Activity::running, .defined = true}};
  }
  template <class Other>
  Answer operator()(const Other&) const {
    return std::nullopt;
  }
};

}  // namespace

Event as_heard(Table table, const Context& context, const Event& event) {
  return std::visit(Hearing{table, context}, event);
}

std::optional<Event> as_believed(Table table, std::string_view state, const Context& context,
                                 const Action& action) {
  return std::visit(Believing{table, state, context}, action);
}

}  // namespace xvm::sim

namespace xvm {

// --- flawed feeds --------------------------------------------------------------------------------

namespace {

using sim::Flaw;
using sim::planted;
using StateName = std::string_view (*)(std::uint8_t);
using Feed = Taken (*)(std::uint8_t&, Context&, Outbox&, const Fed&);

struct Wrong {
  Table table;
  Feed sound;
  StateName name;
  std::uint8_t& state;
  Context& c;
  Outbox& out;

  template <class E>
  static const E* outside(const Fed& fed) {
    const auto* event = std::get_if<const Event*>(&fed);
    return event == nullptr ? nullptr : std::get_if<E>(*event);
  }

  // What it takes for answered is not asked, and the answer comes at once.
  Taken feed(const Fed& fed) const {
    Outbox asked;
    const Taken taken = sound(state, c, asked, fed);
    for (const Action& action : asked) {
      const auto answer = sim::as_believed(table, name(state), c, action);
      if (!answer) {
        out.push(resumes_first(action) ? Action(Act{Verb::resume, c.act_node}) : action);
      } else if (feed(&*answer) != Taken::taken) {
        return Taken::impossible;
      }
    }
    return taken;
  }

  // --- courses that no row has -------------------------------------------------------------------

  // Whoever lost the race for an epoch writes the next one over it, and reads nothing.
  bool writes_over(const Fed& fed) const {
    const auto* linked = outside<ClaimLinked>(fed);
    if (!planted(Flaw::claim_overwritten) || linked == nullptr) return false;
    if (linked->outcome != LinkOutcome::lost) return false;
    Claim next = linked->claim;
    ++next.epoch;
    out.push(LinkClaim{next});
    return true;
  }

  // The owner's copy is resumed, and only then the claim says whose it is.
  bool resumes_first(const Action& action) const {
    const auto* link = std::get_if<LinkClaim>(&action);
    if (!planted(Flaw::resumes_before_claim) || table != Table::settling || link == nullptr) {
      return false;
    }
    if (name(state) != "Claiming" || link->next.state != ClaimState::held) return false;
    c.act_node = link->next.owner;
    return true;
  }
  bool claims_afterwards(const Fed& fed) const {
    const auto* acted = outside<Acted>(fed);
    if (table != Table::settling || acted == nullptr || name(state) != "Claiming") return false;
    const NodeId other = acted->node == c.source ? c.target : c.source;
    out.push(LinkClaim{held_after_migration(c.claim, acted->node, other, true)});
    return true;
  }

  // It waits for a guest, or for a copy, as long as that takes.
  bool waits_on(const Fed& fed) const {
    const auto* expired = outside<Expired>(fed);
    if (expired == nullptr) return false;
    return (planted(Flaw::never_destroys) && expired->timer == Timer::graceful) ||
           (planted(Flaw::copy_never_aborted) && expired->timer == Timer::migration_limit);
  }

  // It does not wait for the guest at all.
  bool destroys_at_once() const {
    return planted(Flaw::destroys_at_once) && table == Table::shutdown && name(state) == "Graceful";
  }

  // What the call returned is taken for what happened: nobody looks at either side.
  bool believes_outcome(const Fed& fed) const {
    if (!planted(Flaw::outcome_believed) || table != Table::migration) return false;
    if (const auto* migrated = outside<Migrated>(fed)) {
      const bool moved = migrated->outcome == CallOutcome::ok;
      c.expired.clear();
      out.push(Unwatch{c.source});
      out.push(DisarmTimers{});
      out.push(LinkClaim{held_after_migration(c.claim, moved ? c.target : c.source,
                                              moved ? c.source : c.target, false)});
      return true;
    }
    const auto* linked = outside<ClaimLinked>(fed);
    if (linked == nullptr || name(state) == "Claiming") return false;
    if (linked->outcome == LinkOutcome::won) c.claim = linked->claim;
    c.returned = linked->claim.owner == c.target ? Return::on_target : Return::on_source;
    c.next = Next::give_back;
    return true;
  }

  // The definition on the source is taken for a leftover although the claim is moving from there.
  Taken undefine_anyway(const Fed& fed) const {
    const Claim claim = c.claim;
    c.claim = {.epoch = claim.epoch};  // an older one would count as lost
    const Taken taken = feed(fed);
    c.claim = claim;
    return taken;
  }

  Taken operator()(const Fed& fed) const {
    const auto* event = std::get_if<const Event*>(&fed);
    if (event == nullptr) return feed(fed);
    if (writes_over(fed) || claims_afterwards(fed) || waits_on(fed) || believes_outcome(fed)) {
      return Taken::taken;
    }
    const bool drained = table == Table::stop && outside<JobIdle>(fed) != nullptr;
    if (drained && planted(Flaw::undefines_while_moving)) return undefine_anyway(fed);
    const Event heard = sim::as_heard(table, c, **event);
    const Taken taken = feed(&heard);
    const Event now = Expired{Timer::graceful};
    return destroys_at_once() ? feed(&now) : taken;
  }
};

}  // namespace

#define XVM_FLAWED_FEED(name)                                                                    \
  Taken flawed_feed_##name(std::uint8_t& state, Context& context, Outbox& out, const Fed& fed) { \
    return Wrong{Table::name, feed_##name, name##_state_name, state, context, out}(fed);         \
  }                                                                                              \
  static_assert(true)

XVM_FLAWED_FEED(validate);
XVM_FLAWED_FEED(start);
XVM_FLAWED_FEED(stop);
XVM_FLAWED_FEED(probe);
XVM_FLAWED_FEED(reconcile);
XVM_FLAWED_FEED(shutdown);
XVM_FLAWED_FEED(migration);
XVM_FLAWED_FEED(settling);
XVM_FLAWED_FEED(act);

}  // namespace xvm
