#include "agent/history/history_page.hpp"

#include "agent/history/history_text.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <map>
#include <sstream>

namespace xvm::agent {
namespace {

constexpr const char* page_style = R"(
:root { color-scheme: light dark; font: 15px system-ui, sans-serif }
body { margin: 2em auto; max-width: 75em; padding: 0 1em }
table { border-collapse: collapse; width: 100%; margin-bottom: 2em }
td, th { text-align: left; padding: .3em .8em .3em 0; border-bottom: 1px solid #8884 }
td:not(:last-child), th { white-space: nowrap }
td:last-child, th:last-child { width: 65% }
.lane { position: relative; height: 1.5em }
.lane div { position: absolute; height: 100%; min-width: 3px; overflow: hidden; color: #fff;
  font-size: .85em; line-height: 1.75; text-indent: .4em; white-space: nowrap }
.running { background: #2e7d4f; box-shadow: inset 1px 0 #fff }
.stopped { background: #767676 }
.down { background: #c62828; z-index: 1 }
)";

// pugixml escapes what is set as text.
pugi::xml_node add_element(pugi::xml_node parent, const char* name, const std::string& text = {}) {
  pugi::xml_node element = parent.append_child(name);
  if (!text.empty()) element.text() = text::one_line(text).c_str();
  return element;
}

pugi::xml_node add_table_row(pugi::xml_node table, const char* cell,
                             const std::vector<std::string>& texts) {
  const pugi::xml_node row = table.append_child("tr");
  for (const std::string& text : texts) add_element(row, cell, text);
  return row;
}

void add_lanes(pugi::xml_node body, const History& history) {
  if (history.periods.empty()) return;
  const std::uint64_t from_ms = std::ranges::min(history.periods, {}, &Period::from_ms).from_ms;
  const std::uint64_t to_ms = std::ranges::max(history.periods, {}, &Period::to_ms).to_ms;
  const auto percent = [&](std::uint64_t ms) {
    return 100.0 * static_cast<double>(ms) / static_cast<double>(to_ms - from_ms + 1);
  };
  const pugi::xml_node table = body.append_child("table");
  add_table_row(table, "th",
                {"Resource", "Availability", "Downtime",
                 local_time_text(from_ms) + " to " + local_time_text(to_ms)});
  std::map<std::string, pugi::xml_node> lanes;
  for (const Availability& a : history.availability) {
    pugi::xml_node row =
        add_table_row(table, "td", {a.resource, percent_text(a), downtime_text(a)});
    lanes[a.resource] = row.append_child("td").append_child("div");
    lanes[a.resource].append_attribute("class") = "lane";
  }
  for (const Period& p : history.periods) {
    const std::string state(to_text(p.state));
    pugi::xml_node bar =
        add_element(lanes[p.resource], "div", p.state == GuestState::running ? p.node : state);
    bar.append_attribute("class") = state.c_str();
    bar.append_attribute("style") =
        fmt::format("left: {:.3f}%; width: {:.3f}%", percent(p.from_ms - from_ms),
                    percent(p.to_ms - p.from_ms))
            .c_str();
    bar.append_attribute("title") =
        text::one_line(fmt::format("{} on {} from {} for {}", state, p.node,
                                   local_time_text(p.from_ms), duration_text(p.to_ms - p.from_ms)))
            .c_str();
  }
}

}  // namespace

std::string history_as_html(const History& history) {
  pugi::xml_document document;
  pugi::xml_node html = document.append_child("html");
  html.append_attribute("lang") = "en";
  pugi::xml_node head = html.append_child("head");
  add_element(head, "title", "xvm history");
  head.append_child("style").text() = page_style;
  pugi::xml_node body = html.append_child("body");
  add_element(body, "h1", "History of the guests");
  for (const std::string& node : history.not_asked) {
    add_element(body, "p", "Could not ask " + node + ": the latest events there may be missing.");
  }
  add_lanes(body, history);
  const pugi::xml_node table = body.append_child("table");
  add_table_row(table, "th", {"Time", "Resource", "Event"});
  for (const HistoryEvent& e : history.events) {
    add_table_row(table, "td", {local_time_text(e.time_ms), e.resource, e.text});
  }
  std::ostringstream page;
  page << "<!DOCTYPE html>\n<meta charset=\"utf-8\">\n";
  html.print(page, "", pugi::format_indent | pugi::format_no_empty_element_tags);
  return page.str();
}

}  // namespace xvm::agent
