#include "agent/command/check/second_writers.hpp"

#include <fmt/format.h>

#include <map>

namespace xvm::agent {

std::vector<CheckFinding> find_second_writers(const std::vector<InquiredGuest>& guests,
                                              const std::vector<RunningGuest>& running) {
  struct Writers {
    std::map<std::string, bool> names;  // true: it is a resource of ours
    std::size_t disabled = 0;
  };
  std::map<std::string, Writers> disks;
  for (const InquiredGuest& one : guests) {
    for (const std::string& disk : exclusive_disks(one.definition)) {
      const bool is_new = disks[disk].names.emplace(one.guest.resource, true).second;
      if (is_new && one.guest.is_disabled) ++disks[disk].disabled;
    }
  }
  for (const RunningGuest& one : running) {
    const auto ours =
        std::ranges::find(guests, one.uuid, [](const InquiredGuest& g) { return g.guest.uuid; });
    const bool is_ours = ours != guests.end();
    for (const std::string& disk : exclusive_disks(one.live_xml)) {
      disks[disk].names.emplace(is_ours ? ours->guest.resource : one.name, is_ours);
    }
  }
  std::vector<CheckFinding> findings;
  for (const auto& [disk, writers] : disks) {
    if (writers.names.size() < 2) continue;
    std::vector<std::string> names;
    names.reserve(writers.names.size());
    for (const auto& [name, is_ours] : writers.names) names.push_back(name);
    const bool is_acute = names.size() - writers.disabled > 1;
    for (const auto& [name, is_ours] : writers.names) {
      if (!is_ours) continue;
      findings.push_back({is_acute ? Severity::data_loss : Severity::warning, name, "",
                          fmt::format("{} write to the same disk {}: correct one with xvm edit and "
                                      "restart it, or mark it <shareable/> if that is intended",
                                      fmt::join(names, " and "), disk)});
    }
  }
  return findings;
}

}  // namespace xvm::agent
