#include "agent/command/status/status_table.hpp"

#include "agent/command/status/node_versions.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace xvm::agent {
namespace {

// In the order of the table.
enum class Urgency : std::uint8_t { critical, warning, changing, healthy, idle };

struct GuestLine {
  Urgency urgency = Urgency::healthy;
  std::string resource{};
  std::string guest{};
  std::string state{};
  std::string nodes{};
  std::vector<std::string> problems{};
};

std::string painted(const std::string& text, Urgency urgency, const TableStyle& style) {
  constexpr std::array colours{"1;31", "33", "36", "32", "2"};
  if (!style.has_colour || text.empty()) return text;
  return fmt::format("\x1b[{}m{}\x1b[0m", colours.at(static_cast<std::size_t>(urgency)), text);
}

bool begins_a_letter(char byte) { return (static_cast<unsigned char>(byte) & 0xc0U) != 0x80U; }

std::size_t letters_in(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, begins_a_letter));
}

std::string cut_to(std::string text, std::size_t letters) {
  if (letters_in(text) <= letters) return text;
  std::size_t kept = 0;
  const auto end = std::ranges::find_if(
      text, [&](char byte) { return begins_a_letter(byte) && kept++ == letters - 3; });
  text.erase(end, text.end());
  return text + "...";
}

bool is_unreachable(const NodeSituation& n) {
  return n.is_asked && classify(n.seen) == Seen::unknown;
}

// Without a connection, the cluster's word counts.
bool runs_there(const NodeSituation& n) {
  return n.is_asked ? classify(n.seen) == Seen::executing : n.online == true;
}

bool is_there_at_all(const NodeSituation& n) {
  return runs_there(n) || is_active(classify(n.seen));
}

// A node that does not answer matters unless the claim leaves the guest to others.
bool may_run_unseen(const Situation& s) {
  const records::NamedClaim& claim = s.claim.claim;
  const bool is_read = s.claim.trouble.empty();
  if (is_read && claim.state == ClaimState::released) return false;
  const bool is_held = is_read && claim.state == ClaimState::held && !claim.resume_owed;
  return std::ranges::any_of(s.nodes, [&](const NodeSituation& n) {
    // Pacemaker has fenced that node, and would start the guest.
    if (s.is_quorate == true && n.member == false && !n.is_unclean && !s.lack_of_room.empty())
      return false;
    return is_unreachable(n) && (!is_held || claim.owner == n.node);
  });
}

std::string state_word(const Situation& s) {
  const auto running = std::ranges::count_if(s.nodes, runs_there);
  const auto active = std::ranges::find_if(s.nodes, is_there_at_all);
  if (running > 1) return "SPLIT BRAIN";
  // Pacemaker ends a migration with a stop on the source.
  const bool has_left = running == 1 && std::ranges::any_of(s.nodes, [](const NodeSituation& n) {
                          return n.online == true && proves_inactive(classify(n.seen));
                        });
  if (!s.copy.empty() || (s.action == "stopping" && has_left)) return "migrating";
  if (!s.action.empty()) return s.action;
  if (running == 1) return "running";
  if (active != s.nodes.end()) return classify(active->seen) == Seen::dead ? "crashed" : "paused";
  if (may_run_unseen(s)) return "unknown";
  return s.order == Order::disabled ? "disabled" : "stopped";
}

GuestLine line_of_guest(const Situation& s) {
  GuestLine line{.resource = text::one_line(s.resource), .guest = text::one_line(s.domain)};
  if (!s.errors.empty()) {
    return {Urgency::critical, line.resource, line.resource, "misconfigured", "", s.errors};
  }
  line.state = state_word(s);
  // What is wrong with a node shows once, below the table.
  for (const ClusterProblem& one : s.findings) {
    if (one.is_of_guest() || one.node.empty()) line.problems.push_back(one.text);
    if (one.type == ProblemType::frozen && line.state == "running") line.state = "frozen";
  }
  for (const NodeSituation& n : s.nodes) {
    if (is_there_at_all(n)) line.nodes += (line.nodes.empty() ? "" : ",") + text::one_line(n.node);
  }
  const bool is_running = line.state == "running";
  const bool is_changing = !s.copy.empty() || !s.action.empty();
  const bool is_wanted = s.order == Order::serve;
  if (line.state == "SPLIT BRAIN") {
    line.urgency = Urgency::critical;
  } else if (!line.problems.empty()) {
    line.urgency = is_running || is_changing || !is_wanted ? Urgency::warning : Urgency::critical;
  } else if (is_changing || (is_wanted && !is_running)) {
    line.urgency = Urgency::changing;
  } else if (!is_wanted) {
    line.urgency = Urgency::idle;
  }
  if (!s.pending.empty()) line.state += ", edit pending";
  if (!is_wanted && line.state != "disabled")
    line.state += fmt::format(", {}", s.is_held ? "held" : xvm::to_text(s.order));
  return line;
}

std::string guest_rows(const std::vector<GuestLine>& lines, const TableStyle& style) {
  const bool names_guests =
      std::ranges::any_of(lines, [](const GuestLine& l) { return l.guest != l.resource; });
  const GuestLine head{.resource = "RESOURCE", .guest = "GUEST", .state = "STATE", .nodes = "NODE"};
  std::vector<std::string GuestLine::*> columns{&GuestLine::resource, &GuestLine::state,
                                                &GuestLine::nodes};
  if (names_guests) columns.insert(columns.begin() + 1, &GuestLine::guest);
  std::vector<std::size_t> widths;
  std::size_t used = 0;
  for (const auto column : columns) {
    std::size_t width = letters_in(head.*column);
    for (const GuestLine& line : lines) width = std::max(width, letters_in(line.*column));
    widths.push_back(width + 2);
    used += widths.back();
  }
  const auto row = [&](const GuestLine& line, const std::string& last) {
    std::string text;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const std::string& cell = line.*columns[i];
      const bool is_painted = columns[i] == &GuestLine::state && &line != &head;
      text += is_painted ? painted(cell, line.urgency, style) : cell;
      text.append(widths[i] - letters_in(cell), ' ');
    }
    text += last;
    return text.substr(0, text.find_last_not_of(' ') + 1) + "\n";
  };
  std::string text = row(head, "PROBLEM");
  for (const GuestLine& line : lines) {
    std::string problem;
    if (!line.problems.empty()) problem = text::one_line(without_numbers(line.problems.front()));
    const std::string more =
        line.problems.size() > 1 ? fmt::format(" (+{})", line.problems.size() - 1) : "";
    constexpr std::size_t least = 20;
    const std::size_t taken = used + more.size();
    if (style.width > 0) problem = cut_to(problem, std::max(style.width, taken + least) - taken);
    text += row(line, painted(problem + more, line.urgency, style));
  }
  return text;
}

std::string node_notes(const std::vector<Situation>& all) {
  std::map<std::string, NodeSituation> nodes;

  std::set<std::string> standby;
  std::set<std::string> draining;
  bool is_clustered = false;
  for (const Situation& s : all) {
    is_clustered = is_clustered || !s.cluster.empty();
    for (const NodeSituation& n : s.nodes) {
      nodes.try_emplace(n.node, n);
      if (n.is_draining) draining.insert(text::one_line(n.node));
      if (n.is_in_standby) standby.insert(text::one_line(n.node));
    }
  }
  if (nodes.empty()) return {};
  std::vector<NodeSituation> sorted;
  sorted.reserve(nodes.size());
  for (const auto& [name, node] : nodes) sorted.push_back(node);
  std::string text = "ha-xvm versions: " + text::one_line(versions_text(sorted)) + "\n";
  if (!draining.empty())
    text += fmt::format(
        "Being drained: {} (xvm drain tells what it waits for; xvm undrain ends it, unless "
        "Pacemaker is stopping there)\n",
        fmt::join(draining, ", "));
  if (!standby.empty())
    text += fmt::format("In standby: {} (xvm undrain ends it)\n", fmt::join(standby, ", "));
  if (!is_clustered) text += "No cluster manager answers on this node.\n";
  return text;
}

// A hundred lines scroll the problems off the screen, so the last line names them again.
std::string guest_summary(const std::vector<GuestLine>& lines, const TableStyle& style) {
  constexpr std::size_t most_names = 3;
  std::map<std::string, std::size_t> states;
  std::vector<std::string> troubled;
  for (const GuestLine& line : lines) {
    ++states[line.state.substr(0, line.state.find(','))];
    if (!line.problems.empty()) troubled.push_back(line.resource);
  }
  std::string text = fmt::format("{} guest{}:", lines.size(), lines.size() == 1 ? "" : "s");
  for (const auto& [state, count] : states) text += fmt::format(" {} {},", count, state);
  text.back() = '\n';
  if (troubled.empty()) return text;
  const std::size_t count = troubled.size();
  troubled.resize(std::min(count, most_names));
  for (std::string& name : troubled) name = text::shell_word(name);
  const std::string line = fmt::format("{} {} attention; for details: xvm status {}", count,
                                       count == 1 ? "needs" : "need", fmt::join(troubled, " "));
  return text + painted(line, lines.front().urgency, style) + "\n";
}

}  // namespace

std::vector<Situation> with_table_words(std::vector<Situation> all) {
  for (Situation& s : all) {
    const GuestLine line = line_of_guest(s);
    s.remarks = texts_of(s.findings);
    s.state = line.state.substr(0, line.state.find(','));
    for (const std::string& problem : line.problems) s.problems.push_back(without_numbers(problem));
  }
  return all;
}

std::string status_table(const std::vector<Situation>& all, const ClusterSummary& cluster,
                         const TableStyle& style) {
  if (all.empty()) return "0 guests\n";
  std::vector<GuestLine> lines;
  lines.reserve(all.size());
  for (const Situation& s : all) lines.push_back(line_of_guest(s));
  std::ranges::stable_sort(lines, {}, &GuestLine::urgency);
  const bool has_problems = !std::ranges::all_of(cluster.problems, &ClusterProblem::is_of_guest);
  const std::string hosts =
      has_problems ? painted(to_text(cluster), Urgency::warning, style) : to_text(cluster);
  return guest_rows(lines, style) + "\n" + node_notes(all) + hosts + guest_summary(lines, style);
}

}  // namespace xvm::agent
