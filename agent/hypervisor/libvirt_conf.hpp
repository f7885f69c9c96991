// Reads a setting in the text of libvirtd.conf, qemu.conf and their like, as libvirt does: the
// first of a name counts, and strings have no escapes. libvirt does not export its own parser.
//
//   find_setting("user = 'qemu'\n", "user")->values == {"qemu"}
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct LibvirtSetting {
  std::vector<std::string> values{};  // one, unless it is a list
  std::size_t begin = 0;              // of its name in the text
  std::size_t end = 0;                // of its value
};

std::optional<LibvirtSetting> find_setting(std::string_view text, std::string_view name);

// Of a string or number; empty if it is not set.
std::string setting_value(std::string_view text, std::string_view name);

}  // namespace xvm::agent
