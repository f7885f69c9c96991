// The process that watches one tag: restarts the command when the last process of its tree is gone,
// until the retries within the period are used up; then asks the action program ("ACTION failed
// TAG"; exit 0: begin anew) or drops the tag. A process of its own (it reaps every child and
// orphan).
//
//   PmfMonitor(std::move(watch), listening_socket).run();
#pragma once

#include "fakes/gds/call.hpp"
#include "fakes/gds/state_folder.hpp"

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace xvm::fakes::gds {

// Finds processes by what they are, never by name: descendants of a process, and processes that
// carry a mark in their environment. The machine's /proc shows those in nodes' namespaces too.
//
//   for (pid_t pid : descendants_of(getpid())) kill(pid, SIGKILL);
//   kill_marked("XVM_FAKE_RGM=4711-99");        // and waits until they are gone, at most 5 s

// Without zombies.
std::vector<pid_t> descendants_of(pid_t ancestor);
// `mark` is a whole NAME=VALUE of the environment that the process was started with.
std::vector<pid_t> marked_processes(const std::string& mark);
// SIGKILL again and again until none is left; false: some were left after 5 s.
bool kill_marked(const std::string& mark);

struct PmfWatch {
  std::string tag;
  std::vector<std::string> command;
  std::string action = {};
  int retries = 0;      // -1: for ever
  int period_min = -1;  // -1: restarts are never forgotten
  int level = -1;       // -1: all descendants; 0: only the process itself
  std::filesystem::path socket = {};
  std::filesystem::path output = {};     // empty: the caller's own
  std::filesystem::path ends_with = {};  // once this file is gone, everything is killed
  // START of SUNW.gds: stays in the caller's process group and session, never restarts, and tells
  // what happens: command-ended (code), withdrawn, tree-died.
  std::function<void(const char* what, int code)> tell = {};
};

class PmfMonitor {
 public:
  PmfMonitor(PmfWatch watch, int listening) : watch_(std::move(watch)), listening_(listening) {}
  // Starts the command; false: it cannot be started.
  bool start();
  void run();

 private:
  using Clock = std::chrono::steady_clock;

  void reap();
  void main_has_ended(int status);
  bool is_over() const;
  void tree_is_gone();
  bool may_restart();
  bool action_wants_more() const;
  void serve(int connection);
  Json answer(const Json& request, bool& later);
  void send_signal(int signal) const;
  void drop_tag();
  std::string report() const;

  PmfWatch watch_;
  int listening_;
  pid_t main_ = -1;
  bool main_ended_ = false;
  bool watching_ = true;
  bool gone_ = false;
  std::vector<Clock::time_point> failures_;
  std::vector<int> waiting_;  // connections to answer when the tree is gone
};

// Pmfadm(1M). Every tag is one small monitor process (pmf_monitor.hpp) with the socket TAG.sock in
// STATE/pmf/NODE; what a started program prints goes to TAG.out beside it. Only in a program of its
// own: -c forks.
//
//   pmfadm -c TAG [-a ACTION] [-e VAR=VAL | -E] [-n RETRIES] [-t MINUTES] [-C LEVEL] COMMAND...
//   pmfadm -s TAG [-w SECONDS] [SIGNAL]    stop watching; a signal only when it is named
//   pmfadm -k TAG [-w SECONDS] [SIGNAL]    send a signal (KILL)
//   pmfadm -q TAG | -l TAG | -L | -m TAG [-n RETRIES] [-t MINUTES]
//   exit: 0 good, 1 no such tag, tag exists, or not gone in time
int pmfadm(Invocation& call);
// For fake-rgm: pmf-watch LAUNCH LEVEL TAG COMMAND...: runs COMMAND under the tag in the foreground
// and tells fake-rgm what becomes of it (START of SUNW.gds).
int pmf_watch(Invocation& call);

}  // namespace xvm::fakes::gds
