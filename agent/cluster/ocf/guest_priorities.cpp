#include "agent/cluster/ocf/guest_priorities.hpp"

#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>

#include <fstream>

namespace xvm::agent::pacemaker {
namespace {

constexpr const char* priorities_file = ".priorities";  // no resource can be called so

}  // namespace

GuestPriorities noted_priorities(const std::string& state_folder) {
  GuestPriorities priorities;
  std::ifstream file(state_folder + "/" + priorities_file);
  std::string resource;
  for (long priority = 0; file >> resource >> priority;) priorities[resource] = priority;
  return priorities;
}

void note_priorities(const std::string& state_folder, const GuestPriorities& priorities) {
  if (noted_priorities(state_folder) == priorities) return;
  std::string text;
  for (const auto& [resource, priority] : priorities)
    text += fmt::format("{} {}\n", resource, priority);
  const OpenedFolder opened = open_followed_folder(state_folder);
  if (!opened.status) return;
  (void)(text.empty() ? opened.folder.remove(priorities_file)
                      : opened.folder.replace(priorities_file, text));
}

}  // namespace xvm::agent::pacemaker
