#include "sim/scenario/parse.hpp"

#include "fakes/node/migration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace xvm::sim {

// --- reading -------------------------------------------------------------------------------------

void refuse(std::size_t line, std::string what) { throw NotUnderstood{{line, std::move(what)}}; }

void refuse(std::size_t line, std::string_view found, std::string_view expected) {
  const std::string seen = found.empty() ? "the end of the line" : in_quotes(found);
  refuse(line, fmt::format("found {}, expected {}", seen, expected));
}

namespace {
constexpr std::string_view blanks = " \t\r";
}  // namespace

std::string_view trimmed(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(blanks);
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(blanks) + 1 - begin);
}

std::string_view without_comment(std::string_view line) {
  for (std::size_t i = 0; i < line.size(); ++i) {
    const bool begins = i == 0 || blanks.find(line[i - 1]) != std::string_view::npos;
    if (line[i] == '#' && begins) return line.substr(0, i);
  }
  return line;
}

Words fields_of(std::string_view text) {
  Words fields;
  std::size_t at = text.find_first_not_of(blanks);
  while (at != std::string_view::npos) {
    const std::size_t end = std::min(text.find_first_of(blanks, at), text.size());
    fields.push_back(text.substr(at, end - at));
    at = text.find_first_not_of(blanks, end);
  }
  return fields;
}

Words words_of(std::string_view text) {
  Words words;
  for (std::string_view field : fields_of(text)) {
    while (!field.empty()) {
      const std::size_t sign = field.find_first_of(",+");
      const std::size_t length = sign == 0 ? 1 : std::min(sign, field.size());
      words.push_back(field.substr(0, length));
      field.remove_prefix(length);
    }
  }
  return words;
}

std::optional<NodeId> find_node(const Scenario& s, std::string_view name) {
  const auto found = std::find(s.nodes.begin(), s.nodes.end(), name);
  if (found == s.nodes.end()) return std::nullopt;
  return static_cast<NodeId>(found - s.nodes.begin());
}

std::optional<DomainPlace> find_domain(const Scenario& s, std::string_view name) {
  for (std::size_t i = 0; i < s.domains.size(); ++i) {
    if (s.domains[i].name == name) return static_cast<DomainPlace>(i);
  }
  return std::nullopt;
}

std::string expected_node(const Scenario& s, std::string_view wrong) {
  return "a node: " + known_words({s.nodes.begin(), s.nodes.end()}, wrong);
}
std::string expected_domain(const Scenario& s, std::string_view wrong) {
  Words names;
  for (const DomainLine& d : s.domains) names.push_back(d.name);
  return "a domain: " + known_words(names, wrong);
}

std::optional<std::uint64_t> read_number(std::string_view digits, std::uint64_t most) {
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error != std::errc() || end != digits.data() + digits.size() || value > most) {
    return std::nullopt;
  }
  return value;
}

namespace {

template <class E>
bool is_word_of(std::string_view word) {
  return from_text<E>(word).has_value();
}

template <class Rows>
bool stands_in(const Rows& rows, std::string_view word) {
  for (const auto& row : rows) {
    for (const std::string_view part : fields_of(row.shape)) {
      if (part == word) return true;
    }
  }
  return false;
}

}  // namespace

bool is_reserved(std::string_view word) {
  static constexpr std::array<std::string_view, 10> others{
      "at", "after", "when", "within", "expect", "never", "always", "and", "timeline", "killed"};
  return std::find(others.begin(), others.end(), word) != others.end() ||
         stands_in(deed_rows(), word) || stands_in(condition_rows(), word) ||
         is_word_of<Work>(word) || is_word_of<Request>(word) || is_word_of<Excuse>(word) ||
         is_word_of<fakes::Phase>(word) || is_word_of<fakes::Obstacle>(word) ||
         is_word_of<Result>(word) || is_word_of<Reason>(word);
}

// --- read header ---------------------------------------------------------------------------------

// --- read header ---------------------------------------------------------------------------------

// The header: all lines `key: value` before the first statement.

namespace {

struct HeaderLine {
  Key key;
  std::size_t number;
  std::string_view value;
};

// nullopt: no header line; a statement.
std::optional<HeaderLine> header_line(const TextLine& line) {
  const std::size_t colon = line.text.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const std::string_view name = trimmed(line.text.substr(0, colon));
  const std::string_view value = trimmed(line.text.substr(colon + 1));
  for (const KeyRow& row : key_rows()) {
    if (row.name == name) return HeaderLine{row.key, line.number, value};
  }
  if (name.find_first_of(" \t") != std::string_view::npos) return std::nullopt;
  Words known;
  for (const KeyRow& row : key_rows()) known.push_back(row.name);
  refuse(line.number, name, "a key of the header: " + known_words(known, name));
}

bool is_text(Key key) { return key == Key::name || key == Key::description || key == Key::origin; }

std::string taken_name(const Scenario& s, std::size_t line, std::string_view name) {
  const auto small = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto fits = [&small](char c) { return small(c) || (c >= '0' && c <= '9') || c == '-'; };
  const bool whole = !name.empty() && name.size() <= 32 && small(name[0]) &&
                     std::all_of(name.begin(), name.end(), fits);
  if (!whole) {
    refuse(line, name, "a name: a small letter, then small letters, digits and '-', at most 32");
  }
  if (is_reserved(name)) refuse(line, name, "a name that is no word of the language");
  if (find_node(s, name) || find_domain(s, name)) refuse(line, name, "a name that is not yet used");
  return std::string(name);
}

void read_nodes(const HeaderLine& line, Scenario& s) {
  for (const std::string_view name : fields_of(line.value)) {
    if (s.nodes.size() == max_nodes) refuse(line.number, name, "at most 16 nodes");
    s.nodes.push_back(taken_name(s, line.number, name));
  }
  if (s.nodes.empty()) refuse(line.number, "", "the names of 1 to 16 nodes");
}

void read_engines(const HeaderLine& line, Scenario& s) {
  const Words known(EnumText<EngineWord>::text.begin(), EnumText<EngineWord>::text.end());
  for (const std::string_view word : words_of(line.value)) {
    if (word == ",") continue;
    const auto engine = from_text<EngineWord>(word);
    if (!engine) refuse(line.number, word, "an engine: " + known_words(known, word));
    const auto& seen = s.engines;
    if (std::find(seen.begin(), seen.end(), *engine) != seen.end()) {
      refuse(line.number, word, "each engine once");
    }
    s.engines.push_back(*engine);
  }
  if (s.engines.empty()) refuse(line.number, "", "an engine: " + known_words(known, ""));
}

bool read_choice(const HeaderLine& line, std::string_view yes, std::string_view no) {
  if (line.value != yes && line.value != no) {
    refuse(line.number, line.value, fmt::format("{} or {}", yes, no));
  }
  return line.value == yes;
}

std::uint64_t read_between(const HeaderLine& line, std::uint64_t least, std::uint64_t most) {
  const auto number = read_number(line.value, most);
  if (!number || *number < least) {
    refuse(line.number, line.value, fmt::format("a number from {} to {}", least, most));
  }
  return *number;
}

void read_names(const HeaderLine& line, Scenario& s) {
  if (line.key == Key::nodes) read_nodes(line, s);
  if (line.key == Key::engine) read_engines(line, s);
  if (line.key != Key::domain) return;
  if (s.domains.size() == Scenario::most_domains) refuse(line.number, line.value, "64 domains");
  const Words fields = fields_of(line.value);
  s.domains.push_back({taken_name(s, line.number, fields.empty() ? "" : fields[0]), {}});
}

void read_value(const HeaderLine& line, Scenario& s) {
  const auto factor = [&line] { return static_cast<std::uint8_t>(read_between(line, 1, 100)); };
  Words fields = fields_of(line.value);
  switch (line.key) {
    case Key::name: s.name = line.value; return;
    case Key::description: s.description = line.value; return;
    case Key::origin: s.origin = line.value; return;
    case Key::engine:
    case Key::nodes: return;
    case Key::domain: {
      const std::size_t domain = *find_domain(s, fields[0]);
      fields.erase(fields.begin());
      return read_options(s, line.number, fields, Place::domain, s.domains[domain].options);
    }
    case Key::group: return read_options(s, line.number, fields, Place::group, s.group);
    case Key::cluster: return read_options(s, line.number, fields, Place::cluster, s.cluster);
    case Key::seed: s.seed = read_between(line, 0, ~std::uint64_t{0}); return;
    case Key::begins: s.cold = !read_choice(line, "running", "cold"); return;
    case Key::slow_calls: s.slow_calls = factor(); return;
    case Key::slow_guests: s.slow_guests = factor(); return;
    case Key::slow_copies: s.slow_copies = factor(); return;
    case Key::stragglers: s.stragglers = read_choice(line, "yes", "no"); return;
    case Key::storm: s.storm = read_choice(line, "yes", "no"); return;
  }
}

void check_keys(const std::vector<HeaderLine>& lines) {
  for (const KeyRow& row : key_rows()) {
    const HeaderLine* first = nullptr;
    for (const HeaderLine& line : lines) {
      if (line.key != row.key) continue;
      if (is_text(row.key) && line.value.empty()) refuse(line.number, "", "a text");
      if (first != nullptr && row.key != Key::domain) {
        refuse(line.number, fmt::format("found '{}:' again, expected it once", row.name));
      }
      first = &line;
    }
    const bool required = row.says.rfind("required", 0) == 0;
    if (first == nullptr && required) {
      refuse(0, fmt::format("found no '{}:', expected one in the header", row.name));
    }
  }
}

}  // namespace

std::size_t read_header(const std::vector<TextLine>& lines, Scenario& s) {
  std::vector<HeaderLine> header;
  for (const TextLine& line : lines) {
    auto found = header_line(line);
    if (!found) break;
    if (!is_text(found->key)) found->value = trimmed(without_comment(found->value));
    header.push_back(*found);
  }
  check_keys(header);
  for (const HeaderLine& line : header) {
    if (line.key != Key::domain) read_names(line, s);
  }
  for (const HeaderLine& line : header) {
    if (line.key == Key::domain) read_names(line, s);
  }
  for (const HeaderLine& line : header) read_value(line, s);
  return header.size();
}

// --- options -------------------------------------------------------------------------------------

// name=value: what stands behind `domain:`, `group:` and `cluster:`.

namespace {

Words apart(std::string_view text, char sign) {
  Words parts;
  while (true) {
    const std::size_t end = text.find(sign);
    parts.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + 1);
  }
}

const OptionRow& find_row(std::size_t line, std::string_view name, Place place) {
  Words known;
  for (const OptionRow& row : option_rows()) {
    if (!may_stand(row, place)) continue;
    if (row.name == name) return row;
    known.push_back(row.name);
  }
  refuse(line, name, "an option: " + known_words(known, name));
}

AffinityOption read_affinity(const Scenario& s, std::size_t line, std::string_view text,
                             OptionWord word) {
  AffinityOption option;
  std::string_view name = text;
  if (word == OptionWord::apart_from) option.kind = fakes::rgm::Affinity::strong_negative;
  if (word == OptionWord::with) option.kind = fakes::rgm::Affinity::strong_positive;
  if (word == OptionWord::affinity) {
    const std::size_t end = std::min(text.find_first_not_of("+-"), text.size());
    const auto kind = from_text<fakes::rgm::Affinity>(text.substr(0, end));
    if (!kind) refuse(line, text, "+DOMAIN, ++DOMAIN, +++DOMAIN, -DOMAIN or --DOMAIN");
    option.kind = *kind;
    name = text.substr(end);
  }
  const auto domain = find_domain(s, name);
  if (!domain) refuse(line, name, expected_domain(s, name));
  option.to = *domain;
  return option;
}

Option read_option(const Scenario& s, std::size_t line, const OptionRow& row,
                   std::string_view value) {
  Option option;
  option.word = row.word;
  switch (row.kind) {
    case ValueKind::choice: {
      const Words words = apart(row.words, '|');
      const auto found = std::find(words.begin(), words.end(), value);
      if (found == words.end()) {
        refuse(line, value, fmt::format("{}={}", row.name, known_words(words, value)));
      }
      option.number = static_cast<std::uint16_t>(found - words.begin());
      return option;
    }
    case ValueKind::count: {
      const auto number = read_number(value, 65535);
      if (!number) refuse(line, value, fmt::format("{}=NUMBER, 0 to 65535", row.name));
      option.number = static_cast<std::uint16_t>(*number);
      return option;
    }
    case ValueKind::duration: {
      const auto us = read_duration(value);
      constexpr std::int64_t second_us = 1'000'000;
      if (!us || *us % second_us != 0 || *us == 0 || *us / second_us > 65535) {
        refuse(line, value, fmt::format("{}= whole seconds such as 600s, 1s to 65535s", row.name));
      }
      option.number = static_cast<std::uint16_t>(*us / second_us);
      return option;
    }
    case ValueKind::nodes:
      for (const std::string_view name : apart(value, ',')) {
        const auto node = find_node(s, name);
        if (!node) refuse(line, name, expected_node(s, name));
        const auto& seen = option.nodes;
        if (std::find(seen.begin(), seen.end(), *node) != seen.end()) {
          refuse(line, name, "each node once");
        }
        option.nodes.push_back(*node);
      }
      return option;
    case ValueKind::domains:
    case ValueKind::affinities:
      for (const std::string_view name : apart(value, ',')) {
        option.affinities.push_back(read_affinity(s, line, name, row.word));
      }
      return option;
  }
  return option;
}

}  // namespace

void read_options(const Scenario& s, std::size_t line, const Words& fields, Place place,
                  Options& options) {
  for (const std::string_view field : fields) {
    const std::size_t equals = field.find('=');
    const std::string_view name = field.substr(0, equals);
    const OptionRow& row = find_row(line, name, place);
    if (equals == std::string_view::npos) refuse(line, field, fmt::format("{}=...", name));
    for (const Option& o : options) {
      if (o.word == row.word) refuse(line, field, "each option once");
    }
    options.push_back(read_option(s, line, row, field.substr(equals + 1)));
  }
}

}  // namespace xvm::sim
