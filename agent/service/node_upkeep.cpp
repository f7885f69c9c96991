#include "agent/service/node_upkeep.hpp"

#include "agent/cluster/node/joined_nodes.hpp"
#include "agent/cluster/node/marks.hpp"
#include "agent/cluster/ocf/running_parameters.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/pacemaker/probe_history.hpp"
#include "model/jobs/controller.hpp"

#include <algorithm>
#include <set>

namespace xvm::agent {
namespace {

template <class Result>
bool is_running(const std::future<Result>& worker) {
  return worker.valid() && worker.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
}

}  // namespace

NodeUpkeep::NodeUpkeep(Options locations, HostPrograms programs, Tell tell)
    : locations_(std::move(locations)),
      programs_(std::move(programs)),
      tell_(std::move(tell)),
      claims_(locations_.state_folder,
              [this] { return programs_.crm.within(4'000).await_idle(); }) {}

bool NodeUpkeep::tick(const CrmStatus& status) {
  const auto found = pacemaker::RunningParameters{}.last_found();
  const bool has_found = std::exchange(found_, found) != found;
  const bool is_reconfigured = cib_.has_new_configuration();
  if (is_reconfigured) read_configuration();
  keep_watchers();
  keep_probe_records(has_found || is_reconfigured);
  if (!has_passed(next_look_)) return has_found;
  next_look_ = in_seconds(jobs::waiting_look_s - 1);
  if (!is_running(leftovers_)) {
    leftovers_ = std::async(std::launch::async, [this] {
      unfinished_.look();
      if (const std::string news = claims_.attend(uptime_s()); !news.empty()) tell_(news);
    });
  }
  return look_at_guests(status) || has_found;
}

void NodeUpkeep::finish() {
  if (records_.valid()) records_.wait();
  if (leftovers_.valid()) leftovers_.wait();
  next_look_ = {};
}

void NodeUpkeep::read_configuration() {
  const std::optional<Marks> marks = read_marks(programs_.crm);
  if (!marks) return;
  state_folders_ = marks->state_folders;
  has_drain_ = marks->has_drain_under_way();
}

// A node without guests has no monitor that would replace a watcher.
void NodeUpkeep::keep_watchers() const {
  std::set<std::string> bases{locations_.state_folder};
  for (const auto& [resource, base] : state_folders_) bases.insert(base);
  for (const std::string& base : bases) {
    if (awaits_guests(base)) (void)start_watcher(base);
  }
}

// After a probe, a changed parameter would restart the guest.
void NodeUpkeep::keep_probe_records(bool has_news) {
  if (has_news) {
    next_records_ = {};
    hurry_until_ = in_seconds(30);
  }
  if (is_running(records_)) return;
  if (records_.valid() && records_.get()) {
    next_records_ =
        std::min(next_records_, in_seconds(has_passed(hurry_until_) ? jobs::waiting_look_s : 0));
  }
  if (has_drain_ || !has_passed(next_records_)) return;
  next_records_ = in_seconds(has_passed(hurry_until_) ? jobs::idle_look_s : jobs::waiting_look_s);
  records_ = std::async(std::launch::async, pacemaker::advance_probe_records,
                        programs_.crm.within(10'000));
}

bool NodeUpkeep::look_at_guests(const CrmStatus& status) {
  const std::vector<KnownGuest> guests = remembered_guests(locations_.state_folder, state_folders_);
  if (!status.nodes.empty() && (nodes_ != status.node_names() || has_passed(next_node_lists_))) {
    nodes_ = status.node_names();
    next_node_lists_ = in_seconds(jobs::idle_look_s);
    const JoinedNodes joined(status);
    for (const KnownGuest& guest : guests) {
      Options options = locations_;
      options.resource = guest.resource;
      options.state_folder = guest.state_folder;
      joined.remember(options);
    }
  }
  return std::ranges::any_of(guests, &node::LocalHistory::needs_attention, &KnownGuest::history);
}

}  // namespace xvm::agent
