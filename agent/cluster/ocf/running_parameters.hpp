// The parameters with which a guest runs on this node, kept for its stop. Pacemaker means to give a
// stop those of the start, but has none if the guest was not started here. After a probe that found
// it, the stop gets the newest ones, which may name another guest. After a migration it gets those
// of the last start or probe on this node, however old.
//
//   RunningParameters{}.around("stop", environment, [](const auto& corrected) { ... });
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

struct RunningParameters {
  using Environment = std::vector<std::string>;

  // Not below state_folder, which is one of them. No guest outlasts a boot of its node.
  std::string directory = "/run/ha-xvm-parameters";

  // Returns the action's exit code. Calls by people and by jobs pass unchanged, and so does a stop
  // for which nothing is kept.
  int around(std::string_view action, const Environment& environment,
             const std::function<int(const Environment&)>& run) const;

  // When a probe has last found a guest here: a hint to call advance_probe_records() sooner.
  std::filesystem::file_time_type last_found() const;
};

// Whether these sets of parameters differ in one that is not reloadable.
bool needs_restart(std::map<std::string, std::string> before,
                   std::map<std::string, std::string> after);

}  // namespace xvm::agent::pacemaker
