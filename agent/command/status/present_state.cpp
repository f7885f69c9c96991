#include "agent/command/status/present_state.hpp"

#include "agent/command/status/situation_text.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

constexpr std::size_t events_shown = 5;

std::string labelled(std::string_view label, const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) {
    text += fmt::format("  {:<11}{}\n", text.empty() ? label : "",
                        text::one_line(without_numbers(line)));
  }
  return text;
}

}  // namespace

std::string present_state(const Situation& s, const History& history, std::string_view now,
                          const std::vector<std::string>& reasons_for_place) {
  std::vector<std::string> events;
  for (auto e = history.events.rbegin(); e != history.events.rend() && events.size() < events_shown;
       ++e) {
    events.push_back(age_of(e->time, now) + ": " + e->text);
  }
  std::vector<std::string> silent;
  for (const NodeSituation& n : s.nodes) {
    if (n.seen.activity == Activity::unknown) {
      silent.push_back(n.node + ": " + (n.member == false ? "not a member" : n.trouble));
    } else if (std::ranges::count(history.not_asked, n.node) > 0 && s.cluster == "Pacemaker") {
      silent.push_back(n.node + ": its service ha-xvm does not answer, so events may be missing");
    }
  }
  std::vector<std::string> tasks = texts_of(s.findings);
  if (tasks.empty()) {
    const bool can_start = s.order == Order::disabled && s.cluster == "Pacemaker";
    tasks.push_back(can_start ? "nothing; to start it: xvm start " + text::shell_word(s.resource)
                              : "nothing");
  }
  return headline_of(s) + labelled("placement:", reasons_for_place) + labelled("history:", events) +
         labelled(s.findings.empty() ? "to do now:" : "problems:", tasks) +
         labelled("not asked:", silent);
}

}  // namespace xvm::agent
