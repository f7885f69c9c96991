#include "agent/guest/driver/log_sentences.hpp"

#include <fmt/format.h>
#include "agent/guest/driver/reason_words.hpp"

#include <variant>

namespace xvm::agent {

namespace {

std::string logged_name(NodeId node, const trace::NodeNames& names) {
  return index(node) < names.size() ? names[index(node)] : std::string("an unknown node");
}

// Why the agent acts. Empty for an event that only says that the previous step went well.
struct CauseSentence {
  const trace::NodeNames& names;

  std::string operator()(const Observed& e) const {
    const std::string node = logged_name(e.node, names);
    if (e.seen.activity == Activity::unknown) {
      return fmt::format("the guest's state on {} is unknown", node);
    }
    return fmt::format("the guest is {} on {}", trace::text_of(e.seen), node);
  }
  std::string operator()(const Witnessed& e) const {
    if (e.witness == Witness::unknown) return {};
    return fmt::format("the guest's emulator on {} {}", logged_name(e.node, names),
                       e.witness == Witness::alive ? "is running" : "has exited");
  }
  std::string operator()(const Migrated& e) const {
    if (e.outpaced) return "the migration is not converging";
    return e.outcome == CallOutcome::ok ? "" : "the migration did not report success";
  }
  std::string operator()(const TargetChecked& e) const {
    if (e.report == TargetReport{}) return {};
    return "cannot migrate to " + trace::text_of(Event(e), names);
  }
  std::string operator()(const Expired& e) const {
    if (e.timer == Timer::graceful) return "the graceful shutdown timed out";
    if (e.timer == Timer::migration_limit) return "the migration timed out";
    if (e.timer == Timer::settle_limit) return "the migration's outcome is still unknown";
    return {};
  }
  template <class Other>
  std::string operator()(const Other&) const {
    return {};
  }
};

// What the agent changes. Empty for a question or a timer.
struct ChangeSentence {
  const trace::NodeNames& names;

  std::string operator()(const LinkClaim& a) const {
    return fmt::format("recording {} (claim {})", of_claim(a.next), a.next.epoch);
  }
  std::string operator()(const RecordDebt& a) const {
    const char* what = a.debt == Debt::undefine  ? "undefining the guest"
                       : a.debt == Debt::release ? "releasing the guest"
                                                 : "destroying the stale instance";
    return fmt::format("postponing {} on {}", what, logged_name(a.node, names));
  }
  std::string operator()(const Define& a) const {
    return "defining the guest on " + logged_name(a.node, names);
  }
  std::string operator()(const SendShutdown& a) const {
    return fmt::format("asking the guest on {} to shut down", logged_name(a.node, names));
  }
  std::string operator()(const Act& a) const {
    const char* verb = a.verb == Verb::create    ? "starting"
                       : a.verb == Verb::resume  ? "resuming"
                       : a.verb == Verb::destroy ? "destroying"
                                                 : "undefining";
    return fmt::format("{} the guest on {}", verb, logged_name(a.node, names));
  }
  std::string operator()(const StartMigration& a) const {
    const char* kind = a.post_copy ? "post-copy" : a.live ? "live" : "paused";
    return fmt::format("starting a {} migration from {} to {}", kind, logged_name(a.source, names),
                       logged_name(a.target, names));
  }
  std::string operator()(const AbortJob& a) const {
    return "cancelling the migration on " + logged_name(a.node, names);
  }
  std::string operator()(const Quarantine& a) const {
    return "saving a copy of the stale definition on " + logged_name(a.node, names);
  }
  template <class Other>
  std::string operator()(const Other&) const {
    return {};
  }

  std::string of_claim(const Claim& claim) const {
    const std::string owner = logged_name(claim.owner, names);
    const std::string other = logged_name(claim.other, names);
    switch (claim.state) {
      case ClaimState::held: return fmt::format("that {} owns the guest", owner);
      case ClaimState::moving: return fmt::format("a migration from {} to {}", owner, other);
      case ClaimState::post_copy: return fmt::format("a post-copy from {} to {}", owner, other);
      case ClaimState::released: return fmt::format("that {} has released the guest", owner);
      case ClaimState::condemned:
        return fmt::format("that the instance on {} must be destroyed", owner);
      case ClaimState::none: break;
    }
    return "that no node owns the guest";
  }
};

}  // namespace

std::string step_sentence(const Event& event, const Outbox& actions,
                          const trace::NodeNames& names) {
  std::string changes;
  for (const Action& action : actions) {
    const std::string change = std::visit(ChangeSentence{names}, action);
    if (!change.empty()) changes += (changes.empty() ? "" : ", ") + change;
  }
  if (changes.empty()) return changes;
  const std::string cause = std::visit(CauseSentence{names}, event);
  return cause.empty() ? changes : fmt::format("{}; {}", cause, changes);
}

std::string verdict_sentence(const Finish& finish, std::string_view because,
                             const trace::NodeNames& names) {
  return fmt::format("{} - {}{}{}", trace::text_of(finish, names), words_of(finish.reason).means,
                     because.empty() ? "" : ": ", because);
}

std::string report_sentence(const Report& report, const trace::NodeNames& names) {
  return fmt::format("{} ({}) - {}", to_text(report.reason), logged_name(report.node, names),
                     words_of(report.reason).means);
}

}  // namespace xvm::agent
