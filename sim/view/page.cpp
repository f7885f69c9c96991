#include "sim/view/page.hpp"

#include "model/json/codec.hpp"
#include "model/trace/codec.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <utility>

namespace xvm::sim::view {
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

// No '<' can end the script element that holds the text; in JSON it stands in strings alone.
void put(std::string& page, const std::string& json) {
  for (const char c : json) {
    if (c == '<') {
      page += "\\u003c";
    } else {
      page += c;
    }
  }
}
void put(std::string& page, const Out& json) {
  put(page, json.dump(-1, ' ', /*ensure_ascii=*/false, Out::error_handler_t::replace));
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
    put(page, trace::print_line(e));
  }
  page += "\n]";
}

}  // namespace

// Places are looked for in the template alone: the trace may hold anything.
std::string page_of(const Timeline& t) {
  std::string page;
  std::string_view rest = report_html;
  for (;;) {
    const std::size_t at = rest.find("{{");
    const std::size_t end = at == rest.npos ? rest.npos : rest.find("}}", at);
    page += rest.substr(0, at);
    if (end == rest.npos) return page;
    const std::string_view place = rest.substr(at + 2, end - at - 2);
    if (place == "style") page += report_css;
    if (place == "script") page += report_js;
    if (place == "timeline") put_timeline(page, t);
    if (place == "entries") put_entries(page, t);
    rest.remove_prefix(end + 2);
  }
}

}  // namespace xvm::sim::view
