#include "agent/system/config/config_error.hpp"

#include <fmt/format.h>

namespace xvm::agent {

std::string to_line(const ConfigError& e) {
  std::string line = e.file;
  if (e.line != 0) line += fmt::format(":{}", e.line);
  if (!e.key.empty()) line += fmt::format(": {:.60}", e.key);
  line += fmt::format(": {}", e.problem);
  if (!e.remedy.empty()) line += fmt::format("; {}", e.remedy);
  return line;
}

}  // namespace xvm::agent
