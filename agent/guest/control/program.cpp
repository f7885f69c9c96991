#include "agent/guest/control/program.hpp"

#include <fcntl.h>
#include <unistd.h>
#include <cstdio>
#include <exception>

namespace xvm::agent {

namespace {

// Called with a closed standard error, the first file that is opened becomes it: what is logged
// would then be written into the lock or a claim.
void open_closed_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) == -1 && ::open("/dev/null", O_RDWR) != stream) _exit(1);
  }
}

}  // namespace

void end_program(const char* name, const std::function<int()>& run) {
  open_closed_streams();
  int code = 1;
  try {
    code = run();
  } catch (const std::exception& e) {
    std::fprintf(stderr, "%s: %s\n", name, e.what());
  }
  std::fflush(nullptr);
  _exit(code);
}

}  // namespace xvm::agent
