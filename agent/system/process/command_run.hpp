// One command of the system, run once: a program and its words, no shell, bounded time, bounded
// output. Judges nothing: what an exit status means is the caller's business. Blocks up to timeout
// + kill_wait; any number at a time, from any thread. Starting a program blocks while its file
// system does.
//
//   CommandRun run = run_command({.program = "/usr/cluster/bin/pmfadm", .words = {"-q", tag}});
//   if (run.end == CommandEnd::exited && run.number == 0) use(run.output);
//   else log(run.note);
//
// At the time-out its whole process group gets SIGKILL.
#pragma once

#include "agent/system/process/command_words.hpp"
#include "agent/system/process/descriptor.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// The pipe through which a child's output comes: our end never blocks, the child's may.
//
//   OutputPipe pipe = make_output_pipe();
//   if (!pipe.read_end.valid()) report(errno);   // no descriptors left
struct OutputPipe {
  Descriptor read_end;
  Descriptor write_end;
};

// Both ends are closed on exec and above 2, also when our own standard descriptors were closed.
// Invalid ends when the descriptors have run out; errno says so.
OutputPipe make_output_pipe();

// One child in a process group of its own, whose end is learned without ever waiting for it. The
// child stays a zombie until release(): only that keeps its number, and so the group's number, from
// being given to somebody else while we still send signals to it.
//
//   ChildProcess child = ChildProcess::start("/bin/p", {"p"}, {"PATH=/bin"}, {out, err});
//   if (child.error() == 0 && child.has_ended()) child.kill_group(SIGKILL), child.release();

// How a child ended.
struct ChildEnd {
  bool known = false;  // false: the kernel would not tell (SIGCHLD is ignored by this program)
  bool by_signal = false;
  int number = 0;  // exit status 0..255, or the signal
};

const char* signal_text(int signal);  // "Killed"

// Where a child's stdout and stderr go; they may be the same. All above 2: the
// child's own 0, 1 and 2 are made one after the other, and none may hide the source of the next.
struct ChildStreams {
  int output = -1;
  int errors = -1;
  int input = -1;  // what it reads; -1: /dev/null
};

class ChildProcess {
 public:
  // Every descriptor above 2 is closed; signals are as in a fresh program; the
  // working directory is /. `words` begin with the program's name for itself. Blocks while the file
  // system of `program` does.
  static ChildProcess start(const std::string& program, const std::vector<std::string>& words,
                            const std::vector<std::string>& environment, ChildStreams streams);

  int error() const { return error_; }  // errno of the start, 0: it runs
  pid_t pid() const { return pid_; }

  // Never blocks.
  bool has_ended();
  const ChildEnd& end() const { return end_; }

  void kill_group(int signal) const;
  // Gives the zombie back; a child that has not ended is left alone.
  void release();

 private:
  pid_t pid_ = -1;
  int error_ = 0;
  bool ended_ = false;
  ChildEnd end_;
};

// Follows one child to its end or to its deadline, whichever is first, reads what it prints
// meanwhile, and leaves nothing of its process group behind. Blocks up to timeout + term_grace +
// kill_wait; any number at a time.
//
//   std::vector<ChildOutput> outputs;
//   outputs.push_back({std::move(pipe.read_end), [&](std::string_view bytes) { text += bytes; }});
//   RunEnd end = follow(child, outputs, {.timeout_ms = 5'000});
//
// What the child leaves running in its group when it ends is killed. A process that left the group
// (setsid) lives on; holding our pipe does it no good: nobody waits for it. A process that not even
// SIGKILL ends (state D) is left behind.
struct RunBounds {
  std::uint32_t timeout_ms = 20'000;
  std::uint32_t term_grace_ms = 0;     // from SIGTERM to SIGKILL; 0: SIGKILL at once
  std::uint32_t kill_wait_ms = 1'000;  // from SIGKILL until the process is left behind
  // A child that ends by itself leaves a daemon, which may not have left the group yet: spare it.
  bool leaves_daemon = false;
};

struct ChildOutput {
  Descriptor read_end;  // non-blocking; closed here when the last writer is gone
  std::function<void(std::string_view)> take;
};

struct RunEnd {
  bool in_time = false;
  bool gone = false;  // false: it survived SIGKILL as well
  ChildEnd how = {};
};

RunEnd follow(ChildProcess& child, std::vector<ChildOutput>& outputs, const RunBounds& bounds);

struct CommandOrder {
  std::string program;                  // absolute path
  std::vector<std::string> words = {};  // what follows the program's name
  std::uint32_t timeout_ms = 10'000;
  // "NAME=value"; nothing else is seen by the command. own_environment() is the agent's.
  std::vector<std::string> environment = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C"};
  std::size_t kept_bytes = std::size_t{64} * 1024;  // of stdout, and of stderr; the rest is dropped
  std::uint32_t kill_wait_ms = 500;                 // from SIGKILL until the process is left behind
  int input = -1;              // descriptor above 2 that becomes its stdin; -1: /dev/null
  bool leaves_daemon = false;  // what it leaves behind may live on
  // Sees stderr as it comes, also what is dropped later; called on the thread of run_command().
  std::function<void(std::string_view)> watch_errors = {};
};

enum class CommandEnd : std::uint8_t {
  exited,       // number: exit status 0..255
  signalled,    // number: the signal
  timed_out,    // killed; it may have done its work, wholly or in part
  not_started,  // number: errno; nothing was done
  lost,         // ended, but the kernel does not tell how: this program ignores SIGCHLD
};

struct CommandRun {
  CommandEnd end = CommandEnd::not_started;
  int number = 0;
  std::string output;
  std::string errors;
  std::uint64_t dropped_bytes = 0;  // of both
  std::string note;                 // one line that says what was unusual; empty after exit 0

  bool succeeded() const { return end == CommandEnd::exited && number == 0; }
};

CommandRun run_command(const CommandOrder& order);

// A text for a command to read (CommandOrder::input), in memory alone: it may hold passwords, and
// this process may be killed. Not valid: there is no room for it.
Descriptor text_as_input(const std::string& text);

// The agent's own environment with LC_ALL=C: the words of a command must not be translated. CHARSET
// lets Pacemaker's commands take a resource that is called büro (GLib asks for it).
std::vector<std::string> own_environment();

}  // namespace xvm::agent
