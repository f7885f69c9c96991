// Text that others wrote (names, paths, what a daemon says) stays that text wherever we write it:
// on a terminal, in a log, in a shell, in JSON. No letter is ever cut, no byte is lost.
//
//   one_line("\x1b[31mred\nB\xfcro")        == R"(\x1b[31mred\nB\xfcro)"
//   shortened("begin of a long line", 14)   == "beg ... g line"
//   shell_word("web & db")                  == "'web & db'"
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace xvm::text {

// --- foreign text --------------------------------------------------------------------------------

// How many bytes the UTF-8 letter that begins at `at` has; 0: none begins there.
std::size_t letter_at(std::string_view text, std::size_t at);

// Begins with the mark that editors of Windows write before UTF-8.
inline constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
inline std::string_view without_mark(std::string_view text) {
  return text.starts_with(byte_order_mark) ? text.substr(byte_order_mark.size()) : text;
}

// What a file is by its first bytes, when it is no text in UTF-8: "is compressed; unpack it first".
std::string foreign_form(std::string_view head);

// What ends the lines of a text: '\r' alone on old systems, elsewhere '\n', which may follow a
// '\r'.
inline char line_end_of(std::string_view text) {
  return text.find('\n') == std::string_view::npos ? '\r' : '\n';
}

// What would move the cursor, end the line, change colours or the direction of writing, and bytes
// that are no letters, are shown as escapes. The result is UTF-8 and one line.
std::string one_line(std::string_view text);
// The same for a text of ours with others' words in it: line ends stay.
std::string many_lines(std::string_view text);

// At most `most` bytes. Of a longer text the beginning and the end are kept: what went wrong first,
// and why, stand there.
std::string shortened(std::string_view text, std::size_t most);

// Both, for messages: 'DEBUG=\x1b[3'
std::string in_quotes(std::string_view text);

// One word of a command that a person can paste into a POSIX shell; with control characters in it
// into bash, ksh or zsh.
std::string shell_word(std::string_view word);

// Any bytes as UTF-8, and back without a loss: JSON knows no others. UTF-8 stays as it is, but for
// the 128 letters of a private area that stand for bytes; those are written byte by byte.
std::string utf8_of_bytes(std::string_view bytes);
std::string bytes_of_utf8(std::string_view text);

// "Did you mean": the known word that a wrong one was probably meant to be.
//
//   nearest("swich", words) == "switch"            // empty: none is near
//   known_words(words, "swich") == "move, switch; did you mean 'switch'?"

using Words = std::vector<std::string_view>;

// By edit distance; case is ignored, '-' and '_' are alike. A wrong word of more than 64 bytes is
// near to nothing.
std::string_view nearest(std::string_view wrong, std::span<const std::string_view> words);

// "a, b, c", each word once, and the nearest behind them.
std::string known_words(const Words& words, std::string_view wrong);

}  // namespace xvm::text

namespace xvm {

// --- checked -------------------------------------------------------------------------------------

// What reading foreign text ends in: a value, or why there is none. Nothing that parses text
// throws.
//
//   Checked<std::uint32_t> epoch = claim_epoch("claim.0000000007");
//   if (!epoch) return report(epoch.error().text);
//   use(*epoch);
//
// Error is a Problem, one line of text, or whatever else the caller has to know.

enum class Fault : std::uint8_t {
  malformed,     // not what this version writes: torn, edited by hand, or of another kind
  newer_format,  // written by a newer version: only an upgrade of this node helps
  unknown_node,  // names a node that is not in the resource's node list
};

struct Problem {
  Fault fault = Fault::malformed;
  std::string text;        // one line, no line end
  std::size_t column = 0;  // 1-based byte of the text where reading stopped; 0: not known

  friend bool operator==(const Problem&, const Problem&) = default;
};

template <class T, class Error = Problem>
class [[nodiscard]] Checked {
 public:
  Checked(T value) : held_(std::in_place_index<0>, std::move(value)) {}
  Checked(Error error) : held_(std::in_place_index<1>, std::move(error)) {}

  bool ok() const { return held_.index() == 0; }
  explicit operator bool() const { return ok(); }

  // Only when ok(): anything else is a mistake of the caller and ends the program.
  const T& operator*() const { return *std::get_if<0>(&held_); }
  T& operator*() { return *std::get_if<0>(&held_); }
  const T* operator->() const { return std::get_if<0>(&held_); }

  T value_or(T otherwise) const { return ok() ? **this : std::move(otherwise); }

  // Only when !ok().
  const Error& error() const { return *std::get_if<1>(&held_); }

 private:
  std::variant<T, Error> held_;
};

}  // namespace xvm
