#include "agent/cluster/ocf/utilization_note.hpp"

#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>

#include <sstream>

namespace xvm::agent::pacemaker {
namespace {

constexpr const char* utilization_file = "utilization";

}  // namespace

std::string note_utilization(const LocalFolder& folder, const Utilization& u) {
  const OpenedFolder opened = open_folder(folder.path());
  const std::string text = fmt::format("{} {}\n", u.cpus, u.memory_mib);
  const FileStatus noted =
      opened.status ? opened.folder.replace(utilization_file, text) : opened.status;
  return noted ? std::string() : "cannot set the utilization: " + noted.text;
}

std::optional<Utilization> noted_utilization(const LocalFolder& folder) {
  const OpenedFolder opened = open_folder(folder.path());
  if (!opened.status) return std::nullopt;
  std::istringstream text(opened.folder.read(utilization_file).text);
  Utilization u;
  return text >> u.cpus >> u.memory_mib ? std::optional(u) : std::nullopt;
}

void forget_utilization(const LocalFolder& folder) {
  const OpenedFolder opened = open_folder(folder.path());
  if (opened.status) (void)opened.folder.remove(utilization_file);
}

}  // namespace xvm::agent::pacemaker
