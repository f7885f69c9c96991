// The commands of Open HA Cluster that the stand-in has.
#pragma once

#include "fakes/gds/call.hpp"
#include "fakes/gds/rtr_file.hpp"

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace xvm::fakes::gds {

// --- cl commands ---------------------------------------------------------------------------------

// Clrg, clrs, clresourcetype and clnode evacuate. What shows something reads cluster.json; what
// changes something asks fake-rgm and waits for the end, as the real commands do.
//
//   Invocation call{folder, "clrg", {"switch", "-n", "B", "web-rg"}};
//   int code = clrg(call);

// The words of the object-oriented commands (clrg, clrs, clresourcetype): a subcommand, its
// options, its operands. Each subcommand takes only the letters that it is said to take.
//
//   ClWords w;  if (auto code = w.read(call, {{"create", "np"}, {"switch", "n!Mem"}})) return
//   *code; w.subcommand == "create";  w.operands == {"web-rg"};

// Exit codes of clrg(1CL) and its kin, as remembered: nothing may rely on more than "0 is good".
enum class ClError {
  inval = 3,
  state = 9,
  method = 10,
  prop = 15,
  internal = 18,
  noent = 36,
  exist = 39
};

struct ClWords {
  std::string subcommand;
  std::vector<std::string> operands;
  std::string nodes;                   // -n
  std::vector<Assignment> properties;  // -p, -x, -y, -g: all the same here
  std::string type;                    // -t
  std::string group;                   // -g of clrs
  std::string file;                    // -f of clresourcetype, the flag of clrs clear
  double seconds = 60;                 // -T
  bool kill = false;                   // -k
  bool force = false;                  // -F
  bool disabled = false;               // -d
  bool manage = false, enable = false, monitor = false;  // -M -e -m
  bool verbose = false;                                  // -v

  // `letters`: subcommand -> letters it takes; "!" behind a letter: it must be given.
  std::optional<int> read(Invocation& call, const std::map<std::string, std::string>& letters);
  Json json() const;
};

// The list, show and status tables of clrg, clrs and clresourcetype.
//
//   call.out += show_objects(cluster, "groups", operands);

// `list` is "groups" or "resources"; no operands, or "+": all. nullopt: no list of such a word.
// Unknown names are refused with CL_ENOENT. Returns the exit code.
int show_objects(Invocation& call, const ClWords& words, const char* list);

int clrg(Invocation& call);
int clrs(Invocation& call);
int clresourcetype(Invocation& call);
int clnode(Invocation& call);
int fake_rgm_ctl(Invocation& call);

// --- scha commands -------------------------------------------------------------------------------

// The scha_* commands. The questions read cluster.json alone; scha_control and
// scha_resource_setstatus ask fake-rgm. Formats and optags as in scha_cmds(1HA).
//
//   Invocation call{folder, "scha_resource_get", {"-O", "STATUS", "-R", "web", "-G", "web-rg"}};
//   scha_resource_get(call);                         // call.out == "OK\nService is online.\n"

// What all scha_*_get commands share: their options and the snapshot.
//
//   SchaQuestion q;  if (auto code = q.read(call)) return *code;
//   if (same_word(q.optag, "RG_STATE")) ...
struct SchaQuestion {
  std::string optag;
  std::string resource;
  std::string group;
  std::string type;
  std::string zone_cluster;
  bool detailed = false;          // -Q: qualified dependency values
  std::vector<std::string> rest;  // arguments of the optag
  Snapshot cluster{Json::object()};

  // nullopt: go on; else the exit code.
  std::optional<int> read(Invocation& call);
  bool asks(std::string_view word) const { return same_word(optag, word); }
  // Argument `i` of the optag, "" when it is missing.
  std::string argument(std::size_t i) const { return i < rest.size() ? rest[i] : std::string(); }
};

int scha_resource_get(Invocation& call);
int scha_resourcegroup_get(Invocation& call);
int scha_resourcetype_get(Invocation& call);
int scha_cluster_get(Invocation& call);
int scha_control(Invocation& call);
int scha_resource_setstatus(Invocation& call);

// --- hatimerun -----------------------------------------------------------------------------------

// Hatimerun(1M): runs a program under a time-out. The child leads a process group of its own, which
// gets the signal; what left the group by setsid() survives. Only in a program of its own (it waits
// for its child and takes signals).
//
//   hatimerun -t 30 [-a | -k KILL] [-v] [-e EXIT] [-d] [-x PCT] PROGRAM ARGS...
//   exit: the child's status; 99 (or EXIT) at the time-out; 98 own error, or SIGTERM while waiting

int hatimerun(Invocation& call);

// "KILL", "SIGKILL" or "9"; nullopt: no signal.
std::optional<int> signal_number(const std::string& text);

// --- pmf monitor ---------------------------------------------------------------------------------

// The process that watches one tag: restarts the command when the last process of its tree is gone,
// until the retries within the period are used up; then asks the action program ("ACTION failed
// TAG"; exit 0: begin anew) or drops the tag. A process of its own (it reaps every child and
// orphan).
//
//   PmfMonitor(std::move(watch), listening_socket).run();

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

// Pmfadm(1M). Every tag is one small monitor process with the socket TAG.sock in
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
