// What one resource keeps on this node (docs/developers/ownership.md), by default in
// /var/lib/ha-xvm/<resource>: one state file (last seen claim, emulator, debts, stamps, calls), a
// copy of the export for when ADMIN is away, quarantined definitions. Any number of threads and
// processes: changes of the state are made under a lock that dies with its holder. Calls block as
// long as the local disk does, and at most lock_patience_ms.
//
//   LocalFolder local(default_state_folder, "web-rs");
//   local.create();
//   local.change_state([&](const FileContent& before) { return with_debt(before.text, debt); });
#pragma once

#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/definition_files.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/node_lock.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

inline constexpr const char* default_state_folder = "/var/lib/ha-xvm";
inline constexpr int lock_patience_ms = 2000;

class LocalFolder {
 public:
  LocalFolder(const std::string& base, const std::string& resource);

  const std::string& base() const { return base_; }  // always on the disk
  const std::string& path() const { return path_; }

  // A guest has to be able to leave a node whose disk is read-only or full. So path() can be moved
  // below /run, where each LocalFolder that is made afterwards finds it. What has to outlast a
  // reboot never goes there: claims and definitions are written below base(), or that fails.
  bool is_in_memory() const { return path_ != path_on_disk(); }
  FileStatus move_to_memory();
  // Changes nothing unless the disk takes the state. No method or job may be using the directory.
  void move_to_disk();

  // Makes base and base/<resource>, mode 0700. Called by every method that found its domain: unlike
  // ADMIN the local disk is always the right one.
  FileStatus create() const;
  bool is_there() const { return open().status.ok(); }  // some method of the resource was here

  // Fault `missing`: nothing was ever kept.
  FileContent read_state() const;

  // Reads, lets `change` make the new text from the old (or from its absence), replaces. `change`
  // returns nothing to leave all as it is; it runs under the lock and must be quick.
  using Change = std::function<std::optional<std::string>(const FileContent& before)>;
  FileStatus change_state(const Change& change) const;

  // Keeps a state file that cannot be understood as state.damaged.<nonce>, for people.
  FileStatus set_state_aside() const;

  StoredDefinition write_copy(DefinitionKind kind, std::string_view text,
                              std::string_view metadata) const;
  FileStatus write_quarantine(const std::string& node, std::string_view text,
                              std::string_view metadata) const;

  // Held while a method of the resource runs on this node; reconcile takes it with patience 0 to
  // learn whether one does (R13, R14).
  NodeLock take_method_lock(int patience_ms) const;
  // What its last holder signed with (agent/guest/control/method_lock), and whether that process
  // holds it.
  std::string method_lock_signature() const;
  bool method_lock_is_held_by(std::int32_t pid) const;

 private:
  std::string path_on_disk() const { return base_ + "/" + resource_; }
  OpenedFolder open() const;
  OpenedFolder open_on_disk() const;

  std::string resource_;
  std::string base_;
  std::string path_;
  FileStatus refusal_;
};

}  // namespace xvm::agent
