// Cuts text into KEY=VALUE entries; knows quotes, comments and line ends, but no key. Nothing is
// ever expanded, and what a shell would expand or take apart is an error unless quoted.
//   - `export` may precede the key, and spaces may surround '=';
//   - '#' at the start of a line or after a space starts a comment; LF, CR LF or CR ends a line;
//   - 'value' is literal; "value" may not contain $, backquote or backslash; an unquoted value may
//     not contain spaces or shell metacharacters either; nothing follows the closing quote.
//
//   Lines l = cut_lines("A='x y' # why\n", "f");   // l.entries == {{"A", "x y", 1}}
#pragma once

#include "agent/system/config/config_error.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct Assignment {
  std::string key;
  std::string value;
  unsigned line = 0;
};

struct Lines {
  std::vector<Assignment> entries;
  std::vector<ConfigError> errors;  // the first max_errors
  std::size_t left_out = 0;         // errors beyond them
};

Lines cut_lines(std::string_view text, std::string_view file_name);

}  // namespace xvm::agent
