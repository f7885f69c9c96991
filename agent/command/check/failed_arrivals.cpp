#include "agent/command/check/failed_arrivals.hpp"

#include "agent/cluster/rehearsal/lock_trial.hpp"
#include "agent/system/files/wall_time.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

bool mentions(const std::string& text, std::initializer_list<const char*> words) {
  return std::ranges::any_of(words, [&](const char* w) { return text.find(w) != text.npos; });
}

// The agent's own refusals say nothing about the node, and a check finds them anew.
bool is_libvirts_failure(const HistoryRecord& r) {
  if (r.type == EventType::start_failed) return r.reason == to_text(Reason::not_executing);
  return r.type == EventType::migration_failed && !r.reason.empty();
}

// Only the words of libvirt and QEMU tell a cause. In doubt no rehearsal covers it.
bool covers(const Trial& trial, bool is_there, const InquiredGuest& guest, const HistoryRecord& r) {
  if (trial.type == TrialType::migration) {
    return trial.target == r.subject && guest.stand_in && trial.subject == guest.stand_in->kind &&
           mentions(r.text, {"connect", "Connect", "TLS", "ertificate", "migration port"});
  }
  if (!is_there) return false;
  if (trial.subject.starts_with(first_lock))
    return mentions(r.text, {"lockspace", "Lockspace", "virtlockd", "open/create resource"});
  if (std::ranges::count(guest.tried_disks, trial.subject, &TriedDisk::subject) > 0) {
    return mentions(r.text, {"Unknown driver", "Unknown protocol", "Could not open", "CURL",
                             "storage file", "backing file"}) &&
           !mentions(r.text, {"Read-only"});
  }
  return trial.type == TrialType::start && guest.stand_in &&
         trial.subject == guest.stand_in->kind &&
         mentions(r.text, {"etwork", "bridge", "MTU", "swtpm", "machine type", "emulator"});
}

bool was_rehearsed_since(const NodeTrials& trials, const std::string& node,
                         const InquiredGuest& guest, const HistoryRecord& failure) {
  bool is_covered = false;
  for (const auto& [tried_on, all] : trials) {
    for (const Trial& trial : all) {
      if (!covers(trial, tried_on == node, guest, failure)) continue;
      if (!trial.failure.empty() || trial.time_s * 1'000 <= failure.at_ms) return false;
      is_covered = true;
    }
  }
  return is_covered;
}

// Every check looks for these causes, so one that has found none has covered them.
bool is_checked_anew(const InquiredGuest& guest, const HistoryRecord& r, bool was_edited_since) {
  if (r.type != EventType::start_failed || mentions(r.text, {"Hook script"})) return false;
  if (mentions(r.text, {"Failed to reserve port", "bind socket: Cannot assign"})) return true;
  const auto is_named = [&](const HostNeed& need) {
    return r.text.find("'" + need.name + "'") != std::string::npos;
  };
  return mentions(r.text, {"No such file", "Read-only file system"}) &&
         (was_edited_since || std::ranges::any_of(guest.needs, is_named));
}

CheckFinding finding_of_failure(const HistoryRecord& r, const std::string& node) {
  const bool is_start = r.type == EventType::start_failed;
  return {is_start ? Severity::unknown : Severity::warning,
          r.resource,
          node,
          fmt::format("its last {} failed at {}: {}; after the repair, run xvm check --rehearse, "
                      "and if this remains, xvm migrate {} {}",
                      is_start ? "start there" : "migration there",
                      wall_time_text(static_cast<std::time_t>(r.at_ms / 1'000)), r.text,
                      text::shell_word(r.resource), node),
          "",
          !is_start};
}

}  // namespace

void apply_failed_arrivals(const RehearsalScope& scope, const NodeTrials& trials,
                           const std::vector<HistoryRecord>& history, ObservedCluster& cluster) {
  // By resource and node.
  std::map<std::string, std::map<std::string, const HistoryRecord*>> failures;
  std::map<std::string, std::uint64_t> edited_ms;
  std::map<std::uint64_t, std::vector<std::string>> edits;  // by when they were typed
  for (const HistoryRecord& r : history) {
    if (r.type == EventType::edited) edited_ms[r.resource] = r.at_ms;
    if (!r.words.empty() && r.words.front() == "edit") edits[r.at_ms] = r.words;
    if (r.type == EventType::command_succeeded) {
      for (const std::string& word : edits[r.since_ms]) edited_ms[word] = r.at_ms;
    }
    const bool migrates = r.type == EventType::migrated || r.type == EventType::migration_failed;
    const std::string& node = migrates ? r.subject : r.node;
    if (is_libvirts_failure(r)) failures[r.resource][node] = &r;
    if (r.type == EventType::migrated || r.type == EventType::started)
      failures[r.resource].erase(node);
  }
  for (const InquiredGuest* guest : scope.guests) {
    const auto observed =
        std::ranges::find(cluster.guests, guest->guest.resource, &ObservedGuest::resource);
    for (const auto& entry : failures[guest->guest.resource]) {
      const auto& [node, failure] = entry;
      const auto says_why = [&](const CheckFinding& other) {
        return other.resource == guest->guest.resource && other.node == entry.first &&
               (other.severity <= Severity::error || other.bars_migration);
      };
      const bool never_migrates =
          observed != cluster.guests.end() && observed->migrates_live == false;
      if (node == guest->guest.home || std::ranges::count(guest->guest.nodes, node) == 0 ||
          (never_migrates && failure->type != EventType::start_failed) ||
          std::ranges::any_of(cluster.findings, says_why) ||
          was_rehearsed_since(trials, node, *guest, *failure))
        continue;
      cluster.findings.push_back(finding_of_failure(*failure, node));
      const auto edit_ms = std::max(edited_ms[failure->resource], edited_ms[guest->guest.name]);
      if (is_checked_anew(*guest, *failure, edit_ms > failure->at_ms))
        cluster.findings.back().severity = Severity::note;
    }
  }
}

}  // namespace xvm::agent
