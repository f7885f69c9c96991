// `xvm edit`: changes a guest's definition in an editor or from a file, on any node, whether the
// guest runs or not. Main thread; may leave threads behind: end the process by _exit.
#pragma once

#include "agent/guest/control/options.hpp"

#include <string>

namespace xvm::agent {

struct EditWishes {
  Options options{};   // names the guest or its resource
  std::string file{};  // "-": standard input; empty: the editor
  bool forces = false;
  bool is_dry_run = false;
};

// Returns the exit code.
int edit_guest(const EditWishes& wishes);

}  // namespace xvm::agent
