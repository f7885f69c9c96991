#include "agent/cluster/survey/guest_problems.hpp"

#include "agent/cluster/survey/host_problems.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/definitions/ruling.hpp"

#include <fmt/format.h>
#include <algorithm>

namespace xvm::agent {

namespace {

using enum ProblemType;
using Test = bool (*)(const NodeSituation&);

Seen seen(const NodeSituation& n) { return classify(n.seen); }
bool executes(const NodeSituation& n) { return seen(n) == Seen::executing; }
bool is_active_here(const NodeSituation& n) { return is_active(seen(n)); }
bool is_silent(const NodeSituation& n) { return n.is_asked && seen(n) == Seen::unknown; }
bool is_defined(const NodeSituation& n) { return n.seen.defined; }

std::vector<std::string> nodes_that(const Situation& s, Test test) {
  std::vector<std::string> names;
  for (const NodeSituation& n : s.nodes) {
    if (test(n)) names.push_back(n.node);
  }
  return names;
}

std::string list(const std::vector<std::string>& names) {
  return fmt::format("{}", fmt::join(names, " and "));
}

const NodeSituation* find_node(const Situation& s, const std::string& name) {
  const auto found = std::find_if(s.nodes.begin(), s.nodes.end(),
                                  [&](const NodeSituation& n) { return n.node == name; });
  return found == s.nodes.end() ? nullptr : &*found;
}

// Pacemaker starts, stops or migrates the guest: its record and the hypervisors differ for a while.
bool is_in_transit(const Situation& s) { return !s.action.empty() || !s.copy.empty(); }

// The monitor reports success for it, as on_poweroff=stay asks.
bool stays_powered_off(const NodeSituation& n) {
  return proves_inactive(seen(n)) && !n.decisions.empty() &&
         n.decisions.front().decision.reason == Reason::powered_off;
}

// One that does not impair this guest is the node's.
ClusterProblem problem_of_fault(const NodeSituation& n, const ReportedFault& fault) {
  if (fault.fault == node::NodeFault::uplink && executes(n)) {
    return {
        cut_off,
        fmt::format("it is cut off on {}: {}. It leaves only by live migration, for a healthier "
                    "node; if it stays, xvm migrate --dry-run says why",
                    n.node, fault.text),
        n.node};
  }
  const ProblemType type = fault.resource.empty()                     ? node_fault
                           : fault.fault == node::NodeFault::emulator ? frozen
                                                                      : fewer_nodes;
  return {type, fmt::format("{}: {}", n.node, fault.text), n.node};
}

ClusterProblem problem_of_silence(const NodeSituation& n) {
  const auto known =
      std::ranges::find(n.faults, node::NodeFault::hypervisor, &ReportedFault::fault);
  if (known != n.faults.end()) return problem_of_fault(n, *known);
  if (n.member != false) return {node_unreachable, n.node + ": " + n.trouble, n.node};
  return {n.is_unclean ? node_unclean : node_offline,
          fmt::format("{}: {}; {}", n.node, n.is_unclean ? "not fenced yet" : "offline or fenced",
                      n.trouble),
          n.node};
}

void report_copies(const Situation& s, Problems& found) {
  const auto running = nodes_that(s, executes);
  if (running.size() > 1) {
    found.push_back(
        {split_brain,
         fmt::format(
             "IT RUNS TWICE, on {} (split brain): both write to the same disks. Destroy the "
             "wrong instance at once (see {}/repairs.md)",
             list(running), manual_folder)});
  }
  const auto defined = nodes_that(s, is_defined);
  if (defined.size() > 1 && running.size() < 2 && !is_in_transit(s)) {
    found.push_back(
        {stale_record, fmt::format("defined on {}: run xvm reconcile {} where it does not run",
                                   list(defined), s.resource)});
  }
  for (const NodeSituation& n : s.nodes) {
    if (is_paused_copy(seen(n)) && !is_in_transit(s)) {
      found.push_back(
          {paused, fmt::format("it is paused on {} ({})", n.node, to_text(n.seen.pause)), n.node});
    }
    if (is_saved_memory(n.seen)) {
      found.push_back({down,
                       fmt::format("its memory is saved on {} (virsh managedsave): {}", n.node,
                                   words_of(Reason::managed_save).remedy),
                       n.node});
    }
  }
}

// A migration is over, and its guest is still paused. All else follows from that.
bool report_arrival(const Situation& s, Problems& found) {
  constexpr std::time_t usual_resume_s = 3;
  const records::NamedClaim& claim = s.claim.claim;
  const NodeSituation* owner = find_node(s, claim.owner.value_or(""));
  if (!claim.resume_owed || owner == nullptr || seen(*owner) != Seen::paused ||
      nodes_that(s, is_active_here).size() > 1 || !nodes_that(s, is_silent).empty() ||
      std::time(nullptr) - unix_time_of(s.claim.written).value_or(0) < usual_resume_s) {
    return false;
  }
  std::string because = "see libvirt's log there";
  for (const NodeSituation& n : s.nodes) {
    for (const auto& [d, when] : n.decisions) {
      if (d.reason == Reason::unsettled && d.ended >= s.claim.written && !because_of(d).empty() &&
          d.method != Method::probe) {
        because = in_short(because_of(d));
      }
    }
  }
  found.push_back({paused,
                   fmt::format("it is still paused on {0} after a migration: {1}. After a repair, "
                               "run xvm reconcile {2} on "
                               "{0}; otherwise it is restarted",
                               owner->node, because, s.resource),
                   owner->node});
  return true;
}

bool is_proven_down(const Situation& s, const NodeSituation& n) {
  return s.cluster == "Pacemaker" && n.member == false && !n.is_unclean;
}

// A confirmation for a node that still runs the guest destroys its data.
void report_fencing(const Situation& s, Problems& found) {
  if (s.order != Order::serve || !nodes_that(s, is_active_here).empty()) return;
  for (const NodeSituation& n : s.nodes) {
    if (!n.is_unclean) continue;
    found.push_back(
        {down,
         fmt::format(
             "Pacemaker starts it nowhere until {0} is fenced; see stonith_admin --history {0}",
             n.node)});
    if (!n.has_failed_fencing) continue;
    found.back().text += fmt::format(
        ". Fencing has failed: switch {0} off yourself, and only then run stonith_admin --confirm "
        "{0}",
        n.node);
  }
}

// Those of the guest's own node come first. Its storage and a silent node have other problems.
void report_faults(const Situation& s, bool of_its_node, Problems& found) {
  if (s.order == Order::deleted) return;
  for (const NodeSituation& n : s.nodes) {
    for (const ReportedFault& fault : n.faults) {
      const bool is_told = (fault.fault == node::NodeFault::storage && !n.storage.empty()) ||
                           (fault.fault == node::NodeFault::hypervisor && is_silent(n));
      if (!is_told && (n.online == true) == of_its_node)
        found.push_back(problem_of_fault(n, fault));
    }
  }
}

void report_delaying_stop(const Situation& s, Problems& found) {
  found.push_back(
      {recovery_delayed,
       fmt::format(
           "Pacemaker fences and recovers nothing until the stop of {} has ended; to end it "
           "now, power that guest off with virsh destroy, which loses its unsaved data",
           s.delaying_stop)});
}

void report_held_claim(const Situation& s, Problems& found) {
  const std::string owner = s.claim.claim.owner.value_or("?");
  const NodeSituation* node = find_node(s, owner);
  const auto running = nodes_that(s, executes);
  if (node != nullptr && is_active_here(*node)) return;
  if (node != nullptr && !node->is_asked && node->online != false && running.empty()) return;
  if (!running.empty()) {
    found.push_back(
        {stale_record, fmt::format("it runs on {}, but {} has the claim: run xvm adopt {} on {}",
                                   list(running), owner, s.resource, running.front())});
  } else if (std::ranges::any_of(s.nodes, &NodeSituation::is_unclean) ||
             (node != nullptr && is_proven_down(s, *node))) {
    return;  // other problems say more, and a newer claim may be lost with its node
  } else if (node == nullptr || is_silent(*node)) {
    found.push_back(
        {state_unknown,
         fmt::format("cannot tell whether it runs: {} has the claim and is unreachable", owner)});
  } else if (s.order == Order::serve && node->storage.empty() && !is_in_transit(s) &&
             !stays_powered_off(*node)) {
    found.push_back({down, fmt::format("{} has the claim, but it does not run there", owner)});
  }
}

void report_claim(const Situation& s, Problems& found) {
  const records::NamedClaim& claim = s.claim.claim;
  if (!s.claim.trouble.empty())
    found.push_back({not_saved, "cannot read the claim: " + s.claim.trouble});
  if (is_migration(claim.state) || claim.resume_owed) {
    if (is_in_transit(s)) return;
    found.push_back({unfinished_migration,
                     fmt::format("a migration between {} and {} is not finished: the next start, "
                                 "stop or xvm reconcile finishes it",
                                 claim.owner.value_or("?"), claim.other.value_or("?"))});
  } else if (claim.state == ClaimState::held) {
    report_held_claim(s, found);
  } else if (const auto running = nodes_that(s, executes); !running.empty() && !is_in_transit(s)) {
    found.push_back({stale_record,
                     fmt::format("it runs on {}, and no node has the claim: run xvm adopt {} there",
                                 list(running), s.resource)});
  }
}

// A guest that is off has nothing to fail over: its next start takes the definition from wherever
// it is, and saves it.
void report_missing_export(const Situation& s, Problems& found) {
  if (s.order == Order::deleted || !s.claim.trouble.empty() || !s.exported.is_known ||
      is_in_transit(s)) {
    return;
  }
  if (const auto active = nodes_that(s, is_active_here); !active.empty()) {
    const bool is_claimed =
        s.claim.claim.state == ClaimState::held && s.claim.claim.owner == active.front();
    found.push_back(
        {not_saved,
         fmt::format("its definition is not saved{}, so it cannot fail over: run xvm {} {} on {}",
                     s.has_admin ? " in ADMIN" : "", is_claimed ? "reconcile" : "adopt", s.resource,
                     active.front())});
    return;
  }
  const bool may_have_one =
      s.domain.starts_with('/') || std::ranges::any_of(s.nodes, [](const NodeSituation& n) {
        return n.seen.defined || seen(n) == Seen::unknown;
      });
  if (may_have_one || s.claim.claim.state == ClaimState::none) return;
  found.push_back(
      {not_saved, "no node has its definition, so it cannot start: virsh define it on any node"});
}

void report_export(const Situation& s, Problems& found) {
  if (!s.exported.intact) {
    report_missing_export(s, found);
  } else if (!s.exported.trouble.empty()) {
    found.push_back({not_saved, "the newest export is damaged, so the previous one is used: " +
                                    s.exported.trouble});
  }
}

void report_cluster(const Situation& s, Problems& found) {
  const bool is_served = s.order == Order::serve && s.running.empty() && !is_in_transit(s);
  for (const NodeSituation& n : s.nodes) {
    if (is_served && n.online == true && proves_inactive(seen(n)) && !stays_powered_off(n)) {
      found.push_back(
          {down,
           fmt::format("the cluster reports it online on {}, but it does not run there", n.node),
           n.node});
    }
    if (n.online == false && executes(n) && s.order != Order::unmanaged && !is_in_transit(s)) {
      found.push_back({stale_record,
                       fmt::format("it runs on {}, but the cluster does not know", n.node),
                       n.node});
    }
    if (is_silent(n)) found.push_back(problem_of_silence(n));
    if (is_silent(n) && n.emulator == Witness::alive) {
      found.back() = {state_unknown,
                      found.back().text + "; but the guest's emulator is running there", n.node};
    }
  }
}

void report_methods(const Situation& s, Problems& found) {
  if (s.is_blocked && !s.is_held) {
    found.push_back(
        {blocked, fmt::format("Pacemaker has blocked it after a failure, and does not recover it "
                              "(to unblock it, see {}/pacemaker.md, A blocked guest)",
                              manual_folder)});
  }
  for (const NodeSituation& n : s.nodes) {
    if (n.decisions.empty() || s.order == Order::deleted) continue;
    const Decision& last = last_that_counts(s, n);
    // Pacemaker's migration has left nothing behind but a hold, which has its own problem.
    const bool migrated = last.method == Method::hand_over || last.method == Method::take_over;
    if (migrated && !s.is_blocked && std::ranges::any_of(s.nodes, is_active_here)) continue;
    const bool is_intended = was_cancelled(last) || last.reason == Reason::stop_refused;
    if (last.result != Result::failed || has_found_nothing(last, n) || is_intended) continue;
    // A veto has a problem of its own, with the commands.
    const std::string because = definitions::is_veto(last.reason) ? "" : in_short(because_of(last));
    found.push_back(
        {action_failed,
         fmt::format("the last {} on {} failed: {}; see xvm explain {}", to_text(last.method),
                     n.node, because.empty() ? std::string(words_of(last.reason).means) : because,
                     s.resource),
         n.node});
  }
  for (const OwedByNode& d : s.owed) {
    found.push_back(
        {stale_record,
         fmt::format("{0} could not finish: {1} on {2} (claim {3}); run xvm reconcile {4} on {0}",
                     d.by, to_text(d.debt), d.node, d.epoch, s.resource)});
  }
}

bool is_banned(const NodeSituation& n) { return n.is_banned; }

void report_hold(const Situation& s, Problems& found) {
  const auto home = std::ranges::find_if(s.nodes, is_active_here);
  const bool blocks_drain = s.job == to_text(jobs::JobState::failed) && home != s.nodes.end();
  if (!s.is_held && !blocks_drain) return;
  if (s.is_held && home != s.nodes.end() && (home->member == false || home->is_pending) &&
      !home->is_unclean) {
    found.push_back(
        {blocked,
         fmt::format(
             "Pacemaker has exited on {0} and left it there, so what needs it cannot start: run "
             "systemctl start pacemaker on {0}",
             home->node),
         home->node});
    return;
  }
  if (s.is_dependency) {
    found.push_back(
        {held,
         "an order or a colocation ties it to a held guest, so it stays where it is until that "
         "guest's hold ends; see xvm status"});
    return;
  }
  if (!blocks_drain && (home == s.nodes.end() || !home->is_in_standby)) {
    found.push_back(
        {held,
         "it is unmanaged after a migration or a failed action, until the service ha-xvm has "
         "checked where it belongs; "
         "if this lasts, run systemctl start ha-xvm on its node"});
    return;
  }
  const auto sent =
      std::ranges::find(home->decisions, Method::hand_over,
                        [](const KeptDecision& kept) { return kept.decision.method; });
  if (sent == home->decisions.end() || sent->decision.result == Result::success) {
    found.push_back(
        {held,
         fmt::format(
             "it waits to leave {0}; the service ha-xvm migrates it, and xvm drain {0} tries now",
             home->node),
         home->node});
    return;
  }
  const std::string because = in_short(because_of(sent->decision));
  const bool is_cancelled = was_cancelled(sent->decision);
  found.push_back(
      {held,
       fmt::format("it waits to leave {0}: its migration {1}{2}; {3}xvm drain {0} tries now",
                   home->node, is_cancelled ? "was cancelled" : "failed",
                   because.empty() || is_cancelled ? "" : " (" + because + ")",
                   is_cancelled ? "" : "the service ha-xvm retries, and "),
       home->node});
}

// Whatever leaves it down, unprotected, or with fewer nodes.
void report_protection(const Situation& s, Problems& found) {
  if (s.cluster != "Pacemaker") return;
  if (s.is_in_maintenance_mode) {
    found.push_back(
        {maintenance,
         "the cluster is in maintenance mode, so nothing restarts it: crm_attribute --name "
         "maintenance-mode --delete ends that"});
  } else if (s.order == Order::unmanaged && !s.is_held && !s.is_blocked) {
    found.push_back({maintenance, fmt::format("it is unmanaged or in maintenance, so nothing "
                                              "restarts it: xvm maintenance {} off ends "
                                              "that, unless it is set for its node or the cluster",
                                              s.resource)});
  }
  if (s.order != Order::serve) return;
  if (is_in_transit(s)) {
    if (found.empty() && s.action != "migrating" && s.copy.empty() && s.job.empty() &&
        nodes_that(s, executes).empty())
      found.push_back({starting, fmt::format("it does not run yet: Pacemaker is {} it",
                                             s.action == "starting" ? "starting" : "restarting")});
    return;
  }
  const auto banned = nodes_that(s, is_banned);
  const bool is_down = std::ranges::none_of(
      s.nodes, [](const NodeSituation& n) { return n.online == true || is_active_here(n); });
  if (!banned.empty()) {
    found.push_back(
        {is_down ? down : fewer_nodes,
         fmt::format("{} too often on {}, so Pacemaker avoids {}; {}to lift that now: xvm start {}",
                     is_down ? "it is down: it failed" : "it failed", list(banned),
                     banned.size() == 1 ? "that node" : "those nodes",
                     is_down ? "the service ha-xvm retries; " : "", s.resource)});
    return;
  }
  if (is_down && !s.lack_of_room.empty()) {
    found.insert(found.begin(), {down, fmt::format("it waits for room: {}. Bring a node back, stop "
                                                   "another guest, or raise its priority with "
                                                   "xvm set {} priority=N",
                                                   s.lack_of_room, s.resource)});
    return;
  }
  const auto says_it_is_down = [](const ClusterProblem& one) {
    return one.is_of_guest() &&
           (one.severity == ProblemSeverity::critical || one.type == action_failed);
  };
  if (!is_down || std::ranges::any_of(found, says_it_is_down)) return;
  const std::string needs = s.failed_resources.empty()
                                ? ""
                                : fmt::format("it may need {}, which has failed (crm_mon -1 -r); ",
                                              fmt::join(s.failed_resources, " or "));
  found.insert(
      found.begin(),
      {down, fmt::format("it is enabled, but Pacemaker runs it on no node; {}see xvm check {}",
                         needs, s.resource)});
}

bool waits_for_storage(const NodeSituation& n) {
  return !n.storage.empty() && proves_inactive(seen(n));
}

void report_storage(const Situation& s, Problems& found) {
  for (const NodeSituation& n : s.nodes) {
    for (const StorageTrouble& t : n.storage) {
      const char* what = waits_for_storage(n)                  ? "its start waits"
                         : t.reason == Reason::mirror_degraded ? "its mirror is degraded"
                                                               : "its storage is unavailable";
      const ProblemType type =
          t.reason == Reason::mirror_degraded ? mirror_degraded : storage_unavailable;
      found.push_back({type, fmt::format("{} on {}: {}", what, n.node, t.text), n.node});
    }
  }
}

// Where it runs it lacks nothing: an older look said otherwise.
void report_lacks(const Situation& s, Problems& found) {
  if (s.order == Order::deleted) return;
  for (const NodeSituation& n : s.nodes) {
    if (n.lacks.empty() || executes(n)) continue;
    found.push_back({fewer_nodes,
                     fmt::format("it cannot run on {}: {}", n.node, fmt::join(n.lacks, "; ")),
                     n.node});
  }
}

Problems find_problems(const Situation& s) {
  Problems found;
  if (!s.new_owner.empty()) return found;  // which has problems of its own
  if (report_arrival(s, found)) return found;
  report_copies(s, found);
  if (s.lacks_quorum) {
    if (s.order == Order::serve) found.push_back(lack_of_quorum());
    // All else about a guest that is down follows from that.
    if (!found.empty() && nodes_that(s, is_active_here).empty()) return found;
  }
  s.delaying_stop.empty() ? report_fencing(s, found) : report_delaying_stop(s, found);
  report_storage(s, found);
  report_faults(s, true, found);
  report_claim(s, found);
  report_cluster(s, found);
  report_export(s, found);
  report_hold(s, found);
  report_methods(s, found);
  report_lacks(s, found);
  report_protection(s, found);
  report_faults(s, false, found);
  return found;
}

}  // namespace

bool has_found_nothing(const Decision& d, const NodeSituation& n) {
  return d.method == Method::probe && !d.refusal.empty() && seen(n) == Seen::absent;
}

const Decision& last_that_counts(const Situation& s, const NodeSituation& n) {
  const Decision& last = n.decisions.front().decision;
  const bool is_cleaned_up = last.method == Method::stop && last.result == Result::success;
  if (!is_cleaned_up || s.order != Order::serve || !nodes_that(s, is_active_here).empty())
    return last;
  const auto start = std::ranges::find(
      n.decisions, Method::start, [](const KeptDecision& kept) { return kept.decision.method; });
  if (start == n.decisions.end() || start->decision.result != Result::failed) return last;
  const auto has_run_since = [&](const KeptDecision& kept) {
    const Decision& d = kept.decision;
    return (d.method == Method::start || d.method == Method::take_over) &&
           d.result == Result::success && d.ended > start->decision.ended;
  };
  const auto ran_there = [&](const NodeSituation& other) {
    return std::ranges::any_of(other.decisions, has_run_since);
  };
  return std::ranges::any_of(s.nodes, ran_there) ? last : start->decision;
}

bool is_obsolete(const OwedByNode& debt, const Situation& s) {
  const auto node = std::ranges::find(s.nodes, debt.node, &NodeSituation::node);
  if (debt.debt != Debt::destroy_copy || node == s.nodes.end()) return false;
  return proves_inactive(classify(node->seen)) || s.claim.claim.owner == debt.node;
}

Problems problems_of(const Situation& s) {
  Problems found = find_problems(s);
  // A failed action that has left the guest down is no mere warning.
  const bool is_missing = s.order == Order::serve && !is_in_transit(s) &&
                          std::ranges::none_of(s.nodes, [](const NodeSituation& n) {
                            return is_active_here(n) || n.online == true;
                          });
  const auto first = std::ranges::find(found, action_failed, &ClusterProblem::type);
  if (is_missing && first != found.end()) *first = {down, first->text};
  for (ClusterProblem& one : found) one.resource = s.resource;
  return found;
}

}  // namespace xvm::agent
