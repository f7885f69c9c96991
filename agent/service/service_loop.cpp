#include "agent/service/service_loop.hpp"

#include "agent/control/watch_list.hpp"
#include "agent/crm/attribute_sets.hpp"
#include "agent/crm/cib_values.hpp"
#include "agent/crm/live_cib.hpp"
#include "agent/crm/probe_history.hpp"
#include "agent/driver/reason_words.hpp"
#include "agent/pacemaker/guest_attribute.hpp"
#include "agent/pacemaker/new_hold.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/pacemaker/running_parameters.hpp"
#include "agent/pacemaker/utilization_note.hpp"
#include "agent/service/guest_status.hpp"
#include "agent/service/joined_nodes.hpp"
#include "agent/service/task_executor.hpp"
#include "agent/service/unfinished_commands.hpp"
#include "agent/store/claim_migration.hpp"
#include "model/node/leave.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <functional>
#include <future>
#include <mutex>
#include <set>
#include <thread>

namespace xvm::agent {

namespace {

using node::Task;

constexpr std::int64_t ask_every = node::idle_look_every_s / node::look_every_s;  // looks
constexpr int chores_each_look = 4;
constexpr std::int64_t oldest_status_s = 3;
// A task that takes longer goes on beside those of other guests.
constexpr auto longest_turn = std::chrono::seconds(2);

constexpr bool is_chore(Task task) {
  return task == Task::reconcile || task == Task::write_utilization;
}

Options options_of(const KnownGuest& guest, Options options) {
  options.resource = guest.resource;
  options.state_folder = guest.state_folder;
  return options;
}

class GuestLoop {
 public:
  GuestLoop(const Options& common, const HostPrograms& programs, const GuestAccess& access,
            const Tell& tell)
      : common_(common),
        programs_(programs),
        access_(access),
        tell_([this, &tell](const std::string& line) {
          const std::scoped_lock lock(telling_);
          tell(line);
        }) {}

  void look() {
    collect();
    keep_watchers();
    const auto needs_attention = &node::LocalHistory::needs_attention;
    if (--quiet_ <= 0 || is_urgent() ||
        std::ranges::any_of(remembered(), needs_attention, &KnownGuest::history)) {
      ask_and_act();
    }
  }

  // Between two looks: a held guest has no cluster to restart it.
  void glance() {
    collect();
    keep_watchers();
    if (is_urgent() && !has_only_jobs()) ask_and_act();
  }

  void finish() {
    for (const auto& [resource, running] : running_) running.end.wait();
    collect();
  }

 private:
  struct RunningTask {
    KnownGuest guest;
    Task task;
    std::future<TaskResult> end;
  };

  void collect() {
    for (auto one = running_.begin(); one != running_.end();) {
      RunningTask& running = one->second;
      if (running.end.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
        ++one;
        continue;
      }
      const TaskResult end = running.end.get();
      memories_[one->first].note_end(end.run, uptime_s());
      report(running.guest, end);
      one = running_.erase(one);
    }
  }

  // A node without guests has no monitor that would replace a watcher.
  void keep_watchers() const {
    std::set<std::string> bases{common_.state_folder};
    for (const auto& [resource, base] : marks_.state_folders) bases.insert(base);
    for (const std::string& base : bases) {
      if (awaits_guests(base)) (void)start_watcher(base);
    }
  }

  bool is_urgent() {
    note_news();
    return is_alert_ || has_news_;
  }

  void note_news() {
    const auto found = pacemaker::RunningParameters{}.last_found();
    const bool has_found = std::exchange(found_, found) != found;
    if (!cib_.has_new_configuration() && !has_found) return;
    has_news_ = true;
    news_s_ = uptime_s();
  }

  // A drain writes the configuration every few seconds, and asking for the status is costly.
  bool has_only_jobs() {
    if (is_alert_) return false;
    has_news_ = false;
    quiet_ = 0;
    const std::optional<Marks> marks = read_marks(programs_.crm);
    return marks && marks->has_drain_under_way() && marks->resources().empty() &&
           marks->dependencies.empty();
  }

  std::vector<KnownGuest> remembered() const {
    return remembered_guests(common_.state_folder, marks_.state_folders);
  }

  // A mark is taken back by any node, also by one that has never had the guest.
  void add_marked(std::vector<KnownGuest>& guests) {
    for (const std::string& resource : marks_.resources()) {
      if (std::ranges::count(guests, resource, &KnownGuest::resource) > 0) continue;
      if (self_.empty())
        self_ = guests.empty() ? pacemaker::own_name({}, 5'000) : guests.front().node;
      const auto own = marks_.state_folders.find(resource);
      guests.push_back({resource, self_,
                        own == marks_.state_folders.end() ? common_.state_folder : own->second});
    }
  }

  void ask_and_act() {
    note_news();
    has_news_ = false;
    ask();
    if (!status_.nodes.empty()) {
      is_alert_ = false;
      revise_holds();
    }
    const JoinedNodes joined(status_);
    std::vector<KnownGuest> guests = remembered();
    for (const KnownGuest& guest : guests) joined.remember(options_of(guest, common_));
    add_marked(guests);
    quiet_ = guests.empty() && !marks_.has_dependency_holds() ? ask_every : 0;
    if (status_.nodes.empty() || guests.empty()) return;
    is_waiting_ = false;
    chores_ = static_cast<int>(
        std::ranges::count_if(running_, [](const auto& one) { return is_chore(one.second.task); }));
    // The chores go round, so that no guest's turn is always taken by another.
    const std::size_t first = after_chore_;
    for (std::size_t i = first; i < first + guests.size() && !status_.nodes.empty(); ++i) {
      const int before = chores_;
      look_at(guests[i % guests.size()]);
      if (chores_ != before) after_chore_ = (i + 1) % guests.size();
      if (uptime_s() - asked_s_ > oldest_status_s) ask();
    }
    const bool is_settled = status_.is_member(guests.front().node) && marks_.resources().empty() &&
                            !marks_.has_dependency_holds() && chores_ == 0 && !is_waiting_;
    quiet_ = is_settled ? ask_every : 0;
    // After a probe, a changed parameter would restart the guest.
    if (!marks_.has_drain_under_way() &&
        pacemaker::advance_probe_records(programs_.crm.within(10'000))) {
      quiet_ = 0;
      is_alert_ |= uptime_s() - news_s_ < 30;
    }
  }

  void revise_holds() {
    if (!node::revision_is_due(marks_.has_dependency_holds(), revision_s_, uptime_s())) return;
    const TaskOrder order{.crm = programs_.crm, .state_folder = common_.state_folder};
    if (run_task(begin_task(Task::revise_holds), order).run.has_revised) ask();
  }

  void ask() {
    read_status();
    const std::optional<Marks> marks =
        status_.nodes.empty() ? std::nullopt : read_marks(programs_.crm);
    // Unknown holds are not ended holds: the last marks stay, and nothing is decided.
    if (marks) marks_ = *marks;
    if (!marks) status_ = {};
    asked_s_ = uptime_s();
  }

  void read_status() {
    const CrmClient& crm = programs_.crm;
    CommandRun cib = crm.within(10'000).cib().query();
    if (!cib.succeeded()) {
      status_ = {};
      return;
    }
    if (!status_.nodes.empty() && cib.output == status_source_) return;
    const auto has = [&](const char* text) { return cib.output.find(text) != std::string::npos; };
    const bool has_fail_count = has("fail-count-");
    // Each further process slows a drain down.
    const bool is_busy = std::ranges::any_of(status_.resources, &CrmResource::is_pending);
    status_ = (has_fail_count && !is_busy ? crm.status_with_all_fail_counts() : crm.status())
                  .value_or(CrmStatus{});
    // Failures expire and rules begin to apply without a change of the CIB.
    status_source_ = has_fail_count || has("<date_expression") ? "" : std::move(cib.output);
  }

  static LocalFolder folder_of(const KnownGuest& guest) {
    return {guest.state_folder, guest.resource};
  }

  // While the guest's actions are traced.
  static std::string trace_file_of(const KnownGuest& guest) {
    const std::string path = folder_of(guest).path() + "/trace.ndjson";
    std::error_code missing;
    const auto written = std::filesystem::last_write_time(path, missing);
    const bool is_recent =
        written > std::filesystem::file_time_type::clock::now() - std::chrono::hours(1);
    return is_recent ? path : "";
  }

  void look_at(const KnownGuest& guest) {
    auto view = view_of(guest, status_, marks_);
    if (!view) return;
    if (guest.history.has_utilization_note && !view->is_here && !view->is_pending) {
      pacemaker::forget_utilization(folder_of(guest));
    }
    // The sweeps that follow each move would slow a drain down.
    const bool can_wait =
        !is_ours(view->hold) && !view->has_constraint && marks_.has_drain_under_way();
    is_waiting_ |= can_wait;
    view->is_calm = std::ranges::none_of(status_.resources, &CrmResource::is_pending) &&
                    chores_ < chores_each_look && !can_wait;
    node::GuestMemory& memory = memories_[guest.resource];
    const bool is_running = running_.contains(guest.resource);
    const Task task = is_running ? Task::none : next_task(*view, memory, uptime_s());
    is_alert_ |=
        ((is_ours(view->hold) || view->has_refused) && view->is_here) || view->is_restarting;
    is_waiting_ |= memory.start.next_s != 0 || is_running;
    if (task == Task::none) return;
    if (is_chore(task)) ++chores_;
    auto end = std::async(std::launch::async, &GuestLoop::run, this, guest, task,
                          memory.task_setting(uptime_s()));
    (void)end.wait_for(longest_turn);
    running_.emplace(guest.resource, RunningTask{guest, task, std::move(end)});
    collect();
  }

  // On a thread of its own.
  TaskResult run(const KnownGuest& guest, Task task, node::TaskSetting setting) {
    return run_task(
        begin_task(task, setting),
        {.resource = guest.resource,
         .crm = programs_.crm,
         .deadline = in_seconds(timeout_s(task)),
         .node = guest.node,
         .state_folder = common_.state_folder,
         .observe =
             [&](const std::string& node) {
               return access_.observe(options_of(guest, common_), node);
             },
         .send_shutdown = std::bind_front(access_.send_shutdown, options_of(guest, common_)),
         .announce_shutdown = [&](const std::string& node) { announce_shutdown(guest, node); },
         .could_boot = std::bind_front(access_.could_boot, options_of(guest, common_)),
         .perform =
             [&](node::Request request) {
               if (request != node::Request::abort_migration)
                 return node::Reply{.ok = perform(task, guest)};
               tell_(guest.resource + ": cancelling its migration, which delays a recovery");
               return access_.abort_migration(options_of(guest, common_),
                                              in_seconds(timeout_s(task)));
             },
         .trace_file = trace_file_of(guest)});
  }

  void announce_shutdown(const KnownGuest& guest, const std::string& node) {
    const std::string why =
        "Pacemaker has exited there, and it lacks its ticket or keeps another resource down";
    if (tell_once(guest, fmt::format("{0}: shutting it down on {1}: {2}. If it ignores the "
                                     "request, start Pacemaker on {1}",
                                     guest.resource, node, why)))
      pacemaker::record_not_held(common_.state_folder, guest.resource, node, why);
  }

  void report(const KnownGuest& guest, const TaskResult& end) {
    const Task task = end.run.task;
    const std::string outcome = end.trouble.empty() ? "Pacemaker may try again" : end.trouble;
    const bool allows_start = task == Task::allow_start || task == Task::retry_start;
    if (allows_start && guest.history.start_failed) {
      tell_(fmt::format("{}: its last start here failed: {}. {}", guest.resource,
                        words_of(guest.start_reason).means, outcome));
    } else if (allows_start) {
      tell_(fmt::format("{}: clearing its fail count. {}", guest.resource, outcome));
    }
    if (end.run.stage != node::Stage::hold) return;
    if (!end.trouble.empty()) {
      tell_once(guest, fmt::format("{}: it stays unmanaged: {}", guest.resource, end.trouble));
    } else if (!is_set_by_us(end.run.status.hold)) {
      tell_(guest.resource + ": Pacemaker manages it again");
    }
  }

  // Returns whether it was news.
  bool tell_once(const KnownGuest& guest, const std::string& text) {
    const std::scoped_lock lock(telling_);
    const bool is_news = std::exchange(told_[guest.resource], text) != text;
    if (is_news) tell_(text);
    return is_news;
  }

  bool perform(Task task, const KnownGuest& guest) {
    if (task == Task::adopt) return run_xvm(task, guest, tell_);
    if (task == Task::write_utilization) return write_utilization(guest);
    std::string said;
    const bool has_ended_well = run_xvm(
        task, guest, [&](const std::string& line) { said += (said.empty() ? "" : "\n") + line; });
    tell_once(guest, said);
    return has_ended_well;
  }

  // The command of the same name.
  bool run_xvm(Task task, const KnownGuest& guest, const Tell& tell) const {
    constexpr int degraded = 3;
    const int code = run_and_tell_output(
        programs_.xvm,
        {std::string(to_text(task)), guest.resource, "--state-folder", guest.state_folder},
        timeout_s(task) * 1'000, tell);
    return code == 0 || code == degraded;
  }

  bool write_utilization(const KnownGuest& guest) const {
    const auto noted = pacemaker::noted_utilization(folder_of(guest));
    if (!noted || !programs_.crm.within(2'000).await_idle()) return false;
    const std::string trouble =
        pacemaker::write_utilization(guest.resource, *noted, programs_.crm.within(10'000));
    if (!trouble.empty()) tell_(guest.resource + ": " + trouble);
    pacemaker::forget_utilization(folder_of(guest));
    return trouble.empty();
  }

  const Options& common_;
  const HostPrograms& programs_;
  const GuestAccess& access_;
  std::recursive_mutex telling_;  // also guards told_
  Tell tell_;
  CrmStatus status_;  // without nodes: Pacemaker does not answer
  Marks marks_;       // as Pacemaker told them last
  std::int64_t revision_s_ = 0;
  std::string self_;
  bool is_alert_ = false;
  bool is_waiting_ = false;  // for the end of a pause
  std::int64_t asked_s_ = 0;
  std::int64_t quiet_ = 0;  // looks until Pacemaker is asked again
  CibWatch cib_{programs_.crm};
  std::filesystem::file_time_type found_;  // when a probe last found a guest here
  bool has_news_ = false;                  // of that, or of the configuration
  std::int64_t news_s_ = 0;
  std::string status_source_;  // the CIB of which status_ is all that can be said; empty: none
  int chores_ = 0;
  std::size_t after_chore_ = 0;
  std::map<std::string, node::GuestMemory> memories_;
  std::map<std::string, std::string> told_;
  std::map<std::string, RunningTask> running_;  // by resource
};

// Returns what is still to be done; empty: nothing.
std::string try_release(const Options& common, const CrmClient& crm, node::LeaveTimeout& timeout,
                        std::int64_t longest_s, const GuestAccess& access, const Tell& tell) {
  const std::optional<Marks> marks = read_marks(crm);
  if (marks && marks->holds.empty() && marks->dependencies.empty()) return {};
  const CrmMonAnswer answer = crm.ask_status();
  if (answer.no_cluster) return {};
  if (!marks || !answer.status) return "Pacemaker does not tell which guests are held";
  if (std::ranges::any_of(answer.status->resources, &CrmResource::is_pending))
    timeout.note_pending_action(uptime_s(), longest_s);
  const Deadline deadline = in_seconds(timeout.task_s(uptime_s()));
  const auto guests = remembered_guests(common.state_folder, marks->state_folders);
  const std::string self = guests.empty() ? pacemaker::own_name({}, 5'000) : guests.front().node;
  const auto with_place = [&](const std::string& resource, node::HeldResource held) {
    const auto nodes = answer.status->active_on(resource);
    held.is_here = std::ranges::count(nodes, self) > 0;
    held.is_nowhere = nodes.empty();
    return held;
  };
  const auto observe = [&](const std::string& resource, const std::string& node) {
    const auto guest = std::ranges::find(guests, resource, &KnownGuest::resource);
    return guest == guests.end() ? Seen::unknown : access.observe(options_of(*guest, common), node);
  };
  const auto run = [&](Task task, const std::string& resource) {
    return run_task(begin_task(task), {.resource = resource,
                                       .crm = crm,
                                       .deadline = deadline,
                                       .leaving = self,
                                       .state_folder = common.state_folder,
                                       .observe = std::bind_front(observe, resource)});
  };
  // Each question to libvirt may take seconds, so the guests that Pacemaker lists here come first.
  const bool has_listed_guest = std::ranges::any_of(
      marks->holds, [&](const auto& held) { return with_place(held.first, {}).is_here; });
  auto holds = marks->holds;
  for (const std::string& id : marks->dependencies) holds.emplace(id, node::Hold::dependency);
  std::string left;
  for (const auto& [resource, hold] : holds) {
    const bool is_last_try = timeout.is_last_try(uptime_s());
    const bool may_ask = (is_last_try || !has_listed_guest) && timeout.left_s(uptime_s()) > 0;
    const node::HeldResource guest =
        with_place(resource, {.hold = hold,
                              .here = may_ask ? observe(resource, self) : Seen::unknown,
                              .is_last_try = is_last_try});
    if (!delays_leave(guest)) continue;
    const Task task = task_before_leave(guest);
    const TaskResult end = task == Task::none ? TaskResult{} : run(task, resource);
    left = resource + " may still be held" + (end.trouble.empty() ? "" : ": " + end.trouble);
    const bool releases = task == Task::release_hold || task == Task::force_release;
    if (releases && end.trouble.empty() && !end.run.leaves_hold())
      tell(resource + ": Pacemaker manages it again, because it stops on this node");
  }
  if (!marks->has_dependency_holds()) return left;
  (void)run(Task::revise_holds, "");
  const Marks revised = read_marks(crm).value_or(*marks);
  for (const std::string& id : revised.dependencies) {
    if (delays_leave(with_place(id, {.is_held_after_revision = true})))
      return id + " is still held with a guest";
  }
  return left;
}

}  // namespace

void run_service(const Options& common, const HostPrograms& programs, std::int64_t rounds,
                 const GuestAccess& access, const Tell& tell) {
  GuestLoop guests(common, programs, access, tell);
  ClaimMigration claims(common.state_folder,
                        [&programs] { return programs.crm.within(4'000).await_idle(); });
  UnfinishedCommands unfinished(common.state_folder, programs, tell);
  for (std::int64_t round = 1;; ++round) {
    guests.look();
    unfinished.look();
    if (const std::string news = claims.attend(uptime_s()); !news.empty()) tell(news);
    if (round == rounds) return guests.finish();
    for (std::int64_t left_s = node::look_every_s; left_s > 0;) {
      std::this_thread::sleep_for(std::chrono::seconds(node::alert_look_every_s));
      left_s -= node::alert_look_every_s;
      if (left_s > 0) guests.glance();
    }
  }
}

void release_holds(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
                   const GuestAccess& access, const Tell& tell) {
  const std::int64_t longest_s = host_shutdown(programs).value_or(node::HostShutdown{}).holds_s();
  node::LeaveTimeout timeout{uptime_s(), std::min(timeout_s, longest_s)};
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
    const std::string left = try_release(common, programs.crm, timeout, longest_s, access, tell);
    if (left.empty()) return;
    if (timeout.left_s(uptime_s()) > 0) continue;
    tell(left + "; what is unmanaged stays active when Pacemaker stops here: see xvm status");
    return;
  }
}

}  // namespace xvm::agent
