// Reads configuration files from disk. Everything that can be wrong with the file itself (missing,
// unreadable, a folder, too large, binary) is one clear error; nothing is guessed. Blocking I/O;
// call it where a slow file system may be waited for.
//
//   ParseResult r = load("/opt/SUNWscxvm/util/xvm_config");
#pragma once

#include "agent/config/config.hpp"
#include "model/text/foreign_text.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// Text of a configuration file -> Config, or every error that it has. Pure: no I/O.
//
//   ParseResult r = parse("DOMAIN=web1\nFAILOVER=\"migrate -live\"\nADMIN=/global/xvm\n",
//   "xvm_config"); if (!r.ok()) for (const ConfigError& e : r.errors) say(to_line(e));
//
// The file is a list of KEY=VALUE lines that a shell would read alike, or refuse: nothing is ever
// expanded, and what a shell would expand or take apart is an error unless quoted.
//   - '#' at the begin of a line or after a blank starts a comment; LF or CR LF ends a line;
//   - 'value' is taken literally; "value" may not hold $, backquote or backslash; a value without
//     quotes may not hold blanks or shell characters either; nothing follows the closing quote;
//   - an empty value means "not given"; a key may be given once.
struct ConfigError {
  std::string file;
  unsigned line = 0;    // 1..; 0: about the whole file
  std::string key;      // empty: the line has no readable key
  std::string problem;  // what is wrong
  std::string remedy;   // what is allowed, or what to do

  friend bool operator==(const ConfigError&, const ConfigError&) = default;
};

// "xvm_config:3: FAILOVER: 'live' is not allowed; allowed: ..., did you mean ...?"; one line.
std::string to_line(const ConfigError& error);

// Not one or the other: who only looks goes by the values that are good in a file that is not.
struct ParseResult {
  Config config;
  std::vector<ConfigError> errors;  // all of them, in order of lines; at most max_errors + 1

  bool ok() const { return errors.empty(); }
};

// A file with more errors is no configuration file; the last entry then says how many were left
// out.
inline constexpr std::size_t max_errors = 100;

ParseResult parse(std::string_view text, std::string_view file_name);

// Cuts shell-like text into KEY=VALUE entries; knows quotes, comments and line ends, but no key.
// Shared by the configuration file and the debug files.
//
//   Lines l = cut_lines("A='x y' # why\n", "f");   // l.entries == {{"A", "x y", 1}}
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

inline constexpr std::size_t max_config_bytes = std::size_t{1024} * 1024;

// A whole text file, or the one error (line 0, no key) that says why not.
struct TextFile {
  std::string text;
  std::optional<ConfigError> error;
  bool missing = false;  // the error is that there is no such file
};

TextFile read_text_file(const std::string& path);

ParseResult load(const std::string& path);

// 2008 design, section 8. Several resources have a file each: BASE.RESOURCE counts where there is
// one, BASE otherwise.
inline constexpr auto config_base = "/opt/SUNWscxvm/util/xvm_config";
std::string config_path_of(const std::string& resource, const std::string& base = config_base);

// Which resources write debug messages. The 2008 design names the file etc/debug in section 10 and
// etc/config in section 12; both are honoured and what they select adds up: DEBUG=ALL or
// DEBUG=web-rs,db-rs (commas or blanks). parse_debug is pure; load_debug blocks on I/O.
//
//   DebugSelection d = load_debug("/opt/SUNWscxvm/etc");
//   if (d.selects("web-rs")) ...
//
// Errors are notes: a broken debug file must never keep a method from its work.
struct DebugSelection {
  bool all = false;
  std::vector<std::string> resources;
  std::vector<ConfigError> errors;

  bool selects(std::string_view resource) const;
};

DebugSelection parse_debug(std::string_view text, std::string_view file_name);

// Both files of the folder; a missing one selects nothing and is no error.
DebugSelection load_debug(const std::string& etc_folder);

}  // namespace xvm::agent
