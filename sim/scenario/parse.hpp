// Reads a scenario. The first thing that cannot be understood ends it, with its line, what was
// found and what was expected. No input is too strange: nothing crashes, nothing is half-read.
//
//   const Parsed parsed = parse(text);
//   if (!parsed) complain(text_of(file, parsed.error()));
#pragma once

#include "model/text/foreign_text.hpp"
#include "sim/scenario/scenario.hpp"

#include <cstddef>
#include <cstdint>
#include <istream>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

namespace xvm::sim {

// --- parse ---------------------------------------------------------------------------------------

// Times as scenarios write them: "250 ms", "5 s", "1.5 s", "2 min".
//
//   read_duration("1.5", "s") == 1'500'000;      // microseconds; nullopt: no such time
//   print_duration(1'500'000) == "1500 ms";

inline constexpr std::int64_t longest_us = 100'000'000'000;  // 100000 s

// `digits` with up to six decimals; `unit` is us, ms, s or min. nullopt also beyond longest_us.
std::optional<std::int64_t> read_duration(std::string_view digits, std::string_view unit);

// In one word, "600s", split where the digits end.
std::optional<std::int64_t> read_duration(std::string_view both);

std::string print_duration(std::int64_t us);

// What is wrong with a scenario file, and where.
//
//   fmt::print(stderr, "{}\n", text_of("a.scn", problem));   // a.scn:7: found 'n9', expected ...
struct Problem {
  std::size_t line = 0;  // from 1; 0: the file as a whole
  std::string what;      // "found ..., expected ..."
  friend bool operator==(const Problem&, const Problem&) = default;
};

inline std::string text_of(const std::string& file, const Problem& p) {
  return file + ":" + (p.line == 0 ? "" : std::to_string(p.line) + ":") + " " + p.what;
}

// Thrown inside the parser alone: parse() turns it into a result.
struct NotUnderstood {
  Problem problem;
};

using Parsed = Checked<Scenario, Problem>;

// Files beyond this are refused.
inline constexpr std::size_t longest_scenario = std::size_t{1} << 20;

Parsed parse(std::string_view text);

// Where the first line that begins a timeline begins; text.size() when none does.
std::size_t timeline_offset(std::string_view text);

// A scenario, or one phrase of it, as text: parse(print(s)) == s. Comments and blank lines of the
// file it came from are not part of a scenario.
//
//   print(scenario, condition) == "web runs on n2"
std::string print(const Scenario& s);
std::string print(const Scenario& s, const Deed& deed);
std::string print(const Scenario& s, const Condition& condition);
std::string print(const Scenario& s, const Conditions& conditions);  // joined by "and"
std::string print(const Scenario& s, const Statement& statement);
std::string print(const Scenario& s, const Timeline& timeline);

// --- input file ----------------------------------------------------------------------------------

// A scenario or a trace that a person names. What it is, is known by what is in it, and no more is
// read than was asked for: a device, a pipe or a huge file ends in one line that says why.
//
//   InputFile file("run.json", most_bytes);
//   if (file.has_trouble()) return complain(file.name(), file.trouble());   // "cannot be read:
//   ..." if (file.holds_trace()) return retrace(file.stream()); const std::string text =
//   file.text(longest_scenario); if (file.has_trouble()) ... // it was too large

// A written file is the old one or the new one, never half of it, whatever fails. Any thread;
// nobody else writes `path` + ".new" meanwhile.
//
//   if (const auto error = replace_file("run.html", text)) complain(error.message());

// A pipe or a device is written to, never replaced. Errors are those of open(2), write(2) and
// rename(2); nothing is left behind then.
std::error_code replace_file(const std::string& path, const std::string& text);

class InputFile {
 public:
  InputFile(std::string path, std::uint64_t most_bytes);
  ~InputFile();

  const std::string& name() const { return name_; }
  // Ask again after reading: a pipe tells its size only then.
  bool has_trouble() const { return !trouble().empty(); }
  const std::string& trouble() const;
  bool is_too_large() const;
  // Lines that begin with '{' stand at its beginning. Nothing is read away.
  bool holds_trace() const;
  std::istream& stream();
  // All of it; with less than the first limit.
  std::string text(std::uint64_t most_bytes);

 private:
  class Bytes;
  std::string name_;
  std::unique_ptr<Bytes> bytes_;
  std::istream stream_;
};

// --- reading -------------------------------------------------------------------------------------

// The inside of the parser: lines cut into words, and the names that are known so far. Nothing
// outside sim/scenario includes it.
//
//   const TextLine line = cut(text, 7);
//   const Names names{scenario};
//   take_options(line.words, Place::domain, names, options);

using text::in_quotes;
using text::known_words;
using text::nearest;
using text::Words;

struct TextLine {
  std::size_t number = 0;
  std::string_view text;  // without a comment and without blanks at its ends
  bool indented = false;
};

[[noreturn]] void refuse(std::size_t line, std::string what);
// "found 'x', expected y"; of an empty `found`: "found the end of the line".
[[noreturn]] void refuse(std::size_t line, std::string_view found, std::string_view expected);

// All lines; blank ones and comments are left out. `verbatim`: a '#' after a space is no comment.
std::string_view without_comment(std::string_view line);
std::string_view trimmed(std::string_view text);
// Apart at blanks; ',' and '+' are words of their own.
Words words_of(std::string_view text);
// Apart at blanks alone.
Words fields_of(std::string_view text);

// What may be called by a name: the position of the name, or nullopt.
std::optional<NodeId> find_node(const Scenario& s, std::string_view name);
std::optional<DomainPlace> find_domain(const Scenario& s, std::string_view name);
std::string expected_node(const Scenario& s, std::string_view wrong);
std::string expected_domain(const Scenario& s, std::string_view wrong);

// Whether the word stands for itself somewhere in the language: no name may be such a word.
bool is_reserved(std::string_view word);

std::optional<std::uint64_t> read_number(std::string_view digits, std::uint64_t most);

// A deed or condition of which all words are used up. `kind` is for messages: "a deed".
Deed read_deed(const Scenario& s, std::size_t line, const Words& words);
Conditions read_conditions(const Scenario& s, std::size_t line, const Words& words);

// `key: value`, after all keys with names are known.
void read_options(const Scenario& s, std::size_t line, const Words& fields, Place place,
                  Options& options);

Statement read_statement(const Scenario& s, const TextLine& line);

// The whole header; what is left are statements.
std::size_t read_header(const std::vector<TextLine>& lines, Scenario& s);

}  // namespace xvm::sim
