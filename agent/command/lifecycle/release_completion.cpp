#include "agent/command/lifecycle/release_completion.hpp"

#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/storage/managed_guests.hpp"
#include "agent/command/lifecycle/node_cleanup.hpp"
#include "agent/command/lifecycle/release_plan.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>

namespace xvm::agent {
namespace {

bool pause_until(std::chrono::steady_clock::time_point deadline, const LivePacemaker& cluster) {
  if (std::chrono::steady_clock::now() >= deadline || cluster.is_told_to_end()) return false;
  std::this_thread::sleep_for(std::chrono::milliseconds(500));
  return true;
}

// Another resource may have got the name or the guest since the order was given.
std::string obey_order(pacemaker::CleanupOrder order, const std::string& self,
                       const std::vector<ManagedGuest>& managed) {
  if (!is_well_formed(order)) return {};
  const std::string directory = fmt::format("{}/{}/", order.state_directory, order.resource);
  for (const ManagedGuest& guest : managed) {
    const bool is_ours = guest.other_agent.empty();
    if (is_ours && guest.resource == order.resource) return {};
    if (is_ours && guest.key.uuid == order.uuid) order.uuid.clear();
    if (guest.file.starts_with(directory)) {
      return fmt::format("resource {} uses {}; move that file", guest.resource, guest.file);
    }
  }
  return clean_up_node(order, self);
}

// Also strikes off the nodes that have been removed from the cluster.
NextCib with_node_done(const std::string& cib, const Schedule& now, const std::string& self,
                       const std::set<std::string>& done) {
  pugi::xml_document document;
  if (!pacemaker::load_cib(document, cib)) return {};
  const pugi::xml_node configuration = pacemaker::configuration_of(document);
  const std::set<std::string> unfinished = releases_in_progress(cib);
  bool is_changed = false;
  for (pacemaker::CleanupOrder order : pacemaker::cleanup_orders(configuration)) {
    if (unfinished.contains(order.resource)) continue;
    const std::size_t struck = std::erase_if(order.nodes, [&](const std::string& node) {
      if (node == self) return done.contains(order.resource);
      return !now.status.online_hosts().contains(node) &&
             !now.status.offline_hosts().contains(node);
    });
    if (struck == 0 && !order.nodes.empty()) continue;
    pacemaker::put_cleanup_order(configuration, order);
    is_changed = true;
  }
  return {.configuration = is_changed ? pacemaker::next_epoch(document) : ""};
}

}  // namespace

std::string complete_releases(LivePacemaker& cluster, int patience_s) {
  using std::chrono::steady_clock;
  steady_clock::time_point next_refresh;
  const auto plan = [&](const std::string& cib, const Schedule& now) -> NextCib {
    std::set<std::string> nodes = now.status.online_hosts();
    // A pending node that still has the guest would stop it as an orphan when it joins.
    for (const std::string& resource : releases_in_progress(cib)) {
      for (const std::string& name : now.status.active_on(resource)) {
        const CrmNode* node = now.status.node(name);
        if (node != nullptr && node->pending == true) nodes.insert(name);
      }
    }
    ReleaseStep step = next_release_step(cib, nodes);
    if (step.to_refresh.empty() || steady_clock::now() < next_refresh)
      return {.configuration = step.configuration, .waits_for = step.waits_for};
    const std::string why = cluster.look_again(step.to_refresh);
    next_refresh = steady_clock::now() + std::chrono::seconds(20);
    return {.waits_for = why.empty() ? step.waits_for : why};
  };
  const auto is_done = [](const std::string& cib) { return releases_in_progress(cib).empty(); };
  return change_when_idle(cluster, plan, patience_s, is_done);
}

std::string obey_cleanup_orders(LivePacemaker& cluster, const std::string& self) {
  const Schedule now = read_cluster(cluster);
  const std::string& cib = now.cib;
  if (!now.trouble.empty()) return now.trouble;
  // Until a node has joined, its configuration may be from before it went down.
  if (!now.status.online_hosts().contains(self)) return "this node has not joined the cluster";
  pugi::xml_document document;
  (void)pacemaker::load_cib(document, cib);
  const std::set<std::string> unfinished = releases_in_progress(cib);
  const std::vector<ManagedGuest> managed = identified_guests(cib);
  std::set<std::string> done;
  std::string trouble;
  for (const auto& order : pacemaker::cleanup_orders(pacemaker::configuration_of(document))) {
    if (!order.nodes.contains(self) || unfinished.contains(order.resource)) continue;
    if (const std::string why = obey_order(order, self, managed); why.empty()) {
      done.insert(order.resource);
    } else {
      trouble = fmt::format("cannot clean up after {}: {}", order.resource, why);
    }
  }
  const std::string unwritten = change_when_idle(
      cluster,
      [&](const std::string& present, const Schedule& at) {
        return with_node_done(present, at, self, done);
      },
      5);
  return trouble.empty() ? unwritten : trouble;
}

int resume_releases() {
  LivePacemaker cluster({});
  const std::string self = pacemaker::own_name({}, 5'000);
  const Schedule now = read_cluster(cluster);
  if (!now.trouble.empty()) return complain(now.trouble);
  // The command may still be at work, and a second refresh could land after its last write. So the
  // nodes take turns.
  const std::set<std::string> online = now.status.online_hosts();
  const auto rank =
      std::min<std::ptrdiff_t>(std::distance(online.begin(), online.lower_bound(self)), 3);
  const auto turn = std::chrono::steady_clock::now() + std::chrono::seconds(15 + 10 * rank);
  while (!releases_in_progress(cluster.configuration()).empty() && pause_until(turn, cluster)) {
  }
  for (const std::string& resource : releases_in_progress(cluster.configuration())) {
    print(resource + ": finishing an interrupted xvm release\n");
  }
  const std::string unfinished = complete_releases(cluster, 20);
  const std::string unclean = obey_cleanup_orders(cluster, self);
  if (!unfinished.empty()) return complain("cannot finish a release yet: " + unfinished);
  return unclean.empty() ? all_is_well : complain(unclean);
}

}  // namespace xvm::agent
