#include "agent/guest/store/local_folder.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <filesystem>

namespace xvm::agent {
namespace {

constexpr const char* state_file = "state";

constexpr const char* in_use_file = ".in-use";

std::string in_memory(const std::string& path) {
  return "/run/ha-xvm/" + path.substr(path.starts_with('/') ? 1 : 0);
}

std::string path_in_use(const std::string& on_disk) {
  const std::string mark = in_memory(on_disk) + "/" + in_use_file;
  return ::access(mark.c_str(), F_OK) == 0 ? in_memory(on_disk) : on_disk;
}

// Locks and leases stay behind. The state goes first, and only its failure counts.
FileStatus copy_records(const std::string& from, const std::string& to, bool is_return) {
  const OpenedFolder source = open_folder(from);
  const OpenedFolder target = open_folder(to);
  if (!target.status || !source.status) return target.status;
  if (const FileContent state = source.folder.read(state_file); state.status) {
    if (FileStatus written = target.folder.replace(state_file, state.text); !written)
      return written;
  }
  for (const std::string& name : source.folder.list().names) {
    const bool goes_along = name.starts_with("decision.") ||
                            (!is_return && (name == "configuration" || name == "nodes"));
    if (!goes_along) continue;
    if (const FileContent file = source.folder.read(name); file.status)
      (void)target.folder.replace(name, file.text);
  }
  return {};
}

}  // namespace

LocalFolder::LocalFolder(const std::string& base, const std::string& resource)
    : resource_(resource),
      base_(base),
      path_(path_in_use(path_on_disk())),
      refusal_(check_plain_name(resource)) {}

FileStatus LocalFolder::move_to_memory() {
  if (!refusal_ || is_in_memory()) return refusal_;
  const LocalFolder copy(in_memory(base_), resource_);
  std::error_code shows_below;
  std::filesystem::create_directories(std::filesystem::path(copy.base()).parent_path(),
                                      shows_below);
  FileStatus status = copy.create();
  const NodeLock lock = NodeLock::take(copy.path() + "/state.lock", lock_patience_ms);
  // Another process may have been quicker, and written to it since.
  if (status && path_in_use(path_) == path_) {
    status = copy_records(path_, copy.path(), false);
    if (status) status = copy.open().folder.replace(in_use_file, "");
  }
  path_ = path_in_use(path_on_disk());
  return status;
}

void LocalFolder::move_to_disk() {
  if (!is_in_memory()) return;
  const NodeLock lock = NodeLock::take(path_ + "/state.lock", 0);
  if (!lock.held() || path_in_use(path_on_disk()) != path_) return;
  if (copy_records(path_, path_on_disk(), true)) (void)open().folder.remove(in_use_file);
  path_ = path_in_use(path_on_disk());
}

OpenedFolder LocalFolder::open_on_disk() const {
  return refusal_.ok() ? open_folder(path_on_disk()) : OpenedFolder{refusal_, {}};
}

OpenedFolder LocalFolder::open() const {
  return refusal_.ok() ? open_folder(path_) : OpenedFolder{refusal_, {}};
}

FileStatus LocalFolder::create() const {
  if (!refusal_ || is_in_memory()) return refusal_;
  FileStatus status = make_folder(base_);
  return status.ok() ? make_folder(path_) : status;
}

FileContent LocalFolder::read_state() const {
  const OpenedFolder opened = open();
  return opened.status.ok() ? opened.folder.read(state_file) : FileContent{opened.status, ""};
}

FileStatus LocalFolder::change_state(const Change& change) const {
  const OpenedFolder opened = open();
  if (!opened.status) return opened.status;
  const NodeLock lock = NodeLock::take(path_ + "/state.lock", lock_patience_ms);
  if (!lock.held()) return lock.status();
  const FileContent before = opened.folder.read(state_file);
  // Writing over what cannot be read would lose debts.
  if (!before.status && before.status.fault != FileFault::missing) return before.status;
  const std::optional<std::string> after = change(before);
  if (!after || (before.status.ok() && *after == before.text)) return {};
  return opened.folder.replace(state_file, *after);
}

FileStatus LocalFolder::set_state_aside() const {
  const OpenedFolder opened = open();
  if (!opened.status) return opened.status;
  const NodeLock lock = NodeLock::take(path_ + "/state.lock", lock_patience_ms);
  if (!lock.held()) return lock.status();
  return opened.folder.move(state_file, "state.damaged." + random_nonce());
}

StoredDefinition LocalFolder::write_copy(DefinitionKind kind, std::string_view text,
                                         std::string_view metadata) const {
  const OpenedFolder opened = open_on_disk();
  if (!opened.status) return {opened.status, false, Generation::current, "", ""};
  return write_definition(opened.folder, std::string(to_text(kind)), text, metadata);
}

FileStatus LocalFolder::write_quarantine(const std::string& node, std::string_view text,
                                         std::string_view metadata) const {
  const OpenedFolder opened = open_on_disk();
  if (!opened.status) return opened.status;
  return agent::write_quarantine(opened.folder, node, text, metadata);
}

NodeLock LocalFolder::take_method_lock(int patience_ms) const {
  return NodeLock::take(path_ + "/method.lock", patience_ms);
}

std::string LocalFolder::method_lock_signature() const {
  return NodeLock::signature(path_ + "/method.lock");
}

bool LocalFolder::method_lock_is_held_by(std::int32_t pid) const {
  return NodeLock::is_held_by(pid, path_ + "/method.lock");
}

}  // namespace xvm::agent
