#include "sim/flaws/mistakes.hpp"

#include "sim/flaws/flaw.hpp"

namespace xvm::sim {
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
    if (e.outcome == StoreOutcome::ok) {
      const bool is_lost = e.newest.epoch < c.claim.epoch;
      return is_lost && planted(Flaw::lost_write_believed) ? ClaimRead{e.outcome, c.claim} : e;
    }
    if (!planted(Flaw::claims_without_quorum)) return e;
    return ClaimRead{StoreOutcome::ok, c.claim.epoch == 0 ? c.setting.last_seen : c.claim};
  }
  Event operator()(const ClaimLinked& e) const {
    const bool writes = e.outcome == LinkOutcome::failed && planted(Flaw::claims_without_quorum);
    return writes ? ClaimLinked{LinkOutcome::won, e.claim} : e;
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
