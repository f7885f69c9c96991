// What a timeline looks like: columns, diagrams, and a report that is one page.
#pragma once

#include "sim/view/timeline.hpp"

#include <string_view>

namespace xvm::sim::view {

// --- columns -------------------------------------------------------------------------------------

// A timeline as text in fixed columns, a line for each happening, for terminals and golden files.
// docs/developers/views.md documents the columns; column_legend() says the same in the output.
//
//   std::cout << columns_of(timeline, {.key_only = true});

// Which happenings of a timeline a text or a diagram shows.
//
//   for (std::size_t i : selected(timeline, {.domain = "web", .key_only = true})) ...
struct Selection {
  std::string node{};    // empty: all. What has no node of its own is always shown
  std::string domain{};  // empty: all. What has no domain of its own is always shown
  std::uint64_t from_us = 0;
  std::uint64_t to_us = ~std::uint64_t{0};
  bool key_only = false;  // the story without questions, answers and routine
};

std::vector<std::size_t> selected(const Timeline& timeline, const Selection& selection);

// The whole cluster in a few characters, as it is after a happening: for each node its state and a
// letter for each domain (column_legend() explains them).
//
//   MapOfMoment map(timeline);
//   map.move_to(17);  map.text();      // "+E. o.P X.."
class MapOfMoment {
 public:
  // The timeline must outlive it.
  explicit MapOfMoment(const Timeline& timeline);

  // Larger clusters would need too wide a column: it is left out then.
  bool fits() const { return width_ <= 48; }
  std::size_t width() const { return width_; }
  // To the end of what a happening changed; forwards only.
  void move_to(std::size_t happening);
  std::string text() const;

 private:
  char& letter(int node, int domain);

  std::size_t width_;
  std::vector<const Bar*> changes_;  // bars of host and copy, by the happening that began them
  std::size_t next_ = 0;
  std::vector<std::string> cells_;  // of each node: its own character and one for each domain
};

// Lines that begin with '#'.
std::string column_legend();

// The legend, who took part, and the happenings. Each line ends in a line end.
std::string columns_of(const Timeline& timeline, const Selection& selection);

// --- diagrams ------------------------------------------------------------------------------------

// A timeline for other programs to draw: Mermaid and the Chrome trace format.

// A timeline in the Chrome trace format (a JSON array), for ui.perfetto.dev and chrome://tracing: a
// process for each node, threads for what its bars tell of each domain, faults and claims as
// instants, migrations as arrows.
//
//   file << chrome_of(timeline);         // one event a line
std::string chrome_of(const Timeline& timeline);

// A timeline as a Mermaid sequence diagram, which code hosts draw in Markdown: who asked whom for
// what, what changed, and where an invariant broke. Only the story is drawn, and at most so many
// messages as such a page can bear.
//
//   "```mermaid\n" + mermaid_of(timeline, {.domain = "web"}) + "```\n"
//
// Hosts of code refuse diagrams above 50,000 characters.
inline constexpr std::size_t most_messages = 300;

// Of more than `most` messages the last ones are kept, and a note says how many were left out.
std::string mermaid_of(const Timeline& timeline, const Selection& selection,
                       std::size_t most = most_messages);

// --- page ----------------------------------------------------------------------------------------

// As one HTML file (model/trace/report_page.hpp).
std::string page_of(const Timeline& timeline);

}  // namespace xvm::sim::view
