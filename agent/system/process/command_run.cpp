#include "agent/system/process/command_run.hpp"

#include "model/text/foreign_text.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <climits>
#include <csignal>
#include <cstring>
#include <string_view>

namespace xvm::agent {

namespace {

Descriptor above_standard(Descriptor descriptor) {
  if (descriptor.get() > STDERR_FILENO) return descriptor;
  return Descriptor(::fcntl(descriptor.get(), F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
}

}  // namespace

OutputPipe make_output_pipe() {
  std::array<int, 2> ends{-1, -1};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return {};
  OutputPipe pipe{above_standard(Descriptor(ends[0])), above_standard(Descriptor(ends[1]))};
  if (!pipe.read_end.valid() || !pipe.write_end.valid()) return {};
  ::fcntl(pipe.read_end.get(), F_SETFL, O_NONBLOCK);  // ours alone: the writer may block
  return pipe;
}

namespace {

// What posix_spawn wants set up and torn down; the first error counts.
class SpawnPlan {
 public:
  explicit SpawnPlan(ChildStreams streams) {
    ::posix_spawn_file_actions_init(&actions_);
    ::posix_spawnattr_init(&attributes_);
    keep(::posix_spawn_file_actions_adddup2(&actions_, streams.output, STDOUT_FILENO));
    keep(::posix_spawn_file_actions_adddup2(&actions_, streams.errors, STDERR_FILENO));
    if (streams.input >= 0) {
      keep(::posix_spawn_file_actions_adddup2(&actions_, streams.input, STDIN_FILENO));
    } else {
      keep(::posix_spawn_file_actions_addopen(&actions_, STDIN_FILENO, "/dev/null", O_RDONLY, 0));
    }
    // Libraries open descriptors without close-on-exec; a child must not hold locks of ours.
    keep(::posix_spawn_file_actions_addclosefrom_np(&actions_, STDERR_FILENO + 1));
    keep(::posix_spawn_file_actions_addchdir_np(&actions_, "/"));
    sigset_t all;
    sigset_t none;
    ::sigfillset(&all);
    ::sigemptyset(&none);
    keep(::posix_spawnattr_setsigdefault(&attributes_, &all));
    keep(::posix_spawnattr_setsigmask(&attributes_, &none));
    keep(::posix_spawnattr_setpgroup(&attributes_, 0));
    keep(::posix_spawnattr_setflags(
        &attributes_, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK));
  }
  ~SpawnPlan() {
    ::posix_spawn_file_actions_destroy(&actions_);
    ::posix_spawnattr_destroy(&attributes_);
  }
  SpawnPlan(const SpawnPlan&) = delete;
  SpawnPlan& operator=(const SpawnPlan&) = delete;

  int run(pid_t& pid, const char* program, char* const* words, char* const* environment) const {
    if (error_ != 0) return error_;
    return ::posix_spawn(&pid, program, &actions_, &attributes_, words, environment);
  }

 private:
  void keep(int error) {
    if (error_ == 0) error_ = error;
  }

  posix_spawn_file_actions_t actions_{};
  posix_spawnattr_t attributes_{};
  int error_ = 0;
};

std::vector<char*> pointers_to(const std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (const std::string& text : texts) pointers.push_back(const_cast<char*>(text.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

ChildProcess ChildProcess::start(const std::string& program, const std::vector<std::string>& words,
                                 const std::vector<std::string>& environment,
                                 ChildStreams streams) {
  ChildProcess child;
  child.error_ = SpawnPlan(streams).run(child.pid_, program.c_str(), pointers_to(words).data(),
                                        pointers_to(environment).data());
  return child;
}

bool ChildProcess::has_ended() {
  if (ended_) return true;
  siginfo_t info{};
  const int result = ::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT);
  if (result != 0) {
    ended_ = errno == ECHILD;
  } else if (info.si_pid == pid_) {
    ended_ = true;
    end_ = {true, info.si_code != CLD_EXITED, info.si_status};
  }
  return ended_;
}

// A group that is gone makes this fail, which is as good.
void ChildProcess::kill_group(int signal) const { (void)::kill(-pid_, signal); }

void ChildProcess::release() {
  if (has_ended() && end_.known) (void)::waitpid(pid_, nullptr, WNOHANG);
}

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

// For the end of a child, where there is no pidfd.
constexpr auto poll_interval = milliseconds(10);
// So much is read before the clock is looked at again.
constexpr std::size_t one_look_bytes = std::size_t{64} * 1024;
// A pipe holds at most 1 MiB; whoever still writes after the end must not keep us reading.
constexpr std::size_t last_look_bytes = std::size_t{1024} * 1024;

void read_some(ChildOutput& output, std::size_t at_most) {
  std::array<char, std::size_t{16} * 1024> buffer;
  while (at_most > 0 && output.read_end.valid()) {
    const ssize_t n =
        ::read(output.read_end.get(), buffer.data(), std::min(buffer.size(), at_most));
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return;
    if (n == 0) {
      output.read_end = Descriptor();
      return;
    }
    output.take({buffer.data(), static_cast<std::size_t>(n)});
    at_most -= static_cast<std::size_t>(n);
  }
}

class Follower {
 public:
  Follower(ChildProcess& child, std::vector<ChildOutput>& outputs)
      : child_(child),
        outputs_(outputs),
        pidfd_(static_cast<int>(::syscall(SYS_pidfd_open, child.pid(), 0))) {}

  RunEnd follow(const RunBounds& bounds) {
    RunEnd end;
    end.in_time = wait_for(milliseconds(bounds.timeout_ms));
    end.gone = end.in_time;
    if (!end.gone && bounds.term_grace_ms > 0) {
      child_.kill_group(SIGTERM);
      end.gone = wait_for(milliseconds(bounds.term_grace_ms));
    }
    // Also what a child that ended left behind. Without its zombie the number may be another's.
    const bool leftovers_go = child_.end().known && !(end.in_time && bounds.leaves_daemon);
    if (!end.gone || leftovers_go) child_.kill_group(SIGKILL);
    if (!end.gone) end.gone = wait_for(milliseconds(bounds.kill_wait_ms));
    for (ChildOutput& output : outputs_) read_some(output, last_look_bytes);
    child_.release();
    end.how = child_.end();
    return end;
  }

 private:
  // True when the child ended in that time.
  bool wait_for(milliseconds time) {
    const Clock::time_point deadline = Clock::now() + time;
    while (!child_.has_ended()) {
      const auto left = std::chrono::ceil<milliseconds>(deadline - Clock::now());
      if (left.count() <= 0) return false;
      look(std::min(left, pidfd_.valid() ? milliseconds(INT_MAX) : poll_interval));
    }
    return true;
  }

  void look(milliseconds at_most) {
    std::vector<pollfd> ready;
    // A negative descriptor (a pipe closed by its last writer) is passed over by poll.
    for (const ChildOutput& output : outputs_) ready.push_back({output.read_end.get(), POLLIN, 0});
    ready.push_back({pidfd_.get(), POLLIN, 0});
    const int timeout_ms = static_cast<int>(at_most.count());
    if (::poll(ready.data(), static_cast<nfds_t>(ready.size()), timeout_ms) <= 0) return;
    for (std::size_t i = 0; i < outputs_.size(); ++i) {
      if (ready[i].revents != 0) read_some(outputs_[i], one_look_bytes);
    }
  }

  ChildProcess& child_;
  std::vector<ChildOutput>& outputs_;
  Descriptor pidfd_;  // readable once the child has ended
};

}  // namespace

RunEnd follow(ChildProcess& child, std::vector<ChildOutput>& outputs, const RunBounds& bounds) {
  return Follower(child, outputs).follow(bounds);
}

const char* signal_text(int signal) {
  const char* text = ::sigdescr_np(signal);
  return text == nullptr ? "unknown" : text;
}

namespace {

CommandRun not_started(const CommandOrder& order, int error, std::string_view why) {
  CommandRun run;
  run.end = CommandEnd::not_started;
  run.number = error;
  run.note = fmt::format("cannot start {}: {}", order.program, why);
  return run;
}

// For the note: stderr's first line, as far as it can stand in a log.
std::string first_line(const std::string& text) {
  constexpr std::size_t longest = 200;
  return text::one_line(text::shortened(text.substr(0, text.find('\n')), longest));
}

void judge(CommandRun& run, const RunEnd& end, const CommandOrder& order, pid_t pid) {
  run.number = end.how.number;
  if (!end.in_time) {
    run.end = CommandEnd::timed_out;
    run.number = 0;
    run.note = fmt::format("{} timed out after {} ms", order.program, order.timeout_ms);
    if (!end.gone) run.note += fmt::format("; process {} is still running after SIGKILL", pid);
  } else if (!end.how.known) {
    run.end = CommandEnd::lost;
    run.note = fmt::format("the exit status of {} was lost", order.program);
  } else if (end.how.by_signal) {
    run.end = CommandEnd::signalled;
    run.note = fmt::format("{} was killed by signal {} ({})", order.program, run.number,
                           signal_text(run.number));
  } else {
    run.end = CommandEnd::exited;
    if (run.number != 0)
      run.note = fmt::format("{} exited with status {}", order.program, run.number);
  }
  const std::string said = first_line(run.errors);
  if (!run.note.empty() && !said.empty()) run.note += ": " + said;
}

}  // namespace

CommandRun run_command(const CommandOrder& order) {
  if (order.program.empty() || order.program.front() != '/') {
    return not_started(order, EINVAL, "its path must be absolute");
  }
  OutputPipe output = make_output_pipe();
  OutputPipe errors = make_output_pipe();
  if (!output.read_end.valid() || !errors.read_end.valid()) {
    return not_started(order, errno, "cannot create a pipe for its output");
  }
  std::vector<std::string> words{order.program};
  words.insert(words.end(), order.words.begin(), order.words.end());
  ChildProcess child =
      ChildProcess::start(order.program, words, order.environment,
                          {output.write_end.get(), errors.write_end.get(), order.input});
  output.write_end = Descriptor();
  errors.write_end = Descriptor();
  if (child.error() != 0) return not_started(order, child.error(), std::strerror(child.error()));
  CommandRun run;
  const auto keep_in = [&](std::string& text) {
    return [&run, &text, most = order.kept_bytes](std::string_view bytes) {
      const std::size_t kept = std::min(bytes.size(), most - text.size());
      text.append(bytes.substr(0, kept));
      run.dropped_bytes += bytes.size() - kept;
    };
  };
  std::vector<ChildOutput> outputs;
  outputs.push_back({std::move(output.read_end), keep_in(run.output)});
  outputs.push_back(
      {std::move(errors.read_end), [keep = keep_in(run.errors), &order](std::string_view bytes) {
         if (order.watch_errors) order.watch_errors(bytes);
         keep(bytes);
       }});
  const RunEnd end = follow(child, outputs,
                            {.timeout_ms = order.timeout_ms,
                             .kill_wait_ms = order.kill_wait_ms,
                             .leaves_daemon = order.leaves_daemon});
  judge(run, end, order, child.pid());
  return run;
}

Descriptor text_as_input(const std::string& text) {
  Descriptor file(::memfd_create("input", MFD_CLOEXEC));
  for (std::size_t put = 0; file.valid() && put < text.size();) {
    const ssize_t more = ::write(file.get(), text.data() + put, text.size() - put);
    if (more <= 0) return {};
    put += static_cast<std::size_t>(more);
  }
  return file.valid() && ::lseek(file.get(), 0, SEEK_SET) == 0 ? std::move(file) : Descriptor();
}

std::vector<std::string> own_environment() {
  std::vector<std::string> lines;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    const std::string_view line(*entry);
    if (line.substr(0, 3) == "LC_" || line.substr(0, 5) == "LANG=") continue;
    if (line.substr(0, 8) == "CHARSET=") continue;
    lines.emplace_back(line);
  }
  lines.emplace_back("LC_ALL=C");
  lines.emplace_back("CHARSET=UTF-8");
  return lines;
}

}  // namespace xvm::agent
