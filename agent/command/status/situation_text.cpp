#include "agent/command/status/situation_text.hpp"

#include "agent/cluster/survey/guest_problems.hpp"
#include "agent/command/status/node_versions.hpp"
#include "agent/command/status/text_table.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/text/foreign_text.hpp"
#include "model/trace/trace.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>

namespace xvm::agent {

namespace {

// What others said, for people: one line, and no numbers of errors.
std::string as_line(std::string_view said) { return text::one_line(without_numbers(said)); }

std::string guest_text(const NodeSituation& n) {
  if (!n.is_asked) return "not asked (peer_uri=none)";
  if (n.seen.activity != Activity::unknown) return trace::text_of(n.seen);
  return n.trouble.empty() ? "unknown" : "unknown: " + as_line(n.trouble);
}

std::string cluster_text(const NodeSituation& n) {
  if (!n.member) return "";
  if (!*n.member) return "not a member";
  if (n.is_pending) return "pending: Pacemaker is not running";
  return fmt::format("member{}{}",
                     n.is_in_standby ? ", standby"
                     : n.is_draining ? ", draining"
                                     : "",
                     n.online == true ? ", online" : "");
}

// "probe: success, healthy", "stop: failed, still-active (n2)", "start: refused"
std::string verdict(const Decision& d) {
  if (!d.refusal.empty()) return fmt::format("{}: refused", to_text(d.method));
  std::string text =
      fmt::format("{}: {}, {}", to_text(d.method), to_text(d.result), to_text(d.reason));
  if (d.result == Result::plugin) text += fmt::format(" {}", d.plugin);
  if (!d.subject.empty() && d.subject != d.node) text += fmt::format(" ({})", d.subject);
  return text;
}

std::string last_text(const NodeSituation& n, std::string_view now) {
  if (n.decisions.empty()) return "";
  const KeptDecision& last = n.decisions.front();
  const std::string first = age_of(last.decision.ended, now);
  // Only then has Pacemaker been told so.
  const bool is_not_running =
      has_found_nothing(last.decision, n) && last.decision.refusal.starts_with("DOMAIN: ");
  const std::string what = is_not_running ? "probe: not-running" : verdict(last.decision);
  // A probe that finds the same again leaves the record as it is.
  if (last.seen <= last.decision.ended) return fmt::format("{}, {}", what, first);
  return fmt::format("{}, first {}, last {}", what, first, age_of(last.seen, now));
}

std::string claim_text(const Situation& s, std::string_view now) {
  const records::NamedClaim& c = s.claim.claim;
  const std::string owner = c.owner.value_or("?");
  std::string text;
  switch (c.state) {
    case ClaimState::none: text = "nobody"; break;
    case ClaimState::held: text = owner; break;
    case ClaimState::moving:
      text = fmt::format("migrating from {} to {}", owner, c.other.value_or("?"));
      break;
    case ClaimState::post_copy:
      text = fmt::format("migrating from {} to {} by post-copy, with no way back", owner,
                         c.other.value_or("?"));
      break;
    case ClaimState::released: text = "released by " + owner; break;
    case ClaimState::condemned: text = "the instance on " + owner + " must be destroyed"; break;
  }
  if (!s.claim.trouble.empty()) return text + ", as this node knew last";
  if (c.epoch > 0) text += fmt::format(" (claim {}, {})", c.epoch, age_of(s.claim.written, now));
  return text;
}

std::string export_text(const Situation& s, std::string_view now) {
  if (!s.exported.intact) {
    return s.exported.trouble.empty() ? "none" : "none: " + s.exported.trouble;
  }
  return fmt::format("by {}, {}", s.exported.writer, age_of(s.exported.written, now));
}

bool is_worth_explaining(const Decision& d) {
  // Every node that does not have the guest says so, again and again.
  const bool is_routine = d.reason == Reason::nothing_to_do || d.reason == Reason::not_here ||
                          (d.method == Method::probe && d.result == Result::success);
  return !is_routine;
}

// A monitor that finds the guest down leads to a restart only where the cluster looks after it.
std::string remedy_for(const Decision& d, const Situation& s) {
  const bool is_pacemaker = s.cluster == "Pacemaker";
  const bool is_down = d.reason == Reason::shut_off || d.reason == Reason::guest_crashed ||
                       d.reason == Reason::absent_here || d.reason == Reason::emulator_gone;
  if (is_down && s.order == Order::disabled) return "nothing: the resource is disabled";
  const auto is_closed = [](const NodeSituation& n) {
    return n.is_banned || n.is_in_standby || n.is_draining || n.member == false;
  };
  if (is_down && s.order == Order::serve && std::ranges::all_of(s.nodes, is_closed)) {
    return fmt::format("no node may run it now; see xvm status {}", s.resource);
  }
  if (!is_down || s.order != Order::unmanaged || s.is_held) {
    return words_of(d.reason).remedy_in_full(is_pacemaker);
  }
  if (!is_pacemaker) return "the cluster does not manage or restart it; see clrs status";
  return fmt::format(
      "Pacemaker does not restart it while it is unmanaged, in maintenance or blocked; see xvm "
      "status {}",
      s.resource);
}

// Each node probes for the guest, and refuses to where it has never had it.
bool is_of_another_node(const Decision& d, const Situation& s) {
  const bool finds_nothing = d.result == Result::not_running || !d.refusal.empty();
  return d.method == Method::probe && finds_nothing && s.claim.claim.owner != d.node;
}

// What an action said of the guest's state holds no longer after a start or a stop.
bool is_outdated(const Decision& d, const Situation& s) {
  return std::ranges::any_of(s.nodes, [&](const NodeSituation& n) {
    return std::ranges::any_of(n.decisions, [&](const KeptDecision& other) {
      const Reason reason = other.decision.reason;
      const bool has_changed = reason == Reason::started || reason == Reason::migrated_away ||
                               (reason == Reason::stopped && d.method == Method::hand_over);
      return has_changed && other.decision.ended >= d.ended && other.decision != d;
    });
  });
}

std::string in_full(const KeptDecision& kept, const Situation& s, std::string_view now,
                    bool with_steps) {
  const Decision& d = kept.decision;
  std::string text =
      fmt::format("{} on {} ended {} ({}) after {:.1f} s\n  {}\n", to_text(d.method), d.node,
                  age_of(d.ended, now), d.ended, static_cast<double>(d.took_ms) / 1000, verdict(d));
  const std::string because = because_of(d);
  const bool is_cancelled = was_cancelled(d);
  const ReasonWords& reason = words_of(is_cancelled ? Reason::called_off : d.reason);
  const std::string_view cure = is_cancelled ? reason.remedy : cure_of(because);
  const bool is_past = d.result != Result::success && is_outdated(d, s);
  if (d.refusal.empty()) text += fmt::format("  means:   {}\n", reason.means);
  if (!because.empty()) text += fmt::format("  because: {}\n", as_line(because));
  if (!d.refusal.empty()) return cure.empty() ? text : text + fmt::format("  to do:   {}\n", cure);
  const std::string remedy = cure.empty() ? remedy_for(d, s) : std::string(cure);
  if (!is_past || !remedy.starts_with("nothing:")) text += fmt::format("  to do:   {}\n", remedy);
  if (!kept.seen.empty() && kept.seen > d.ended) {
    text += fmt::format("  last confirmed {}\n", age_of(kept.seen, now));
  }
  if (!with_steps) return text;
  text += "  what it saw -> what it did:\n";
  for (const std::string& line : d.story) text += "    " + line + "\n";
  return text;
}

}  // namespace

std::string age_of(std::string_view then, std::string_view now) {
  const auto from = unix_time_of(then);
  const auto to = unix_time_of(now);
  if (!from || !to || *from > *to) return then.empty() ? "at an unknown time" : std::string(then);
  constexpr std::int64_t hour_s = 3600;
  const std::int64_t age = *to - *from;
  if (age < 120) return fmt::format("{} s ago", age);
  if (age < 2 * hour_s) return fmt::format("{} min ago", age / 60);
  if (age < 48 * hour_s) return fmt::format("{} h ago", age / hour_s);
  return fmt::format("{} days ago", age / 86'400);
}

std::string headline_of(const Situation& s) {
  std::string where;
  bool is_known = true;
  for (const NodeSituation& n : s.nodes) {
    const Seen seen = classify(n.seen);
    is_known = is_known && (seen != Seen::unknown || (!n.is_asked && n.online));
    if (!n.is_asked && n.online == true) {
      where +=
          fmt::format("{}runs on {} according to the cluster", where.empty() ? "" : ", ", n.node);
    }
    if (!is_active(seen)) continue;
    std::string_view state = seen == Seen::executing ? "runs" : to_text(n.seen.activity);
    if (std::ranges::count(n.faults, node::NodeFault::emulator, &ReportedFault::fault) > 0)
      state = "frozen";
    // libvirt reports a guest that is being created like one that is arriving.
    if (seen == Seen::incomplete) state = s.action == "starting" ? "starting" : "migrating";
    where += fmt::format("{}{} on {}", where.empty() ? "" : ", ", state, n.node);
  }
  if (where.empty() && s.claim.claim.state == ClaimState::released && !s.lack_of_room.empty())
    where = "is off, and waits for room";
  if (where.empty()) where = is_known ? "is off" : "not seen running; some nodes do not answer";
  if (s.action == "stopping" && !s.job.empty()) where += "; stopping";
  if (s.order == Order::disabled) where += "; disabled";
  if (!s.pending.empty())
    where += fmt::format("; xvm restart would change its {}", fmt::join(s.pending, ", "));
  if (s.is_held) where += "; held there by ha-xvm";
  if (s.order == Order::unmanaged && !s.is_held)
    where += "; unmanaged: the cluster leaves it alone";
  if (s.order == Order::deleted) where += "; the cluster has no such resource";
  if (!s.new_owner.empty()) where += ", the guest is that of " + text::one_line(s.new_owner);
  return fmt::format("{} (guest {}): {}\n", text::one_line(s.resource), text::one_line(s.domain),
                     where);
}

std::string to_text(const Situation& s, std::string_view now) {
  if (!s.errors.empty()) {
    std::string text = text::one_line(s.resource) + ": its configuration is wrong\n";
    for (const std::string& error : s.errors) text += "  ! " + text::one_line(error) + "\n";
    return text;
  }
  TextRows rows;
  for (const NodeSituation& n : s.nodes) {
    rows.push_back({n.node, guest_text(n), cluster_text(n), last_text(n, now)});
  }
  std::string text = headline_of(s) + aligned(rows, "  ");
  text += fmt::format("  claim: {}; export: {}\n", claim_text(s, now), export_text(s, now));
  if (std::ranges::any_of(s.nodes, [](const NodeSituation& n) { return !n.version.empty(); })) {
    text += fmt::format("  versions: {}\n", text::one_line(versions_text(s.nodes)));
  }
  if (!s.copy.empty()) text += fmt::format("  migrating {}\n", s.copy);
  if (!s.running.empty()) text += fmt::format("  running on this node: {}\n", s.running);
  if (s.cluster.empty()) text += "  no cluster manager answers here\n";
  for (const ClusterProblem& one : s.findings) text += "  ! " + as_line(one.text) + "\n";
  return text;
}

std::string explain(const Situation& s, std::optional<Method> method, std::string_view now,
                    bool with_steps) {
  std::vector<KeptDecision> all;
  for (const NodeSituation& n : s.nodes) {
    all.insert(all.end(), n.decisions.begin(), n.decisions.end());
  }
  std::stable_sort(all.begin(), all.end(), [](const KeptDecision& a, const KeptDecision& b) {
    return a.decision.ended > b.decision.ended;
  });
  const auto hides_a_failure = [&](const Decision& d) {
    const auto node = std::ranges::find(s.nodes, d.node, &NodeSituation::node);
    return d.method == Method::stop && node != s.nodes.end() && !node->decisions.empty() &&
           last_that_counts(s, *node).method == Method::start &&
           last_that_counts(s, *node).result == Result::failed && d.result == Result::success;
  };
  const auto is_asked_for = [&](const KeptDecision& k) {
    if (method) return k.decision.method == *method;
    const Decision& d = k.decision;
    // The service verifies a held guest by a start, which says nothing of why it is held.
    const bool only_verifies =
        s.is_held && d.method == Method::start && d.result == Result::success;
    if (is_of_another_node(d, s) || only_verifies) return false;
    return is_worth_explaining(k.decision) && !hides_a_failure(k.decision);
  };
  auto chosen = std::find_if(all.begin(), all.end(), is_asked_for);
  if (chosen == all.end() && method) {
    return fmt::format("{}: no {} is recorded on any node\n", s.resource, to_text(*method));
  }
  if (all.empty()) return fmt::format("{}: no action is recorded on any node\n", s.resource);
  if (chosen == all.end()) chosen = all.begin();
  std::string text = s.resource + ": " + in_full(*chosen, s, now, with_steps);
  all.erase(chosen);
  std::erase_if(all, [&](const KeptDecision& k) {
    return is_of_another_node(k.decision, s) ||
           (!with_steps && k.decision.reason == Reason::nothing_to_do);
  });
  constexpr std::size_t usually_shown = 6;
  if (!with_steps) all.resize(std::min(all.size(), usually_shown));
  if (!all.empty()) text += "  other recent actions:\n";
  for (const KeptDecision& k : all) {
    text += fmt::format("    {} on {}, {}\n", verdict(k.decision), k.decision.node,
                        age_of(k.decision.ended, now));
  }
  return text;
}

}  // namespace xvm::agent
