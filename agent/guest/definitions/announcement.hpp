// `xvm change` is at work on this node. That is a lock, so it ends with the last process that has
// it, however that ends; any number can hold it.
#pragma once

#include "agent/guest/definitions/version_directory.hpp"

namespace xvm::agent {

class Announcement {
 public:
  // Programs that this process starts inherit it, in case it is killed before they end.
  explicit Announcement(const VersionDirectory& own);
  // Also for a daemon that one of them has left behind.
  ~Announcement();
  Announcement(const Announcement&) = delete;
  Announcement& operator=(const Announcement&) = delete;

  const FileStatus& status() const { return status_; }

 private:
  Descriptor file_;
  FileStatus status_;
};

bool is_change_announced(const VersionDirectory& own);

}  // namespace xvm::agent
