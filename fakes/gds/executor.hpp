// The stand-in's Resource Group Manager in real time: its cluster, the requests that it takes, and
// the methods that it launches.
#pragma once

#include "fakes/gds/call.hpp"
#include "fakes/gds/commands.hpp"
#include "fakes/gds/rtr_file.hpp"
#include "fakes/rgm/event.hpp"
#include "fakes/rgm/names.hpp"
#include "fakes/rgm/state.hpp"
#include "fakes/rgm/step.hpp"

#include <sys/types.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace xvm::fakes::gds {

// --- cluster -------------------------------------------------------------------------------------

// What fake-rgm knows: the names and properties that administrators gave, and the state of
// fakes/rgm, which knows nodes and groups by position. A group holds at most one resource here; a
// group without one is, to the model, a group whose resource is disabled.
//
//   Cluster cluster({"A", "B"}, rules);
//   std::string wrong = cluster.configure(*cluster.find_group("web-rg"));

struct StatusMessage {
  rgm::Status status = rgm::Status::offline;  // it belongs to this status, not to a later one
  std::string text;
};

struct ClusterGroup {
  std::string name;
  bool managed = false;
  Json group = {{"properties", default_group_properties()}};
  Json resource = {};  // {name, type, properties, extensions}; null: none yet
  std::array<StatusMessage, max_nodes> messages = {};
};

class Cluster {
 public:
  Cluster(std::vector<std::string> node_names, std::string private_pattern, rgm::Rules rules);

  // nullopt / none: there is no such thing.
  NodeId node_id(std::string_view name) const;
  const std::string& node_name(NodeId id) const { return nodes_[xvm::index(id)]; }
  const std::vector<std::string>& nodes() const { return nodes_; }

  rgm::GroupId add_group(const std::string& name);  // none: no room
  void remove_group(rgm::GroupId id);
  rgm::GroupId find_group(std::string_view name) const;
  rgm::GroupId find_resource(std::string_view name) const;
  bool has(rgm::GroupId id) const {
    return rgm::index(id) < rgm::max_groups && groups_[rgm::index(id)] != nullptr;
  }
  ClusterGroup& group(rgm::GroupId id) { return *groups_[rgm::index(id)]; }
  const ClusterGroup& group(rgm::GroupId id) const { return *groups_[rgm::index(id)]; }
  std::vector<rgm::GroupId> group_ids() const;
  bool at_rest(rgm::GroupId id) const;

  Json& types() { return types_; }
  const Json& type_of(const ClusterGroup& group) const;

  // Tells the model the group's properties; returns what is wrong, empty: done.
  std::string configure(rgm::GroupId id);
  // The file cluster.json.
  Json snapshot() const;

  rgm::State& state() { return *state_; }
  const rgm::State& state() const { return *state_; }

 private:
  std::string read_config(const ClusterGroup& group, rgm::GroupConfig& config) const;
  std::string read_affinities(const Json& texts, rgm::GroupConfig& config) const;
  Json group_json(rgm::GroupId id) const;
  Json resource_json(rgm::GroupId id) const;

  std::vector<std::string> nodes_;
  std::string private_pattern_;
  Json types_ = Json::object();
  std::array<std::unique_ptr<ClusterGroup>, rgm::max_groups> groups_;
  std::unique_ptr<rgm::State> state_ = std::make_unique<rgm::State>();
};

// --- launches ------------------------------------------------------------------------------------

// The processes that fake-rgm started on nodes: each leads a process group, is killed with it, and
// its end is learned once. The kernel sends a signal for a group into nested pid namespaces too, so
// a method inside a lab's node is reached through the group of `ci/node exec`.
//
//   Launches launches({"ci/node", "exec", "{node}"}, folder, "XVM_FAKE_RGM=77");
//   launches.start({.node = "A", .line = "/opt/x/stop"});
//   for (const LaunchEnd& end : launches.reap()) ...

// The shell command line of a method of a resource: the type's <Method>_command with its variables
// replaced, or the method that the registration names, in the form of rt_callbacks(1HA).
//
//   std::string line = method_command(type, resource, "web-rg", rgm::Method::start);   // "": none
std::string method_command(const Json& type, const Json& resource, const std::string& group,
                           rgm::Method method);

// SUNW.gds's own binaries run the commands: 80 % for a stop, START under PMF, no BOOT.
bool runs_through_sunw_gds(const Json& type);

std::string replaced(std::string text, std::string_view what, std::string_view with);
// Words between blanks; no quoting.
std::vector<std::string> words_of(const std::string& text);

struct LaunchOrder {
  rgm::GroupId group = rgm::GroupId::none;  // none: a command of fake-rgm's own
  NodeId node_id = NodeId::none;
  rgm::Method method = rgm::Method::none;
  std::string node = {};                // empty: on the host, without the prefix
  std::vector<std::string> words = {};  // `sh -c LINE` for a command line
  std::filesystem::path output = {};
};

struct Launched {
  LaunchOrder order;
  int number = 0;  // of this launch, never used again
  pid_t pid = -1;
  std::chrono::steady_clock::time_point begin = {};
  bool killed = false;     // by us
  bool end_told = false;   // START of SUNW.gds: the command's end came over the socket
  bool tag_alive = false;  // START of SUNW.gds: neither withdrawn nor died
  bool forgotten = false;  // its node died: nobody wants to know
};

struct LaunchEnd {
  Launched launched;
  bool killed = false;  // by a signal, ours or not
  int exit_code = 0;
  std::int64_t ms = 0;
};

class Launches {
 public:
  // {node} in the prefix is replaced; `mark` NAME=VALUE is in the environment of all, followed by
  // ":NODE".
  Launches(std::vector<std::string> prefix, StateFolder folder, std::string mark,
           std::filesystem::path commands)
      : prefix_(std::move(prefix)),
        folder_(std::move(folder)),
        mark_(std::move(mark)),
        commands_(std::move(commands)) {}

  // nullptr: it could not be forked.
  Launched* start(LaunchOrder order);
  Launched* find(rgm::GroupId group, NodeId node, rgm::Method method);
  Launched* find(int number);
  int next_number() const { return last_number_ + 1; }
  void kill(Launched& launched);
  // A node is gone: kills what runs there, setsid or not; no end is reported.
  void kill_node(NodeId id, const std::string& node);
  void kill_all(const std::vector<std::string>& nodes);
  // What ended since the last call; orphans that came to this process are reaped on the way.
  std::vector<LaunchEnd> reap();
  bool methods_run(bool probes_too) const;

 private:
  [[noreturn]] void become(const LaunchOrder& order) const;

  std::vector<std::string> prefix_;
  StateFolder folder_;
  std::string mark_;
  std::filesystem::path commands_;
  std::list<Launched> running_;
  int last_number_ = 0;
};

// --- executor ------------------------------------------------------------------------------------

// Runs fakes/rgm in real time: feeds it events, writes cluster.json after each step, and does what
// it asks for: processes, kills, timers, answers. Fake-rgm's one thread; nothing here waits.
//
//   executor.command({.verb = rgm::Verb::switch_to, .group = g, .node = b},
//                    [reply](const rgm::Answer& a) { ... });
//   executor.work();                     // after every wake-up: ends, timers, queued events

// Rgm.log in the state folder: one line per event of note, KEY=VALUE words after a time. 12.345
// launch node=A group=web-rg resource=web method=stop timeout_s=600 share_s=480 number=7 14.001 end
// node=A group=web-rg resource=web method=stop exit=0 killed=no ms=1656 number=7 The time is
// seconds of the monotonic clock since fake-rgm began.
//
//   log.line(fmt::format("node-died node={}", name));
class RgmLog {
 public:
  explicit RgmLog(const std::filesystem::path& file) : file_(std::fopen(file.c_str(), "ae")) {}
  ~RgmLog() {
    if (file_ != nullptr) std::fclose(file_);
  }
  RgmLog(const RgmLog&) = delete;
  RgmLog& operator=(const RgmLog&) = delete;

  void line(const std::string& text) {
    if (file_ == nullptr) return;
    const std::chrono::duration<double> since = Clock::now() - begin_;
    std::fprintf(file_, "%.3f %s\n", since.count(), text.c_str());
    std::fflush(file_);
  }

 private:
  using Clock = std::chrono::steady_clock;
  std::FILE* file_;
  Clock::time_point begin_ = Clock::now();
};

// RGM's named timers on the monotonic clock. Intervals may be made shorter for tests; timeouts of
// methods and probes never.
//
//   Timers timers(0.1);                                // a Thorough_probe_interval of 60 s: 6 s
//   timers.arm({timer, 60});   while (auto t = timers.take_expired()) feed(Expired{*t});
class Timers {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Timers(double interval_scale) : interval_scale_(interval_scale) {}

  void arm(const rgm::Arm& order) {
    cancel({order.timer});
    const bool timeout =
        order.timer.name == rgm::TimerName::method || order.timer.name == rgm::TimerName::probe;
    const std::chrono::duration<double> length(order.seconds * (timeout ? 1.0 : interval_scale_));
    running_.push_back(
        {order.timer, Clock::now() + std::chrono::duration_cast<Clock::duration>(length)});
  }

  void cancel(const rgm::Cancel& order) {
    const rgm::Timer& t = order.timer;
    std::erase_if(running_, [&](const Running& r) {
      return r.timer.name == t.name && r.timer.group == t.group && r.timer.node == t.node &&
             (t.slot == rgm::Timer::every_slot || r.timer.slot == t.slot);
    });
  }

  // The earliest first.
  std::optional<rgm::Timer> take_expired() {
    const auto first = earliest();
    if (first == running_.end() || first->deadline > Clock::now()) return std::nullopt;
    const rgm::Timer timer = first->timer;
    running_.erase(first);
    return timer;
  }

  // Milliseconds until the next expiry, rounded up; -1: none runs.
  int wait_ms() {
    const auto first = earliest();
    if (first == running_.end()) return -1;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(first->deadline - Clock::now());
    return static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, 3'600'000));
  }

 private:
  struct Running {
    rgm::Timer timer;
    Clock::time_point deadline;
  };
  std::vector<Running>::iterator earliest() {
    return std::min_element(
        running_.begin(), running_.end(),
        [](const Running& a, const Running& b) { return a.deadline < b.deadline; });
  }

  double interval_scale_;
  std::vector<Running> running_;
};

struct ExecutorOptions {
  StateFolder folder;
  std::filesystem::path commands;   // folder of the cluster's commands
  std::vector<std::string> prefix;  // --exec
  std::vector<std::string> reboot;  // --reboot, for Failover_mode HARD; empty: only told
  std::string mark;                 // NAME=VALUE in the environment of everything started
  double interval_scale = 1.0;
};

class Executor {
 public:
  using Answered = std::function<void(const rgm::Answer&)>;

  Executor(ExecutorOptions options, Cluster& cluster);

  void feed(const rgm::Event& event) { queue_.push_back(event); }
  void command(rgm::Command command, Answered answered);
  void control(rgm::ControlCall call, Answered answered);
  void work();
  int wait_ms();

  // What `pmf-watch` tells of START of SUNW.gds.
  void process_monitor_says(int launch, std::string_view what, int code);
  void node_died(NodeId node, rgm::Death how);
  // VALIDATE of clrs create and clrs set, on every member of the node list; the model is not asked,
  // for it knows no VALIDATE of a group that is not managed. `then` hears whether all were good.
  void validate(rgm::GroupId group, const std::string& line, std::function<void(bool)> then);
  // Calls `done` as soon as no group moves and no method but probes runs.
  void when_idle(std::function<void()> done) { idle_waits_.push_back(std::move(done)); }
  void write_snapshot();
  // Kills everything and answers everybody.
  void end();

 private:
  rgm::CommandId remember(Answered answered);
  void take_ends();
  void handle(const rgm::Event& event);
  void execute(const rgm::Action& action);
  void launch(const rgm::Launch& order);
  std::vector<std::string> words_for(const rgm::Launch& order, const std::string& line);
  std::filesystem::path output_of(const ClusterGroup& group, rgm::Method method) const;
  void kill(const rgm::Kill& order);
  void kill_tag(const rgm::KillTag& order);
  void reboot(NodeId node);
  void answer(const rgm::Answer& answer);
  void write_line(const rgm::Log& line);
  void ended(const LaunchEnd& end);
  bool ended_otherwise(const LaunchEnd& end);
  void write_end(const LaunchEnd& end);
  std::string tag_of(rgm::GroupId group) const;
  std::string place(rgm::GroupId group, NodeId node, rgm::Method method) const;
  bool idle() const;
  void tell_idle();

  ExecutorOptions options_;
  Cluster& cluster_;
  RgmLog log_;
  Launches launches_;
  Timers timers_;
  std::deque<rgm::Event> queue_;
  std::map<rgm::CommandId, Answered> answers_;
  struct Validation {
    int running = 0;
    bool good = true;
    std::function<void(bool)> then;
  };
  std::map<int, std::shared_ptr<Validation>> validations_;  // by launch number
  std::map<int, NodeId> reboots_;  // launch number of the reboot command -> node
  std::vector<std::function<void()>> idle_waits_;
  std::uint16_t last_command_ = 0;
  std::string written_;
};

// --- requests ------------------------------------------------------------------------------------

// What the cluster's commands ask of fake-rgm (call.hpp): checks it, changes the configuration,
// hands commands to the executor and answers when those are over. Fake-rgm's one thread; nothing
// here waits.
//
//   requests.handle(Json::parse(line), std::make_shared<Reply>(socket, write_snapshot));

// The answer that a waiting command gets. It is shared by all parts of a request (a switch of three
// groups has three); when the last part lets go of it, it is sent.
//
//   auto reply = std::make_shared<Reply>(socket, [] {});
//   reply->refuse(ClError::noent, "web-rg: there is no such group");
class Reply {
 public:
  // `before_sending`: brings cluster.json up to date, for whoever reads it after the answer.
  Reply(int socket, std::function<void()> before_sending)
      : socket_(socket), before_sending_(std::move(before_sending)) {}
  ~Reply() {
    before_sending_();
    (void)send_line(socket_, Json{{"code", code_}, {"out", out_}, {"err", err_}}.dump());
    ::close(socket_);
  }
  Reply(const Reply&) = delete;
  Reply& operator=(const Reply&) = delete;

  // The first failure's code counts; all texts are kept.
  void refuse(int code, const std::string& text) {
    if (code_ == 0) code_ = code;
    err_ += (err_.empty() ? "" : "; ") + text;
  }
  void refuse(ClError code, const std::string& text) { refuse(static_cast<int>(code), text); }
  void say(const std::string& text) { out_ += text + "\n"; }
  bool good() const { return code_ == 0; }

 private:
  int socket_;
  std::function<void()> before_sending_;
  int code_ = 0;
  std::string out_;
  std::string err_;
};
using ReplyPtr = std::shared_ptr<Reply>;

class Requests {
 public:
  Requests(Cluster& cluster, Executor& executor) : cluster_(cluster), executor_(executor) {}
  void handle(const Json& request, const ReplyPtr& reply);

 private:
  // groups
  void group_request(const Json& r, const ReplyPtr& reply);
  void create_group(const Json& r, const std::string& name, const ReplyPtr& reply);
  void act_on_group(const Json& r, rgm::GroupId id, const ReplyPtr& reply);
  void set_group(const Json& r, rgm::GroupId id, const ReplyPtr& reply);
  void set_managed(rgm::GroupId id, bool managed, const ReplyPtr& reply);
  void bring_online(const Json& r, rgm::GroupId id, const ReplyPtr& reply);
  void delete_group(const Json& r, rgm::GroupId id, const ReplyPtr& reply);
  void evacuate(const Json& r, const ReplyPtr& reply);
  // resources
  void resource_request(const Json& r, const ReplyPtr& reply);
  void create_resource(const Json& r, const ReplyPtr& reply);
  void commit_new_resource(rgm::GroupId id, bool disabled, const ReplyPtr& reply);
  void set_resource(const Json& r, rgm::GroupId id, const ReplyPtr& reply);
  void act_on_resource(const Json& r, rgm::GroupId id, const ReplyPtr& reply);
  void delete_resource(const Json& r, rgm::GroupId id, const ReplyPtr& reply);
  void validate(rgm::GroupId id, std::function<void(bool)> then);
  // the rest
  void control(const Json& r, const ReplyPtr& reply);
  void set_status(const Json& r, const ReplyPtr& reply);
  void change_types(const Json& r, const ReplyPtr& reply);
  void membership(const Json& r, const ReplyPtr& reply);

  // Hands a command over; its answer goes into the reply.
  void give(rgm::Verb verb, rgm::GroupId id, NodeId node, const ReplyPtr& reply,
            std::uint16_t seconds = 0);
  void report(const rgm::Answer& answer, const ReplyPtr& reply) const;
  // none: refused already.
  NodeId want_node(const Json& r, const ReplyPtr& reply) const;

  Cluster& cluster_;
  Executor& executor_;
};

// --- rgm loop ------------------------------------------------------------------------------------

// Fake-rgm's loop: requests from the socket, ends of processes, timers, SIGTERM. Only one fake-rgm
// runs in a state folder (file lock `rgm.lock`); it leaves no process behind. It blocks until
// SIGTERM or SIGINT.
//
//   return run_rgm(options);           // 0 after SIGTERM; 1 with a line on standard error

struct RgmOptions {
  std::vector<std::string> nodes;
  NodeSet members = {};  // at first
  std::string private_pattern;
  rgm::Rules rules = {};
  ExecutorOptions executor;
};

int run_rgm(const RgmOptions& options);

}  // namespace xvm::fakes::gds
