#include "model/tables/catalogue.hpp"

#include <algorithm>
#include <cstdlib>

namespace xvm::diagrams {

// --- state diagram -------------------------------------------------------------------------------

// --- arrows --------------------------------------------------------------------------------------

namespace {

constexpr std::size_t longest_line = 44;  // wider labels push the states of a diagram apart

std::string joined(const std::vector<std::string>& words, std::string_view between) {
  std::string text;
  for (const std::string& word : words) {
    if (!text.empty()) text += between;
    text += word;
  }
  return text;
}

std::string trigger_of(const RowView& row) {
  std::string text(row.event_name);
  if (!row.guards.empty()) text += " [" + joined(row.guards, " and ") + "]";
  return text;
}

std::string effect_of(const RowView& row) {
  return row.actions.empty() ? "" : "/ " + joined(row.actions, ", ");
}

std::vector<Arrow> grouped(const TableView& table, bool staying) {
  std::vector<Arrow> arrows;
  for (const RowView& row : table.rows) {
    if ((row.target == RowView::stays) != staying) continue;
    const auto same = [&](const Arrow& a) {
      return a.source == row.source_name && a.target == row.target_name;
    };
    auto arrow = std::find_if(arrows.begin(), arrows.end(), same);
    if (arrow == arrows.end()) {
      arrow = arrows.insert(arrow, Arrow{row.source_name, row.target_name, {}});
    }
    for (std::string& line : label_lines(row)) arrow->lines.push_back(std::move(line));
  }
  return arrows;
}

}  // namespace

std::string label_of(const RowView& row) {
  const std::string effect = effect_of(row);
  return trigger_of(row) + (effect.empty() ? "" : " " + effect);
}

std::vector<std::string> label_lines(const RowView& row) {
  const std::string whole = label_of(row);
  if (row.actions.empty() || whole.size() <= longest_line) return {whole};
  return {trigger_of(row), "  " + effect_of(row)};
}

std::vector<Arrow> arrows_of(const TableView& table) { return grouped(table, false); }
std::vector<Arrow> stays_of(const TableView& table) { return grouped(table, true); }

// --- mermaid -------------------------------------------------------------------------------------

namespace {

std::string markdown_label(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) {
    if (!text.empty()) text += "<br/>";
    text += line.substr(line.find_first_not_of(' '));
  }
  return text;
}

std::string drawn(const std::vector<Arrow>& arrows) {
  std::string text;
  for (const Arrow& arrow : arrows) {
    text += "  " + std::string(arrow.source) + " --> " + std::string(arrow.target) + " : " +
            markdown_label(arrow.lines) + "\n";
  }
  return text;
}

}  // namespace

std::string mermaid_of(const TableView& table) {
  return "stateDiagram-v2\n"
         "  %% Made by xvm-diagrams from model/" +
         std::string(table.directory) + "/" + std::string(table.name) +
         "_table.hpp. Do not edit.\n"
         "  [*] --> " +
         std::string(table.states.front()) + "\n" + drawn(stays_of(table)) +
         drawn(arrows_of(table)) + "  " + std::string(table.states.back()) + " --> [*]\n";
}

// --- plantuml ------------------------------------------------------------------------------------

namespace {

// PlantUML breaks a label at the two characters \n; \l also sets the line flush left.
std::string label(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += line + "\\l";
  return text;
}

std::string header(const TableView& table) {
  std::string name(table.name);
  return "@startuml\n"
         "' Made by xvm-diagrams from model/" +
         std::string(table.directory) + "/" + name +
         "_table.hpp. Do not edit.\n"
         "title " +
         name +
         "\n"
         "hide empty description\n"
         "skinparam defaultFontSize 11\n"
         "skinparam nodesep 30\n"
         "skinparam ranksep 40\n";
}

}  // namespace

std::string plantuml_of(const TableView& table) {
  std::string text = header(table);
  for (std::string_view state : table.states) text += "state " + std::string(state) + "\n";
  for (const Arrow& stay : stays_of(table)) {
    for (const std::string& line : stay.lines)
      text += std::string(stay.source) + " : " + line + "\n";
  }
  text += "[*] --> " + std::string(table.states.front()) + "\n";
  for (const Arrow& arrow : arrows_of(table)) {
    text += std::string(arrow.source) + " --> " + std::string(arrow.target) + " : " +
            label(arrow.lines) + "\n";
  }
  return text + std::string(table.states.back()) + " --> [*]\n@enduml\n";
}

// --- pages ---------------------------------------------------------------------------------------

// --- description ---------------------------------------------------------------------------------

std::string_view description_of(Table table) {
  switch (table) {
    case Table::validate:
      return "Is this environment acceptable to start a guest domain in (section 3 of the 2008 "
             "design)? The host, the domain, the administrative file system and the policy are "
             "inspected in turn and all findings collected, so that an administrator mends them in "
             "one go.";
    case Table::start:
      return "Start, and take-over, which is a start that never boots (section 4). It looks at "
             "every "
             "node, judges, does one thing and looks again; only a look that leaves nothing else "
             "to "
             "do leads to a create. It links its claim before it touches any other node, and its "
             "success is an observation, not a return code.";
    case Table::stop:
      return "Stop, and hand-over, which is a stop that never falls back to a shutdown (section "
             "5). "
             "It looks, judges and does one thing: settle a migration that was cut short, migrate, "
             "or shut down in phases, export and undefine. It says *stopped* only after a last "
             "look, "
             "made after the undefine, has proven the domain inactive here.";
    case Table::probe:
      return "One look at the domain from the host (section 6), then the plugin probe if one is "
             "configured. Only to resume a guest after an I/O error does it change anything. A "
             "silent hypervisor is no verdict: the second witness is asked, then the grace counts.";
    case Table::reconcile:
      return "The janitor (R13), run at boot, at join and every minute: settles what a migration "
             "left open, resumes what is owed, pays debts, sweeps what this node does not hold, "
             "and "
             "reports overlaps. It never starts a domain. The 2008 design has no such function.";
    case Table::shutdown:
      return "The phased shutdown of one copy on one node (section 5): the graceful request, "
             "repeated until its time is over, then destroy, then proof by observation or by the "
             "second witness. Called by stop and by start; returns *stopped*, *failed* or "
             "*overtaken*.";
    case Table::migration:
      return "The two-phase migration from source to target (sections 3 and 5; R7): export, check "
             "the target, link *moving*, read the claim again, then one bounded call that leaves "
             "the "
             "copy paused. Whatever the call returned, settling decides. Called by stop and by "
             "start.";
    case Table::settling:
      return "Who owns the domain after a migration attempt, and making it so (R6, R7). First the "
             "source's job must be idle, then both sides are observed and the claim is linked to "
             "the "
             "owner; only then is the other copy destroyed and the owner's copy resumed and seen "
             "to "
             "execute. Whoever runs it, on whatever node, does the same.";
    case Table::act:
      return "One act (create, resume, destroy or undefine) under R4: the claim is read "
             "immediately "
             "before, and the act is done only if the newest claim is the one this actor read or "
             "linked. Every act of every machine goes through this table.";
  }
  std::abort();
}

// --- totality ------------------------------------------------------------------------------------

namespace {

constexpr auto event_names = NamesOf<AllEvents>::value;

bool is_answered(const TableView& table, std::size_t event) {
  return std::any_of(table.rows.begin(), table.rows.end(),
                     [&](const RowView& row) { return row.event == event; });
}

std::vector<std::size_t> answered_events(const TableView& table) {
  std::vector<std::size_t> events;
  for (std::size_t e = 0; e < event_names.size(); ++e) {
    if (is_answered(table, e)) events.push_back(e);
  }
  return events;
}

}  // namespace

std::string mark_of(const TableView& table, std::size_t state, std::size_t event) {
  std::size_t guarded = 0;
  for (const RowView& row : table.rows) {
    if (row.source != state || row.event != event) continue;
    if (!row.has_guard) return "T";
    ++guarded;
  }
  return guarded == 0 ? "-" : "G" + std::to_string(guarded);
}

std::string totality_matrix(const TableView& table) {
  const std::vector<std::size_t> events = answered_events(table);
  std::string head = "| state |";
  std::string rule = "|---|";
  for (std::size_t e : events) {
    head += " " + std::string(event_names[e]) + " |";
    rule += "---|";
  }
  std::string text = head + "\n" + rule + "\n";
  for (std::size_t s = 0; s < table.states.size(); ++s) {
    text += "| " + std::string(table.states[s]) + " |";
    for (std::size_t e : events) text += " " + mark_of(table, s, e) + " |";
    text += "\n";
  }
  return text;
}

std::string impossible_everywhere(const TableView& table) {
  std::string text;
  for (std::size_t e = 0; e < event_names.size(); ++e) {
    if (is_answered(table, e)) continue;
    text += (text.empty() ? "Impossible in every state: " : ", ") + std::string(event_names[e]);
  }
  return text.empty() ? text : text + ".\n";
}

// --- pages ---------------------------------------------------------------------------------------

namespace {

const std::string folder = "machines/";

std::string introduction() {
  return "<!-- Made by xvm-diagrams from model/methods. Do not edit; renew with: "
         "xvm-diagrams --write docs -->\n"
         "# The machines\n"
         "\n"
         "Each machine is one transition table in `model/methods/`; this page is made from the "
         "tables "
         "themselves, and a test fails when it is out of date. Validate, start, stop, probe and "
         "reconcile are methods; shutdown, migration, settling and act are called by them.\n"
         "\n"
         "An arrow reads `event [guard] / actions`; rows between the same two states share an "
         "arrow. "
         "An arrow back to its own state changes no state. Three events are raised by the stepper "
         "and never by an executor: *Called* (the table was called), *Judged* (a decision left its "
         "verdict; the guard names it) and *Returned* (the called table is through; the guard "
         "names "
         "what it returned).\n"
         "\n"
         "In the matrices `T` means that one row always takes the event, `G3` that three rows with "
         "guards stand for it (never do two guards hold together; when none holds, nothing "
         "changes) "
         "and `-` that the event is impossible there. An impossible *Expired*, *ShutdownSent* or "
         "*JobAborted* is an answer that came late: it is noted and changes nothing but the set of "
         "timers that are over.\n"
         "\n";
}

std::string contents() {
  std::string text = "| machine | states | rows | sources |\n|---|---|---|---|\n";
  for (const TableView& table : catalogue()) {
    const std::string name(table.name);
    text += "| [" + name + "](#" + name + ") | " + std::to_string(table.states.size()) + " | " +
            std::to_string(table.rows.size()) + " | [table](../../model/methods/" + name +
            "_table.hpp), [PlantUML](" + name + ".puml), [Mermaid](" + name + ".mmd) |\n";
  }
  return text;
}

std::string section(const TableView& table) {
  return "\n## " + std::string(table.name) + "\n\n" + std::string(description_of(table.table)) +
         " It has " + std::to_string(table.states.size()) + " states and " +
         std::to_string(table.rows.size()) + " rows.\n\n```mermaid\n" + mermaid_of(table) +
         "```\n\n" + totality_matrix(table) + "\n" + impossible_everywhere(table);
}

std::string readme() {
  std::string text = introduction() + contents();
  for (const TableView& table : catalogue()) text += section(table);
  return text +
         "\n## job\n\nA migration or a shutdown outside Pacemaker's transitions "
         "([table](../../model/jobs/job_table.hpp)). Its state is stored in the CIB, and each "
         "snapshot of the cluster yields at most one event.\n\n```mermaid\n" +
         mermaid_of(job_table_view()) + "```\n";
}

}  // namespace

std::vector<Page> pages() {
  std::vector<Page> list;
  for (const TableView& table : catalogue()) {
    const std::string name(table.name);
    list.push_back({folder + name + ".puml", plantuml_of(table)});
    list.push_back({folder + name + ".mmd", mermaid_of(table)});
  }
  list.push_back({folder + "README.md", readme()});
  return list;
}

}  // namespace xvm::diagrams
