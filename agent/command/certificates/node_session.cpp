#include "agent/command/certificates/node_session.hpp"

#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <csignal>
#include <system_error>
#include <thread>

namespace xvm::agent::certificates {
namespace {

constexpr int exit_without_libvirt = 96;
constexpr int exit_without_package = 97;
constexpr int exit_of_older_version = 2;
constexpr int exit_of_failed_ssh = 255;

std::chrono::milliseconds time_left_until(std::chrono::steady_clock::time_point deadline) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(deadline -
                                                               std::chrono::steady_clock::now());
}

std::string explain_session_end(const std::string& program, int code) {
  switch (code) {
    case exit_without_package: return "ha-xvm is not installed; install the package";
    case exit_of_older_version:
      return "its ha-xvm is too old for this command; upgrade the package";
    case exit_of_failed_ssh:
      return "ssh failed; fix the login, or use --bundles to work without ssh";
    default:
      return fmt::format("{} ended without a reply; it needs root, or sudo without a password",
                         program);
  }
}

}  // namespace

std::optional<std::string> LineReader::next(std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (pending_.find('\n') == std::string::npos) {
    pollfd waiting{descriptor_, POLLIN, 0};
    const auto left = time_left_until(deadline).count();
    if (left <= 0 || pending_.size() > max_file_bytes) return std::nullopt;
    if (::poll(&waiting, 1, static_cast<int>(left)) <= 0) continue;
    std::array<char, 16384> buffer{};
    const ssize_t count = ::read(descriptor_, buffer.data(), buffer.size());
    has_ended_ = count <= 0;
    if (has_ended_) return std::nullopt;
    pending_.append(buffer.data(), static_cast<std::size_t>(count));
  }
  std::string line = pending_.substr(0, pending_.find('\n'));
  pending_.erase(0, line.size() + 1);
  return line;
}

CommandWords ssh_service_command(const CommandWords& ssh, const std::string& node) {
  const std::string script = fmt::format(
      "test -e /usr/sbin/{} || exit {}; x=/opt/SUNWscxvm/bin/xvm; test -x $x || exit {}; "
      "test $(id -u) = 0 || x=\"sudo -n $x\"; exec $x certificates --serve",
      fmt::join(libvirt_daemons, " || test -e /usr/sbin/"), exit_without_libvirt,
      exit_without_package);
  CommandWords words = ssh;
  // The login shell need not be a POSIX shell.
  words.insert(words.end(), {"-T", "-o", "ConnectTimeout=30", "-o", "ServerAliveInterval=20", "--",
                             node, "sh -c " + shell_quoted(script)});
  return words;
}

NodeSession::NodeSession(const CommandWords& command, std::chrono::milliseconds timeout)
    : program_(command.front()), timeout_(timeout) {
  std::array<int, 2> ends{-1, -1};
  int error = ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == 0 ? 0 : errno;
  socket_ = Descriptor(ends[0]);
  const Descriptor far_end(ends[1]);
  replies_ = LineReader(socket_.get());
  if (error == 0) {
    std::vector<char*> words;
    for (const std::string& word : command) words.push_back(const_cast<char*>(word.c_str()));
    words.push_back(nullptr);
    posix_spawn_file_actions_t actions{};
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, far_end.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, far_end.get(), STDOUT_FILENO);
    error = ::posix_spawnp(&child_, program_.c_str(), &actions, nullptr, words.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
  }
  if (error != 0) {
    child_ = -1;
    failure_ = fmt::format("cannot run {}: {}", program_, std::generic_category().message(error));
  }
}

NodeSession::~NodeSession() { end_child(); }

Reply NodeSession::ask(const Request& request) {
  if (!failure_.empty()) return {.error = failure_};
  const std::string text = json::dump(request) + "\n";
  const timeval limit{60, 0};
  (void)::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  // If this fails, the child's exit code says why.
  (void)::send(socket_.get(), text.data(), text.size(), MSG_NOSIGNAL);
  const auto deadline = std::chrono::steady_clock::now() + timeout_;
  while (const auto line = replies_.next(time_left_until(deadline))) {
    if (!line->starts_with(reply_mark)) continue;
    Reply reply;
    if (parse_message(line->substr(reply_mark.size()), reply)) return reply;
    failure_ = "invalid reply; install the same version of ha-xvm on all nodes";
    return {.error = failure_};
  }
  const bool has_ended = replies_.has_ended();
  const int code = end_child();
  failure_ = has_ended ? explain_session_end(program_, code)
                       : fmt::format("no reply within {} s", timeout_.count() / 1000);
  if (code == exit_without_libvirt) return {.has_libvirt = false};
  return {.error = failure_};
}

// Returns its exit code, or -1.
int NodeSession::end_child() {
  socket_ = Descriptor();
  if (child_ < 0) return -1;
  const pid_t child = std::exchange(child_, -1);
  for (int step = 0; step < 400; ++step) {
    int status = 0;
    const pid_t ended = ::waitpid(child, &status, WNOHANG);
    if (ended != 0) return ended == child && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    // On SIGTERM, ssh restores the terminal. The local service ignores it and finishes its step.
    if (step == 300) ::kill(child, SIGTERM);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return -1;
}

}  // namespace xvm::agent::certificates
