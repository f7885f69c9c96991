#include "agent/command/operations/change_command.hpp"

#include "agent/guest/definitions/announcement.hpp"
#include "agent/guest/definitions/keeper.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>

#include <atomic>
#include <csignal>
#include <cstring>

namespace xvm::agent {
namespace {

using Complain = std::function<void(const std::string&)>;

std::atomic<pid_t> running_command = 0;

// This process lives on to confirm. A terminal sends its signals to the command as well.
void pass_on_signal(int signal, siginfo_t* info, void*) {
  if (const pid_t pid = running_command; pid > 0 && info->si_code != SI_KERNEL) ::kill(pid, signal);
}

// With this process's terminal, directory and environment, and for as long as it likes.
int run_in_foreground(std::vector<std::string> command, const Complain& complain) {
  std::vector<char*> words;
  for (std::string& word : command) words.push_back(word.data());
  words.push_back(nullptr);
  struct sigaction action {};
  action.sa_sigaction = pass_on_signal;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  for (const int signal : {SIGINT, SIGQUIT, SIGTERM, SIGHUP}) ::sigaction(signal, &action, nullptr);
  sigset_t as_usual;
  ::sigemptyset(&as_usual);
  ::sigaddset(&as_usual, SIGPIPE);  // libvirt ignores it
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigdefault(&attributes, &as_usual);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
  pid_t pid = 0;
  const int error = ::posix_spawnp(&pid, words[0], nullptr, &attributes, words.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  if (error != 0) {
    complain(fmt::format("cannot run {}: {}", command[0], std::strerror(error)));
    return error == ENOENT ? 127 : 126;
  }
  running_command = pid;
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
  running_command = 0;
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

// Empty: whoever boots the guest next knows of it.
std::string fault_of_save(const DefinitionPlaces& p) {
  const Saved saved = save_definition(p, definitions::Occasion::watch, p.self);
  if (saved.follows_guest && saved.is_safe) return {};
  if (saved.follows_guest || saved.seen == Seen::unknown) return saved.trouble;
  const bool is_elsewhere = p.claim.state == ClaimState::held && p.claim.owner != p.self;
  return "the guest does not run on this node" +
         (is_elsewhere ? "; run this on " + p.name_of(p.claim.owner) : "");
}

}  // namespace

int check_announcement(const DefinitionPlaces& p, const Complain& complain) {
  const TakenCensus t = take_census(p, definitions::Occasion::watch, p.self, Scope::every_node);
  if (!is_active(t.looks[index(p.self)].seen)) {
    complain(p.resource + ": cannot announce the change: the guest is not seen on this node");
    return change_not_announced;
  }
  print(p.resource + ": the change can be announced. Dry run: the command was not run.\n");
  return all_is_well;
}

int run_announced(const DefinitionPlaces& p, const std::vector<std::string>& command,
                  const Complain& complain) {
  std::string refusal;
  int code = change_not_announced;
  {
    const Announcement announcement(p.own());
    refusal = announcement.status() ? fault_of_save(p) : announcement.status().text;
    if (refusal.empty()) {
      note_change();
      code = run_in_foreground(command, complain);
    }
  }
  // Also after a refusal: some nodes may have heard the announcement.
  const std::string fault = fault_of_save(p);
  if (!refusal.empty()) {
    complain(fmt::format("{}: cannot announce the change, so the command was not run: {}",
                         p.resource, refusal));
    return code;
  }
  if (fault.empty()) return code;
  complain(
      fmt::format("{0}: cannot confirm the change: {1}; see xvm status {0}", p.resource, fault));
  return code == 0 ? change_not_confirmed : code;
}

}  // namespace xvm::agent
