#include "agent/command/check/report_text.hpp"

#include "agent/command/status/situation_text.hpp"
#include "agent/guest/history/history_text.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

namespace xvm::agent {
namespace {

std::string fate_in_words(const GuestOutlook& guest) {
  switch (guest.recovers) {
    case Recovery::yes: return "restarts on " + guest.recovers_on;
    case Recovery::no: return "DOES NOT RECOVER";
    case Recovery::unknown: return "unknown";
    case Recovery::stopped: return "is not running";
    case Recovery::disabled: break;
  }
  return "is disabled";
}

std::string table_of_guests(const CheckReport& report) {
  constexpr std::array cells{"runs", "ok", "NO", "?", "-"};
  std::vector<std::vector<std::string>> rows{{"RESOURCE"}};
  rows[0].insert(rows[0].end(), report.nodes.begin(), report.nodes.end());
  rows[0].insert(rows[0].end(), {"AFTER A NODE FAILURE", "LIVE MIGRATION"});
  for (const GuestOutlook& guest : report.guests) {
    std::vector<std::string>& row = rows.emplace_back(1, guest.resource);
    for (const NodeReadiness& node : guest.nodes) {
      row.emplace_back(cells.at(static_cast<std::size_t>(node.state)));
    }
    row.push_back(fate_in_words(guest));
    const char* undecided = guest.runs_on.empty() ? "-" : "?";
    row.emplace_back(!guest.migrates_live ? undecided : *guest.migrates_live ? "yes" : "no");
  }
  std::vector<std::size_t> widths(rows[0].size());
  for (std::vector<std::string>& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      row[i] = text::one_line(row[i]);
      widths[i] = std::max(widths[i], row[i].size());
    }
  }
  std::string table;
  for (const std::vector<std::string>& row : rows) {
    for (std::size_t i = 0; i + 1 < row.size(); ++i)
      table += fmt::format("{:<{}}  ", row[i], widths[i]);
    table += row.back() + "\n";
  }
  return table;
}

std::string some_of(const std::vector<std::string>& resources) {
  if (resources.size() <= 4) return fmt::format("{}", fmt::join(resources, ", "));
  return fmt::format("{} and {} others", resources[0], resources.size() - 1);
}

// What is the same for many guests is said once.
std::string list_of_findings(std::vector<CheckFinding> left) {
  std::string list;
  while (!left.empty()) {
    const CheckFinding first = left.front();
    std::vector<std::string> resources;
    std::erase_if(left, [&](const CheckFinding& other) {
      const bool is_same = other.severity == first.severity && other.node == first.node &&
                           other.text == first.text && other.cure == first.cure;
      if (is_same && !other.resource.empty()) resources.push_back(other.resource);
      return is_same;
    });
    std::string subject = some_of(resources);
    subject += (subject.empty() || first.node.empty() ? "" : " on ") + first.node;
    list += text::one_line(fmt::format("{}: {}: {}", xvm::to_text(first.severity),
                                       subject.empty() ? "cluster" : subject, first.text)) +
            "\n";
    if (!first.cure.empty()) list += "  fix: " + text::one_line(first.cure) + "\n";
  }
  return list;
}

// Guests are named together if their downtimes round to the same five seconds.
std::string list_of_downtimes(const CheckReport& report) {
  std::map<std::tuple<std::uint64_t, DowntimePart, std::string>, std::vector<const GuestOutlook*>,
           std::greater<>>
      alike;
  for (const GuestOutlook& guest : report.guests) {
    if (const auto& d = guest.downtime)
      alike[{(d->total_ms + 2'500) / 5'000, d->largest, d->remedy}].push_back(&guest);
  }
  std::string list = alike.empty() ? "" : "Estimated downtime if the host loses its power:\n";
  std::set<std::string> told{""};
  for (const auto& [kind, guests] : alike) {
    std::vector<std::string> names;
    DowntimeEstimate longest;
    for (const GuestOutlook* guest : guests) {
      names.push_back(guest->resource);
      if (guest->downtime->total_ms > longest.total_ms) longest = *guest->downtime;
    }
    list += fmt::format("  {}: {}{} s ({})\n", text::one_line(some_of(names)),
                        names.size() > 1 ? "up to " : "", (longest.total_ms + 500) / 1'000,
                        parts_text(longest.parts));
    if (!told.insert(longest.remedy).second) continue;
    list += fmt::format("    {} takes longest: {}\n", xvm::to_text(longest.largest),
                        text::one_line(longest.remedy));
  }
  return list.empty() ? "" : list + "\n";
}

std::string summary_of(const CheckReport& report, std::size_t hidden, std::string_view now) {
  const auto count = [&report](Recovery kind) {
    return std::ranges::count(report.guests, kind, &GuestOutlook::recovers);
  };
  std::string summary =
      std::ssize(report.guests) == count(Recovery::disabled)
          ? (report.guests.empty() ? "No enabled guest is protected."
                                   : "Only stopped guests were checked.")
          : fmt::format("{} of {} enabled guests would recover from the failure of any one node.",
                        count(Recovery::yes),
                        std::ssize(report.guests) - count(Recovery::disabled));
  if (hidden > 0) summary += fmt::format(" Recommendations: {} (--verbose).", hidden);
  if (report.nodes.size() < 2 || report.guests.empty()) return summary + "\n";
  if (!report.has_asked_services) {
    return fmt::format("{}\nFile permissions and outgoing connections were checked on {} only.\n",
                       summary, report.asked_on);
  }
  if (!report.rehearsed.empty()) summary += "\nRehearsed " + age_of(report.rehearsed, now) + ".";
  if (report.not_rehearsed.empty()) return summary + "\n";
  return fmt::format(
      "{}\nNot tried for {}: hooks, migration ports and fence devices (--rehearse).\n", summary,
      text::one_line(some_of(report.not_rehearsed)));
}

std::string as_label(const std::string& value) {
  std::string label;
  for (const char c : text::one_line(value)) {
    if (c == '"' || c == '\\') label += '\\';
    label += c;
  }
  return label;
}

std::string gauge_head(std::string_view name, std::string_view help) {
  return fmt::format("# HELP {0} {1}\n# TYPE {0} gauge\n", name, help);
}

}  // namespace

std::string report_as_text(const CheckReport& report, bool with_advice, std::string_view now) {
  std::vector<CheckFinding> shown;
  std::set<std::tuple<std::string, std::string, std::string>> hidden;  // as they would be printed
  for (const CheckFinding& found : report.findings) {
    if (with_advice || found.severity != Severity::advice) {
      shown.push_back(found);
    } else {
      hidden.emplace(found.node, found.text, found.cure);
    }
  }
  return (report.guests.empty() ? "" : table_of_guests(report) + "\n") +
         (shown.empty() ? "" : list_of_findings(shown) + "\n") + list_of_downtimes(report) +
         summary_of(report, hidden.size(), now);
}

std::string report_as_metrics(const CheckReport& report, std::int64_t now_s) {
  std::string recovers =
      gauge_head("xvm_check_recovers", "1 for what becomes of the guest if a node fails.");
  std::string nodes =
      gauge_head("xvm_check_node", "1 for whether the guest could start on the node.");
  std::string migrates =
      gauge_head("xvm_check_migrates_live", "1 when the guest could migrate live.");
  std::string downtimes = gauge_head("xvm_check_downtime_seconds",
                                     "Estimated parts of the downtime if the guest's host fails.");
  for (const GuestOutlook& guest : report.guests) {
    const std::string resource = as_label(guest.resource);
    recovers += fmt::format("xvm_check_recovers{{resource=\"{}\",answer=\"{}\"}} 1\n", resource,
                            xvm::to_text(guest.recovers));
    for (const NodeReadiness& node : guest.nodes) {
      nodes += fmt::format("xvm_check_node{{resource=\"{}\",node=\"{}\",state=\"{}\"}} 1\n",
                           resource, as_label(node.node), xvm::to_text(node.state));
    }
    if (guest.downtime) {
      const DowntimeParts& p = guest.downtime->parts;
      const std::array all{p.detection_ms, p.fencing_ms, p.storage_ms, p.start_ms};
      for (std::size_t i = 0; i < all.size(); ++i) {
        downtimes += fmt::format("xvm_check_downtime_seconds{{resource=\"{}\",part=\"{}\"}} {}\n",
                                 resource, xvm::to_text(static_cast<DowntimePart>(i)),
                                 static_cast<double>(all.at(i)) / 1'000);
      }
    }
    if (!guest.migrates_live) continue;
    migrates += fmt::format("xvm_check_migrates_live{{resource=\"{}\"}} {:d}\n", resource,
                            *guest.migrates_live);
  }
  std::string findings = gauge_head("xvm_check_findings", "Findings of xvm check on this node.");
  for (std::size_t i = 0; i < enum_count<Severity>; ++i) {
    const auto severity = static_cast<Severity>(i);
    findings += fmt::format("xvm_check_findings{{severity=\"{}\"}} {}\n", xvm::to_text(severity),
                            std::ranges::count(report.findings, severity, &CheckFinding::severity));
  }
  return recovers + nodes + migrates + downtimes + findings +
         gauge_head("xvm_check_unprotected_guests", "Running guests that no resource manages.") +
         fmt::format("xvm_check_unprotected_guests {}\n", report.unprotected.size()) +
         gauge_head("xvm_check_rehearsal_timestamp_seconds",
                    "When the oldest result of a rehearsal was found; 0 if a guest has none.") +
         fmt::format(
             "xvm_check_rehearsal_timestamp_seconds {}\n",
             report.not_rehearsed.empty() ? unix_time_of(report.rehearsed).value_or(0) : 0) +
         gauge_head("xvm_check_timestamp_seconds", "When the check was made.") +
         fmt::format("xvm_check_timestamp_seconds {}\n", now_s);
}

}  // namespace xvm::agent
