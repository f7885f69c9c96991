// The configuration file of a resource (syntax: key_value_lines.hpp) as a Config, or every error in
// it. An empty value means "not set", and a key may be set once. parse() is pure; load() blocks on
// I/O.
//
//   ParseResult r = load("/opt/SUNWscxvm/util/xvm_config");
//   for (const ConfigError& e : r.errors) say(to_line(e));
#pragma once

#include "agent/system/config/config.hpp"
#include "agent/system/config/config_error.hpp"
#include "agent/system/config/text_file.hpp"
#include "model/text/foreign_text.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// Not one or the other: who only looks goes by the values that are good in a file that is not.
struct ParseResult {
  Config config;
  std::vector<ConfigError> errors;  // all of them, in order of lines; at most max_errors + 1

  bool ok() const { return errors.empty(); }
};

ParseResult parse(std::string_view text, std::string_view file_name);

ParseResult load(const std::string& path);

// 2008 design, section 8. Several resources have a file each: BASE.RESOURCE counts where there is
// one, BASE otherwise.
inline constexpr auto config_base = "/opt/SUNWscxvm/util/xvm_config";
std::string config_path_of(const std::string& resource, const std::string& base = config_base);

}  // namespace xvm::agent
