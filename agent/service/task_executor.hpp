// Carries out the requests of model/node/task.hpp on the cluster; it decides nothing. Main thread;
// blocks until the deadline, and for a few requests more.
//
//   const TaskResult end = run_task(node::begin_task(Task::check_hold), {"web", crm, deadline});
#pragma once

#include "agent/crm/client.hpp"
#include "agent/store/local_folder.hpp"
#include "model/node/task.hpp"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace xvm::agent {

using Deadline = std::chrono::steady_clock::time_point;

Deadline in_seconds(std::int64_t s);
std::int64_t uptime_s();  // above 0

struct TaskOrder {
  std::string resource{};
  CrmClient crm{};
  Deadline deadline{};
  // The migration's target; for allow_start, the banned node.
  std::string node{};
  std::string leaving{};  // the node where Pacemaker is about to be stopped
  std::string state_folder = default_state_folder;  // for the history
  // Asks the hypervisor of a node that left the cluster. Not set: nobody does.
  std::function<Seen(const std::string& node)> observe{};
  // The same. Returns why it failed.
  std::function<std::string(const std::string& node)> send_shutdown{};
  std::function<void(const std::string& node)> announce_shutdown{};
  // Whether libvirt on `to` has the disks and networks of the guest on `from`.
  std::function<bool(const std::string& from, const std::string& to)> could_boot{};
  // The requests that need more than Pacemaker: abort_migration, adopt, reconcile and
  // write_utilization.
  std::function<node::Reply(node::Request)> perform{};
  // Each second of await_idle.
  std::function<void()> show_progress{};
  std::string trace_file{};  // gets the task when it has ended
};

struct TaskResult {
  node::TaskRun run{};
  std::string trouble{};         // why it failed or ran out of time; empty: it did neither
  std::string constrained_at{};  // the time just before add_constraint
};

TaskResult run_task(node::TaskRun run, const TaskOrder& order);

}  // namespace xvm::agent
