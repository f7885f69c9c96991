// What xvm prints, and with which codes it exits.
#pragma once

#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"

#include <string>

namespace xvm::agent {

inline constexpr int all_is_well = 0;
inline constexpr int refused_or_failed = 1;
inline constexpr int wrong_usage = 2;
inline constexpr int somebody_should_look = 3;

// What others wrote may hold anything: names, configurations, errors. A terminal obeys none of it.
void print(const std::string& text);

// For programs.
void print_exactly(const std::string& text);

// A line for the journal, at once.
void tell_journal(const std::string& line);

// One line on standard error. Returns refused_or_failed.
int complain(const std::string& line);
// The same. Returns wrong_usage.
int misused(const std::string& line);

// Whether this command has changed anything, for `changed` in its JSON. Any thread.
void note_change();
bool has_noted_change();

template <class T>
void print_json(const T& value) {
  const auto write = [&value](json::Out& out) { json::encode(out, value); };
  const std::string lines = json::lines_of(write);
  // JSON escapes the control characters of ASCII alone.
  print_exactly(text::many_lines(lines) == lines ? lines : json::lines_of(write, true));
}

}  // namespace xvm::agent
