#include "agent/command/operations/outcome.hpp"

#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

std::string to_text(const Outcome& outcome) {
  std::string lines;
  const auto add = [&](const std::string& line) { lines += text::one_line(line) + "\n"; };
  for (const PlannedAction& a : outcome.planned) {
    if (std::ranges::count(outcome.resources, a.resource, &ResourceOutcome::resource) > 0) continue;
    const char* where = a.action == "migrate" || a.action == "move" ? " to " : " on ";
    add(fmt::format("Pacemaker {} {} {}{}{}", outcome.has_changed ? "was told to" : "would",
                    a.action == "reload" ? "apply the parameters of" : a.action, a.resource,
                    a.node.empty() ? "" : where + a.node,
                    a.is_in_transition ? ", in a transition: recoveries wait for that" : ""));
  }
  for (const ResourceOutcome& r : outcome.resources) {
    add(fmt::format("{}: {}{}{}", r.resource, r.state, r.node.empty() ? "" : " on " + r.node,
                    r.problem.empty() ? "" : ": " + r.problem));
  }
  for (const std::string& warning : outcome.warnings) add("warning: " + warning);
  if (!outcome.summary.empty()) add(outcome.summary);
  return lines;
}

}  // namespace xvm::agent
