// A lock between processes of one node, on a local file system. The kernel drops it when its owner
// ends, however that happens, so nothing stale is ever left behind. Held by the object; waits at
// most `patience_ms`, looking every few milliseconds.
//
//   NodeLock lock = NodeLock::take("/var/lib/ha-xvm/web-rs/lock", 2000);
//   if (!lock.held()) return report(lock.status().text);
//   lock.sign("start 1234");                              // for those who wait
//
// A signature is a claim, no proof: that of a holder that was killed stays, and a disk that is
// read-only takes none. The kernel knows who holds the lock.
//
//   if (NodeLock::is_held_by(pid, path)) ...
#pragma once

#include "agent/system/files/atomic_file.hpp"

#include <cstdint>
#include <string>

namespace xvm::agent {

class NodeLock {
 public:
  NodeLock() = default;
  NodeLock(NodeLock&&) noexcept = default;
  NodeLock& operator=(NodeLock&&) noexcept = default;
  ~NodeLock();

  // patience_ms 0: one attempt. Fault `silent`: another process held it all the time. A lock whose
  // file is there already can be taken on a disk that is full or read-only, too.
  static NodeLock take(const std::string& path, int patience_ms);

  bool held() const { return file_.valid() && status_.ok(); }
  const FileStatus& status() const { return status_; }

  // Writes one line, of less than 256 bytes, into the file of a lock that is held. False: it is not
  // held, or the disk refused the line.
  bool sign(const std::string& line);
  // Signs for those who come later: the line stays when the lock is given back, until the next
  // holder signs.
  bool leave(const std::string& line);
  // What the last holder that signed has written, empty when it gave the lock back.
  static std::string signature(const std::string& path);

  // Whether that process holds the lock now, by a descriptor of this very file. False also: it
  // cannot be told, because /proc is hidden or shows another pid namespace.
  static bool is_held_by(std::int32_t pid, const std::string& path);

 private:
  Descriptor file_;
  FileStatus status_;
  bool signed_ = false;
};

}  // namespace xvm::agent
