#include "agent/command/check/rehearsal_plan.hpp"

#include "agent/cluster/rehearsal/lock_trial.hpp"
#include "agent/cluster/rehearsal/storage_markers.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

constexpr const char* rehearse_again = "; after the repair, run xvm check --rehearse";

std::vector<std::string> rehearsing_nodes(const InquiredGuest& guest, const RehearsalScope& scope) {
  std::vector<std::string> nodes = guest.guest.nodes;
  std::erase_if(nodes, [&](const std::string& node) { return !scope.nodes.contains(node); });
  return nodes;
}

void add_once(std::vector<std::string>& all, const std::string& one) {
  if (std::ranges::count(all, one) == 0) all.push_back(one);
}

std::vector<std::string> dependencies_of(const InquiredGuest& guest, const RehearsalScope& scope) {
  const auto found = scope.dependencies.find(guest.guest.resource);
  return found == scope.dependencies.end() ? std::vector<std::string>() : found->second;
}

std::vector<SharedNetwork> networks_of(const InquiredGuest& guest) {
  std::vector<SharedNetwork> networks;
  for (const HostNeed& need : guest.needs) {
    const bool is_bridge = need.kind == HostNeed::Kind::bridge;
    if (is_bridge || (need.kind == HostNeed::Kind::network && need.element == "interface"))
      networks.push_back({need.name, is_bridge});
  }
  return networks;
}

void add_networks(const InquiredGuest& guest, const std::vector<std::string>& peers,
                  std::vector<SharedNetwork>& all) {
  for (const SharedNetwork& network : networks_of(guest)) {
    auto same = std::ranges::find(all, network.subject(), &SharedNetwork::subject);
    if (same == all.end()) same = all.insert(same, network);
    for (const std::string& peer : peers) add_once(same->peers, peer);
  }
}

using Route = std::pair<std::string, std::string>;  // source and target

// With the routes that the guests of one kind can take.
struct GuestKind {
  StandIn stand_in;
  std::set<std::string> nodes{};
  std::set<Route> routes{};
};

std::vector<GuestKind> kinds_of(const RehearsalScope& scope) {
  std::vector<GuestKind> kinds;
  for (const InquiredGuest* guest : scope.guests) {
    if (!guest->stand_in) continue;
    auto same = std::ranges::find_if(
        kinds, [&](const GuestKind& kind) { return kind.stand_in.kind == guest->stand_in->kind; });
    if (same == kinds.end()) same = kinds.insert(same, {*guest->stand_in});
    const std::vector<std::string> nodes = rehearsing_nodes(*guest, scope);
    same->nodes.insert(nodes.begin(), nodes.end());
    if (guest->config.failover == FailoverType::normal) continue;
    for (const std::string& source : nodes) {
      for (const std::string& target : nodes) {
        if (source != target) same->routes.emplace(source, target);
      }
    }
  }
  return kinds;
}

// All its routes where they do not form a ring.
std::set<Route> ring_of(const GuestKind& kind, bool is_reversed) {
  const std::vector<std::string> nodes(kind.nodes.begin(), kind.nodes.end());
  std::set<Route> ring;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const std::string& next = nodes[(i + 1) % nodes.size()];
    ring.insert(is_reversed ? Route(next, nodes[i]) : Route(nodes[i], next));
  }
  return std::ranges::includes(kind.routes, ring) ? ring : kind.routes;
}

void keep_fewest_routes(std::vector<GuestKind>& kinds) {
  std::vector<std::set<Route>> chosen;
  std::map<std::string, std::set<Route>> covered;  // by settings
  for (const GuestKind& kind : kinds) {
    const std::set<Route>& ring = chosen.emplace_back(ring_of(kind, chosen.size() % 2 == 1));
    covered[kind.stand_in.settings].insert(ring.begin(), ring.end());
  }
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    std::erase_if(kinds[i].routes, [&](const Route& route) {
      return !covered[kinds[i].stand_in.settings].insert(route).second &&
             !chosen[i].contains(route);
    });
  }
}

class TrialReview {
 public:
  TrialReview(const RehearsalScope& scope, const NodeTrials& trials, ObservedCluster& cluster)
      : scope_(scope), trials_(trials), cluster_(cluster) {}

  void review(const InquiredGuest& guest) {
    const std::vector<std::string> needed = dependencies_of(guest, scope_);
    std::optional<std::uint64_t> oldest_s;
    for (const std::string& node : rehearsing_nodes(guest, scope_)) {
      std::uint64_t time_s = 0;
      for (const Trial& trial : trials_of(node)) {
        const bool is_of_kind = guest.stand_in && trial.subject == guest.stand_in->kind;
        const bool is_needed =
            trial.type == TrialType::dependency && std::ranges::count(needed, trial.subject) > 0;
        if (is_of_kind) time_s = trial.time_s;
        if (trial.type == TrialType::tools && !trial.failure.empty()) {
          cluster_.findings.push_back(
              {Severity::error, guest.guest.resource, node,
               fmt::format("a tool of Pacemaker does not run ({}): reinstall its package; any "
                           "action there can get the node fenced{}",
                           trial.failure, rehearse_again)});
        }
        if (trial.failure.empty() || !(is_of_kind || is_needed)) continue;
        // It may lack no more than what another resource would bring there.
        add(guest.guest, node, trial, needed.size() > (is_needed ? 1U : 0U));
      }
      oldest_s = std::min(oldest_s.value_or(time_s), time_s);
    }
    if (!needed.empty()) {
      cluster_.findings.push_back(
          {Severity::note, guest.guest.resource, "",
           fmt::format("it needs {}, which a rehearsal validates on the other nodes but does not "
                       "start; only a failover tries that",
                       fmt::join(needed, " and "))});
    }
    if (guest.stand_in) cluster_.rehearsed_s[guest.guest.resource] = oldest_s.value_or(0);
  }

  // Where the guest runs, its disks are the right ones.
  void review_storage(const InquiredGuest& guest) {
    const std::string& home = guest.guest.home;
    for (const std::string& disk : shared_disks(guest)) {
      const std::string directory = directory_of_disk(disk);
      const Trial* at_home = find_trial(home, TrialType::storage, directory);
      for (const std::string& node : guest.guest.nodes) {
        const Trial* there = find_trial(node, TrialType::storage, directory);
        if (there == nullptr || (at_home != nullptr && at_home->target != there->target)) continue;
        if (there->failure.empty() == (at_home == nullptr || at_home->failure.empty())) continue;
        cluster_.findings.push_back(
            {Severity::data_loss, guest.guest.resource, node,
             fmt::format("{} is a separate copy there: a file that one node created was not seen "
                         "on the other. Mount the same shared storage on all nodes{}",
                         directory, rehearse_again)});
      }
    }
  }

  void review_disks(const InquiredGuest& guest) {
    const bool is_doubtful = !dependencies_of(guest, scope_).empty();
    for (const TriedDisk& disk : guest.tried_disks) {
      for (const std::string& node : guest.guest.nodes) {
        const Trial* trial = find_trial(node, TrialType::storage, disk.subject);
        if (trial == nullptr || trial->failure.empty() || is_explained(guest.guest, node)) continue;
        CheckFinding found{Severity::note, guest.guest.resource, node,
                           fmt::format("disk {} was not opened: {}", disk.target, trial->failure)};
        if (trial->target != not_tried) {
          found.severity = is_doubtful ? Severity::unknown : Severity::error;
          found.text = fmt::format("QEMU cannot open disk {} there: {}{}", disk.target,
                                   trial->failure, rehearse_again);
        }
        cluster_.findings.push_back(std::move(found));
      }
    }
  }

  void review_locks(const InquiredGuest& guest) {
    std::set<bool> is_barred;
    for (const std::string& disk : shared_disks(guest)) {
      const std::string directory = directory_of_disk(disk);
      for (const std::string& node : guest.guest.nodes) {
        const Trial* first =
            find_trial(node, TrialType::storage, std::string(first_lock) + directory);
        const Trial* second =
            find_trial(node, TrialType::storage, std::string(second_lock) + directory);
        if (second != nullptr && second->target != not_tried)
          is_barred.insert(second->failure.empty());
        if (first == nullptr || first->failure.empty() || is_explained(guest.guest, node)) continue;
        cluster_.findings.push_back(
            {Severity::error, guest.guest.resource, node,
             fmt::format("a stand-in with a scratch disk in {} did not start there: {}{}",
                         directory, first->failure, rehearse_again)});
      }
    }
    const bool has_other_disks = shared_disks(guest).empty() && !guest.tried_disks.empty() &&
                                 cluster_.rehearsed_s[guest.guest.resource] != 0;
    if (is_barred.empty() && !has_other_disks) return;
    const char* verdict =
        is_barred.empty() ? "not tried whether a lock bars a second start, since it has no shared "
                            "image file; virtlockd locks no network disk, and a block device only "
                            "with a shared lockspace"
        : is_barred.contains(false)
            ? "no lock would bar a second start by hand: two nodes ran a scratch disk at once"
            : "a lock would bar a second start on another node, as tried with a scratch disk";
    cluster_.findings.push_back({Severity::note, guest.guest.resource, "", verdict});
  }

  // A node that could not take part has heard nobody, and was not heard.
  void review_networks(const InquiredGuest& guest) {
    const std::string& home = guest.guest.home;
    for (const SharedNetwork& network : networks_of(guest)) {
      for (const std::string& node : guest.guest.nodes) {
        if (const Trial* skipped = find_trial(node, TrialType::network, network.subject(), "")) {
          cluster_.findings.push_back(
              {Severity::note, guest.guest.resource, node,
               fmt::format("not tried whether {} reaches the other nodes: {}", network.subject(),
                           skipped->failure)});
        }
        const Trial* out = find_trial(node, TrialType::network, network.subject(), home);
        const Trial* back = find_trial(home, TrialType::network, network.subject(), node);
        if (out == nullptr || back == nullptr || (out->failure + back->failure).empty()) continue;
        cluster_.findings.push_back(
            {Severity::unknown, guest.guest.resource, node,
             fmt::format("it may lose its network on {}: {}. Check the uplink's VLAN, and the "
                         "firewall's rules for forwarding{}",
                         network.subject(), out->failure.empty() ? back->failure : out->failure,
                         rehearse_again)});
      }
    }
  }

  // Pacemaker has it done by any node that can.
  void review_fencing(const std::string& target) {
    bool works = false;
    std::vector<std::string> failures;
    for (const auto& [node, trials] : trials_) {
      for (const Trial& trial : trials) {
        if (trial.type != TrialType::fencing || trial.subject != target) continue;
        works = works || trial.failure.empty();
        if (trial.failure.empty()) continue;
        add_once(failures, trial.target.empty()
                               ? ""
                               : fmt::format("{} on {}: {}", trial.target, node, trial.failure));
        if (trial.target.empty()) unlisted_ = trial.failure;
      }
    }
    // A device may be kept from some nodes.
    const bool is_unlisted = std::erase(failures, "") > 0;
    if (failures.empty() && (works || !is_unlisted)) return;
    const auto says_why = [&](const CheckFinding& other) {
      return other.text.starts_with(target + " cannot be fenced");
    };
    if (failures.empty() && std::ranges::any_of(cluster_.findings, says_why)) return;
    const std::string why =
        failures.empty() ? unlisted_ : fmt::format("{}", fmt::join(failures, "; "));
    const std::string text =
        fmt::format(works ? fmt::runtime("a fence device cannot tell the state of {}: {}{}")
                          : fmt::runtime("{} cannot be fenced: {}{}"),
                    target, why, rehearse_again);
    const std::size_t before = cluster_.findings.size();
    for (const ObservedGuest& guest : cluster_.guests) {
      if (!works && guest.home == target)
        cluster_.findings.push_back({Severity::error, guest.resource, "", text});
    }
    if (cluster_.findings.size() == before)
      cluster_.findings.push_back({Severity::warning, "", "", text});
  }

 private:
  bool is_explained(const ObservedGuest& guest, const std::string& node) const {
    return std::ranges::any_of(cluster_.findings, [&](const CheckFinding& other) {
      return other.severity <= Severity::error && other.resource == guest.resource &&
             other.node == node;
    });
  }

  const std::vector<Trial>& trials_of(const std::string& node) const {
    static const std::vector<Trial> none;
    const auto found = trials_.find(node);
    return found == trials_.end() ? none : found->second;
  }

  const Trial* find_trial(const std::string& node, TrialType type, const std::string& subject,
                          const std::optional<std::string>& target = {}) const {
    for (const Trial& trial : trials_of(node)) {
      if (trial.type == type && trial.subject == subject && (!target || trial.target == *target))
        return &trial;
    }
    return nullptr;
  }

  void add(const ObservedGuest& guest, const std::string& node, const Trial& trial,
           bool is_doubtful) {
    CheckFinding found{is_doubtful ? Severity::unknown : Severity::error, guest.resource, node};
    if (trial.type == TrialType::migration) {
      if (std::ranges::count(guest.nodes, trial.target) == 0) return;
      found = {Severity::warning, guest.resource, trial.target,
               fmt::format("its stand-in did not migrate there from {}", node)};
      found.bars_migration = node == guest.home;
    } else {
      if (is_explained(guest, node)) return;
      found.text = trial.type == TrialType::start
                       ? "its stand-in did not start there"
                       : fmt::format("it needs {}, which is not valid there", trial.subject);
    }
    found.text += ": " + trial.failure + rehearse_again;
    cluster_.findings.push_back(std::move(found));
  }

  const RehearsalScope& scope_;
  const NodeTrials& trials_;
  ObservedCluster& cluster_;
  std::string unlisted_;
};

}  // namespace

std::vector<StandIn> stand_ins_for(const std::string& node, const RehearsalScope& scope,
                                   Routes routes) {
  std::vector<GuestKind> kinds = kinds_of(scope);
  if (routes == Routes::fewest) keep_fewest_routes(kinds);
  std::vector<StandIn> stand_ins;
  for (GuestKind& kind : kinds) {
    for (const auto& [source, target] : kind.routes) {
      if (source == node) kind.stand_in.targets.push_back(target);
    }
    if (kind.nodes.contains(node)) stand_ins.push_back(std::move(kind.stand_in));
  }
  return stand_ins;
}

bool needs_all_routes(const RehearsalScope& scope, const NodeTrials& trials) {
  const std::vector<GuestKind> kinds = kinds_of(scope);
  std::vector<GuestKind> fewest = kinds;
  keep_fewest_routes(fewest);
  if (std::ranges::equal(kinds, fewest, {}, &GuestKind::routes, &GuestKind::routes)) return false;
  const auto has_failed = [&](const Trial& trial) {
    return !trial.failure.empty() && std::ranges::any_of(kinds, [&](const GuestKind& kind) {
      return kind.stand_in.kind == trial.subject;
    });
  };
  return std::ranges::any_of(scope.nodes, [&](const std::string& node) {
    return !trials.contains(node) || std::ranges::any_of(trials.at(node), has_failed);
  });
}

RehearsalOrder rehearsal_for(const std::string& node, const RehearsalScope& scope) {
  RehearsalOrder order{.stand_ins = stand_ins_for(node, scope, Routes::fewest)};
  for (const InquiredGuest* guest : scope.guests) {
    std::vector<std::string> peers = rehearsing_nodes(*guest, scope);
    if (std::erase(peers, node) == 0) continue;
    add_networks(*guest, peers, order.networks);
    for (const TriedDisk& disk : guest->tried_disks) {
      if (std::ranges::count(order.disks, disk) == 0) order.disks.push_back(disk);
    }
    for (const std::string& resource : dependencies_of(*guest, scope)) {
      if (node != guest->guest.home) add_once(order.dependencies, resource);
    }
  }
  for (const std::string& other : scope.nodes) {
    if (scope.has_fencing && other != node) order.fence_targets.push_back(other);
  }
  return order;
}

std::vector<std::string> shared_disks(const InquiredGuest& guest) {
  std::vector<std::string> paths;
  for (const DiskSharing& disk : guest.disks) {
    if (disk.kind == DiskSharing::Kind::shared && !disk.path.starts_with("/dev/"))
      paths.push_back(disk.path);
  }
  return paths;
}

void apply_trials(const RehearsalScope& scope, const NodeTrials& trials, ObservedCluster& cluster) {
  TrialReview review(scope, trials, cluster);
  for (const InquiredGuest* guest : scope.guests) {
    review.review(*guest);
    review.review_storage(*guest);
    review.review_disks(*guest);
    review.review_locks(*guest);
    review.review_networks(*guest);
  }
  for (const std::string& node : scope.nodes) {
    if (scope.has_fencing) review_failover_only(cluster, [&] { review.review_fencing(node); });
  }
}

}  // namespace xvm::agent
