// Whether a successful fencing proves that the host's power was off, which the release of its locks
// needs (lock_release.hpp). Pacemaker does not record which device has fenced, so each way that it
// could take has to prove that.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::storage {

struct FenceDevice {
  std::string id{};
  std::string agent{};
  std::string off_action{};  // what Pacemaker asks of it instead; empty: nothing else
  std::string reboot_action{};
  bool cycles = false;          // in one step, without seeing the host off
  bool assumes_off = false;     // when it does not find the host
  bool leaves_running = false;  // it only cuts the host off
};
// A level, all of whose devices have to succeed; without levels, one device.
using FencingWay = std::vector<FenceDevice>;

bool is_bmc(std::string_view agent);
bool is_sbd(std::string_view agent);

// `vouched`: further agents, for which the administrator vouches.
bool confirms_power_off(const FenceDevice& device, const std::set<std::string>& vouched);

// The first device of a way that proves nothing; nothing: they all prove it.
std::optional<FenceDevice> doubtful_device(const std::vector<FencingWay>& ways,
                                           const std::set<std::string>& vouched);

}  // namespace xvm::storage
