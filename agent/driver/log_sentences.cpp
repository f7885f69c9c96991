#include "agent/driver/log_sentences.hpp"

#include <fmt/format.h>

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
  return fmt::format("{} - {}{}{}", trace::text_of(finish, names), meaning_of(finish.reason),
                     because.empty() ? "" : ": ", because);
}

std::string report_sentence(const Report& report, const trace::NodeNames& names) {
  return fmt::format("{} ({}) - {}", to_text(report.reason), logged_name(report.node, names),
                     meaning_of(report.reason));
}

std::string_view meaning_of(Reason reason) {
  switch (reason) {
    case Reason::none: return "no reason given";
    case Reason::started: return "the guest was started";
    case Reason::already_running: return "the guest was already running here and has been adopted";
    case Reason::migrated_here: return "the guest arrived by migration";
    case Reason::paused_tolerated: return "the guest is here, but paused";
    case Reason::admin_unreadable: return "cannot read the guest's ownership record";
    case Reason::admin_unwritable: return "cannot write the guest's ownership record";
    case Reason::peer_not_proven: return "another node has not confirmed that the guest is off";
    case Reason::online_elsewhere: return "the guest is running on another node";
    case Reason::self_unknown: return "the local hypervisor is not responding";
    case Reason::no_definition: return "cannot define the guest on this node";
    case Reason::export_failed: return "cannot save the guest's definition";
    case Reason::not_executing: return "the guest failed to start";
    case Reason::nothing_arrived: return "no migrated guest arrived on this node";
    case Reason::managed_save: return "a node has a managed save image of the guest";
    case Reason::looked_too_often: return "the guest's state kept changing";
    case Reason::stopped: return "the guest is stopped";
    case Reason::not_here: return "the guest was not running on this node";
    case Reason::migrated_away: return "the guest has migrated to that node";
    case Reason::still_active: return "the guest was still running at the timeout";
    case Reason::job_busy: return "a job for this guest is still running";
    case Reason::stayed_put: return "the migration failed, and the guest keeps running here";
    case Reason::nowhere_else:
      return "no other node could boot the guest, so it keeps running here";
    case Reason::called_off: return "the migration was cancelled, and the guest keeps running here";
    case Reason::unsettled: return "the outcome of a migration is still unknown";
    case Reason::migration_failed: return "the migration failed, and the guest keeps running here";
    case Reason::nowhere: return "the guest is running on neither node after the migration";
    case Reason::healthy: return "the guest is running";
    case Reason::healthy_paused: return "the guest is paused or migrating";
    case Reason::unknown_within_grace: return "the hypervisor is not responding";
    case Reason::unknown_too_long: return "the hypervisor has been unresponsive for too long";
    case Reason::emulator_alive:
      return "the hypervisor is not responding, but the guest's emulator is running";
    case Reason::emulator_gone:
      return "the hypervisor is not responding, and the guest's emulator has exited";
    case Reason::shut_off: return "the guest is shut off";
    case Reason::guest_crashed: return "the guest crashed";
    case Reason::absent_here: return "the guest is not defined on this node";
    case Reason::powered_off: return "the guest powered itself off and stays off";
    case Reason::claimed_elsewhere: return "the guest is running here, but another node owns it";
    case Reason::plugin_said: return "result of the plugin probe";
    case Reason::plugin_timed_out: return "the plugin probe timed out";
    case Reason::plugin_broken: return "cannot run the plugin probe";
    case Reason::still_booting: return "the plugin probe failed, but the guest is still booting";
    case Reason::valid: return "validation found no errors";
    case Reason::invalid_host: return "validation found an error on this node";
    case Reason::invalid_domain: return "validation found an error in the guest's definition";
    case Reason::invalid_admin: return "validation found an error in ADMIN";
    case Reason::invalid_policy: return "validation found an error in the settings";
    case Reason::nothing_to_do: return "nothing to clean up";
    case Reason::settled: return "an interrupted migration was resolved";
    case Reason::swept: return "a stale definition or instance was removed";
    case Reason::debts_left: return "some stale state could not be cleaned up yet";
    case Reason::method_running: return "another operation on this guest is in progress";
    case Reason::overlap: return "the guest is running on two nodes";
    case Reason::definition_outdated:
      return "a newer definition exists, but this node cannot fetch it";
    case Reason::change_unconfirmed: return "a node failed during a disk change";
    case Reason::disk_in_doubt: return "another image may contain the guest's latest writes";
    case Reason::disk_locked: return "a disk is locked by another process or a failed node";
    case Reason::storage_unavailable: return "the guest's storage is unavailable";
    case Reason::mirror_in_use: return "a DRBD peer is still Primary";
    case Reason::mirror_behind: return "the local DRBD replica may be outdated";
    case Reason::mirror_degraded: return "the guest's writes are not reaching every DRBD replica";
  }
  return {};
}

}  // namespace xvm::agent
