// The history as one node keeps it: a log of its own, and a copy of each other node's. A log only
// grows at its end, so two directories become equal when each gets the lines that it lacks. Any
// thread or process. Calls block as long as the disk does, and wait for a lock for 0.2 s at most.
//
//   HistoryLog::of(state_folder).append({.type = EventType::started, ...});
//   theirs.merge(ours.lines_after(theirs.positions()));
#pragma once

#include "agent/guest/history/history_record.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

// By the name of a log: the serial number of its last line.
using LogPositions = std::map<std::string, std::string>;
// By the name of a log: whole lines, each "SERIAL JSON".
using LogLines = std::map<std::string, std::string>;

class HistoryLog {
 public:
  // A log has two files of this size. The older one is dropped when the newer one is full.
  static constexpr std::size_t file_bytes = std::size_t{2} * 1024 * 1024;
  static constexpr std::size_t most_logs = 64;

  // `overflow`: a directory in memory, for this node's records while the other one takes none.
  explicit HistoryLog(std::string directory, std::string overflow = {})
      : directory_(std::move(directory)), overflow_(std::move(overflow)) {}
  // The node's. Only a node that has none yet keeps it in a resource's own state directory.
  static HistoryLog of(const std::string& state_folder);
  static HistoryLog in_admin(const std::string& admin);

  const std::string& directory() const { return directory_; }

  // Sets its time, unless it has one. Does not wait for the disk. False: it was not stored.
  bool append(HistoryRecord record) const;
  // Of all logs, in the order of their times. What cannot be understood is passed over.
  std::vector<HistoryRecord> read() const;

  // Changes whenever this node has appended.
  std::uint64_t own_size() const;
  // Before others get a copy: they must not keep what this node loses with its power.
  void sync_own() const;

  LogPositions positions() const;
  // Not much more than 256 KiB; a further call brings the rest.
  LogLines lines_after(const LogPositions& known) const;
  // Returns whether any line was new.
  bool merge(const LogLines& lines) const;
  // Its own lines alone: others write to a shared directory too.
  void copy_own_to(const HistoryLog& shared) const;

 private:
  std::string own_name() const;
  std::string path_of(const std::string& name) const;
  bool append_here(const HistoryRecord& record) const;
  std::vector<std::string> names() const;
  std::string text_of(const std::string& name) const;
  std::uint64_t last_serial(const std::string& name) const;
  std::string lines_after(const std::string& name, std::uint64_t serial) const;
  bool write(const std::string& name, const std::string& lines) const;
  bool merge(const std::string& name, const std::string& lines) const;

  std::string directory_;
  std::string overflow_;
};

}  // namespace xvm::agent
