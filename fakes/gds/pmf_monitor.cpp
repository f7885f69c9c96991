#include "fakes/gds/commands.hpp"

#include "fakes/gds/call.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <map>
#include <sstream>
#include <thread>

namespace xvm::fakes::gds {

// --- pmf monitor ---------------------------------------------------------------------------------

// --- process tree --------------------------------------------------------------------------------

namespace {

std::vector<pid_t> all_processes() {
  std::vector<pid_t> pids;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", ignored)) {
    const std::string name = entry.path().filename();
    pid_t pid = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), pid);
    if (error == std::errc{} && end == name.data() + name.size()) pids.push_back(pid);
  }
  return pids;
}

// The parent; 0: gone, or a zombie.
pid_t living_parent(pid_t pid) {
  const auto stat = read_text("/proc/" + std::to_string(pid) + "/stat");
  if (!stat || stat->rfind(')') == std::string::npos) return 0;
  std::istringstream fields(stat->substr(stat->rfind(')') + 1));
  char state = 'X';
  pid_t parent = 0;
  fields >> state >> parent;
  return state == 'Z' || state == 'X' ? 0 : parent;
}

}  // namespace

std::vector<pid_t> descendants_of(pid_t ancestor) {
  std::multimap<pid_t, pid_t> children;
  for (const pid_t pid : all_processes()) children.emplace(living_parent(pid), pid);
  std::vector<pid_t> found{ancestor};
  for (std::size_t i = 0; i < found.size(); ++i) {
    const auto [first, last] = children.equal_range(found[i]);
    for (auto it = first; it != last; ++it) found.push_back(it->second);
  }
  found.erase(found.begin());
  return found;
}

std::vector<pid_t> marked_processes(const std::string& mark) {
  std::vector<pid_t> found;
  for (const pid_t pid : all_processes()) {
    if (pid == ::getpid() || living_parent(pid) == 0) continue;
    const auto text = read_text("/proc/" + std::to_string(pid) + "/environ");
    if (!text) continue;
    const std::string zeroed = std::string(1, '\0') + *text;
    const std::string wanted = std::string(1, '\0') + mark + std::string(1, '\0');
    if (zeroed.find(wanted) != std::string::npos) found.push_back(pid);
  }
  return found;
}

bool kill_marked(const std::string& mark) {
  for (int tries = 0; tries < 100; ++tries) {
    const auto left = marked_processes(mark);
    if (left.empty()) return true;
    for (const pid_t pid : left) (void)::kill(pid, SIGKILL);
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  return false;
}

// --- pmf monitor ---------------------------------------------------------------------------------

namespace {

[[noreturn]] void become(const std::vector<std::string>& command, const std::string& output) {
  if (!output.empty()) (void)::setsid();
  sigset_t none;
  ::sigemptyset(&none);
  (void)::sigprocmask(SIG_SETMASK, &none, nullptr);
  const int out =
      output.empty() ? -1 : ::open(output.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (out >= 0) {
    (void)::dup2(out, STDOUT_FILENO);
    (void)::dup2(out, STDERR_FILENO);
    ::close(out);
  }
  std::vector<char*> words;
  for (const std::string& word : command) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  ::execvp(words[0], words.data());
  ::_exit(127);
}

int child_signals() {
  sigset_t set;
  ::sigemptyset(&set);
  ::sigaddset(&set, SIGCHLD);
  (void)::sigprocmask(SIG_BLOCK, &set, nullptr);
  return ::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

}  // namespace

bool PmfMonitor::start() {
  gone_ = main_ended_ = false;
  main_ = ::fork();
  if (main_ == 0) become(watch_.command, watch_.output.string());
  return main_ > 0;
}

void PmfMonitor::run() {
  // Orphans of the tree become children of this process: so the last one's end is seen.
  (void)::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const int signals = child_signals();
  if (!start()) return drop_tag();
  while (!is_over()) {
    pollfd sources[2] = {{signals, POLLIN, 0}, {watching_ ? listening_ : -1, POLLIN, 0}};
    // The timeout covers a signal that was merged with an earlier one.
    (void)::poll(sources, 2, 200);
    signalfd_siginfo ignored;
    while (::read(signals, &ignored, sizeof ignored) > 0) continue;
    reap();
    std::error_code ignored_error;
    if (!watch_.ends_with.empty() && !std::filesystem::exists(watch_.ends_with, ignored_error)) {
      send_signal(SIGKILL);  // fake-rgm has ended: nothing of its cluster stays
      return drop_tag();
    }
    if ((sources[1].revents & POLLIN) != 0) {
      const int connection = ::accept4(listening_, nullptr, nullptr, SOCK_CLOEXEC);
      if (connection >= 0) serve(connection);
    }
  }
  drop_tag();
}

void PmfMonitor::reap() {
  pid_t ended = 0;
  int status = 0;
  while ((ended = ::waitpid(-1, &status, WNOHANG)) > 0) {
    if (ended == main_) main_has_ended(status);
  }
  const bool none_left = ended < 0 && errno == ECHILD;
  if (!gone_ && (none_left || (watch_.level == 0 && main_ended_))) tree_is_gone();
}

void PmfMonitor::main_has_ended(int status) {
  main_ended_ = true;
  if (watch_.tell) {
    watch_.tell("command-ended", WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
  }
}

bool PmfMonitor::is_over() const {
  if (watching_ || (!waiting_.empty() && !gone_)) return false;
  return !watch_.tell || main_ended_;
}

void PmfMonitor::tree_is_gone() {
  gone_ = true;
  for (const int connection : waiting_) {
    (void)send_line(connection, Json{{"code", 0}}.dump());
    ::close(connection);
  }
  waiting_.clear();
  if (!watching_) return;
  if (watch_.tell) {
    watching_ = false;
    drop_tag();
    return watch_.tell("tree-died", 0);
  }
  if (may_restart() || action_wants_more())
    watching_ = start();
  else
    watching_ = false;
}

bool PmfMonitor::may_restart() {
  const auto now = Clock::now();
  if (watch_.period_min >= 0) {
    const auto oldest = now - std::chrono::minutes(watch_.period_min);
    std::erase_if(failures_, [&](Clock::time_point t) { return t < oldest; });
  }
  failures_.push_back(now);
  return watch_.retries < 0 || failures_.size() <= static_cast<std::size_t>(watch_.retries);
}

bool PmfMonitor::action_wants_more() const {
  if (watch_.action.empty()) return false;
  const pid_t pid = ::fork();
  if (pid == 0) become({watch_.action, "failed", watch_.tag}, watch_.output.string());
  int status = 0;
  return pid > 0 && ::waitpid(pid, &status, 0) == pid && WIFEXITED(status) &&
         WEXITSTATUS(status) == 0;
}

void PmfMonitor::serve(int connection) {
  const auto line = receive_line(connection, std::chrono::seconds(2));
  const Json request = line ? Json::parse(*line, nullptr, false) : Json();
  bool later = false;
  if (request.is_object()) {
    const Json reply = answer(request, later);
    if (!later) (void)send_line(connection, reply.dump());
  }
  if (later)
    waiting_.push_back(connection);
  else
    ::close(connection);
}

Json PmfMonitor::answer(const Json& request, bool& later) {
  const std::string act = request.value("do", "");
  if (act == "modify") {
    watch_.retries = request.value("retries", watch_.retries);
    watch_.period_min = request.value("period_min", watch_.period_min);
    failures_.clear();
  }
  if (act == "stop") {
    watching_ = false;
    drop_tag();
    if (watch_.tell) watch_.tell("withdrawn", 0);
  }
  if (act == "stop" || act == "kill") {
    send_signal(request.value("signal", 0));
    later = request.value("wait", false) && !gone_;
  }
  return {{"code", 0}, {"out", act == "list" ? report() : ""}};
}

void PmfMonitor::send_signal(int signal) const {
  if (signal == 0) return;
  for (const pid_t pid : descendants_of(::getpid())) (void)::kill(pid, signal);
}

void PmfMonitor::drop_tag() {
  std::error_code ignored;
  if (!watch_.socket.empty()) std::filesystem::remove(watch_.socket, ignored);
  watch_.socket.clear();  // from now on the name may belong to a new tag
}

std::string PmfMonitor::report() const {
  return fmt::format(
      "STATUS {}\npmfadm -c {} {}\n\tretries: {}\n\tmonitor children: {}\n\tpids: {}\n", watch_.tag,
      watch_.tag, fmt::join(watch_.command, " "), failures_.size(),
      watch_.level < 0 ? "all" : std::to_string(watch_.level),
      fmt::join(descendants_of(::getpid()), " "));
}

// --- pmfadm --------------------------------------------------------------------------------------

namespace {

struct PmfadmOptions {
  std::string start, stop, kill, query, list, modify;
  bool list_all = false;
  std::string action;
  std::vector<std::string> environment;
  bool all_environment = false;
  std::optional<int> retries, period_min;
  int level = -1;
  std::optional<double> wait_s;
  std::vector<std::string> rest;  // the command, or the signal
};

std::optional<int> read_options(Invocation& call, PmfadmOptions& o) {
  CLI::App app("process monitor of the fake cluster");
  app.prefix_command();
  auto* forms = app.add_option_group("form");
  forms->add_option("-c", o.start, "start a command under this tag");
  forms->add_option("-s", o.stop, "stop watching");
  forms->add_option("-k", o.kill, "send a signal");
  forms->add_option("-q", o.query, "is it watched?");
  forms->add_option("-l", o.list, "list one tag");
  forms->add_flag("-L", o.list_all, "list all tags");
  forms->add_option("-m", o.modify, "modify a tag");
  forms->require_option(1);
  app.add_option("-a", o.action, "program to ask when the retries are used up");
  app.add_option("-e", o.environment, "VAR=VAL for the command")->allow_extra_args(false);
  app.add_flag("-E", o.all_environment, "pass the whole environment");
  app.add_option("-n", o.retries, "restarts; -1: for ever");
  app.add_option("-t", o.period_min, "minutes in which restarts count; -1: for ever");
  app.add_option("-C", o.level, "levels of children to watch; 0: the process alone");
  app.add_option("-w", o.wait_s, "seconds to wait for the end");
  if (const auto code = parse_words(app, call)) return *code == 0 ? 0 : 1;
  o.rest = app.remaining();
  return std::nullopt;
}

std::filesystem::path socket_of(const Invocation& call, const std::string& tag) {
  return call.folder.process_monitor() / (tag + ".sock");
}

bool is_watched(const Invocation& call, const std::string& tag) {
  const int socket = connect_to(socket_of(call, tag));
  if (socket >= 0) ::close(socket);
  return socket >= 0;
}

int tell(Invocation& call, const std::string& tag, const Json& request, double wait_s) {
  const int socket = connect_to(socket_of(call, tag));
  if (socket < 0) return call.refuse(1, "no such tag: " + tag);
  std::optional<std::string> line;
  const std::chrono::milliseconds wait(static_cast<std::int64_t>(wait_s * 1000));
  if (send_line(socket, request.dump())) line = receive_line(socket, wait);
  ::close(socket);
  if (!line) return call.refuse(1, tag + " is not gone in time");
  call.out += Json::parse(*line, nullptr, false).value("out", "");
  return 0;
}

// -s and -k: a signal, and perhaps the wait for the end.
int send_signal(Invocation& call, const PmfadmOptions& o) {
  const bool stop = !o.stop.empty();
  const std::string tag = stop ? o.stop : o.kill;
  int signal = stop ? 0 : 9;
  if (!o.rest.empty()) {
    const auto number = signal_number(o.rest[0]);
    if (!number) return call.refuse(1, "bad signal " + o.rest[0]);
    signal = *number;
  }
  const Json request{
      {"do", stop ? "stop" : "kill"}, {"signal", signal}, {"wait", o.wait_s.has_value()}};
  constexpr double for_ever_s = 86'400.0;
  const double asked_s = o.wait_s.value_or(10.0);
  return tell(call, tag, request, asked_s < 0 ? for_ever_s : asked_s);
}

// The monitor leaves the caller's session and lets go of its input and output.
[[noreturn]] void become_monitor(PmfWatch watch, int listening) {
  (void)::setsid();
  const int nothing = ::open("/dev/null", O_RDWR);
  for (int descriptor : {0, 1, 2}) (void)::dup2(nothing, descriptor);
  PmfMonitor(std::move(watch), listening).run();
  ::_exit(0);
}

int start(Invocation& call, const PmfadmOptions& o) {
  if (o.rest.empty()) return call.refuse(1, "no command is named");
  if (o.start.find('/') != std::string::npos) return call.refuse(1, "bad tag " + o.start);
  if (is_watched(call, o.start)) return call.refuse(1, "tag exists: " + o.start);
  std::filesystem::create_directories(call.folder.process_monitor());
  for (const std::string& assignment : o.environment) {
    const auto equals = assignment.find('=');
    if (equals == std::string::npos) return call.refuse(1, "-e wants VAR=VAL: " + assignment);
    ::setenv(assignment.substr(0, equals).c_str(), assignment.substr(equals + 1).c_str(), 1);
  }
  PmfWatch watch{o.start,
                 o.rest,
                 o.action,
                 o.retries.value_or(0),
                 o.period_min.value_or(-1),
                 o.level,
                 socket_of(call, o.start),
                 call.folder.process_monitor() / (o.start + ".out")};
  if (std::filesystem::exists(call.folder.socket())) watch.ends_with = call.folder.socket();
  const int listening = listen_at(watch.socket);
  if (listening < 0) return call.refuse(1, "cannot make " + watch.socket.string());
  const pid_t pid = ::fork();
  if (pid == 0) become_monitor(std::move(watch), listening);
  ::close(listening);
  return pid > 0 ? 0 : call.refuse(1, "cannot fork");
}

// The answer is waited for: what fake-rgm was told, it knows.
void tell_rgm(const StateFolder& folder, const std::string& launch, const char* what, int code) {
  Invocation call{.folder = folder, .name = "pmf-watch", .words = {}};
  (void)ask_rgm(call, {{"do", "pmf"}, {"launch", launch}, {"what", what}, {"code", code}});
}

int list_all(Invocation& call) {
  std::error_code ignored;
  for (const auto& entry :
       std::filesystem::directory_iterator(call.folder.process_monitor(), ignored)) {
    const std::string tag = entry.path().stem();
    if (entry.path().extension() == ".sock" && is_watched(call, tag)) call.out += tag + "\n";
  }
  return 0;
}

int modify(Invocation& call, const PmfadmOptions& o) {
  Json request{{"do", "modify"}};
  if (o.retries) request["retries"] = *o.retries;
  if (o.period_min) request["period_min"] = *o.period_min;
  return tell(call, o.modify, request, 10);
}

}  // namespace

int pmfadm(Invocation& call) {
  PmfadmOptions o;
  if (const auto code = read_options(call, o)) return *code;
  if (!o.start.empty()) return start(call, o);
  if (!o.stop.empty() || !o.kill.empty()) return send_signal(call, o);
  if (!o.query.empty()) return is_watched(call, o.query) ? 0 : 1;
  if (!o.list.empty()) return tell(call, o.list, {{"do", "list"}}, 10);
  return o.list_all ? list_all(call) : modify(call, o);
}

int pmf_watch(Invocation& call) {
  if (call.words.size() < 4) return call.refuse(2, "use: LAUNCH LEVEL TAG COMMAND...");
  std::filesystem::create_directories(call.folder.process_monitor());
  PmfWatch watch{.tag = call.words[2], .command = {call.words.begin() + 3, call.words.end()}};
  watch.level = std::atoi(call.words[1].c_str());
  watch.socket = socket_of(call, watch.tag);
  watch.tell = [folder = call.folder, launch = call.words[0]](const char* what, int code) {
    tell_rgm(folder, launch, what, code);
  };
  const int listening = listen_at(watch.socket);
  if (listening < 0) return call.refuse(1, "cannot make " + watch.socket.string());
  PmfMonitor(std::move(watch), listening).run();
  return 0;
}

}  // namespace xvm::fakes::gds
