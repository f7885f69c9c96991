// What the flawed stepper feeds: the shipped tables, which hear and believe what mistakes.cpp says,
// and a few courses of events that no row has.
#include "model/machine/feeds.hpp"
#include "sim/flaws/flaw.hpp"
#include "sim/flaws/mistakes.hpp"

namespace xvm {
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
    c.claim = {};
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
