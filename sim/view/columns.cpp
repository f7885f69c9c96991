#include "sim/view/views.hpp"

#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace xvm::sim::view {

// --- selection -----------------------------------------------------------------------------------

namespace {

bool is_named(const std::vector<std::string>& names, int place, const std::string& wanted) {
  if (wanted.empty() || place == nobody) return true;
  return names[static_cast<std::size_t>(place)] == wanted;
}

}  // namespace

std::vector<std::size_t> selected(const Timeline& t, const Selection& s) {
  std::vector<std::size_t> chosen;
  for (std::size_t i = 0; i < t.happenings.size(); ++i) {
    const Happening& h = t.happenings[i];
    const bool in_time = h.at_us >= s.from_us && h.at_us <= s.to_us;
    const bool wanted = in_time && is_named(t.nodes, h.node, s.node) &&
                        is_named(t.domains, h.domain, s.domain) && (h.is_key || !s.key_only);
    if (wanted) chosen.push_back(i);
  }
  return chosen;
}

// --- map of moment -------------------------------------------------------------------------------

namespace {

char host_letter(const std::string& state) {
  if (state == "down") return 'X';
  if (state == "frozen") return 'z';
  return state == "apart" ? 'o' : '+';
}

char copy_letter(const std::string& state) {
  if (state == "executing") return 'E';
  if (state == "paused") return 'P';
  if (state == "incomplete") return 'I';
  if (state == "dead") return 'D';
  if (state == "defined") return 'd';
  return state == "absent" ? '.' : '?';
}

}  // namespace

MapOfMoment::MapOfMoment(const Timeline& t)
    : width_(t.nodes.empty() ? 0 : t.nodes.size() * (t.domains.size() + 2) - 1) {
  if (!fits()) return;
  cells_.assign(t.nodes.size(), std::string(t.domains.size() + 1, '.'));
  for (std::string& cell : cells_) cell[0] = '+';
  for (const Bar& bar : t.bars) {
    const bool shown = bar.track == Track::host || bar.track == Track::copy;
    if (shown && bar.node != nobody) changes_.push_back(&bar);
  }
  std::stable_sort(changes_.begin(), changes_.end(),
                   [](const Bar* a, const Bar* b) { return a->first < b->first; });
}

// No domain: the letter of the host, which stands first.
char& MapOfMoment::letter(int node, int domain) {
  return cells_[static_cast<std::size_t>(node)][static_cast<std::size_t>(domain) + 1];
}

void MapOfMoment::move_to(std::size_t happening) {
  for (; next_ < changes_.size() && changes_[next_]->first <= happening; ++next_) {
    const Bar& bar = *changes_[next_];
    const bool host = bar.track == Track::host;
    letter(bar.node, bar.domain) = host ? host_letter(bar.state) : copy_letter(bar.state);
  }
}

std::string MapOfMoment::text() const {
  std::string text;
  for (const std::string& cell : cells_) text += (text.empty() ? "" : " ") + cell;
  return text;
}

// --- columns -------------------------------------------------------------------------------------

namespace {

// As fmt counts them when it fills up with blanks: a letter has one column or two, never its bytes.
std::size_t columns_taken(const std::string& text) {
  return 2 * text.size() - fmt::formatted_size("{:<{}}", text, text.size());
}

// Names as they stand in a column of their width.
class Column {
 public:
  Column(const std::vector<std::string>& names, std::size_t least) : width_(least) {
    for (const std::string& name : names) {
      names_.push_back(text::one_line(name));
      width_ = std::max(width_, columns_taken(names_.back()));
    }
  }
  std::size_t width() const { return width_; }
  std::string all() const { return fmt::format("{}", fmt::join(names_, " ")); }
  std::string_view operator[](int place) const {
    return place == nobody ? "-" : std::string_view(names_[static_cast<std::size_t>(place)]);
  }

 private:
  std::vector<std::string> names_;
  std::size_t width_;
};

const char* mark_of(const Happening& h) {
  switch (h.kind) {
    case Topic::violation: return "!!";
    case Topic::fault: return "*";
    case Topic::repair: return "+";
    case Topic::command: return ">";
    case Topic::late: return "~";
    case Topic::step:
    case Topic::call: return h.is_key ? "=" : ".";
    default: return h.is_key ? "-" : ".";
  }
}

std::string head(const Origin& o) {
  const std::string who =
      fmt::format("{} {}, engine {}{}{}", o.program, o.version, o.engine,
                  o.name.empty() ? "" : ": " + o.name, o.started.empty() ? "" : ", " + o.started);
  std::string text = fmt::format("# {}\n", text::one_line(who));
  if (!o.repeat.empty()) text += fmt::format("# repeat: {}\n", text::one_line(o.repeat));
  if (!o.result.empty()) text += fmt::format("# result: {}\n", text::one_line(o.result));
  return text;
}

}  // namespace

std::string column_legend() {
  return "# time     seconds since the trace began\n"
         "# !        !! invariant broken  * fault  + repair  > administrator  ~ late call\n"
         "#          = a method decides  - the world changes  . routine\n"
         "# map      a cell for each node: + up and member  o up, no member  z frozen  X down; "
         "then\n"
         "#          a letter for each domain: E executing  P paused  I incomplete  D dead\n"
         "#          d shut off, defined  . nothing  ? unknown\n"
         "# node, domain, method   who; - none of its own\n"
         "# what     the kind of happening\n"
         "# text     event -> actions [state before to state after], or what changed\n";
}

std::string columns_of(const Timeline& t, const Selection& selection) {
  MapOfMoment map(t);
  const Column nodes(t.nodes, 4);
  const Column domains(t.domains, 6);
  std::string text = head(t.origin);
  if (map.fits()) {
    text += fmt::format("# map: nodes {}; in each the domains {}\n", nodes.all(), domains.all());
  }
  text += column_legend();
  std::string line =
      fmt::format("#{:>12}  !  {}{:<{}}  {:<{}}  {:<9}  {:<9}  text", "time",
                  map.fits() ? fmt::format("{:<{}}  ", "map", map.width()) : "", "node",
                  nodes.width(), "domain", domains.width(), "method", "what");
  text += line + "\n";
  for (const std::size_t i : selected(t, selection)) {
    const Happening& h = t.happenings[i];
    map.move_to(i);
    text += fmt::format("{:>13.6f}  {:<2} {}{:<{}}  {:<{}}  {:<9}  {:<9}  {}\n",
                        static_cast<double>(h.at_us) / 1e6, mark_of(h),
                        map.fits() ? map.text() + "  " : "", nodes[h.node], nodes.width(),
                        domains[h.domain], domains.width(), h.method.empty() ? "-" : h.method,
                        to_text(h.kind), text::one_line(h.text));
  }
  return text;
}

}  // namespace xvm::sim::view
