// One error in a configuration file: where it is, what is wrong, and what to do.
#pragma once

#include <cstddef>
#include <string>

namespace xvm::agent {

struct ConfigError {
  std::string file;
  unsigned line = 0;    // 1..; 0: about the whole file
  std::string key;      // empty: the line has no readable key
  std::string problem;  // what is wrong
  std::string remedy;   // what is allowed, or what to do

  friend bool operator==(const ConfigError&, const ConfigError&) = default;
};

// "xvm_config:3: FAILOVER: invalid value 'fast'; allowed: ..."; one line.
std::string to_line(const ConfigError& error);

// A file with more errors is no configuration file; the last entry then says how many were left
// out.
inline constexpr std::size_t max_errors = 100;

}  // namespace xvm::agent
