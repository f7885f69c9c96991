// What a stand-in does not run into, because it is small, silent and started without the agent.
#pragma once

#include "model/text/json.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

using TextByName = std::map<std::string, std::string>;

struct HostLimits {
  std::optional<std::uint64_t> memory_left_kib{};  // for guests; none: their cgroup has no limit
  std::vector<std::string> isolated_bridges{};     // without an uplink that has a carrier
  std::string agent_failure{};                     // why the resource agent does not run
  std::vector<std::string> unopened_images{};      // of those that its guests should have open
  TextByName fingerprints{};                       // by question_of() a need
  TextByName locked_images{};
  std::vector<std::string> own_servers{};  // that are this node itself
  // By resource.
  TextByName unwritable{};          // why its start could not write a file there
  TextByName changed_boot_files{};  // one that is newer than its emulator
  TextByName guest_hooks{};         // a hash of those that name it
  std::vector<std::string> with_untried_hooks{};
  std::vector<std::string> out_of_descriptors{};  // whose emulator is
  std::uint64_t clock_s = 0;                      // when it was asked; 0: not told
  std::vector<std::string> cpu_flags{};
};

HostLimits host_limits(const std::string& sysfs = "/sys");

// In bytes.
std::optional<std::uint64_t> machine_slice_limit(const std::filesystem::path& cgroups);

// None if it cannot be read.
std::vector<std::string> names_in(const std::filesystem::path& directory);

// Of the first processor.
std::vector<std::string> cpu_flags();

// Why no file can be created there. Empty also if it does not exist.
std::string fault_of_directory(const std::string& directory);

// Whether it could not open the files that a migration takes.
bool lacks_descriptors(std::int32_t pid);

// By image: a process of this node that holds a lock on it. Not an emulator: that one shares the
// disk or receives the guest.
TextByName locked_images(const std::vector<std::string>& images);

// Those that no emulator has open under that name: they were replaced, renamed or deleted. None
// where no emulator can be looked at.
std::vector<std::string> unopened_images(std::vector<std::string> images,
                                         const std::string& pid_folder);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::HostLimits> {
  using T = agent::HostLimits;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"memory_left_kib"sv, &T::memory_left_kib},
                                     Field{"isolated_bridges"sv, &T::isolated_bridges},
                                     Field{"agent_failure"sv, &T::agent_failure},
                                     Field{"unopened_images"sv, &T::unopened_images},
                                     Field{"fingerprints"sv, &T::fingerprints},
                                     Field{"locked_images"sv, &T::locked_images},
                                     Field{"own_servers"sv, &T::own_servers},
                                     Field{"unwritable"sv, &T::unwritable},
                                     Field{"changed_boot_files"sv, &T::changed_boot_files},
                                     Field{"guest_hooks"sv, &T::guest_hooks},
                                     Field{"with_untried_hooks"sv, &T::with_untried_hooks},
                                     Field{"out_of_descriptors"sv, &T::out_of_descriptors},
                                     LaterField{"clock_s"sv, &T::clock_s},
                                     LaterField{"cpu_flags"sv, &T::cpu_flags}};
};
