#include "agent/command/operations/leave_outlook.hpp"

#include "agent/cluster/survey/questions.hpp"
#include "agent/cluster/survey/survey.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/node/hold.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace xvm::agent {

void apply_outlook(LeavingGuest& guest, const MigrationOutlook& outlook, bool stays) {
  const auto& [passage, why] = outlook.verdict;
  const std::string jobs = describe_jobs(outlook.jobs);
  if (guest.lacks.empty() && !outlook.lacks.empty()) guest.lacks = {outlook.lacks};
  switch (passage) {
    case Passage::unknown:
      guest.warning = (stays ? "its migration may fail: " : "it may be shut down instead: ") + why;
      break;
    case Passage::running:
    case Passage::paused:
      guest.paused = passage == Passage::paused;
      guest.because = why;
      if (!jobs.empty())
        guest.warning = fmt::format("it waits for {}, unless --abort-backup is given", jobs);
      break;
    case Passage::unlikely:
    case Passage::impossible:
      guest.how = stays ? Leaving::stays : Leaving::boots;
      guest.because = (stays ? "it cannot migrate: " : "") + why +
                      (passage == Passage::unlikely ? " (a migration is tried first)" : "");
      if (!jobs.empty() && !stays) guest.warning = "that cancels " + jobs;
      break;
  }
  if (guest.lacks.empty() || guest.how == Leaving::stays) return;
  guest.warning +=
      fmt::format("{}if no other node {} it, it keeps running on {} instead",
                  guest.warning.empty() ? "" : "; ", stays ? "takes" : "could boot", guest.from);
}

void foresee_migrations(LeavePlan& plan, const std::vector<Options>& resources,
                        std::int64_t patience_ms) {
  std::map<std::string, std::shared_ptr<Hypervisor>> by_uri;
  const auto shared = [&by_uri](const std::string& uri, bool is_peer) {
    auto& known = by_uri[uri];
    if (!known) known = make_hypervisor(uri, is_peer);
    return known;
  };
  const SharedConnections one_for_each_node;
  const RecordCache records;
  Questions questions;
  std::vector<std::tuple<LeavingGuest*, bool, std::future<MigrationOutlook>>> asked;
  for (LeavingGuest& guest : plan.guests) {
    const auto options = std::find_if(resources.begin(), resources.end(), [&](const Options& o) {
      return o.resource == guest.resource;
    });
    if (guest.how != Leaving::moves || !guest.because.empty() || options == resources.end())
      continue;
    const Prepared p = prepare_resource(*options, CallTime(10'000));
    if (!p.errors.empty()) {
      apply_outlook(guest, {{Passage::unknown, p.errors.front()}}, true);
      continue;
    }
    Hypervisors nodes(*p.resource, shared);
    const auto at = [&](const std::string& name) {
      const NodeId node = node_called(name, p.resource->nodes);
      return node == NodeId::none ? nullptr : nodes.at(node);
    };
    constexpr std::size_t at_once = 4;  // for each target; libvirtd has 20 workers
    asked.emplace_back(
        &guest,
        node::stays_on_failure(p.resource->config.failover, p.resource->config.on_migrate_fail),
        questions.ask(fmt::format("{} {}", guest.to, asked.size() % at_once),
                      [p, source = at(guest.from), target = at(guest.to), to = guest.to] {
                        return outlook_of(p, source.get(), target.get(), to);
                      }));
  }
  questions.begin();
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(patience_ms);
  const MigrationOutlook late{{Passage::unknown, "its nodes did not answer in time"}};
  for (auto& [guest, stays, answer] : asked)
    apply_outlook(*guest, answer_by(answer, end).value_or(late), stays);
}

LeavePlan describe_leaving(const std::string& node, std::vector<Options> resources,
                           const Schedule* goal, std::int64_t timeout_ms) {
  // Their monitors vouch for guests that run elsewhere.
  std::erase_if(resources, [&](const Options& o) {
    const CrmResource* seen = goal == nullptr ? nullptr : goal->status.resource(o.resource);
    return seen != nullptr && seen->managed && !seen->nodes.empty() && !seen->is_on(node) &&
           goal->action_on(o.resource) == nullptr;
  });
  const std::vector<Situation> all =
      survey(resources, timeout_ms, crm_mon_path, goal == nullptr ? Schedule{} : *goal);
  const auto names_it = [&](const Situation& s) {
    return std::ranges::count(s.nodes, node, &NodeSituation::node) > 0;
  };
  if (goal == nullptr && std::ranges::none_of(all, names_it)) return {};
  LeavePlan plan = plan_leaving(node, all, goal);
  foresee_migrations(plan, resources, timeout_ms);
  return plan;
}

}  // namespace xvm::agent
