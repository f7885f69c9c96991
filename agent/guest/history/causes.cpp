#include "agent/guest/history/causes.hpp"

#include "agent/system/config/node_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent {
namespace {

// The service notices a change of the cluster a little after Pacemaker has acted on it.
constexpr std::uint64_t noticed_within_ms = 5'000;
constexpr std::uint64_t longest_command_ms = 1'800'000;
constexpr std::uint64_t effect_of_no_wait_ms = 120'000;

struct SwitchPair {
  EventType on;
  EventType off;
};
constexpr std::array switch_pairs{SwitchPair{EventType::disabled, EventType::started},
                                  SwitchPair{EventType::standby, EventType::unstandby},
                                  SwitchPair{EventType::shutdown, EventType::joined},
                                  SwitchPair{EventType::quorum_lost, EventType::quorum_regained}};

template <class Same = std::equal_to<>>
bool has_word(const HistoryRecord& command, const std::string& word, Same same = {}) {
  // The value of --after is another guest.
  const auto is_it = [&](const std::string& before, const std::string& one) {
    return same(one, word) && before != "--after" && before != "--reason";
  };
  return !word.empty() && std::ranges::adjacent_find(command.words, is_it) != command.words.end();
}

bool has_target(const HistoryRecord& command, const std::string& node) {
  return has_word(command, node, [](std::string_view word, const std::string& name) {
    return same_node(word.starts_with("--to=") ? word.substr(word.find('=') + 1) : word, name);
  });
}

bool names_guest(const HistoryRecord& command, const HistoryRecord& action) {
  return has_word(command, action.resource) || has_word(command, action.guest) ||
         has_word(command, "--all");
}

// The records of 1.2.0 do not tell which guests a command has changed.
bool asks_for(const HistoryRecord& command, const HistoryRecord& action) {
  const std::string& verb = command.words.front();
  const bool is_named = names_guest(command, action);
  const bool is_start = action.type == EventType::started;
  const bool is_stop = action.type == EventType::stopped;
  const bool is_migration = !is_start && !is_stop;
  if (verb == "drain") return !is_start && has_word(command, action.node, same_node);
  if (verb == "undrain") return is_migration && has_word(command, action.subject, same_node);
  if (verb == "migrate" || verb == "switch")
    return is_named && (is_stop || (is_migration && has_target(command, action.subject)));
  if (verb == "rule" || verb == "set") return !is_start && is_named;
  if (verb == "start" || verb == "protect") return is_start && is_named;
  if (verb == "shutdown" && command.words.size() == 1)
    return is_stop && command.node == action.node;
  return is_stop && is_named && (verb == "stop" || verb == "restart" || verb == "shutdown");
}

bool is_effect_of(const HistoryRecord& command, const HistoryRecord& action) {
  const std::string& verb = command.words.front();
  if (action.type == EventType::started) return verb == "start" || verb == "protect";
  if (verb == "records" || verb == "adopt") return false;
  // It may displace other guests. Its own ones were going down before.
  if (verb == "start") return !names_guest(command, action);
  if (action.type == EventType::stopped)
    return verb != "undrain" && verb != "rebalance" && verb != "protect";
  return verb != "stop" && verb != "restart" && verb != "shutdown" && verb != "protect";
}

// A command may have waited for a migration that was under way. A stop can change hands.
bool was_requested(const std::map<std::string, std::uint64_t>& requested,
                   const HistoryRecord& action) {
  const auto found = requested.find(action.resource);
  const bool is_migration = action.type != EventType::started && action.type != EventType::stopped;
  const std::uint64_t began_ms = action.since_ms == 0 ? action.at_ms : action.since_ms;
  return found != requested.end() &&
         (!is_migration || found->second <= began_ms + noticed_within_ms);
}

// Nothing else tells that the job of a command that did not wait, or was killed, has ended.
bool ends_job_of(const HistoryRecord& command, const HistoryRecord& event) {
  if (!has_word(command, event.resource) && !has_word(command, event.guest)) return false;
  const std::string& verb = command.words.front();
  if (event.type == EventType::started) return verb == "stop" || verb == "migrate";
  if (event.type == EventType::migration_failed && has_word(command, "--allow-reboot"))
    return false;
  return verb == "migrate" && (event.subject.empty() || has_target(command, event.subject)) &&
         (event.type == EventType::migrated || event.type == EventType::migration_failed ||
          event.type == EventType::migration_cancelled);
}

}  // namespace

std::optional<EventType> switch_of(EventType type) {
  for (const auto& [on, off] : switch_pairs) {
    if (type == on || type == off) return on;
  }
  return std::nullopt;
}

const HistoryRecord* end_of(const HistoryRecord& command,
                            const std::vector<HistoryRecord>& records) {
  const auto end = std::ranges::find_if(records, [&](const HistoryRecord& r) {
    return (r.type == EventType::command_succeeded || r.type == EventType::command_failed) &&
           r.node == command.node && r.since_ms == command.at_ms;
  });
  return end == records.end() ? nullptr : &*end;
}

// A node notes its standby anew at each boot.
const HistoryRecord* beginning_of_drain(const std::vector<HistoryRecord>& records,
                                        const std::string& node) {
  const auto is_command = [&](const HistoryRecord& r, std::string_view verb) {
    return r.type == EventType::command && !r.words.empty() && r.words.front() == verb &&
           has_word(r, node, same_node);
  };
  const auto was_refused = [&](const HistoryRecord& command) {
    const HistoryRecord* end = end_of(command, records);
    return end != nullptr && end->type == EventType::command_failed && end->text.empty();
  };
  const HistoryRecord* first = nullptr;
  for (const HistoryRecord& r : records) {
    const bool is_own = same_node(r.node, node);
    if ((is_own && r.type == EventType::unstandby) || is_command(r, "undrain")) first = nullptr;
    if (first == nullptr &&
        ((is_own && r.type == EventType::standby) || (is_command(r, "drain") && !was_refused(r))))
      first = &r;
  }
  return first;
}

std::string typed_command(const HistoryRecord& command) {
  std::string line = "xvm";
  for (const std::string& word : command.words) line += " " + text::shell_word(word);
  return fmt::format("{} typed {} on {}", command.actor, line, command.node);
}

Causes::Causes(const std::vector<HistoryRecord>& records) {
  std::map<std::pair<std::string, std::uint64_t>, std::size_t> begun;
  for (const HistoryRecord& r : records) {
    if (const auto on = switch_of(r.type))
      switches_[{*on, r.resource.empty() ? r.node : r.resource}][r.at_ms] = r.type == *on;
    // The service may outlive a restart of Pacemaker, and then notes no join.
    if (r.type == EventType::started) switches_[{EventType::shutdown, r.node}][r.at_ms] = false;
    if (r.type == EventType::migrated) switches_[{EventType::shutdown, r.subject}][r.at_ms] = false;
    for (auto c = commands_.rbegin();
         c != commands_.rend() && c->record->at_ms + longest_command_ms > r.at_ms; ++c) {
      if (c->until_ms > r.at_ms && c->record->at_ms < r.since_ms && ends_job_of(*c->record, r))
        c->until_ms = r.at_ms;
    }
    if (r.type == EventType::command && !r.words.empty()) {
      begun[{r.node, r.at_ms}] = commands_.size();
      commands_.push_back({&r, r.at_ms + longest_command_ms});
    }
    const auto ended = begun.find({r.node, r.since_ms});
    if (ended == begun.end()) continue;
    Command& command = commands_[ended->second];
    const std::string& verb = command.record->words.front();
    if (r.type == EventType::requested) {
      if (!command.requested) command.requested.emplace();
      for (const std::string& guest : r.words) command.requested->try_emplace(guest, r.at_ms);
    }
    const bool went_well = r.type == EventType::command_succeeded;
    if (!went_well && r.type != EventType::command_failed) continue;
    if (r.text == stopped_waiting) continue;
    const bool goes_on = went_well && (has_word(*command.record, "--no-wait") || verb == "protect");
    // A guest's shutdown waits for those after it, and the resource is disabled only afterwards.
    if (goes_on && verb == "stop") continue;
    command.until_ms = r.at_ms + (goes_on ? effect_of_no_wait_ms : 0);
  }
}

const HistoryRecord* Causes::command_for(const HistoryRecord& action) {
  const auto typed_at = [](const Command& c) { return c.record->at_ms; };
  auto command = std::ranges::upper_bound(commands_, action.at_ms, {}, typed_at);
  while (command != commands_.begin()) {
    --command;
    if (typed_at(*command) + 2 * longest_command_ms < action.at_ms) break;
    // An undrain that was killed has no known end, but brings back only what a drain has moved.
    const bool is_open_undrain = command->record->words.front() == "undrain" &&
                                 command->until_ms == typed_at(*command) + longest_command_ms;
    if (is_open_undrain && drained_from_[action.resource] != action.subject) continue;
    const bool is_requested = command->requested ? was_requested(*command->requested, action) &&
                                                       is_effect_of(*command->record, action)
                                                 : asks_for(*command->record, action);
    if (command->until_ms >= action.since_ms && is_requested &&
        command->explained.emplace(action.resource, action.type).second) {
      return command->record;
    }
  }
  return nullptr;
}

bool Causes::holds(EventType on, const std::string& subject, const HistoryRecord& action) const {
  const auto found = switches_.find({on, subject});
  if (found == switches_.end()) return false;
  const auto& changes = found->second;
  const auto later = changes.upper_bound(action.since_ms);
  if (later != changes.begin() && std::prev(later)->second) return true;
  return later != changes.end() && later->second &&
         later->first <= action.since_ms + noticed_within_ms;
}

ActionCause Causes::of(const HistoryRecord& action) {
  if (action.type == EventType::migration_cancelled) {
    const auto typed_at = [](const Command& c) { return c.record->at_ms; };
    const auto cancel = std::ranges::find_if(
        std::ranges::lower_bound(commands_, action.since_ms, {}, typed_at), commands_.end(),
        [&](const Command& c) {
          return typed_at(c) > action.at_ms ||
                 (has_word(*c.record, "--cancel") && names_guest(*c.record, action));
        });
    const bool is_found = cancel != commands_.end() && typed_at(*cancel) <= action.at_ms;
    return {is_found ? typed_command(*cancel->record) : action.text};
  }
  const bool is_disabled =
      action.type == EventType::stopped && holds(EventType::disabled, action.resource, action);
  if (const HistoryRecord* command = command_for(action)) {
    const std::string& verb = command->words.front();
    if (verb == "drain") drained_from_[action.resource] = action.node;
    const bool stays_off = verb == "stop" || verb == "shutdown";
    // Somebody else has stopped a guest that was only to move.
    if (stays_off || verb == "restart" || !is_disabled) return {typed_command(*command), stays_off};
  }
  if (action.type == EventType::started) return {};
  const std::string& node = action.node;
  if (action.type == EventType::stopped) {
    if (holds(EventType::quorum_lost, node, action)) return {node + " had lost quorum"};
    if (is_disabled) return {"its resource was disabled", true};
  }
  if (holds(EventType::standby, node, action)) return {node + " was in standby"};
  if (holds(EventType::shutdown, node, action)) return {"Pacemaker was stopping on " + node};
  return {};
}

}  // namespace xvm::agent
