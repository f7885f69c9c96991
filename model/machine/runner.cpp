#include "model/machine/runner.hpp"

#include <algorithm>

namespace xvm {
namespace {

struct Silence {
  using Heard = std::optional<Event>;
  Heard operator()(const ReadFacts&) const { return FactsRead{Facts{}}; }
  Heard operator()(const SilenceProcessMonitor&) const {
    return ProcessMonitorSilenced{CallOutcome::unknown};
  }
  Heard operator()(const ReadClaim&) const { return ClaimRead{StoreOutcome::unreadable, {}}; }
  Heard operator()(const LinkClaim& a) const { return ClaimLinked{LinkOutcome::unknown, a.next}; }
  Heard operator()(const Export& a) const { return Exported{a.node, ExportOutcome::failed}; }
  Heard operator()(const Quarantine& a) const { return Quarantined{a.node, ExportOutcome::failed}; }
  Heard operator()(const Observe& a) const { return Observed{a.node, {}}; }
  Heard operator()(const AskWitness& a) const { return Witnessed{a.node, Witness::unknown}; }
  Heard operator()(const Define& a) const { return Defined{a.node, CallOutcome::unknown}; }
  Heard operator()(const SendShutdown& a) const {
    return ShutdownSent{a.node, CallOutcome::unknown};
  }
  Heard operator()(const Act& a) const { return Acted{a.verb, a.node, CallOutcome::unknown}; }
  Heard operator()(const StartMigration&) const { return Migrated{CallOutcome::unknown}; }
  Heard operator()(const AbortJob&) const { return JobAborted{CallOutcome::unknown}; }
  Heard operator()(const AwaitIdle& a) const { return JobIdle{a.node, CallOutcome::unknown}; }
  Heard operator()(const CheckTarget& a) const {
    return TargetChecked{a.target, TargetReport{}.with(TargetFault::no_answer)};
  }
  Heard operator()(const AskElsewhere&) const { return ElsewhereTold{}; }
  Heard operator()(const RefuseStop&) const { return StopRefused{CallOutcome::unknown}; }
  Heard operator()(const RunPlugin&) const { return PluginReturned{PluginEnd::timed_out, 0}; }
  Heard operator()(const Examine&) const { return Examined{}; }
  // An inspection that does not answer is a finding of its own: the node cannot be judged.
  Heard operator()(const Inspect& a) const {
    return Inspected{a.subject, FindingSet{}.with(Finding::hypervisor_silent)};
  }
  template <class Note>
  Heard operator()(const Note&) const {
    return std::nullopt;
  }
};

struct Bound {
  const CallBounds& bounds;
  const Callee& callee;

  std::int64_t operator()(const Observe&) const {
    return bounds.look_ms(callee.is_member, callee.was_silent);
  }
  std::int64_t operator()(const Act& a) const {
    return a.verb == Verb::create ? bounds.create_ms : bounds.act_ms;
  }
  std::int64_t operator()(const ReadFacts&) const { return bounds.facts_ms(); }
  std::int64_t operator()(const Define&) const { return bounds.act_ms; }
  std::int64_t operator()(const SendShutdown&) const { return bounds.shutdown_ms; }
  // The call itself waits, and then it has to answer.
  std::int64_t operator()(const AwaitIdle&) const {
    return bounds.idle_wait_ms + bounds.question_ms;
  }
  // Two questions each.
  std::int64_t operator()(const Export&) const { return 2 * bounds.question_ms; }
  std::int64_t operator()(const Quarantine&) const { return 2 * bounds.question_ms; }
  std::int64_t operator()(const CheckTarget&) const { return 2 * bounds.question_ms; }
  std::int64_t operator()(const AskElsewhere&) const { return 2 * bounds.question_ms; }
  std::int64_t operator()(const RefuseStop&) const { return 2 * bounds.question_ms; }
  std::int64_t operator()(const Examine&) const { return 2 * bounds.question_ms; }
  std::int64_t operator()(const Inspect&) const { return 2 * bounds.question_ms; }
  std::int64_t operator()(const RunPlugin&) const { return bounds.plugin_ms; }
  std::int64_t operator()(const StartMigration&) const {
    return std::max<std::int64_t>(callee.until_abort_ms, 0) + bounds.migration_return_ms;
  }
  template <class Question>
  std::int64_t operator()(const Question&) const {
    return bounds.question_ms;
  }
};

}  // namespace

std::optional<Event> silence_of(const Action& request) { return std::visit(Silence{}, request); }

std::int64_t bound_ms(const Action& request, const CallBounds& bounds, const Callee& callee) {
  return std::visit(Bound{bounds, callee}, request);
}

}  // namespace xvm
