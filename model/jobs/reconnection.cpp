#include "model/jobs/reconnection.hpp"

#include "model/jobs/placement.hpp"
#include "model/jobs/submission.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

constexpr std::int64_t first_pause_s = 30;
constexpr std::int64_t longest_reconnection_pause_s = 900;

std::vector<Node> better_nodes(const Snapshot& s, Resource guest, Node source) {
  if (node::lost_networks(s.faults_on(guest, source)) == 0) return {};
  std::vector<Node> nodes = targets_for_drain(s, guest);
  std::erase_if(nodes, [&](Node n) {
    return !s.has_service(n) || !node::is_better(s.faults_on(guest, n), s.faults_on(guest, source));
  });
  return nodes;
}

// Those that Pacemaker would take along must not lose by it either.
bool try_to_queue(const Snapshot& s, Configuration& next, Resource guest, Node target) {
  if (!can_move_ahead(s, guest, target)) return false;
  const Job job{Goal::reconnect, JobState::queued, s.node_of(guest), target};
  Configuration told = after_migrations(next);
  told.resources[guest].job = job;
  if (fit_of(s, told, guest) != Fit::yes || is_target_contested(s, told, guest)) return false;
  tell_move(told.resources[guest]);
  const Plan plan = s.forecast(told);
  for (Resource r = 0; r < plan.size(); ++r) {
    if (has(plan[r].starts_on, target) && s.is_worse_for(r, target)) return false;
  }
  next.resources[guest].job = job;
  return true;
}

// Each better node gets its turn at once. After that, or once the guest has left, the pauses
// double: a link that comes and goes must not keep the guest migrating.
void end_round(ReconnectionMemory& m, std::int64_t now_s) {
  if (m.tried == 0) return;
  if (now_s - m.next_s > longest_reconnection_pause_s) m.pause_s = 0;
  m.pause_s = std::clamp(2 * m.pause_s, first_pause_s, longest_reconnection_pause_s);
  m.next_s = now_s + m.pause_s;
  m.tried = 0;
}

}  // namespace

void queue_reconnections(const Snapshot& s, Host& host, Configuration& next, bool may_change) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    ReconnectionMemory& m = host.jobs[r].reconnection;
    const Job& job = s.configuration.resources[r].job;
    // By the committed job: a decision may be lost.
    if (job.goal == Goal::reconnect && job.source == host.self && is_under_way(s, r))
      m.tried |= only(job.target);
    if (is_under_way(s, r) || next.resources[r].job != job) continue;
    const bool may_leave =
        s.node_of(r) == host.self && s.is_open(host.self) && s.resources[r].can_migrate;
    const std::vector<Node> targets =
        may_leave ? better_nodes(s, r, host.self) : std::vector<Node>();
    if (targets.empty()) {
      m.better_since_s = 0;
      end_round(m, host.now_s);
      continue;
    }
    if (m.better_since_s == 0) m.better_since_s = host.now_s;
    if (!may_change || host.now_s < std::max(m.better_since_s + node::better_for_s, m.next_s))
      continue;
    const auto takes_it = [&](Node n) { return !has(m.tried, n) && try_to_queue(s, next, r, n); };
    if (std::ranges::none_of(targets, takes_it)) end_round(m, host.now_s);
  }
}

bool would_be_cut_off_again(const Snapshot& s, Resource guest) {
  const Job& job = s.configuration.resources[guest].job;
  const node::FaultSet source = s.faults_on(guest, job.source);
  if (job.goal != Goal::reconnect || node::lost_networks(source) == 0) return false;
  Configuration ended = s.configuration;
  ended.resources[guest].job = {};
  return has(s.forecast(ended)[guest].starts_on, job.source);
}

}  // namespace xvm::jobs
