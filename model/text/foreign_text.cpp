#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::text {

// --- foreign text --------------------------------------------------------------------------------

namespace {

constexpr char32_t first_byte_letter = 0x10fe80;  // stands for the byte 0x80
constexpr char32_t last_byte_letter = 0x10feff;

unsigned at(std::string_view text, std::size_t place) {
  return static_cast<unsigned char>(text[place]);
}

// `size` as letter_at() gave it.
char32_t value_of(std::string_view letter) {
  const unsigned first = at(letter, 0);
  if (letter.size() == 1) return first;
  char32_t value = first & (0x7fu >> letter.size());
  for (std::size_t i = 1; i < letter.size(); ++i) value = (value << 6) | (at(letter, i) & 0x3fu);
  return value;
}

bool stands_for_byte(char32_t c) { return c >= first_byte_letter && c <= last_byte_letter; }

// C0 and C1, the separators of lines and paragraphs, and what turns the direction of writing.
bool acts_on_a_terminal(char32_t c) {
  return c < 0x20 || (c >= 0x7f && c < 0xa0) || (c >= 0x200e && c <= 0x200f) ||
         (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
}

std::string escape_of(char32_t c) {
  switch (c) {
    case '\n': return "\\n";
    case '\t': return "\\t";
    default: break;
  }
  const auto number = static_cast<std::uint32_t>(c);
  return number < 0x80 ? fmt::format("\\x{:02x}", number) : fmt::format("\\u{:04x}", number);
}

bool is_plain_in_a_shell(char c) {
  constexpr std::string_view signs = "_@%+=:,./-";
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         signs.find(c) != std::string_view::npos;
}

// Where a cut before `place` harms no letter: there or up to three bytes before.
std::size_t cut_before(std::string_view text, std::size_t place) {
  for (std::size_t back = 1; back <= 3 && back <= place; ++back) {
    const std::size_t size = letter_at(text, place - back);
    if (size != 0) return size > back ? place - back : place;
  }
  return place;
}

}  // namespace

std::size_t letter_at(std::string_view text, std::size_t place) {
  if (place >= text.size()) return 0;
  const unsigned first = at(text, place);
  if (first < 0x80) return 1;
  const std::size_t size = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || text.size() - place < size) return 0;
  const auto follows = [](char c) { return (static_cast<unsigned char>(c) & 0xc0u) == 0x80u; };
  const std::string_view letter = text.substr(place, size);
  if (!std::all_of(letter.begin() + 1, letter.end(), follows)) return 0;
  const char32_t value = value_of(letter);
  const char32_t least = size == 2 ? 0x80 : size == 3 ? 0x800 : 0x10000;
  const bool is_half = value >= 0xd800 && value < 0xe000;  // of a letter in UTF-16
  return value < least || value > 0x10ffff || is_half ? 0 : size;
}

std::string foreign_form(std::string_view head) {
  if (head.starts_with("\xff\xfe") || head.starts_with("\xfe\xff")) {
    return "is encoded in UTF-16; save it as UTF-8";
  }
  for (const std::string_view packed : {"\x1f\x8b", "\x28\xb5\x2f\xfd", "\xfd\x37zXZ", "BZh"}) {
    if (head.starts_with(packed)) return "is compressed; decompress it first";
  }
  return "";
}

std::string many_lines(std::string_view text) {
  std::string lines;
  lines.reserve(text.size());
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    lines += one_line(text.substr(0, end));
    if (end < text.size()) lines += '\n';
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

std::string one_line(std::string_view text) {
  std::string line;
  line.reserve(text.size());
  for (std::size_t i = 0; i < text.size();) {
    const std::size_t size = letter_at(text, i);
    if (size == 0) {
      line += fmt::format("\\x{:02x}", at(text, i++));
      continue;
    }
    const std::string_view letter = text.substr(i, size);
    const char32_t value = value_of(letter);
    if (acts_on_a_terminal(value)) {
      line += escape_of(value);
    } else {
      line += letter;
    }
    i += size;
  }
  return line;
}

std::string shortened(std::string_view text, std::size_t most) {
  constexpr std::string_view gap = " ... ";
  if (text.size() <= most) return std::string(text);
  if (most <= gap.size()) return std::string(text.substr(0, cut_before(text, most)));
  const std::size_t room = most - gap.size();
  const std::size_t head = cut_before(text, room / 3);
  std::size_t tail = text.size() - (room - room / 3);
  const std::size_t letter = cut_before(text, tail);
  if (letter != tail) tail = letter + letter_at(text, letter);
  return fmt::format("{}{}{}", text.substr(0, head), gap, text.substr(tail));
}

std::string in_quotes(std::string_view text) {
  return fmt::format("'{}'", one_line(shortened(text, 60)));
}

std::string shell_word(std::string_view word) {
  if (!word.empty() && std::all_of(word.begin(), word.end(), is_plain_in_a_shell)) {
    return std::string(word);
  }
  const bool can_be_seen = one_line(word) == word;
  std::string quoted = can_be_seen ? "'" : "$'";
  for (std::size_t i = 0; i < word.size();) {
    const std::size_t size = std::max<std::size_t>(letter_at(word, i), 1);
    const std::string_view letter = word.substr(i, size);
    i += size;
    if (can_be_seen) {
      quoted += letter == "'" ? "'\\''" : letter;
    } else if (letter == "'" || letter == "\\") {
      quoted += fmt::format("\\{}", letter);
    } else if (one_line(letter) == letter) {
      quoted += letter;
    } else {
      for (const char c : letter) quoted += fmt::format("\\{:03o}", static_cast<unsigned char>(c));
    }
  }
  return quoted + "'";
}

std::string utf8_of_bytes(std::string_view bytes) {
  std::string text;
  text.reserve(bytes.size());
  for (std::size_t i = 0; i < bytes.size();) {
    const std::size_t size = letter_at(bytes, i);
    if (size != 0 && !stands_for_byte(value_of(bytes.substr(i, size)))) {
      text += bytes.substr(i, size);
      i += size;
      continue;
    }
    const char32_t letter = first_byte_letter + (at(bytes, i++) - 0x80u);
    text += "\xf4\x8f";
    text += static_cast<char>(0x80u | ((letter >> 6) & 0x3fu));
    text += static_cast<char>(0x80u | (letter & 0x3fu));
  }
  return text;
}

std::string bytes_of_utf8(std::string_view text) {
  std::string bytes;
  bytes.reserve(text.size());
  for (std::size_t i = 0; i < text.size();) {
    const std::size_t size = std::max<std::size_t>(letter_at(text, i), 1);
    const char32_t value = value_of(text.substr(i, size));
    if (size == 4 && stands_for_byte(value)) {
      bytes += static_cast<char>(0x80u + (value - first_byte_letter));
    } else {
      bytes += text.substr(i, size);
    }
    i += size;
  }
  return bytes;
}

// --- nearest -------------------------------------------------------------------------------------

namespace {

constexpr std::size_t longest = 64;

constexpr char folded(char c) {
  if (c >= 'A' && c <= 'Z') return static_cast<char>(c - 'A' + 'a');
  return c == '-' ? '_' : c;
}

// Levenshtein's distance with one row; both words have at most `longest` bytes.
std::size_t distance(std::string_view a, std::string_view b) {
  std::array<std::size_t, longest + 1> row{};
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = diagonal + (folded(a[i - 1]) == folded(b[j - 1]) ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({replaced, row[j] + 1, row[j - 1] + 1});
    }
  }
  return row[b.size()];
}

}  // namespace

std::string_view nearest(std::string_view wrong, std::span<const std::string_view> words) {
  if (wrong.empty() || wrong.size() > longest) return {};
  std::string_view best;
  std::size_t least = std::min<std::size_t>(wrong.size() / 3 + 1, 3) + 1;
  for (const std::string_view word : words) {
    if (word.size() > longest) continue;
    const std::size_t d = distance(wrong, word);
    if (d >= least || d >= word.size()) continue;
    least = d;
    best = word;
  }
  return best;
}

std::string known_words(const Words& words, std::string_view wrong) {
  Words shown;
  for (const std::string_view word : words) {
    if (std::find(shown.begin(), shown.end(), word) == shown.end()) shown.push_back(word);
  }
  std::string text = fmt::format("{}", fmt::join(shown, ", "));
  const std::string_view meant = nearest(wrong, shown);
  return meant.empty() ? text : text + fmt::format("; did you mean '{}'?", meant);
}

}  // namespace xvm::text
