#include "agent/cluster/storage/symbolic_links.hpp"

#include "agent/hypervisor/node_probe.hpp"

#include <cerrno>
#include <filesystem>

namespace xvm::agent {
namespace {

constexpr int most_links = 40;  // that Linux follows in one lookup: path_resolution(7)

// libvirt has no call that reads a link. But a lookup that has used up the kernel's allowance on
// its way to the root directory fails with ELOOP at the next one.
int errno_without_links(virConnectPtr node, const std::string& path) {
  std::string root;
  for (int used = 0; used < most_links; used += 2) root += "/proc/self/root";
  return errno_of_path(node, root + path, false, false);
}

}  // namespace

std::string with_links_resolved(const std::string& path) {
  std::filesystem::path resolved;
  std::filesystem::path rest = path;
  int links = 0;
  while (!rest.empty()) {
    const std::filesystem::path next = resolved / *rest.begin();
    std::filesystem::path below;
    for (auto part = std::next(rest.begin()); part != rest.end(); ++part) below /= *part;
    std::error_code no_link;
    const std::filesystem::path target = std::filesystem::read_symlink(next, no_link);
    if (no_link || ++links > most_links) {
      resolved = next.lexically_normal();
      rest = below;
    } else {
      rest = below.empty() ? target : target / below;
    }
  }
  return resolved;
}

There resolves_as_here(virConnectPtr node, const std::vector<std::string>& paths) {
  There answer = There::yes;
  for (const std::string& path : paths) {
    if (path.starts_with("/dev/")) continue;
    const std::string here = with_links_resolved(path);
    const int error = errno_without_links(node, here);
    const bool is_absent = error == ENOENT || error == ENOTDIR;
    const bool has_link_here = here != std::filesystem::path(path).lexically_normal();
    if (error == ELOOP || (is_absent && has_link_here)) return There::no;
    if (error != 0 && !is_absent) answer = There::cannot_tell;
  }
  return answer;
}

}  // namespace xvm::agent
