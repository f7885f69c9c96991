#include "agent/system/config/key_value_lines.hpp"

#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace xvm::agent {

using text::in_quotes;

namespace {

constexpr bool is_blank(char c) { return c == ' ' || c == '\t'; }
constexpr bool is_control(char c) {
  return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
}
constexpr bool is_key_char(char c) {
  return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
}

// What a shell would expand inside double quotes or without quotes.
constexpr std::string_view expanded = "$`\\";
// What a shell would take apart without quotes.
constexpr std::string_view taken_apart = ";&|<>()'\"";

std::string_view without_blanks(std::string_view s) {
  while (!s.empty() && is_blank(s.front())) s.remove_prefix(1);
  while (!s.empty() && is_blank(s.back())) s.remove_suffix(1);
  return s;
}

struct Problem {
  std::string problem;
  std::string remedy;
};

// One line at a time: either an entry, a problem, or nothing (blank, comment).
class LineCutter {
 public:
  explicit LineCutter(std::string_view line) : rest_(without_blanks(line)) {}

  std::optional<Problem> cut(Assignment& entry) {
    skip_export();
    entry.key = evident_key();
    const auto control = std::find_if(rest_.begin(), rest_.end(), is_control);
    if (control != rest_.end()) {
      return Problem{fmt::format("control character in {}", in_quotes(rest_)),
                     "the file must be plain text"};
    }
    const auto equals = rest_.find('=');
    if (equals == std::string_view::npos) {
      return Problem{fmt::format("invalid line {}", in_quotes(rest_)),
                     "expected KEY=VALUE or a # comment"};
    }
    if (auto bad = take_key(without_blanks(rest_.substr(0, equals)), entry)) return bad;
    rest_.remove_prefix(equals + 1);
    return take_value(entry);
  }

 private:
  void skip_export() {
    constexpr std::string_view word = "export";
    if (rest_.starts_with(word) && rest_.size() > word.size() && is_blank(rest_[word.size()])) {
      rest_ = without_blanks(rest_.substr(word.size()));
    }
  }

  // The key that even a broken line is about ("ADMIN: /a"), so that nobody calls it missing.
  std::string_view evident_key() const {
    const std::string_view word = rest_.substr(0, rest_.find_first_of(" \t:="));
    const bool is_key = !word.empty() && word[0] >= 'A' && word[0] <= 'Z' &&
                        std::all_of(word.begin(), word.end(),
                                    [](char c) { return is_key_char(c) && (c < 'a' || c > 'z'); });
    return is_key ? word : std::string_view();
  }

  static std::optional<Problem> take_key(std::string_view key, Assignment& entry) {
    const bool well_formed = !key.empty() && !(key[0] >= '0' && key[0] <= '9') &&
                             std::all_of(key.begin(), key.end(), is_key_char);
    if (!well_formed) {
      return Problem{fmt::format("invalid key {}", in_quotes(key)),
                     "use only letters, digits and '_'"};
    }
    entry.key = key;
    return std::nullopt;
  }

  std::optional<Problem> take_value(Assignment& entry) {
    if (!rest_.empty() && is_blank(rest_[0])) {
      rest_ = without_blanks(rest_);
      if (rest_[0] == '#') return std::nullopt;  // KEY= # comment: an empty value
    }
    if (rest_.empty()) return std::nullopt;
    return rest_[0] == '\'' || rest_[0] == '"' ? take_quoted(entry) : take_bare(entry);
  }

  // As in a shell, quoted pieces that touch are one value.
  std::optional<Problem> take_quoted(Assignment& entry) {
    std::string value;
    while (rest_.starts_with('\'') || rest_.starts_with('"')) {
      const char quote = rest_[0];
      const auto end = rest_.find(quote, 1);
      if (end == std::string_view::npos) {
        return Problem{fmt::format("missing closing {} in {}", quote, in_quotes(rest_)),
                       "a value cannot span lines"};
      }
      const std::string_view piece = rest_.substr(1, end - 1);
      if (quote == '"' && piece.find_first_of(expanded) != std::string_view::npos) {
        return expansion(piece);
      }
      value += piece;
      rest_.remove_prefix(end + 1);
    }
    const std::string_view after = without_blanks(rest_);
    if (!after.empty() && (!is_blank(rest_[0]) || after[0] != '#')) {
      return Problem{fmt::format("unexpected {} after the closing quote", in_quotes(after)),
                     "quote the whole value"};
    }
    entry.value = std::move(value);
    return std::nullopt;
  }

  std::optional<Problem> take_bare(Assignment& entry) {
    const auto end = std::find_if(rest_.begin(), rest_.end(), is_blank);
    const auto length = static_cast<std::size_t>(end - rest_.begin());
    const std::string_view value = rest_.substr(0, length);
    const std::string_view after = without_blanks(rest_.substr(length));
    if (value.find_first_of(expanded) != std::string_view::npos) return expansion(value);
    if (value.find_first_of(taken_apart) != std::string_view::npos) {
      return Problem{fmt::format("{} contains shell metacharacters", in_quotes(value)),
                     "put the value in single quotes"};
    }
    if (!after.empty() && after[0] != '#') {
      return Problem{fmt::format("{} contains spaces", in_quotes(rest_)),
                     "put the value in quotes"};
    }
    entry.value = value;
    return std::nullopt;
  }

  static Problem expansion(std::string_view value) {
    return {fmt::format("{} contains $, ` or \\, which are not expanded", in_quotes(value)),
            "use single quotes for a literal value"};
  }

  std::string_view rest_;
};

}  // namespace

Lines cut_lines(std::string_view text, std::string_view file_name) {
  Lines lines;
  text = text::without_mark(text);
  const char line_end = text::line_end_of(text);
  for (unsigned number = 1; !text.empty(); ++number) {
    const auto end = text.find(line_end);
    std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
    const std::string_view content = without_blanks(line);
    if (content.empty() || content[0] == '#') continue;
    Assignment entry{"", "", number};
    if (auto bad = LineCutter(content).cut(entry)) {
      if (lines.errors.size() == max_errors) {
        ++lines.left_out;
        continue;
      }
      lines.errors.push_back({std::string(file_name), number, std::move(entry.key),
                              std::move(bad->problem), std::move(bad->remedy)});
      continue;
    }
    lines.entries.push_back(std::move(entry));
  }
  return lines;
}

}  // namespace xvm::agent
