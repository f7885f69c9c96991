// Why a guest was stopped, started or migrated: a command that has requested it, or the state of
// its node and resource at that time. Pure.
#pragma once

#include "agent/guest/history/history_record.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace xvm::agent {

struct ActionCause {
  std::string text{};      // empty: no record tells
  bool stays_off = false;  // somebody wants that
};

// Null: it still runs, or was killed.
const HistoryRecord* end_of(const HistoryRecord& command,
                            const std::vector<HistoryRecord>& records);

// Of the types that begin and end a state, such as a standby: the one that begins it.
std::optional<EventType> switch_of(EventType type);

// The first drain or standby of that node since the last end of one. Null: no record tells.
const HistoryRecord* beginning_of_drain(const std::vector<HistoryRecord>& records,
                                        const std::string& node);

// "root typed xvm drain n1 on n2"
std::string typed_command(const HistoryRecord& command);

class Causes {
 public:
  // `records`: in the order of their times; they must outlive this.
  explicit Causes(const std::vector<HistoryRecord>& records);

  // Of an action. A command explains one event of each type for a guest.
  ActionCause of(const HistoryRecord& action);

 private:
  struct Command {
    const HistoryRecord* record = nullptr;
    std::uint64_t until_ms = 0;  // when it can no longer begin an action
    // Nothing: it goes by its words, like all commands of version 1.2.0.
    std::optional<std::map<std::string, std::uint64_t>> requested{};  // since when, by guest
    std::set<std::pair<std::string, EventType>> explained{};
  };

  const HistoryRecord* command_for(const HistoryRecord& action);
  bool holds(EventType on, const std::string& subject, const HistoryRecord& action) const;

  std::vector<Command> commands_;
  std::map<std::string, std::string> drained_from_;  // by resource
  // By the type that switches it on, and the node or resource: when it went on or off.
  std::map<std::pair<EventType, std::string>, std::map<std::uint64_t, bool>> switches_;
};

}  // namespace xvm::agent
