// libvirt's hooks that look for what a stand-in lacks: a guest's name, its UUID or its disks. Only
// the start of a real guest tries them.
#pragma once

#include "agent/guest/history/history_record.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct MatchingHooks {
  std::string hash{};  // empty: there are none
  std::uint64_t changed_ms = 0;
};

class HookFiles {
 public:
  explicit HookFiles(const std::string& directory = "/etc/libvirt/hooks");
  // Those that have one of the words in their path or text.
  MatchingHooks with(const std::vector<std::string>& words) const;

 private:
  std::map<std::string, std::pair<std::string, std::uint64_t>> files_;  // text and time, by path
};

// When the guest last started on that node, or migrated to it. `resource` empty: any guest.
std::uint64_t last_arrival_ms(const std::vector<HistoryRecord>& history, const std::string& node,
                              const std::string& resource);

// In milliseconds since 1970; 0: there is no such file.
std::uint64_t modified_ms(const std::string& path);

}  // namespace xvm::agent
