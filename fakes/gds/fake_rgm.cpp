// fake-rgm: the Resource Group Manager of a fake cluster, in real time.
//
//   fake-rgm --state /tmp/cluster --node A --node B --exec 'ci/node exec {node}'
#include "fakes/gds/call.hpp"
#include "fakes/gds/executor.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <system_error>

namespace xvm::fakes::gds {

// --- rgm loop ------------------------------------------------------------------------------------

namespace {

int watched_signals() {
  sigset_t set;
  ::sigemptyset(&set);
  for (const int number : {SIGCHLD, SIGTERM, SIGINT}) ::sigaddset(&set, number);
  (void)::sigprocmask(SIG_BLOCK, &set, nullptr);
  return ::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

// true: told to end.
bool read_signals(int signals) {
  bool end = false;
  signalfd_siginfo info{};
  while (::read(signals, &info, sizeof info) == sizeof info) end |= info.ssi_signo != SIGCHLD;
  return end;
}

void lock_folder(const StateFolder& folder) {
  const auto file = folder.path / "rgm.lock";
  const int lock = ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (lock < 0 || ::flock(lock, LOCK_EX | LOCK_NB) != 0) {
    throw std::runtime_error("another fake-rgm runs in " + folder.path.string());
  }
}

// A command sends its line at once; one that was stopped half-way is not waited for.
ReplyPtr take_request(int listening, Executor& executor, Requests& requests) {
  const int connection = ::accept4(listening, nullptr, nullptr, SOCK_CLOEXEC);
  if (connection < 0) return nullptr;
  const auto line = receive_line(connection, std::chrono::milliseconds(500));
  auto reply = std::make_shared<Reply>(connection, [&executor] { executor.write_snapshot(); });
  const Json request = line ? Json::parse(*line, nullptr, false) : Json();
  if (!request.is_object()) {
    reply->refuse(ClError::inval, "no request");
    return reply;
  }
  try {
    requests.handle(request, reply);
  } catch (const std::exception& e) {  // a request of a wrong shape
    reply->refuse(ClError::internal, e.what());
  }
  return reply;
}

void loop(int listening, int signals, Executor& executor, Requests& requests) {
  for (;;) {
    executor.work();
    executor.write_snapshot();
    pollfd sources[2] = {{signals, POLLIN, 0}, {listening, POLLIN, 0}};
    (void)::poll(sources, 2, executor.wait_ms());
    if (read_signals(signals)) return;
    if ((sources[1].revents & POLLIN) == 0) continue;
    // What the request set off at once is done before the answer goes out.
    const ReplyPtr reply = take_request(listening, executor, requests);
    executor.work();
  }
}

}  // namespace

int run_rgm(const RgmOptions& options) {
  const StateFolder folder = options.executor.folder;
  std::filesystem::create_directories(folder.path);
  lock_folder(folder);
  (void)::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const int signals = watched_signals();
  Cluster cluster(options.nodes, options.private_pattern, options.rules);
  Executor executor(options.executor, cluster);
  Requests requests(cluster, executor);
  executor.feed(rgm::NodesJoined{options.members});
  executor.work();
  const int listening = listen_at(folder.socket());
  if (listening < 0) {
    throw std::system_error(errno, std::generic_category(), folder.socket().string());
  }
  loop(listening, signals, executor, requests);
  std::filesystem::remove(folder.socket());
  executor.end();
  ::close(listening);
  return 0;
}

}  // namespace xvm::fakes::gds

// --- fake rgm ------------------------------------------------------------------------------------

namespace {

using namespace xvm::fakes;
using namespace xvm::fakes::gds;

struct Options {
  std::string state;
  std::vector<std::string> nodes;
  std::vector<std::string> down;
  std::string exec;
  std::string reboot;
  std::string private_names = "{node}";
  double interval_scale = 1.0;
  bool no_target_nodes = false;
  bool restart_names_self = false;
};

void add_options(CLI::App& app, Options& o) {
  app.add_option("--state", o.state, "state folder; made when it is not there")->required();
  app.add_option("--node", o.nodes, "name of a node; again for each")
      ->required()
      ->allow_extra_args(false);
  app.add_option("--down", o.down, "this node is no member at first")->allow_extra_args(false);
  app.add_option("--exec", o.exec, "how a command is run on {node}; nothing: on this machine");
  app.add_option("--reboot", o.reboot, "run here when Failover_mode HARD reboots {node}");
  app.add_option("--private-name", o.private_names, "interconnect name of {node} (number {id})")
      ->capture_default_str();
  app.add_option("--interval-scale", o.interval_scale,
                 "factor for probe, retry and pingpong intervals; timeouts stay")
      ->check(CLI::Range(0.001, 10.0));
  app.add_flag("--no-target-nodes", o.no_target_nodes, "a cluster of 2008: no such tag");
  app.add_flag("--restart-names-self", o.restart_names_self,
               "clrg restart tells the node itself as TARGET_NODES");
}

RgmOptions rgm_options(const Options& o) {
  const auto here = std::filesystem::read_symlink("/proc/self/exe").parent_path();
  RgmOptions r;
  r.nodes = o.nodes;
  r.private_pattern = o.private_names;
  r.rules = {!o.no_target_nodes, o.restart_names_self};
  for (std::size_t i = 0; i < o.nodes.size(); ++i) {
    if (std::find(o.down.begin(), o.down.end(), o.nodes[i]) == o.down.end()) {
      r.members = r.members.with(static_cast<xvm::NodeId>(i));
    }
  }
  r.executor.folder.path = std::filesystem::absolute(o.state);
  r.executor.commands = here / "fake-cluster-commands";
  r.executor.prefix = words_of(o.exec);
  r.executor.reboot = words_of(o.reboot);
  r.executor.mark = fmt::format("XVM_FAKE_RGM={}-{}", ::getpid(), std::time(nullptr));
  r.executor.interval_scale = o.interval_scale;
  return r;
}

}  // namespace

int main(int argc, char** argv) {
  Options o;
  CLI::App app("The Resource Group Manager of a fake cluster, in real time", "fake-rgm");
  add_options(app, o);
  CLI11_PARSE(app, argc, argv);
  if (o.nodes.size() > xvm::max_nodes) {
    std::fprintf(stderr, "fake-rgm: at most %u nodes\n", xvm::max_nodes);
    return 2;
  }
  try {
    return run_rgm(rgm_options(o));
  } catch (const std::exception& e) {
    std::fprintf(stderr, "fake-rgm: %s\n", e.what());
    return 1;
  }
}
