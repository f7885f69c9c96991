#include "agent/system/files/wall_time.hpp"

#include <array>
#include <chrono>

namespace xvm::agent {
namespace {

constexpr const char* time_format = "%Y-%m-%dT%H:%M:%SZ";

}  // namespace

std::string wall_time_text(std::time_t moment) {
  std::tm parts{};
  ::gmtime_r(&moment, &parts);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), time_format, &parts)};
}

std::uint64_t unix_time_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
}

std::optional<std::int64_t> unix_time_of(std::string_view text) {
  std::tm time{};
  const std::string copy(text);
  const char* end = ::strptime(copy.c_str(), time_format, &time);
  if (end == nullptr || *end != '\0') return std::nullopt;
  return ::timegm(&time);
}

}  // namespace xvm::agent
