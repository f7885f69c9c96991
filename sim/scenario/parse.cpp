#include "sim/scenario/parse.hpp"

#include "fakes/node/migration.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::sim {

// --- duration ------------------------------------------------------------------------------------

namespace {

std::optional<std::int64_t> unit_us(std::string_view unit) {
  if (unit == "us") return 1;
  if (unit == "ms") return 1'000;
  if (unit == "s") return 1'000'000;
  if (unit == "min") return 60'000'000;
  return std::nullopt;
}

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// "1.5" as 1'500'000 millionths. At most seven digits stand before the point.
std::optional<std::int64_t> read_millionths(std::string_view digits) {
  const std::size_t point = digits.find('.');
  const std::string_view whole = digits.substr(0, point);
  const std::string_view rest =
      point == std::string_view::npos ? std::string_view{} : digits.substr(point + 1);
  if (whole.empty() || whole.size() > 9 || rest.size() > 6) return std::nullopt;
  if (point != std::string_view::npos && rest.empty()) return std::nullopt;
  std::int64_t value = 0;
  for (const char c : whole) {
    if (!is_digit(c)) return std::nullopt;
    value = value * 10 + (c - '0');
  }
  for (std::size_t i = 0; i < 6; ++i) {
    if (i < rest.size() && !is_digit(rest[i])) return std::nullopt;
    value = value * 10 + (i < rest.size() ? rest[i] - '0' : 0);
  }
  return value;
}

}  // namespace

std::optional<std::int64_t> read_duration(std::string_view digits, std::string_view unit) {
  const auto millionths = read_millionths(digits);
  const auto unit_length_us = unit_us(unit);
  if (!millionths || !unit_length_us) return std::nullopt;
  constexpr std::int64_t million = 1'000'000;
  if (*millionths / million > longest_us / *unit_length_us) return std::nullopt;
  const std::int64_t scaled =
      *millionths / million * *unit_length_us + *millionths % million * *unit_length_us / million;
  return scaled > longest_us ? std::nullopt : std::optional(scaled);
}

std::optional<std::int64_t> read_duration(std::string_view both) {
  std::size_t end = 0;
  while (end < both.size() && (is_digit(both[end]) || both[end] == '.')) ++end;
  return read_duration(both.substr(0, end), both.substr(end));
}

std::string print_duration(std::int64_t us) {
  if (us % 1'000'000 == 0) return fmt::format("{} s", us / 1'000'000);
  if (us % 1'000 == 0) return fmt::format("{} ms", us / 1'000);
  if (us < 1'000'000) return fmt::format("{} us", us);
  return fmt::format("{}.{:06} s", us / 1'000'000, us % 1'000'000);
}

// --- parse ---------------------------------------------------------------------------------------

namespace {

constexpr std::size_t longest_line = 2000;
constexpr std::string_view timeline_word = "timeline";

std::vector<std::string_view> split_lines(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    lines.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

bool begins_timeline(std::string_view line) {
  if (line.rfind(timeline_word, 0) != 0) return false;
  const std::string_view rest = line.substr(timeline_word.size());
  return rest.empty() || rest[0] == ':' || rest[0] == ' ';
}

bool is_text_key(std::string_view line) {
  return line.rfind("name:", 0) == 0 || line.rfind("description:", 0) == 0 ||
         line.rfind("origin:", 0) == 0;
}

// What is neither blank nor comment, up to the first timeline.
std::vector<TextLine> story_of(const std::vector<std::string_view>& lines) {
  std::vector<TextLine> story;
  for (std::size_t i = 0; i < lines.size() && !begins_timeline(lines[i]); ++i) {
    if (lines[i].size() > longest_line) {
      refuse(i + 1, fmt::format("found {} characters, expected at most {} in a line",
                                lines[i].size(), longest_line));
    }
    const std::string_view plain = is_text_key(lines[i]) ? lines[i] : without_comment(lines[i]);
    const std::string_view text = trimmed(plain);
    if (text.empty()) continue;
    const bool indented = plain[0] == ' ' || plain[0] == '\t';
    if (indented) refuse(i + 1, "found blanks before the first word, expected it at the margin");
    story.push_back({i + 1, text, indented});
  }
  return story;
}

// "timeline:" or "timeline ENGINE:"
Timeline timeline_head(const Scenario& s, std::size_t number, std::string_view line) {
  Timeline timeline;
  timeline.line = {number};
  const std::string_view plain = trimmed(without_comment(line));
  if (plain.back() != ':') refuse(number, plain, "'timeline:' or 'timeline ENGINE:'");
  const std::string_view engine =
      trimmed(plain.substr(timeline_word.size(), plain.size() - timeline_word.size() - 1));
  if (engine.empty()) {
    if (s.engines.size() > 1) {
      refuse(number,
             "found 'timeline:' in a file with several engines, expected 'timeline ENGINE:'");
    }
    return timeline;
  }
  timeline.engine = from_text<EngineWord>(engine);
  const auto& known = s.engines;
  const bool performed =
      timeline.engine && std::find(known.begin(), known.end(), *timeline.engine) != known.end();
  if (!performed) refuse(number, engine, "an engine that 'engine:' names");
  return timeline;
}

void read_timelines(const std::vector<std::string_view>& lines, Scenario& s) {
  const auto first = std::find_if(lines.begin(), lines.end(), begins_timeline);
  for (auto line = first; line != lines.end(); ++line) {
    const auto number = static_cast<std::size_t>(line - lines.begin()) + 1;
    if (begins_timeline(*line)) {
      Timeline next = timeline_head(s, number, *line);
      for (const Timeline& other : s.timelines) {
        if (other.engine == next.engine) refuse(number, "found a second timeline, expected one");
      }
      s.timelines.push_back(std::move(next));
      continue;
    }
    const std::string_view text = trimmed(*line);
    if (text.empty() || text[0] == '#') continue;
    if ((*line)[0] != ' ' && (*line)[0] != '\t') {
      refuse(number, text, "two blanks before an event of the timeline");
    }
    s.timelines.back().lines.push_back({{number}, std::string(text)});
  }
}

Scenario read(std::string_view text) {
  if (text.size() > longest_scenario) {
    refuse(0, fmt::format("found {} bytes, expected at most {}", text.size(), longest_scenario));
  }
  if (text::line_end_of(text) == '\r' && text.find('\r') != std::string_view::npos) {
    refuse(0, "found lines that end with CR alone, expected LF or CR LF");
  }
  Scenario s;
  const std::vector<std::string_view> lines = split_lines(text::without_mark(text));
  const std::vector<TextLine> story = story_of(lines);
  for (std::size_t i = read_header(story, s); i < story.size(); ++i) {
    s.statements.push_back(read_statement(s, story[i]));
  }
  read_timelines(lines, s);
  return s;
}

}  // namespace

Parsed parse(std::string_view text) {
  try {
    return read(text);
  } catch (const NotUnderstood& e) {
    return e.problem;
  }
}

std::size_t timeline_offset(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    if (begins_timeline(text.substr(at, end - at))) return at;
    at = end + 1;
  }
  return text.size();
}

// --- print ---------------------------------------------------------------------------------------

namespace {

std::string node_name(const Scenario& s, NodeId n) {
  return index(n) < s.nodes.size() ? s.nodes[index(n)] : std::string("-");
}
std::string domain_name(const Scenario& s, DomainPlace d) {
  return d < s.domains.size() ? s.domains[d].name : std::string("-");
}

std::string steps_text(const Scenario& s, const std::vector<SequenceStep>& steps) {
  std::string text;
  for (const SequenceStep& step : steps) {
    if (!text.empty()) text += step.with_before ? " + " : ", ";
    text += fmt::format("{} {}", to_text(step.work), node_name(s, step.node));
  }
  return text;
}

std::string hole_text(const Scenario& s, Hole hole, const Filling& f, bool second_node) {
  switch (hole) {
    case Hole::domain: return domain_name(s, f.domain);
    case Hole::node: return node_name(s, second_node ? f.other : f.node);
    case Hole::number: return std::to_string(f.number);
    case Hole::method: return std::string(to_text(f.method));
    case Hole::request: return std::string(to_text(static_cast<Request>(f.word)));
    case Hole::phase: return std::string(to_text(static_cast<fakes::Phase>(f.word)));
    case Hole::obstacle: return std::string(to_text(static_cast<fakes::Obstacle>(f.word)));
    case Hole::excuse: return std::string(to_text(static_cast<Excuse>(f.word)));
    case Hole::result: return f.result ? std::string(to_text(*f.result)) : std::string("killed");
    case Hole::reason: return std::string(to_text(f.reason));
    case Hole::steps: return steps_text(s, f.steps);
  }
  return {};
}

std::string phrase_text(const Scenario& s, std::string_view shape, const Filling& f) {
  std::string text;
  bool second_node = false;
  for (const std::string_view part : fields_of(shape)) {
    if (!text.empty()) text += ' ';
    const auto hole = from_text<Hole>(part);
    text += hole ? hole_text(s, *hole, f, second_node) : std::string(part);
    second_node = second_node || hole == Hole::node;
  }
  return text;
}

// The word at a position of "a|b|c".
std::string_view choice_word(std::string_view words, std::size_t position) {
  for (; position > 0; --position) words.remove_prefix(words.find('|') + 1);
  return words.substr(0, words.find('|'));
}

std::string names_text(const Scenario& s, const Option& o, ValueKind kind) {
  std::vector<std::string> names;
  for (const NodeId n : o.nodes) names.push_back(node_name(s, n));
  for (const AffinityOption& a : o.affinities) {
    const std::string_view sign = kind == ValueKind::affinities ? to_text(a.kind) : "";
    names.push_back(std::string(sign) + domain_name(s, a.to));
  }
  return fmt::format("{}", fmt::join(names, ","));
}

std::string option_text(const Scenario& s, const Option& o) {
  const OptionRow& row = row_of(o.word);
  switch (row.kind) {
    case ValueKind::choice: return fmt::format("{}={}", row.name, choice_word(row.words, o.number));
    case ValueKind::count: return fmt::format("{}={}", row.name, o.number);
    case ValueKind::duration: return fmt::format("{}={}s", row.name, o.number);
    default: return fmt::format("{}={}", row.name, names_text(s, o, row.kind));
  }
}

std::string options_text(const Scenario& s, const Options& options) {
  std::string text;
  for (const Option& o : options) text += ' ' + option_text(s, o);
  return text;
}

std::string trigger_text(const Scenario& s, const Trigger& t) {
  switch (t.kind) {
    case TriggerKind::at_once: return "";
    case TriggerKind::at: return fmt::format("at {}: ", print_duration(t.us));
    case TriggerKind::after: return fmt::format("after {}: ", print_duration(t.us));
    case TriggerKind::within: return fmt::format("within {}: ", print_duration(t.us));
    case TriggerKind::when: break;
  }
  if (t.us == Trigger::default_bound_us) return fmt::format("when {}: ", print(s, t.conditions));
  return fmt::format("when {} within {}: ", print(s, t.conditions), print_duration(t.us));
}

std::string header_text(const Scenario& s) {
  std::vector<std::string_view> engines;
  for (const EngineWord e : s.engines) engines.push_back(to_text(e));
  std::string text =
      fmt::format("name: {}\ndescription: {}\norigin: {}\nengine: {}\nnodes: {}\n", s.name,
                  s.description, s.origin, fmt::join(engines, " "), fmt::join(s.nodes, " "));
  for (const DomainLine& d : s.domains) {
    text += fmt::format("domain: {}{}\n", d.name, options_text(s, d.options));
  }
  if (!s.group.empty()) text += fmt::format("group:{}\n", options_text(s, s.group));
  if (!s.cluster.empty()) text += fmt::format("cluster:{}\n", options_text(s, s.cluster));
  if (s.seed != 1) text += fmt::format("seed: {}\n", s.seed);
  if (s.cold) text += "begins: cold\n";
  const auto factor = [&text](Key key, unsigned value) {
    if (value != 1) text += fmt::format("{}: {}\n", row_of(key).name, value);
  };
  factor(Key::slow_calls, s.slow_calls);
  factor(Key::slow_guests, s.slow_guests);
  factor(Key::slow_copies, s.slow_copies);
  if (s.stragglers) text += "stragglers: yes\n";
  if (s.storm) text += "storm: yes\n";
  return text;
}

}  // namespace

std::string print(const Scenario& s, const Deed& deed) {
  return phrase_text(s, row_of(deed.word).shape, deed.with);
}
std::string print(const Scenario& s, const Condition& condition) {
  return phrase_text(s, row_of(condition.word).shape, condition.with);
}
std::string print(const Scenario& s, const Conditions& conditions) {
  std::string text;
  for (const Condition& c : conditions) text += (text.empty() ? "" : " and ") + print(s, c);
  return text;
}

std::string print(const Scenario& s, const Statement& statement) {
  const std::string before = trigger_text(s, statement.trigger);
  if (const auto* deed = std::get_if<Deed>(&statement.what)) return before + print(s, *deed);
  const auto& e = std::get<Expectation>(statement.what);
  const std::string scope = e.scope == Scope::now ? "" : std::string(to_text(e.scope)) + " ";
  return before + "expect " + scope + print(s, e.conditions);
}

std::string print(const Scenario&, const Timeline& timeline) {
  std::string text = timeline.engine ? fmt::format("timeline {}:\n", to_text(*timeline.engine))
                                     : std::string("timeline:\n");
  for (const TimelineLine& line : timeline.lines) text += "  " + line.text + "\n";
  return text;
}

std::string print(const Scenario& s) {
  std::string text = header_text(s) + "\n";
  for (const Statement& statement : s.statements) text += print(s, statement) + "\n";
  if (!s.timelines.empty()) text += "\n";
  for (const Timeline& timeline : s.timelines) text += print(s, timeline);
  return text;
}

}  // namespace xvm::sim
