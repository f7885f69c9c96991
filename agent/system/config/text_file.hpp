// Reads a small text file that a person wrote. Whatever can be wrong with the file itself (missing,
// unreadable, a directory, too large, binary) is one clear error. Blocks on I/O.
#pragma once

#include "agent/system/config/config_error.hpp"

#include <optional>
#include <string>

namespace xvm::agent {

inline constexpr std::size_t max_config_bytes = std::size_t{1024} * 1024;

// A whole text file, or the one error (line 0, no key) that says why not.
struct TextFile {
  std::string text;
  std::optional<ConfigError> error;
  bool missing = false;  // the error is that there is no such file
};

TextFile read_text_file(const std::string& path);

}  // namespace xvm::agent
