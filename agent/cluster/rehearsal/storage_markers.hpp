// Tries whether the directories of disks are shared: one node creates an empty file in each, and
// the others look for it. A copy or a stale replica has the same names, but not that one. Blocks as
// long as the storage does.
#pragma once

#include "agent/cluster/rehearsal/trial.hpp"
#include "agent/system/process/descriptor.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

std::string directory_of_disk(const std::string& disk);

// Owns the files. A child removes them if this process is killed; those that a power loss has left
// go with the next rehearsal.
class StorageMarkers {
 public:
  explicit StorageMarkers(const std::vector<std::string>& disks);
  ~StorageMarkers();
  StorageMarkers(const StorageMarkers&) = delete;
  StorageMarkers& operator=(const StorageMarkers&) = delete;

  const std::vector<StorageMarker>& created() const { return created_; }
  // "/srv/images: Permission denied"
  const std::vector<std::string>& failures() const { return failures_; }

 private:
  std::vector<StorageMarker> created_;
  std::vector<std::string> failures_;
  Descriptor lifeline_;
};

// No trial where this node lacks the disk itself.
std::vector<Trial> look_for_markers(const std::vector<StorageMarker>& markers);

}  // namespace xvm::agent
