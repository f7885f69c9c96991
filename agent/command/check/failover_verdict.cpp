#include "agent/command/check/failover_verdict.hpp"

#include "agent/system/files/wall_time.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using CheckFindings = std::vector<CheckFinding>;

bool is_candidate(const ObservedGuest& guest, const std::string& node) {
  return node != guest.home && std::ranges::count(guest.nodes, node) > 0 &&
         !guest.excluded.contains(node);
}

// What a node lacks matters only where the guest could be sent.
void weigh_by_place(const ObservedGuest& guest, CheckFindings& findings) {
  for (CheckFinding& found : findings) {
    if (found.resource != guest.resource) continue;
    // Nothing can be copied from a node that lacks it too.
    const auto is_at_home = [&](const CheckFinding& other) {
      return &other != &found && other.resource == guest.resource && other.node == guest.home &&
             other.text.starts_with(found.text);
    };
    if (found.cure.find("tar -C") != std::string::npos && std::ranges::any_of(findings, is_at_home))
      found.cure.clear();
    if (guest.is_disabled) found.severity = std::max(found.severity, Severity::note);
    if (found.node.empty() || is_candidate(guest, found.node)) continue;
    if (found.node == guest.home && found.severity <= Severity::error) {
      found.severity = Severity::warning;
      found.text += "; it could not be restarted where it runs";
    } else if (found.severity <= Severity::unknown) {
      found.severity = Severity::advice;
    }
  }
}

Severity gravest_for(const ObservedGuest& guest, const std::string& node,
                     const CheckFindings& all) {
  Severity gravest = Severity::advice;
  for (const CheckFinding& found : all) {
    const bool applies = (found.resource.empty() || found.resource == guest.resource) &&
                         (found.node.empty() || found.node == node);
    if (applies) gravest = std::min(gravest, found.severity);
  }
  return gravest;
}

// A start that fails sends the guest on to the next node. One that succeeds on the wrong data does
// not.
std::string destination_of(const ObservedGuest& guest, const CheckFindings& findings) {
  for (const std::string& node : guest.nodes) {
    if (is_candidate(guest, node) && gravest_for(guest, node, findings) != Severity::error)
      return node;
  }
  return {};
}

void explain_exclusions(const ObservedGuest& guest, CheckFindings& findings) {
  if (guest.is_disabled) return;
  const bool is_stranded = destination_of(guest, findings).empty();
  if (guest.nodes.size() == 1 && !guest.home.empty()) {
    findings.push_back({Severity::error, guest.resource, "", "its node list has no other node"});
  }
  for (const auto& [node, exclusion] : guest.excluded) {
    if (node == guest.home) continue;
    findings.push_back({is_stranded ? Severity::error : Severity::advice, guest.resource, node,
                        exclusion.why, exclusion.cure});
  }
}

void add_oversized(const ObservedCluster& cluster, const ObservedGuest& guest,
                   CheckFindings& findings) {
  for (const auto& [name, node] : cluster.nodes) {
    const std::uint64_t total_kib = node.memory.total_kib;
    if (total_kib == 0 || guest.memory_kib <= total_kib || name == guest.home) continue;
    findings.push_back(
        {Severity::error, guest.resource, name,
         fmt::format("it has {} MiB of memory, the node only {} MiB: reduce <memory>",
                     guest.memory_kib / 1024, total_kib / 1024),
         "xvm edit " + text::shell_word(guest.resource)});
  }
}

// libvirt takes such nodes for one host.
void add_twin_hosts(const ObservedCluster& cluster, const ObservedGuest& guest,
                    CheckFindings& findings) {
  const auto home = cluster.nodes.find(guest.home);
  if (home == cluster.nodes.end() || home->second.host_uuid.empty()) return;
  for (const auto& [name, node] : cluster.nodes) {
    if (!is_candidate(guest, name) || node.host_uuid != home->second.host_uuid) continue;
    findings.push_back(
        {Severity::warning, guest.resource, name,
         fmt::format("no live migration: that node has the host UUID of {}; set another "
                     "host_uuid in libvirtd.conf or virtqemud.conf, and restart that daemon",
                     guest.home),
         "", true});
  }
}

// The guests of one node arrive together, and share what is free.
void add_overcommitment(const ObservedCluster& cluster, const std::string& failed,
                        CheckFindings& findings) {
  std::map<std::string, ObservedNode> left = cluster.nodes;
  const auto free_for = [&](const ObservedGuest& guest, const std::string& node) -> std::uint64_t& {
    return guest.huge_page_kib ? left[node].free_huge_kib[*guest.huge_page_kib]
                               : left[node].memory.available_kib;
  };
  for (const ObservedGuest& guest : cluster.guests) {
    if (std::ranges::count(guest.makes_way_after, failed) > 0)
      free_for(guest, guest.home) += guest.memory_kib;
  }
  for (const ObservedGuest& guest : cluster.guests) {
    if (guest.home != failed) continue;
    const std::string to = destination_of(guest, findings);
    if (!left.contains(to) || left[to].memory.total_kib == 0) continue;
    std::uint64_t& free_kib = free_for(guest, to);
    if (guest.memory_kib <= free_kib) {
      free_kib -= guest.memory_kib;
      continue;
    }
    const bool fails = guest.reserves_memory || guest.huge_page_kib;
    findings.push_back(
        {fails ? Severity::error : Severity::warning, guest.resource, to,
         fmt::format("if {} fails, {} MiB of {} are left for its {} MiB{}: free memory there, or "
                     "reduce <memory>",
                     failed, free_kib / 1024, guest.huge_page_kib ? "huge pages" : "memory",
                     guest.memory_kib / 1024,
                     fails ? "" : ", so the node may swap or kill a guest"),
         "xvm edit " + text::shell_word(guest.resource)});
  }
}

Readiness readiness_at(const ObservedGuest& guest, const std::string& node,
                       const CheckFindings& findings) {
  if (node == guest.home) return Readiness::runs;
  if (!is_candidate(guest, node)) return Readiness::excluded;
  const Severity gravest = gravest_for(guest, node, findings);
  if (gravest <= Severity::error) return Readiness::blocked;
  // Whatever keeps it down may well be on that node.
  const bool is_down = guest.home.empty() && !guest.is_disabled;
  return gravest == Severity::unknown || is_down ? Readiness::unknown : Readiness::ready;
}

void judge_migrations(const ObservedGuest& guest, const CheckFindings& all, GuestOutlook& outlook) {
  CheckFindings findings;
  std::ranges::copy_if(all, std::back_inserter(findings), [&](const CheckFinding& found) {
    return !found.is_only_of_failover &&
           (found.resource.empty() || found.resource == guest.resource);
  });
  const auto has_target = [&](Readiness state) {
    return std::ranges::any_of(outlook.nodes, [&](const NodeReadiness& n) {
      return readiness_at(guest, n.node, findings) == state &&
             std::ranges::none_of(findings, [&](const CheckFinding& found) {
               return found.bars_migration && found.resource == outlook.resource &&
                      (found.node == n.node || found.node.empty());
             });
    });
  };
  if (outlook.migrates_live != true || has_target(Readiness::ready)) return;
  outlook.migrates_live = has_target(Readiness::unknown) ? std::nullopt : std::optional(false);
}

void add_rehearsals(const ObservedCluster& cluster, CheckReport& report) {
  for (const GuestOutlook& guest : report.guests) {
    const auto found = cluster.rehearsed_s.find(guest.resource);
    if (found == cluster.rehearsed_s.end()) continue;
    const std::string time = wall_time_text(static_cast<std::time_t>(found->second));
    if (found->second == 0) {
      report.not_rehearsed.push_back(guest.resource);
    } else if (report.rehearsed.empty() || time < report.rehearsed) {
      report.rehearsed = time;
    }
  }
}

void add_recovery(const ObservedGuest& guest, const CheckFindings& findings,
                  GuestOutlook& outlook) {
  if (guest.home.empty()) {
    outlook.recovers = guest.is_disabled ? Recovery::disabled : Recovery::stopped;
    return;
  }
  const std::string to = destination_of(guest, findings);
  const Readiness there = to.empty() ? Readiness::blocked : readiness_at(guest, to, findings);
  outlook.recovers = there == Readiness::ready     ? Recovery::yes
                     : there == Readiness::unknown ? Recovery::unknown
                                                   : Recovery::no;
  if (outlook.recovers != Recovery::no) outlook.recovers_on = to;
}

}  // namespace

CheckReport judge_failovers(ObservedCluster cluster, const std::vector<std::string>& shown) {
  const auto is_shown = [&shown](const std::string& resource) {
    return shown.empty() || resource.empty() || std::ranges::count(shown, resource) > 0;
  };
  CheckFindings findings = std::move(cluster.findings);
  for (const ObservedGuest& guest : cluster.guests) {
    add_oversized(cluster, guest, findings);
    add_twin_hosts(cluster, guest, findings);
  }
  // A disabled guest's row says where it could start, although its findings are mere notes.
  const CheckFindings unweighed = findings;
  for (const ObservedGuest& guest : cluster.guests) weigh_by_place(guest, findings);
  for (const auto& [name, node] : cluster.nodes) add_overcommitment(cluster, name, findings);
  CheckReport report{.asked_on = cluster.asked_on,
                     .has_asked_services = cluster.has_asked_services,
                     .fencing = cluster.fencing};
  for (const auto& [name, node] : cluster.nodes) report.nodes.push_back(name);
  for (const ObservedGuest& guest : cluster.guests) {
    if (!is_shown(guest.resource)) continue;
    explain_exclusions(guest, findings);
    GuestOutlook outlook{.resource = guest.resource,
                         .guest = guest.name,
                         .runs_on = guest.home,
                         .migrates_live = guest.migrates_live};
    for (const std::string& node : report.nodes) {
      outlook.nodes.push_back(
          {node, readiness_at(guest, node, guest.is_disabled ? unweighed : findings)});
    }
    add_recovery(guest, findings, outlook);
    if (outlook.recovers == Recovery::yes) outlook.downtime = guest.downtime;
    judge_migrations(guest, findings, outlook);
    if (outlook.recovers == Recovery::stopped) {
      findings.push_back(
          {Severity::warning, guest.resource, "", "it is not running; xvm explain tells why"});
    }
    report.guests.push_back(std::move(outlook));
  }
  add_rehearsals(cluster, report);
  if (shown.empty()) report.unprotected = std::move(cluster.unprotected);
  for (const UnprotectedGuest& one : report.unprotected) {
    findings.push_back({Severity::warning, "", one.node,
                        fmt::format("guest {} runs without protection", one.guest),
                        "xvm protect " + text::shell_word(one.guest)});
  }
  for (CheckFinding& found : findings) {
    if (is_shown(found.resource) && std::ranges::count(report.findings, found) == 0) {
      report.findings.push_back(std::move(found));
    }
  }
  std::ranges::stable_sort(report.findings, {}, &CheckFinding::severity);
  return report;
}

bool is_all_clear(const CheckReport& report) {
  return report.findings.empty() || report.findings.front().severity > Severity::warning;
}

}  // namespace xvm::agent
