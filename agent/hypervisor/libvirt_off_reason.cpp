#include "agent/hypervisor/libvirt_off_reason.hpp"

#include <filesystem>
#include <fstream>
#include <string_view>

namespace xvm::agent {

bool was_powered_off(const std::string& domain, const std::string& root) {
  const std::string path = root + "/var/log/libvirt/qemu/" + domain + ".log";
  std::error_code no_log;
  std::error_code no_daemon;
  const auto written = std::filesystem::last_write_time(path, no_log);
  const auto started =
      std::filesystem::last_write_time(root + "/run/libvirt/qemu/driver.pid", no_daemon);
  // A daemon that saw it end and knows no reason has defined it anew since.
  if (no_log || no_daemon || written > started) return false;
  constexpr std::string_view ending = ": shutting down, reason=shutdown\n";
  constexpr auto length = static_cast<std::streamsize>(ending.size());
  std::string last(ending.size(), '\0');
  std::ifstream log(path, std::ios::binary);
  return log.seekg(-length, std::ios::end).read(last.data(), length) && last == ending;
}

}  // namespace xvm::agent
