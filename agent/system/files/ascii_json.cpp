#include "agent/system/files/ascii_json.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <cstdint>

namespace xvm::agent {

std::string in_ascii(const std::string& json) {
  std::string text;
  for (const wchar_t wide : pugi::as_wide(json)) {
    const auto c = static_cast<std::uint32_t>(std::char_traits<wchar_t>::to_int_type(wide));
    if (c < 0x7f) {
      text += static_cast<char>(c);
    } else if (c < 0x10000) {
      text += fmt::format("\\u{:04x}", c);
    } else {
      text +=
          fmt::format("\\u{:04x}\\u{:04x}", 0xd800 + ((c - 0x10000) >> 10), 0xdc00 + (c & 0x3ff));
    }
  }
  return text;
}

}  // namespace xvm::agent
