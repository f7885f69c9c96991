// What a stand-in does not run into, because it is small, silent and started without the agent.
#pragma once

#include "model/text/json.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct HostLimits {
  std::string read_only_state{};                   // the agent's state directory, if it is so
  std::optional<std::uint64_t> memory_left_kib{};  // for guests; none: their cgroup has no limit
  std::vector<std::string> isolated_bridges{};     // without an uplink that has a carrier
  std::string agent_failure{};                     // why the installed resource agent does not run
  std::vector<std::string> unopened_images{};      // of those that its guests should have open
  std::map<std::string, std::string> guest_hooks{};  // hooks_of() the guests
  std::map<std::string, std::string> file_sizes{};
};

HostLimits host_limits(const std::string& state_folder, const std::string& sysfs = "/sys");

// In bytes, by path; of regular files only.
std::map<std::string, std::string> file_sizes(const std::vector<std::string>& paths);

// Those that no emulator has open under that name: they were replaced, renamed or deleted. None
// where no emulator can be looked at.
std::vector<std::string> unopened_images(std::vector<std::string> images,
                                         const std::string& pid_folder);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::HostLimits> {
  using T = agent::HostLimits;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"read_only_state"sv, &T::read_only_state},
                                     Field{"memory_left_kib"sv, &T::memory_left_kib},
                                     Field{"isolated_bridges"sv, &T::isolated_bridges},
                                     Field{"agent_failure"sv, &T::agent_failure},
                                     Field{"unopened_images"sv, &T::unopened_images},
                                     Field{"guest_hooks"sv, &T::guest_hooks},
                                     Field{"file_sizes"sv, &T::file_sizes}};
};
