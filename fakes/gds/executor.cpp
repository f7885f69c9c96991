#include "fakes/gds/executor.hpp"

#include <fmt/format.h>

namespace xvm::fakes::gds {

// --- executor ------------------------------------------------------------------------------------

using rgm::CommandId;
using rgm::GroupId;
using rgm::Method;

Executor::Executor(ExecutorOptions options, Cluster& cluster)
    : options_(std::move(options)),
      cluster_(cluster),
      log_(options_.folder.log()),
      launches_(options_.prefix, options_.folder, options_.mark, options_.commands),
      timers_(options_.interval_scale) {}

CommandId Executor::remember(Answered answered) {
  do ++last_command_;
  while (last_command_ == 0 || answers_.contains(CommandId{last_command_}));
  answers_[CommandId{last_command_}] = std::move(answered);
  return CommandId{last_command_};
}

void Executor::command(rgm::Command command, Answered answered) {
  command.id = remember(std::move(answered));
  feed(command);
}

void Executor::control(rgm::ControlCall call, Answered answered) {
  call.id = remember(std::move(answered));
  feed(call);
}

void Executor::work() {
  take_ends();
  for (;;) {
    // One timer at a time: handling the first may cancel the second.
    if (queue_.empty()) {
      const auto timer = timers_.take_expired();
      if (!timer) break;
      feed(rgm::Expired{*timer});
    }
    const rgm::Event event = queue_.front();
    queue_.pop_front();
    handle(event);
  }
  tell_idle();
}

int Executor::wait_ms() { return timers_.wait_ms(); }

void Executor::handle(const rgm::Event& event) {
  rgm::Outbox out;
  rgm::step(cluster_.state(), event, out);
  // The agent may look before it is launched or answered: the file comes first.
  write_snapshot();
  for (const rgm::Action& action : out) execute(action);
}

void Executor::write_snapshot() {
  std::string text = cluster_.snapshot().dump(1);
  if (text == written_) return;
  replace_text(options_.folder.snapshot(), text);
  written_ = std::move(text);
}

namespace {

template <class... F>
struct Overloaded : F... {
  using F::operator()...;
};
template <class... F>
Overloaded(F...) -> Overloaded<F...>;

}  // namespace

void Executor::execute(const rgm::Action& action) {
  std::visit(
      Overloaded{
          [&](const rgm::Launch& a) { launch(a); }, [&](const rgm::Kill& a) { kill(a); },
          [&](const rgm::KillTag& a) { kill_tag(a); }, [&](const rgm::Arm& a) { timers_.arm(a); },
          [&](const rgm::Cancel& a) { timers_.cancel(a); },
          [&](const rgm::RebootNode& a) { reboot(a.node); },
          [&](const rgm::Answer& a) { answer(a); }, [&](const rgm::Log& a) { write_line(a); }},
      action);
}

void Executor::answer(const rgm::Answer& answer) {
  const auto found = answers_.find(answer.id);
  if (found == answers_.end()) return;
  const Answered answered = std::move(found->second);
  answers_.erase(found);
  answered(answer);
}

std::string Executor::place(GroupId group, NodeId node, Method method) const {
  std::string text;
  if (node != NodeId::none) text += " node=" + cluster_.node_name(node);
  if (cluster_.has(group)) {
    const ClusterGroup& g = cluster_.group(group);
    text += " group=" + g.name;
    if (g.resource.is_object()) text += " resource=" + g.resource.value("name", "");
  }
  if (method != Method::none) text += fmt::format(" method={}", to_text(method));
  return text;
}

void Executor::write_line(const rgm::Log& line) {
  const std::string number = line.line == rgm::Line::state_change
                                 ? std::string(to_text(static_cast<rgm::RgState>(line.number)))
                                 : std::to_string(line.number);
  log_.line(fmt::format("rgm{} number={} text='{}'", place(line.group, line.node, line.method),
                        number, to_text(line.line)));
}

void Executor::node_died(NodeId node, rgm::Death how) {
  log_.line(fmt::format("node-died node={} how={}", cluster_.node_name(node), to_text(how)));
  launches_.kill_node(node, cluster_.node_name(node));
  feed(rgm::NodeDied{node, how});
}

// Failover_mode HARD: the death is told when the reboot command is over.
void Executor::reboot(NodeId node) {
  log_.line("reboot node=" + cluster_.node_name(node));
  LaunchOrder order;
  for (const std::string& word : options_.reboot) {
    order.words.push_back(replaced(word, "{node}", cluster_.node_name(node)));
  }
  const Launched* launched = order.words.empty() ? nullptr : launches_.start(std::move(order));
  if (launched == nullptr) return node_died(node, rgm::Death::failfast);
  reboots_[launched->number] = node;
}

bool Executor::idle() const {
  if (!queue_.empty() || !reboots_.empty() || launches_.methods_run(/*probes_too=*/false)) {
    return false;
  }
  for (const GroupId id : cluster_.group_ids()) {
    if (!cluster_.at_rest(id)) return false;
  }
  return true;
}

void Executor::tell_idle() {
  if (idle_waits_.empty() || !idle()) return;
  const auto waits = std::move(idle_waits_);
  idle_waits_.clear();
  for (const auto& done : waits) done();
}

void Executor::end() {
  log_.line("end of fake-rgm");
  launches_.kill_all(cluster_.nodes());
  while (!answers_.empty()) {
    answer({answers_.begin()->first, rgm::SchaErr::fail, rgm::Why::overridden});
  }
  idle_waits_.clear();
}

// --- processes -----------------------------------------------------------------------------------

// Processes of the executor: methods, the tags of SUNW.gds, and their ends.

std::string Executor::tag_of(GroupId group) const {
  const ClusterGroup& g = cluster_.group(group);
  return fmt::format("{},{},0.svc", g.name, g.resource.value("name", ""));
}

// As under /var/cluster/logs/DS.
std::filesystem::path Executor::output_of(const ClusterGroup& group, Method method) const {
  const auto folder = options_.folder.path / "logs" / group.name / group.resource.value("name", "");
  std::error_code ignored;
  std::filesystem::create_directories(folder, ignored);
  return folder / (method == Method::probe ? "probe_log.txt" : "start_stop_log.txt");
}

std::vector<std::string> Executor::words_for(const rgm::Launch& order, const std::string& line) {
  std::vector<std::string> words{"sh", "-c", line};
  const ClusterGroup& g = cluster_.group(order.group);
  if (order.method != Method::start || !runs_through_sunw_gds(cluster_.type_of(g))) return words;
  const int level = g.resource.at("extensions").value("Child_mon_level", -1);
  const std::vector<std::string> watched{(options_.commands / "pmf-watch").string(),
                                         std::to_string(launches_.next_number()),
                                         std::to_string(level), tag_of(order.group)};
  words.insert(words.begin(), watched.begin(), watched.end());
  return words;
}

void Executor::launch(const rgm::Launch& order) {
  const ClusterGroup& g = cluster_.group(order.group);
  const std::string line =
      g.resource.is_object() ? method_command(cluster_.type_of(g), g.resource, g.name, order.method)
                             : std::string();
  const std::string where = place(order.group, order.node, order.method);
  if (line.empty()) {  // no such method: as good as done
    log_.line("launch" + where + " command=none");
    return feed(rgm::MethodEnded{order.group, order.node, order.method, false, 0});
  }
  const auto words = words_for(order, line);
  Launched* launched =
      launches_.start({order.group, order.node, order.method, cluster_.node_name(order.node), words,
                       output_of(g, order.method)});
  if (launched == nullptr) {
    log_.line("launch" + where + " failed: cannot fork");
    return feed(rgm::MethodEnded{order.group, order.node, order.method, true, 0});
  }
  launched->tag_alive = words.size() > 3;
  log_.line(fmt::format("launch{} timeout_s={} share_s={} number={} pid={} command='{}'", where,
                        order.timeout_s, order.share_s, launched->number, launched->pid, line));
}

void Executor::kill(const rgm::Kill& order) {
  Launched* launched = launches_.find(order.group, order.node, order.method);
  if (launched == nullptr) return;
  log_.line(fmt::format("kill{} number={}", place(order.group, order.node, order.method),
                        launched->number));
  launches_.kill(*launched);
}

void Executor::kill_tag(const rgm::KillTag& order) {
  const std::string tag = tag_of(order.group);
  log_.line("kill-tag" + place(order.group, order.node, Method::none) + " tag=" + tag);
  (void)launches_.start({GroupId::none,
                         order.node,
                         Method::none,
                         cluster_.node_name(order.node),
                         {(options_.commands / "pmfadm").string(), "-s", tag, "-w",
                          std::to_string(order.within_s), "KILL"}});
}

void Executor::take_ends() {
  for (const LaunchEnd& end : launches_.reap()) ended(end);
}

void Executor::validate(GroupId group, const std::string& line, std::function<void(bool)> then) {
  const ClusterGroup& g = cluster_.group(group);
  const int timeout_s = g.resource.at("properties").value("Validate_timeout", 300);
  const auto validation = std::make_shared<Validation>();
  validation->then = std::move(then);
  for (const std::string node : part(part(g.group, "properties"), "Nodelist")) {
    const NodeId id = cluster_.node_id(node);
    if (!rgm::node_is_up(cluster_.state(), id)) continue;
    const Launched* launched = launches_.start({group,
                                                id,
                                                Method::validate,
                                                node,
                                                {(options_.commands / "hatimerun").string(), "-t",
                                                 std::to_string(timeout_s), "sh", "-c", line},
                                                output_of(g, Method::validate)});
    log_.line(fmt::format("launch{} timeout_s={} command='{}'", place(group, id, Method::validate),
                          timeout_s, line));
    if (launched == nullptr) {
      validation->good = false;
      continue;
    }
    ++validation->running;
    validations_[launched->number] = validation;
  }
  if (validation->running == 0) validation->then(validation->good);
}

// Commands of this program's own: reboots and validations.
bool Executor::ended_otherwise(const LaunchEnd& end) {
  if (const auto found = reboots_.find(end.launched.number); found != reboots_.end()) {
    const NodeId node = found->second;
    reboots_.erase(found);
    node_died(node, rgm::Death::failfast);
    return true;
  }
  const auto found = validations_.find(end.launched.number);
  if (found == validations_.end()) return end.launched.order.group == GroupId::none;
  write_end(end);
  const auto validation = found->second;
  validations_.erase(found);
  // A node that dies meanwhile has no say.
  if (!end.launched.forgotten) validation->good &= !end.killed && end.exit_code == 0;
  if (--validation->running == 0 && cluster_.has(end.launched.order.group)) {
    validation->then(validation->good);
  }
  return true;
}

void Executor::write_end(const LaunchEnd& end) {
  const LaunchOrder& order = end.launched.order;
  log_.line(fmt::format("end{} exit={} killed={} ms={} number={}{}",
                        place(order.group, order.node_id, order.method), end.exit_code,
                        end.killed ? "yes" : "no", end.ms, end.launched.number,
                        end.launched.forgotten ? " node-died=yes" : ""));
}

void Executor::ended(const LaunchEnd& end) {
  const LaunchOrder& order = end.launched.order;
  if (ended_otherwise(end)) return;
  write_end(end);
  if (end.launched.forgotten || !cluster_.has(order.group)) return;
  if (!end.launched.end_told) {
    feed(rgm::MethodEnded{order.group, order.node_id, order.method, end.killed,
                          static_cast<std::uint8_t>(end.exit_code)});
  }
  // The watcher of a tag was killed without having said what became of the tag.
  if (end.launched.tag_alive && !end.launched.killed) {
    feed(rgm::PmfTag{order.group, order.node_id, rgm::TagEvent::tree_died});
  }
}

void Executor::process_monitor_says(int number, std::string_view what, int code) {
  Launched* launched = launches_.find(number);
  if (launched == nullptr || launched->killed || launched->forgotten) return;
  const LaunchOrder& order = launched->order;
  log_.line(fmt::format("pmf{} what={} exit={} number={}",
                        place(order.group, order.node_id, order.method), what, code, number));
  if (what == "command-ended") {
    launched->end_told = true;
    return feed(rgm::MethodEnded{order.group, order.node_id, order.method, false,
                                 static_cast<std::uint8_t>(code)});
  }
  launched->tag_alive = false;
  feed(rgm::PmfTag{order.group, order.node_id,
                   what == "withdrawn" ? rgm::TagEvent::withdrawn : rgm::TagEvent::tree_died});
}

}  // namespace xvm::fakes::gds
