#include "sim/world/call.hpp"

#include <cstdlib>

namespace xvm::sim {
namespace {

struct Ask {
  using Maybe = std::optional<Call>;
  static Call to(Asked asked, NodeId node = NodeId::none) {
    Call c;
    c.asked = asked;
    c.node = node;
    return c;
  }
  Maybe operator()(const ReadFacts&) const { return to(Asked::facts); }
  Maybe operator()(const SilenceProcessMonitor&) const { return to(Asked::silence); }
  Maybe operator()(const ReadClaim&) const { return to(Asked::read_claim); }
  Maybe operator()(const LinkClaim& a) const {
    Call c = to(Asked::link_claim);
    c.claim = a.next;
    return c;
  }
  Maybe operator()(const Export& a) const { return to(Asked::save, a.node); }
  Maybe operator()(const Quarantine& a) const { return to(Asked::quarantine, a.node); }
  Maybe operator()(const Observe& a) const { return to(Asked::observe, a.node); }
  Maybe operator()(const AskWitness& a) const { return to(Asked::witness, a.node); }
  Maybe operator()(const Define& a) const { return to(Asked::define, a.node); }
  Maybe operator()(const SendShutdown& a) const { return to(Asked::shutdown, a.node); }
  Maybe operator()(const AbortJob& a) const { return to(Asked::abort_job, a.node); }
  Maybe operator()(const AwaitIdle& a) const { return to(Asked::await_idle, a.node); }
  Maybe operator()(const RefuseStop& a) const {
    Call c = to(Asked::refusal);
    c.faults = a.silent.bits();
    return c;
  }
  Maybe operator()(const RunPlugin&) const { return to(Asked::plugin); }
  Maybe operator()(const Inspect& a) const {
    Call c = to(Asked::inspect);
    c.detail = static_cast<std::uint8_t>(a.subject);
    return c;
  }
  Maybe operator()(const Examine& a) const {
    Call c = to(Asked::examine);
    c.detail = static_cast<std::uint8_t>((a.waits_for_disk ? 1U : 0U) | (a.asks_guest ? 2U : 0U));
    return c;
  }
  Maybe operator()(const Act& a) const {
    Call c = to(Asked::act, a.node);
    c.detail = static_cast<std::uint8_t>(a.verb);
    return c;
  }
  Maybe operator()(const StartMigration& a) const {
    Call c = to(Asked::migrate, a.source);
    c.other = a.target;
    const Copying before = a.live ? Copying::live : Copying::suspended;
    c.detail = static_cast<std::uint8_t>(a.post_copy ? Copying::post_copy : before);
    return c;
  }
  Maybe operator()(const CheckTarget& a) const {
    Call c = to(Asked::check_target, a.source);
    c.other = a.target;
    return c;
  }
  Maybe operator()(const AskElsewhere& a) const {
    Call c = to(Asked::elsewhere);
    c.other = a.from;
    c.detail = a.needs_admin ? 1 : 0;
    return c;
  }
  template <class Unanswered>
  Maybe operator()(const Unanswered&) const {
    return std::nullopt;
  }
};

Event answer(const Call& c, std::uint8_t outcome, const Observation& seen, std::uint16_t faults,
             const Facts& facts) {
  const auto called = static_cast<CallOutcome>(outcome);
  switch (c.asked) {
    case Asked::facts: return FactsRead{facts};
    case Asked::silence: return ProcessMonitorSilenced{called};
    case Asked::read_claim: return ClaimRead{static_cast<StoreOutcome>(outcome), c.claim};
    case Asked::link_claim: return ClaimLinked{static_cast<LinkOutcome>(outcome), c.claim};
    case Asked::save: return Exported{c.node, static_cast<ExportOutcome>(outcome), faults != 0};
    case Asked::quarantine: return Quarantined{c.node, static_cast<ExportOutcome>(outcome)};
    case Asked::observe: return Observed{c.node, seen};
    case Asked::witness: return Witnessed{c.node, static_cast<Witness>(outcome)};
    case Asked::define: return Defined{c.node, called, static_cast<Reason>(faults)};
    case Asked::shutdown: return ShutdownSent{c.node, called};
    case Asked::act:
      return Acted{verb_of(c), c.node, called, static_cast<Reason>(faults & 0xff), faults > 0xff};
    case Asked::migrate: return Migrated{called, faults != 0};
    case Asked::abort_job: return JobAborted{called};
    case Asked::await_idle: return JobIdle{c.node, called};
    case Asked::check_target: return TargetChecked{c.other, TargetReport{faults}};
    case Asked::elsewhere: return ElsewhereTold{NodeSet(faults), outcome != 0};
    case Asked::refusal: return StopRefused{called};
    case Asked::plugin:
      return PluginReturned{static_cast<PluginEnd>(outcome), static_cast<std::uint8_t>(faults)};
    case Asked::inspect: return Inspected{static_cast<Subject>(c.detail), FindingSet{faults}};
    case Asked::examine:
      return Examined{static_cast<Reason>(outcome), static_cast<storage::Reach>(faults & 3U),
                      (faults & 4U) != 0, (faults & 8U) != 0, (faults & 16U) != 0};
    case Asked::nothing: break;
  }
  std::abort();  // a free slot asks nothing
}

}  // namespace

std::optional<Call> call_for(const Action& action) { return std::visit(Ask{}, action); }

Event answer_to(const Call& c, const Facts& facts) {
  return answer(c, c.outcome, c.seen, c.faults, facts);
}

Action action_of(const Call& c) {
  switch (c.asked) {
    case Asked::facts: return ReadFacts{};
    case Asked::silence: return SilenceProcessMonitor{};
    case Asked::read_claim: return ReadClaim{};
    case Asked::link_claim: return LinkClaim{c.claim};
    case Asked::save: return Export{c.node};
    case Asked::quarantine: return Quarantine{c.node};
    case Asked::observe: return Observe{c.node};
    case Asked::witness: return AskWitness{c.node};
    case Asked::define: return Define{c.node};
    case Asked::shutdown: return SendShutdown{c.node};
    case Asked::act: return Act{verb_of(c), c.node};
    case Asked::migrate:
      return StartMigration{c.node, c.other, copying_of(c) != Copying::suspended,
                            copying_of(c) == Copying::post_copy};
    case Asked::abort_job: return AbortJob{c.node};
    case Asked::await_idle: return AwaitIdle{c.node};
    case Asked::check_target: return CheckTarget{c.node, c.other};
    case Asked::elsewhere: return AskElsewhere{c.other, c.detail != 0};
    case Asked::refusal: return RefuseStop{NodeSet(c.faults)};
    case Asked::plugin: return RunPlugin{};
    case Asked::inspect: return Inspect{static_cast<Subject>(c.detail)};
    case Asked::examine: return Examine{(c.detail & 1U) != 0, (c.detail & 2U) != 0};
    case Asked::nothing: break;
  }
  std::abort();  // a free slot asks nothing
}

}  // namespace xvm::sim
