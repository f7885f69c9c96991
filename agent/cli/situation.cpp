#include "agent/cli/situation.hpp"

#include "agent/cli/cluster_sight.hpp"
#include "agent/cli/leave_plan.hpp"
#include "agent/cli/situation_text.hpp"
#include "agent/cli/survey.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "model/definitions/ruling.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent {

// --- reason words --------------------------------------------------------------------------------

namespace {

// In the order of Reason; docs/manual/messages.md has the same words.
constexpr std::array reason_words{
    ReasonWords{"no reason is given", "nothing"},
    ReasonWords{"booted here", "nothing"},
    ReasonWords{"it was running here already, and was adopted", "nothing"},
    ReasonWords{"it arrived by migration; this start only checked it", "nothing"},
    ReasonWords{"it is here, but somebody paused it", "virsh resume when the pause is over"},
    ReasonWords{
        "the claims cannot be read",
        "mount ADMIN; make the resource's admin folder; a damaged claim: see repairs; then "
        "clrg switch -n NODE",
        "start Pacemaker on this node; with admin, mount it and make the resource's directory"},
    ReasonWords{"no claim could be written",
                "is ADMIN full, read-only or root-squashed? then start it again"},
    ReasonWords{
        "the named node did not prove that it is off there, or left the cluster and still has it",
        "start its libvirt, check PEER_URI; or fence it"},
    ReasonWords{
        "the named node has the guest, and the cluster says online there (or did not answer)",
        "clrg status; stop the copy that is wrong",
        "crm_resource --refresh; stop the copy that is wrong"},
    ReasonWords{"the hypervisor of this node does not answer",
                "restart libvirtd; guests survive that"},
    ReasonWords{"no node that answers defines it, and ADMIN has no intact definition",
                "define it (virsh define), or see repairs, a lost definition"},
    ReasonWords{"the definition could be saved neither on ADMIN nor on this node",
                "check space and permissions there and in the state folder"},
    ReasonWords{"it was created, but was not seen running",
                "read the hypervisor's log (/var/log/libvirt/): disk, memory, lock"},
    ReasonWords{"no migrated guest is here", "nothing", "nothing: Pacemaker boots it"},
    ReasonWords{"somebody saved the guest on the named node",
                "virsh start it there, or virsh managedsave-remove; then start the resource"},
    ReasonWords{"the situation changed at each of 40 looks",
                "somebody else keeps starting or stopping it: find out who"},
    ReasonWords{"it is off, and its definition was removed from this node", "nothing"},
    ReasonWords{"there was nothing to stop here", "nothing"},
    ReasonWords{"it moved, and runs on the named node now", "nothing"},
    ReasonWords{"it was still running when the time was over", "see repairs, a stop that failed"},
    ReasonWords{"a call for this guest has not ended (backup, migration, hung libvirt)",
                "virsh domjobabort; then stop again"},
    ReasonWords{"the migration failed, and the guest keeps running here (ON_MIGRATE_FAIL=stay)",
                "fix the cause; clrs clear -f STOP_FAILED; switch again"},
    ReasonWords{"no other node could boot the guest, so it keeps running here",
                "fix what the others lack; clrs clear -f STOP_FAILED; switch again",
                "fix what the others lack; move it again"},
    ReasonWords{"somebody called the move off, and the guest keeps running here", "nothing"},
    ReasonWords{"a migration could not be settled: one node does not answer",
                "bring that node back or fence it; the next stop, start or boot goes on"},
    ReasonWords{"the migration failed, and the guest keeps running here",
                "fix the cause (see refused targets); switch again"},
    ReasonWords{"after a migration it runs on neither node", "start it"},
    ReasonWords{"it runs", "nothing"},
    ReasonWords{"it is paused, or is one half of a migration",
                "who paused it? an I/O error pauses too: virsh domstate --reason"},
    ReasonWords{"the hypervisor has been silent for less than UNKNOWN_GRACE", "restart libvirtd"},
    ReasonWords{"the hypervisor is silent, and nobody can tell whether the guest runs",
                "restart libvirtd; the guest is being restarted"},
    ReasonWords{"the hypervisor is silent, but the guest's emulator runs",
                "restart libvirtd; the guest is well"},
    ReasonWords{"the hypervisor is silent, and the guest's emulator is gone",
                "nothing: it is restarted"},
    ReasonWords{"it was shut down from inside or by hand",
                "nothing: it is restarted; to leave it off, disable the resource"},
    ReasonWords{"it crashed or is being torn down",
                "nothing: it is restarted; look at its console"},
    ReasonWords{"it is not even defined here",
                "nothing: it is restarted; who undefined or moved it?"},
    ReasonWords{
        "the guest switched itself off (or virsh shutdown did) and stays off: ON_POWEROFF=stay",
        "clrs disable, then clrs enable boots it", "nothing; virsh start boots it"},
    ReasonWords{"it runs here although another node holds the claim", "see repairs, two copies"},
    ReasonWords{"the plugin's exit status decides", "the log has what the plugin printed"},
    ReasonWords{"the plugin did not answer within PLUGIN_TIMEOUT; that counts as 50",
                "is the guest overloaded?"},
    ReasonWords{"the plugin cannot be run",
                "check path and permissions of PLUGIN_PROBE on this node"},
    ReasonWords{"the plugin fails, but PROBE_GRACE is not over", "nothing"},
    ReasonWords{"validate found no error", "read its warnings"},
    ReasonWords{"validate found something wrong with this node", "see findings"},
    ReasonWords{"validate found something wrong with the guest", "see findings"},
    ReasonWords{"validate found something wrong with ADMIN", "see findings"},
    ReasonWords{"validate found something wrong with the settings", "see findings"},
    ReasonWords{"boot: nothing is left to do", "nothing"},
    ReasonWords{"boot: a migration that was cut short is settled", "nothing"},
    ReasonWords{"boot: a definition or copy that was left behind is removed; it was saved first",
                "nothing"},
    ReasonWords{"boot: a definition, a claim or a copy could not be cleaned up yet",
                "xvm reconcile when the hypervisor and ADMIN are well"},
    ReasonWords{"boot: another method works on it; probe: a start here is not over (see probes)",
                "nothing; or look in its log what it waits for"},
    ReasonWords{"two nodes run the guest", "see repairs, two copies: at once"},
    ReasonWords{"a newer definition exists, and this node cannot fetch it",
                "bring back the node that has it, or choose one with xvm definition"},
    ReasonWords{"a node failed during xvm change, so the guest's disks are not known",
                "bring that node back, or choose with xvm definition"},
    ReasonWords{"another image may hold the guest's last writes",
                "choose the image with xvm definition"},
    ReasonWords{"a disk stayed locked by another process, or by a node that failed",
                "stop what uses the image; with NFS 3, see storage"},
    ReasonWords{"a disk is missing, does not answer or cannot be read on that node",
                "mount it, or restore the path to it"},
    ReasonWords{"a DRBD peer stayed Primary",
                "drbdadm secondary there, if the guest does not run there"},
    ReasonWords{"this side of the DRBD mirror may lack writes",
                "bring back the other side, or see drbd"},
    ReasonWords{"the guest's writes do not reach every side of its DRBD mirror",
                "reconnect DRBD; until it is in sync the guest does not migrate"},
};
static_assert(reason_words.size() == enum_count<Reason>);

}  // namespace

std::string ReasonWords::remedy_in_full(bool pacemaker) const {
  const std::string text(remedy_under(pacemaker));
  const bool names_a_page = text.find("see ") != std::string::npos;
  return names_a_page ? fmt::format("{} (in {})", text, manual_folder) : text;
}

const ReasonWords& words_of(Reason reason) {
  return reason_words.at(static_cast<std::size_t>(reason));
}

// --- remarks -------------------------------------------------------------------------------------

namespace {

using Remarks = std::vector<std::string>;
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

void remark_on_copies(const Situation& s, Remarks& found) {
  const auto running = nodes_that(s, executes);
  if (running.size() > 1) {
    found.push_back(
        fmt::format("IT RUNS TWICE, on {}: both write to the same disks. Destroy the "
                    "wrong copy at once (see {}/repairs.md)",
                    list(running), manual_folder));
  }
  const auto defined = nodes_that(s, is_defined);
  if (defined.size() > 1 && running.size() < 2) {
    found.push_back(
        fmt::format("defined on {}: xvm reconcile on the one where it does not run "
                    "removes it there",
                    list(defined)));
  }
  for (const NodeSituation& n : s.nodes) {
    if (is_paused_copy(seen(n)) && s.copy.empty()) {
      found.push_back(fmt::format("it is paused on {} ({})", n.node, to_text(n.seen.pause)));
    }
    if (is_saved_memory(n.seen)) {
      found.push_back(fmt::format("its memory is saved on {} (virsh managedsave): {}", n.node,
                                  words_of(Reason::managed_save).remedy));
    }
  }
}

void remark_on_held_claim(const Situation& s, Remarks& found) {
  const std::string owner = s.claim.claim.owner.value_or("?");
  const NodeSituation* node = find_node(s, owner);
  const auto running = nodes_that(s, executes);
  if (node != nullptr && is_active_here(*node)) return;
  if (node != nullptr && !node->is_asked && node->online != false && running.empty()) return;
  if (!running.empty()) {
    found.push_back(
        fmt::format("it runs on {}, but {} has the claim: xvm reconcile on {} settles "
                    "that if it can",
                    list(running), owner, running.front()));
  } else if (node == nullptr || is_silent(*node)) {
    found.push_back(
        fmt::format("nobody can say whether it runs: {} has the claim and gives no "
                    "answer",
                    owner));
  } else if (s.order == Order::serve && node->storage.empty()) {
    found.push_back(fmt::format("{} has the claim, but it does not run there", owner));
  }
}

void remark_on_claim(const Situation& s, Remarks& found) {
  const records::NamedClaim& claim = s.claim.claim;
  if (!s.claim.trouble.empty()) {
    found.push_back("nobody can read who has the claim: " + s.claim.trouble);
  }
  if (is_migration(claim.state) || claim.resume_owed) {
    if (!s.copy.empty()) return;  // it is under way
    found.push_back(
        fmt::format("a migration between {} and {} is not finished: the next start, "
                    "stop or xvm reconcile settles it",
                    claim.owner.value_or("?"), claim.other.value_or("?")));
  } else if (claim.state == ClaimState::held) {
    remark_on_held_claim(s, found);
  } else if (const auto running = nodes_that(s, executes); !running.empty()) {
    found.push_back(
        fmt::format("it runs on {}, and nobody has the claim: xvm adopt there claims it "
                    "for the cluster",
                    list(running)));
  }
}

void remark_on_export(const Situation& s, Remarks& found) {
  const bool is_wanted = s.order != Order::deleted && (s.claim.claim.state != ClaimState::none ||
                                                       !nodes_that(s, is_defined).empty());
  // Each node then stores the definition when it first runs the guest.
  const bool is_unconnected = !std::ranges::all_of(s.nodes, &NodeSituation::is_asked);
  if (is_unconnected && nodes_that(s, is_active_here).empty()) return;
  if (s.exported.intact && !s.exported.trouble.empty()) {
    found.push_back("the newest export is damaged, the one before it counts: " +
                    s.exported.trouble);
  } else if (!s.exported.intact && is_wanted && s.claim.trouble.empty()) {
    found.push_back(
        "its definition is not saved in ADMIN: if its node dies, it can start nowhere else; xvm "
        "reconcile where it runs saves it");
  }
}

void remark_on_cluster(const Situation& s, Remarks& found) {
  const bool is_served = s.order == Order::serve;
  for (const NodeSituation& n : s.nodes) {
    if (is_served && n.online == true && proves_inactive(seen(n)) && s.running.empty()) {
      found.push_back(
          fmt::format("the cluster says online on {}, but it does not run there", n.node));
    }
    if (n.online == false && executes(n) && s.order != Order::unmanaged) {
      found.push_back(fmt::format("it runs on {}, but the cluster does not know", n.node));
    }
    if (is_silent(n)) {
      found.push_back(fmt::format(
          "{}: {}{}", n.node, n.trouble,
          n.emulator == Witness::alive ? "; but the guest's own process lives there" : ""));
    }
  }
}

void remark_on_methods(const Situation& s, Remarks& found) {
  for (const NodeSituation& n : s.nodes) {
    if (n.decisions.empty() || s.order == Order::deleted) continue;
    const Decision& last = last_that_counts(s, n);
    if (last.result != Result::failed) continue;
    // A veto has a remark of its own, with the commands.
    const std::string because = definitions::is_veto(last.reason) ? "" : in_short(because_of(last));
    found.push_back(fmt::format(
        "the last {} on {} failed: {}; see xvm explain {}", to_text(last.method), n.node,
        because.empty() ? std::string(words_of(last.reason).means) : because, s.resource));
  }
  for (const OwedByNode& d : s.owed) {
    found.push_back(
        fmt::format("{} could not finish: {} on {} (claim {}); xvm reconcile there does it", d.by,
                    to_text(d.debt), d.node, d.epoch));
  }
}

bool waits_for_storage(const NodeSituation& n) {
  return !n.storage.empty() && proves_inactive(seen(n));
}

void remark_on_storage(const Situation& s, Remarks& found) {
  for (const NodeSituation& n : s.nodes) {
    for (const StorageTrouble& t : n.storage) {
      const char* what = waits_for_storage(n)                  ? "its start waits"
                         : t.reason == Reason::mirror_degraded ? "its mirror is degraded"
                                                               : "its storage is unavailable";
      found.push_back(fmt::format("{} on {}: {}", what, n.node, t.text));
    }
  }
}

// Where it runs it lacks nothing: an older look said otherwise.
void remark_on_lacks(const Situation& s, Remarks& found) {
  if (s.order == Order::deleted) return;
  for (const NodeSituation& n : s.nodes) {
    if (n.lacks.empty() || executes(n)) continue;
    found.push_back(fmt::format("it cannot run on {}: {}", n.node, fmt::join(n.lacks, "; ")));
  }
}

}  // namespace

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

std::vector<std::string> remarks_on(const Situation& s) {
  Remarks found;
  if (!s.new_owner.empty()) return found;  // which has remarks of its own
  remark_on_copies(s, found);
  remark_on_storage(s, found);
  remark_on_claim(s, found);
  remark_on_cluster(s, found);
  remark_on_export(s, found);
  remark_on_methods(s, found);
  remark_on_lacks(s, found);
  return found;
}

}  // namespace xvm::agent
