// Runs a program on this process's terminal, as a shell would, and waits for it. Main thread.
#pragma once

#include <string>
#include <vector>

namespace xvm::agent {

// `words` begin with the program's path. Returns its exit status; -1 if it has none.
int run_in_foreground(const std::vector<std::string>& words);

}  // namespace xvm::agent
