#include "agent/command/lifecycle/foreground_program.hpp"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>

namespace xvm::agent {

int run_in_foreground(const std::vector<std::string>& words) {
  std::vector<std::string> copies = words;
  std::vector<char*> argv;
  argv.reserve(copies.size() + 1);
  for (std::string& word : copies) argv.push_back(word.data());
  argv.push_back(nullptr);
  sigset_t none{};
  ::sigemptyset(&none);
  sigset_t restored = none;
  for (const int one : {SIGINT, SIGQUIT, SIGPIPE}) ::sigaddset(&restored, one);
  posix_spawnattr_t attributes{};
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setsigdefault(&attributes, &restored);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  std::fflush(stdout);
  // Ctrl-C is for the program: ed and Emacs survive it.
  const auto on_interrupt = ::signal(SIGINT, SIG_IGN);
  pid_t child = 0;
  int status = 0;
  bool has_ended =
      ::posix_spawn(&child, argv.front(), nullptr, &attributes, argv.data(), environ) == 0;
  while (has_ended && ::waitpid(child, &status, 0) < 0) has_ended = errno == EINTR;
  ::signal(SIGINT, on_interrupt);
  ::posix_spawnattr_destroy(&attributes);
  return has_ended && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

}  // namespace xvm::agent
