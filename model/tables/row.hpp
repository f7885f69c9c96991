// How a row of a table is written. Guards and actions are plain named functions, so that a row
// reads like the specification and the diagrams can name them:
//
// Row<ReadingClaim, ClaimRead, Surveying, Do<note_claim, survey_all>, When<is_readable>>
//
// Guards: bool f(const Context&) or bool f(const Context&, const EventType&) a Return, or a move of
// the table's verdict: When<Return::stopped, StopMove::settle> Actions: void f(Context&, Outbox&)
// or void f(Context&, Outbox&, const EventType&)
#pragma once

#include "model/machine/context.hpp"
#include "model/machine/step.hpp"

#include <boost/mp11/algorithm.hpp>
#include <boost/mp11/list.hpp>
#include <boost/mp11/mpl.hpp>
#include <boost/msm/front/functor_row.hpp>
#include <boost/msm/front/state_machine_def.hpp>

#include <array>
#include <string_view>
#include <type_traits>

namespace xvm {

template <auto... Functions>
struct Do {
  template <class Event, class Fsm, class Source, class Target>
  void operator()(const Event& event, Fsm& fsm, Source&, Target&) const {
    (run<Functions>(*fsm.context, *fsm.out, event), ...);
  }

 private:
  template <auto Function, class Event>
  static void run(Context& context, Outbox& out, const Event& event) {
    if constexpr (std::is_invocable_v<decltype(Function), Context&, Outbox&, const Event&>) {
      Function(context, out, event);
    } else {
      Function(context, out);
    }
  }
};

template <auto... Functions>
struct When {
  template <class Event, class Fsm, class Source, class Target>
  bool operator()(const Event& event, Fsm& fsm, Source&, Target&) const {
    return (holds<Functions>(*fsm.context, event) && ...);
  }

 private:
  template <auto Function, class Event>
  static bool holds(const Context& context, const Event& event) {
    using Type = std::remove_const_t<decltype(Function)>;
    if constexpr (std::is_same_v<Type, Return>) {
      return context.returned == Function;
    } else if constexpr (std::is_enum_v<Type>) {
      return context.move == static_cast<std::uint8_t>(Function);
    } else if constexpr (std::is_invocable_v<Type, const Context&, const Event&>) {
      return Function(context, event);
    } else {
      return Function(context);
    }
  }
};

using boost::msm::front::none;
using Stay = none;  // target of an internal row: the state does not change

template <class Source, class Event, class Target, class Action = none, class Guard = none>
using Row = boost::msm::front::Row<Source, Event, Target, Action, Guard>;

// A list of rows; unlike mpl::vector it has no limit of length.
template <class... List>
using Rows = boost::mp11::mp_list<List...>;

using State = boost::msm::front::state<>;

// Base of every table. The two pointers are set when the table is loaded; they are no part of the
// machine's memory. The switches keep Boost.MSM lean and honest: without no_exception_thrown it
// swallows exceptions, without no_message_queue copies of a machine talk to the original.
template <class Derived>
struct TableOf : boost::msm::front::state_machine_def<Derived> {
  using no_exception_thrown = int;
  using no_message_queue = int;

  Context* context = nullptr;
  Outbox* out = nullptr;

  template <class Fsm, class Event>
  void no_transition(const Event&, Fsm&, int) {}  // the stepper reports it as impossible
};

// What a table consists of, read from its rows at compile time: states in the order of their
// numbers, events, and the names of everything, for traces, diagrams and enumeration tests.
//
//   state_names<StopTable>[0] == "Idle"
template <class Row>
using SourceOf = typename Row::Source;
template <class Row>
using EventOf = typename Row::Evt;
template <class Row>
using TargetOf = typename Row::Target;

template <class Table>
using RowsOf = typename Table::transition_table;
template <class Table>
using EventsOf = boost::mp11::mp_unique<boost::mp11::mp_transform<EventOf, RowsOf<Table>>>;

// Boost.MSM numbers the states by the source column from top to bottom, then by the target column.
// The enumeration tests hold this against the back-end itself.
template <class Table>
using StatesOf = boost::mp11::mp_remove<boost::mp11::mp_unique<boost::mp11::mp_append<
                                            boost::mp11::mp_transform<SourceOf, RowsOf<Table>>,
                                            boost::mp11::mp_transform<TargetOf, RowsOf<Table>>>>,
                                        Stay>;

template <class Table, class State>
inline constexpr std::size_t state_number = boost::mp11::mp_find<StatesOf<Table>, State>::value;

// A type's own name, without the scopes around it.
template <class T>
constexpr std::string_view type_name() {
  const std::string_view text = __PRETTY_FUNCTION__;
  const std::size_t begin = text.find("T = ") + 4;
  const std::string_view full = text.substr(begin, text.find_first_of(";]", begin) - begin);
  const std::size_t scope = full.rfind("::");
  return scope == std::string_view::npos ? full : full.substr(scope + 2);
}

template <class List>
struct NamesOf;
template <class... Types>
struct NamesOf<boost::mp11::mp_list<Types...>> {
  static constexpr std::array<std::string_view, sizeof...(Types)> value{type_name<Types>()...};
};

template <class Table>
inline constexpr auto state_names = NamesOf<StatesOf<Table>>::value;

// Guards and actions that several tables share, so that a row says the same thing with the same
// word everywhere. Actions only append to the outbox.
//
//   Row<ReadingFacts, FactsRead, ReadingClaim, Do<note_facts, ask_claim>>

// A method looks, does one thing and looks again. A world that changes at every look, 40 times, is
// not going to hold still: the method fails instead of spinning (every machine ends).
inline constexpr std::uint8_t max_looks = 40;

// --- calls between tables ------------------------------------------------------------------------

template <Table Callee>
void call(Context& c, Outbox&) {
  c.callee = Callee;
  c.next = Next::call;
}

template <Return Value>
void give(Context& c, Outbox&) {
  c.returned = Value;
  c.next = Next::give_back;
}

inline void pass_on(Context& c, Outbox&) { c.next = Next::give_back; }

template <Verb What>
void act_on_subject(Context& c, Outbox&) {
  c.act_verb = What;
  c.act_node = c.subject;
  c.callee = Table::act;
  c.next = Next::call;
}

template <Verb What>
void act_here(Context& c, Outbox& out) {
  c.subject = c.setting.self;
  act_on_subject<What>(c, out);
}

// --- the end of a method -------------------------------------------------------------------------

inline void finish_as_judged(Context& c, Outbox& out) {
  out.push(Finish{c.result, c.reason, c.subject, c.plugin});
  c.next = Next::finished;
}

template <Result Value, Reason Why>
void finish(Context& c, Outbox& out) {
  c.result = Value;
  c.reason = Why;
  finish_as_judged(c, out);
}

// Success or failure with the reason and node that the verdict left in the context.
template <Result Value>
void finish_for_reason(Context& c, Outbox& out) {
  c.result = Value;
  finish_as_judged(c, out);
}

// --- facts and claims ----------------------------------------------------------------------------

inline void ask_facts(Context&, Outbox& out) { out.push(ReadFacts{}); }
inline void note_facts(Context& c, Outbox&, const FactsRead& e) { c.facts = e.facts; }

inline void ask_claim(Context&, Outbox& out) { out.push(ReadClaim{}); }

// When ADMIN is unreadable the newest claim has to do that this node saw, or linked, before. A
// method that forgot the migration it began would destroy the evidence of how it ended.
inline void note_claim(Context& c, Outbox&, const ClaimRead& e) {
  c.admin_readable = e.outcome == StoreOutcome::ok;
  if (c.admin_readable) c.claim = e.newest;
  if (!c.admin_readable && c.setting.last_seen.epoch > c.claim.epoch) c.claim = c.setting.last_seen;
}

// Settled, and the owner's copy executes, but ADMIN refused the claim that nothing is owed any more
// (settling: Paying). To settle it once more would come to the same.
inline bool is_unpaid(const Context& c) {
  const bool settled = c.returned == Return::on_source || c.returned == Return::on_target;
  return settled && c.claim.unsettled();
}
inline void look_again(Context& c, Outbox& out) {
  ++c.looks;
  c.tried = false;
  ask_claim(c, out);
}

inline bool is_readable(const Context&, const ClaimRead& e) {
  return e.outcome == StoreOutcome::ok;
}
inline bool is_unreadable(const Context&, const ClaimRead& e) {
  return e.outcome == StoreOutcome::unreadable;
}
inline bool has_looks_left(const Context& c) { return c.looks < max_looks; }
inline bool has_no_looks_left(const Context& c) { return c.looks >= max_looks; }

// R4: nothing was linked since this actor read or linked its claim.
inline bool is_still_newest(const Context& c, const ClaimRead& e) {
  return e.outcome == StoreOutcome::ok && e.newest == c.claim;
}

inline void link_held_here(Context& c, Outbox& out) {
  out.push(LinkClaim{held(c.claim, c.setting.self)});
}
inline void link_released(Context& c, Outbox& out) {
  out.push(LinkClaim{released(c.claim, c.setting.self)});
}
inline void keep_linked(Context& c, Outbox&, const ClaimLinked& e) { c.claim = e.claim; }

template <LinkOutcome Value>
bool link_is(const Context&, const ClaimLinked& e) {
  return e.outcome == Value;
}
// Lost, or nobody knows: read again before anything is believed.
inline bool link_is_doubtful(const Context&, const ClaimLinked& e) {
  return e.outcome == LinkOutcome::lost || e.outcome == LinkOutcome::unknown;
}

// --- observations --------------------------------------------------------------------------------

inline void ask_about(Context& c, Outbox& out, NodeSet nodes) {
  c.survey.ask(nodes);
  for (NodeId n : nodes) out.push(Observe{n});
}
inline void observe_here(Context& c, Outbox& out) {
  ask_about(c, out, NodeSet::of(c.setting.self));
}
inline void observe_subject(Context& c, Outbox& out) { ask_about(c, out, NodeSet::of(c.subject)); }
inline void observe_owner(Context& c, Outbox& out) {
  ask_about(c, out, NodeSet::of(c.claim.owner));
}
inline void report_overlap(Context& c, Outbox& out) {
  out.push(Report{Reason::overlap, c.claim.owner});
}
inline void note_seen(Context& c, Outbox&, const Observed& e) { c.survey.note(e.node, e.seen); }

// Whom the claim names, and who may have been the source of a migration.
inline void await_idle_owner(Context& c, Outbox& out) { out.push(AwaitIdle{c.claim.owner}); }
inline bool is_job_idle(const Context&, const JobIdle& e) { return e.outcome == CallOutcome::ok; }
inline bool is_job_not_idle(const Context& c, const JobIdle& e) { return !is_job_idle(c, e); }

inline bool is_seen_inactive(const Context&, const Observed& e) {
  return proves_inactive(classify(e.seen));
}
inline bool is_not_seen_inactive(const Context& c, const Observed& e) {
  return !is_seen_inactive(c, e);
}
inline bool is_seen_executing(const Context&, const Observed& e) {
  return classify(e.seen) == Seen::executing;
}
inline bool is_not_seen_executing(const Context&, const Observed& e) {
  return classify(e.seen) != Seen::executing;
}

inline bool is_witnessed_gone(const Context&, const Witnessed& e) {
  return e.witness == Witness::gone;
}
inline bool is_not_witnessed_gone(const Context&, const Witnessed& e) {
  return e.witness != Witness::gone;
}

// --- exports and quarantine ----------------------------------------------------------------------

inline void export_here(Context& c, Outbox& out) {
  c.subject = c.setting.self;
  out.push(Export{c.subject});
}
inline void note_export(Context& c, Outbox&, const Exported& e) { c.exported = e.outcome; }

// R8: intact on ADMIN, or an intact node-local copy.
template <class Saved>
bool is_saved(const Context&, const Saved& e) {
  return e.outcome != ExportOutcome::failed;
}
template <class Saved>
bool is_not_saved(const Context&, const Saved& e) {
  return e.outcome == ExportOutcome::failed;
}

// --- timers --------------------------------------------------------------------------------------

template <Timer Which>
void arm(Context& c, Outbox& out) {
  c.expired.erase(Which);
  out.push(ArmTimer{Which});
}
inline void disarm(Context& c, Outbox& out) {
  c.expired.clear();
  out.push(DisarmTimers{});
}
template <Timer Which>
bool is(const Context&, const Expired& e) {
  return e.timer == Which;
}
template <Timer Which>
bool is_over(const Context& c) {
  return c.expired.contains(Which);
}
template <Timer Which>
bool is_not_over(const Context& c) {
  return !c.expired.contains(Which);
}

}  // namespace xvm
