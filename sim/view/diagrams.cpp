#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"
#include "model/trace/trace.hpp"
#include "sim/view/timeline.hpp"
#include "sim/view/views.hpp"

#include "model/trace/report_page.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <map>
#include <utility>

namespace xvm::sim::view {

// --- chrome --------------------------------------------------------------------------------------

namespace {

using json::Out;

constexpr int tracks = static_cast<int>(enum_count<Track>);

// Process 0 is the cluster; thread 0 of each holds the instants.
int process(int node) { return node + 1; }
int thread(Track track, int domain) { return 1 + (domain + 1) * tracks + static_cast<int>(track); }

class Events {
 public:
  explicit Events(const Timeline& t) : t_(t) {
    name_process(nobody, "cluster");
    for (std::size_t n = 0; n < t.nodes.size(); ++n) name_process(static_cast<int>(n), t.nodes[n]);
    for (const Bar& bar : t.bars) add(bar);
    for (std::size_t i = 0; i < t.happenings.size(); ++i) add(t.happenings[i], i);
    for (std::size_t i = 0; i < t.crossings.size(); ++i) add(t.crossings[i], i);
  }
  std::string text() const { return "[\n" + lines_ + "\n]\n"; }

 private:
  static Out event(const char* phase, int pid, int tid, std::uint64_t at_us) {
    Out e = Out::object();
    e["ph"] = phase;
    e["pid"] = pid;
    e["tid"] = tid;
    e["ts"] = at_us;
    return e;
  }
  void write(const Out& e) {
    lines_ += (lines_.empty() ? "" : ",\n") +
              e.dump(-1, ' ', /*ensure_ascii=*/false, Out::error_handler_t::replace);
  }
  void name(const char* what, int pid, int tid, const std::string& text) {
    Out e = event("M", pid, tid, 0);
    e["name"] = what;
    e["args"]["name"] = text;
    write(e);
  }
  void name_process(int node, const std::string& text) {
    name("process_name", process(node), 0, text);
  }
  std::string domain(int d) const {
    return d == nobody ? "" : t_.domains[static_cast<std::size_t>(d)];
  }
  void name_thread_once(const Bar& bar) {
    const std::pair key{process(bar.node), thread(bar.track, bar.domain)};
    if (key == named_) return;  // the bars of a thread stand together
    named_ = key;
    const std::string whose = bar.domain == nobody ? "" : domain(bar.domain) + " ";
    name("thread_name", key.first, key.second, whose + std::string(to_text(bar.track)));
  }
  void add(const Bar& bar) {
    const bool nothing = bar.track == Track::copy && bar.state == "absent";
    if (nothing) return;
    name_thread_once(bar);
    Out e = event("X", process(bar.node), thread(bar.track, bar.domain), bar.begin_us);
    e["dur"] = bar.end_us - bar.begin_us;
    e["name"] = bar.state;
    e["cat"] = std::string(to_text(bar.track));
    e["args"]["text"] = bar.text;
    write(e);
  }
  void add(const Happening& h, std::size_t i) {
    if (!h.is_key || h.kind == Topic::step || h.kind == Topic::call) return;
    Out e = event("i", process(h.node), 0, h.at_us);
    e["s"] = h.kind == Topic::violation ? "g" : "p";
    e["name"] = h.kind == Topic::violation ? h.text : std::string(to_text(h.kind));
    e["cat"] = std::string(to_text(h.kind));
    e["args"]["text"] = h.text;
    e["args"]["domain"] = domain(h.domain);
    e["args"]["seq"] = t_.entries[i].sequence;
    write(e);
  }
  void add(const Crossing& c, std::size_t i) {
    if (c.source == nobody || c.target == nobody) return;
    const auto end = [&](const char* phase, int node, std::uint64_t at_us) {
      Out e = event(phase, process(node), thread(Track::copy, c.domain), at_us);
      e["id"] = i + 1;
      e["name"] = "migration";
      e["cat"] = "migration";
      if (*phase == 'f') e["bp"] = "e";
      write(e);
    };
    end("s", c.source, c.begin_us);
    end("f", c.target, c.end_us);
  }

  const Timeline& t_;
  std::string lines_;
  std::pair<int, int> named_{-1, -1};
};

}  // namespace

std::string chrome_of(const Timeline& timeline) { return Events(timeline).text(); }

// --- mermaid -------------------------------------------------------------------------------------

namespace {

constexpr const char* manager = "CM";
constexpr const char* store = "ADMIN";

// What Mermaid, or the HTML that it draws, would take for more than a letter goes by its number.
std::string plain(std::string_view text) {
  constexpr std::string_view signs = "#;<>&%$\"\\`{}";
  std::string safe;
  for (const char c : text::one_line(text)) {
    const bool is_order = c == ':' && (safe == "wrap" || safe == "nowrap");
    if (signs.find(c) == std::string_view::npos && !is_order) {
      safe += c;
    } else {
      safe += fmt::format("#{};", static_cast<int>(c));
    }
  }
  return safe;
}

class Sequence {
 public:
  Sequence(const Timeline& t, const Cast& cast) : t_(t), cast_(cast) {}

  std::vector<std::string> lines_of(std::size_t i) const {
    const Happening& h = t_.happenings[i];
    const trace::Entry& e = t_.entries[i];
    if (std::holds_alternative<trace::MethodCall>(e.payload)) return {call(h, e)};
    if (const auto* step = std::get_if<trace::Step>(&e.payload)) return step_lines(h, e, *step);
    return {note(h)};
  }
  static std::string actor(int node) { return node == nobody ? manager : fmt::format("N{}", node); }

 private:
  std::string domain(const Happening& h) const {
    return h.domain == nobody ? "" : t_.domains[static_cast<std::size_t>(h.domain)] + " ";
  }
  std::string message(const std::string& from, const char* arrow, const std::string& to,
                      const std::string& text) const {
    return fmt::format("{}{}{}: {}", from, arrow, to, plain(text));
  }
  std::string call(const Happening& h, const trace::Entry&) const {
    return message(manager, "->>", actor(h.node), domain(h) + h.method);
  }
  std::string note(const Happening& h) const {
    const bool broken = h.kind == Topic::violation;
    const std::string place =
        broken && t_.nodes.size() > 1
            ? fmt::format("{},{}", actor(0), actor(static_cast<int>(t_.nodes.size()) - 1))
        : h.node != nobody       ? actor(h.node)
        : h.kind == Topic::claim ? store
                                 : manager;
    const std::string line =
        fmt::format("Note over {}: {:.3f} s {}{}", place, static_cast<double>(h.at_us) / 1e6,
                    plain(domain(h)), plain(h.text));
    return broken ? "rect rgb(255, 205, 205)\n  " + line + "\n  end" : line;
  }

  std::vector<std::string> step_lines(const Happening& h, const trace::Entry& e,
                                      const trace::Step& step) const {
    std::vector<std::string> lines;
    const auto& names = cast_.positions_of(e.resource);
    for (const Action& action : step.actions) {
      const std::string text = domain(h) + trace::text_of(action, names);
      const std::string self = actor(h.node);
      if (std::holds_alternative<LinkClaim>(action)) {
        lines.push_back(message(self, "->>", store, text));
      } else if (const auto* act = std::get_if<Act>(&action)) {
        lines.push_back(message(self, "->>", actor(cast_.at(e.resource, act->node)), text));
      } else if (const auto* send = std::get_if<SendShutdown>(&action)) {
        lines.push_back(message(self, "->>", actor(cast_.at(e.resource, send->node)), text));
      } else if (const auto* migrate = std::get_if<StartMigration>(&action)) {
        lines.push_back(message(actor(cast_.at(e.resource, migrate->source)), "->>",
                                actor(cast_.at(e.resource, migrate->target)), text));
      } else if (const auto* finish = std::get_if<Finish>(&action)) {
        const char* arrow = finish->result == Result::failed ? "--x" : "-->>";
        lines.push_back(
            message(self, arrow, manager,
                    fmt::format("{}{}: {}", domain(h), h.method, trace::text_of(*finish, names))));
      }
    }
    return lines;
  }

  const Timeline& t_;
  const Cast& cast_;
};

}  // namespace

std::string mermaid_of(const Timeline& t, const Selection& selection, std::size_t most) {
  const Cast cast(t.entries);
  const Sequence sequence(t, cast);
  Selection story = selection;
  story.key_only = true;
  std::vector<std::string> lines;
  std::map<int, std::string> last_notes;  // by domain
  for (const std::size_t i : selected(t, story)) {
    const Happening& h = t.happenings[i];
    const bool is_note = h.kind != Topic::call && h.kind != Topic::step;
    if (is_note && std::exchange(last_notes[h.domain], h.text) == h.text) continue;
    for (std::string& line : sequence.lines_of(i)) lines.push_back(std::move(line));
  }
  std::string text = "sequenceDiagram\n  participant CM as cluster manager\n";
  for (std::size_t n = 0; n < t.nodes.size(); ++n) {
    text += fmt::format("  participant N{} as {}\n", n, plain(t.nodes[n]));
  }
  text += "  participant ADMIN\n";
  const std::size_t left_out = lines.size() > most ? lines.size() - most : 0;
  if (left_out != 0)
    text += fmt::format("  Note over CM: {} earlier messages are left out\n", left_out);
  for (std::size_t i = left_out; i < lines.size(); ++i) text += "  " + lines[i] + "\n";
  return text;
}

// --- page ----------------------------------------------------------------------------------------

namespace {

using json::Out;

Out origin_json(const Origin& o) {
  return {{"program", o.program}, {"version", o.version}, {"engine", o.engine},
          {"started", o.started}, {"name", o.name},       {"repeat", o.repeat},
          {"drawn", o.drawn},     {"result", o.result}};
}

// Lists instead of objects: there are thousands. report/timeline.js knows the order.
Out bar_json(const Bar& b) {
  return Out::array({to_text(b.track), b.node, b.domain, b.about, b.state, b.text, b.is_bad,
                     b.is_open, b.begin_us, b.end_us, b.first, b.last});
}
Out happening_json(const Happening& h) {
  return Out::array({h.at_us, h.node, h.domain, to_text(h.kind), h.is_key, h.method, h.text});
}
Out crossing_json(const Crossing& c) {
  return Out::array({c.domain, c.source, c.target, c.begin_us, c.end_us, c.first});
}

void put(std::string& page, const Out& json) {
  trace::put_json(page, json.dump(-1, ' ', /*ensure_ascii=*/false, Out::error_handler_t::replace));
}

// One by one: a tree of all of them would need many times the room of the page.
template <class T, class F>
void put_list(std::string& page, const char* name, const std::vector<T>& values, F&& to_json) {
  page += fmt::format(",\"{}\":[", name);
  bool is_first = true;
  for (const T& value : values) {
    if (!std::exchange(is_first, false)) page += ',';
    put(page, to_json(value));
  }
  page += ']';
}

void put_timeline(std::string& page, const Timeline& t) {
  page += "{\"origin\":";
  put(page, origin_json(t.origin));
  const auto as_it_is = [](const auto& value) { return Out(value); };
  put_list(page, "nodes", t.nodes, as_it_is);
  put_list(page, "domains", t.domains, as_it_is);
  page += fmt::format(",\"end\":{}", t.end_us);
  put_list(page, "violations", t.violations, as_it_is);
  put_list(page, "bars", t.bars, bar_json);
  put_list(page, "happenings", t.happenings, happening_json);
  put_list(page, "crossings", t.crossings, crossing_json);
  page += '}';
}

// The lines as they were written, as one JSON array.
void put_entries(std::string& page, const Timeline& t) {
  page += '[';
  bool is_first = true;
  for (const trace::Entry& e : t.entries) {
    page += std::exchange(is_first, false) ? "\n" : ",\n";
    trace::put_json(page, trace::print_line(e));
  }
  page += "\n]";
}

}  // namespace

std::string page_of(const Timeline& t) {
  return trace::report_page([&](std::string& page) { put_timeline(page, t); },
                            [&](std::string& page) { put_entries(page, t); });
}

}  // namespace xvm::sim::view
