// `xvm release`: guests become plain libvirt guests or VirtualDomain resources while they run. Each
// gets its definition first, so the command may be killed at any moment; after its first write the
// nodes' services finish the release. Main thread; may leave threads behind: end the process by
// _exit.
#pragma once

#include <string>
#include <vector>

namespace xvm::agent {

struct ReleaseWishes {
  std::vector<std::string> guests{};  // or their resources; empty: all
  bool to_virtual_domain = false;
  std::string config_directory{};
  std::string node{};  // that gets the definition of a guest that is off
  bool is_dry_run = false;
  bool does_not_wait = false;
};

// Returns the exit code: 1 if a guest was refused, 3 if the release is not finished yet.
int release_guests(const ReleaseWishes& wishes);

}  // namespace xvm::agent
