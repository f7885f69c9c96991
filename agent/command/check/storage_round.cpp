#include "agent/command/check/storage_round.hpp"

#include "agent/cluster/rehearsal/lock_trial.hpp"
#include "agent/cluster/rehearsal/storage_markers.hpp"
#include "agent/command/check/service_inquiry.hpp"
#include "agent/system/process/background_call.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

struct StorageRound {
  NodeTrials trials{};
  std::vector<std::string> failures{};
};

StorageRound run_storage_round(const RehearsingNodes& nodes, const std::vector<std::string>& disks,
                               const std::optional<TriedDisk>& like) {
  const StorageMarkers markers(disks);
  StorageRound round{.failures = markers.failures()};
  const auto ask = [&](const std::string& node, RehearsalOrder order) {
    const Checked<NodeFacts> facts =
        ask_service(nodes.uris.at(node), {nodes.own_uri, {}, std::move(order)}, nodes.timeout);
    if (facts) round.trials[node] = facts->trials;
    if (!facts) round.failures.push_back(node + ": " + facts.error().text);
  };
  for (const auto& [node, uri] : nodes.uris) ask(node, {.markers = markers.created()});
  if (!like) return round;
  for (const StorageMarker& marker : markers.created()) {
    const auto has_seen_it = [&](const Trial& t) {
      return t.subject == directory_of_disk(marker.disk) && t.target == marker.name &&
             t.failure.empty();
    };
    std::map<std::string, std::string> uris;
    for (const auto& [node, trials] : round.trials) {
      if (std::ranges::any_of(trials, has_seen_it)) uris[node] = nodes.uris.at(node);
    }
    for (auto& [node, results] : try_locks(uris, *like, marker))
      ask(node, {.results = std::move(results)});
  }
  return round;
}

}  // namespace

std::vector<CheckFinding> rehearse_storage(const RehearsalScope& scope,
                                           const RehearsingNodes& nodes, NodeTrials& trials) {
  constexpr std::chrono::seconds two_starts{30};
  std::vector<std::string> disks;
  std::set<std::string> directories;
  std::optional<TriedDisk> like;
  for (const InquiredGuest* guest : scope.guests) {
    for (std::string& disk : shared_disks(*guest)) {
      if (directories.insert(directory_of_disk(disk)).second) disks.push_back(std::move(disk));
    }
    if (!guest->tried_disks.empty()) like = guest->tried_disks.front();
  }
  if (disks.empty()) return {};
  const auto round =
      answer_within(3 * nodes.timeout + two_starts * std::ssize(disks) * std::ssize(nodes.uris),
                    [nodes, disks, like] { return run_storage_round(nodes, disks, like); });
  const std::string untried = "not tried whether the storage is shared: ";
  if (!round) return {{Severity::unknown, "", "", untried + "it or a lock manager hangs"}};
  for (const auto& [node, found] : round->trials) trials[node] = found;
  std::vector<CheckFinding> findings;
  findings.reserve(round->failures.size());
  for (const std::string& why : round->failures)
    findings.push_back({Severity::note, "", "", untried + why});
  return findings;
}

}  // namespace xvm::agent
