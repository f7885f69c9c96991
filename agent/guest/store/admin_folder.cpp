#include "agent/guest/store/admin_folder.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>

namespace xvm::agent {

namespace {

// At most this many old claims are removed by one call: pruning must not take long.
constexpr std::uint32_t pruned_at_once = 8;

struct Epochs {
  FileStatus status;
  std::vector<std::uint32_t> sorted;
  std::uint32_t newest() const { return sorted.empty() ? 0 : sorted.back(); }
};

Epochs list_epochs(const Folder& folder) {
  FolderListing listing = folder.list();
  Epochs epochs{std::move(listing.status), {}};
  for (const std::string& name : listing.names) {
    if (const auto epoch = records::epoch_of_claim_name(name)) epochs.sorted.push_back(*epoch);
  }
  std::sort(epochs.sorted.begin(), epochs.sorted.end());
  return epochs;
}

Linking taken_by_newer(const Folder& folder, std::uint32_t epoch, std::uint32_t newest) {
  return {LinkEnd::taken,
          {FileFault::exists,
           fmt::format("{} already has epoch {}, newer than {}", folder.path(), newest, epoch)}};
}

}  // namespace

NewestClaimFile newest_claim_file(const Folder& folder) {
  Epochs epochs = list_epochs(folder);
  if (!epochs.status) return {std::move(epochs.status), 0, "", ""};
  if (epochs.newest() == 0) return {};
  const std::string name = records::claim_name(epochs.newest());
  FileContent file = folder.read(name);
  return {std::move(file.status), epochs.newest(), folder.path() + "/" + name,
          std::move(file.text)};
}

Linking link_claim_file(const Folder& folder, std::uint32_t epoch, std::string_view text) {
  const Epochs before = list_epochs(folder);
  if (!before.status) return {LinkEnd::failed, before.status};
  if (before.newest() > epoch) return taken_by_newer(folder, epoch, before.newest());
  if (epoch == 0 || before.newest() < epoch - 1) {
    return {LinkEnd::failed,
            {FileFault::missing, fmt::format("{} ends at epoch {}: epoch {} does not follow",
                                             folder.path(), before.newest(), epoch)}};
  }
  Linking linking = folder.link_new(records::claim_name(epoch), text);
  if (linking.end != LinkEnd::linked) return linking;
  // Between the two looks others may have linked and pruned many epochs, ours among them.
  const Epochs after = list_epochs(folder);
  if (!after.status) return {LinkEnd::unknown, after.status};
  if (after.newest() > epoch) return taken_by_newer(folder, epoch, after.newest());
  return linking;
}

void prune_claim_files(const Folder& folder, std::uint32_t newest_epoch) {
  std::uint32_t removed = 0;
  for (const std::uint32_t epoch : list_epochs(folder).sorted) {
    const bool far_behind = newest_epoch > claims_kept && epoch <= newest_epoch - claims_kept;
    if (!far_behind || removed++ == pruned_at_once) return;
    (void)folder.remove(records::claim_name(epoch));
  }
}

namespace {

constexpr const char* hint_file = "hint";
// A writer that is still alive is never that slow.
constexpr long temporary_age_s = 24L * 3600;

std::string copy_name(const std::string& path) {
  return fmt::format("file.{:.16}", content_hash(path));
}

}  // namespace

FileStatus check_plain_name(std::string_view name) {
  const bool plain = !name.empty() && name.size() <= 200 && name[0] != '.' &&
                     name.find('/') == std::string_view::npos &&
                     name.find('\0') == std::string_view::npos;
  if (plain) return {};
  return {FileFault::wrong_kind, fmt::format("'{:.60}' is not a valid directory name", name)};
}

std::string place_of_records(const std::string& admin, const std::string& resource) {
  if (is_in_cluster(admin)) return "the cluster";
  return resource.empty() ? admin : admin + "/" + resource;
}

NodeRecord record_in(const std::string& admin, std::string_view kind, const std::string& name) {
  return {kind, name, admin.substr(cluster_prefix.size())};
}

std::string deputy_of(const std::string& self, const records::NodeNames& names) {
  const auto own = names.id_of(self);
  const auto count = static_cast<unsigned>(names.all().size());
  if (!own || count < 2) return {};
  return names.name_of(static_cast<NodeId>((index(*own) + 1) % count)).value_or("");
}

AdminFolder::AdminFolder(const std::string& admin, const std::string& resource)
    : path_(admin + "/" + resource), refusal_(check_plain_name(resource)) {
  if (!is_in_cluster(admin)) return;
  path_.erase(0, cluster_prefix.size());
  claims_ = record_in(admin, "claim", resource);
}

OpenedFolder AdminFolder::open() const {
  return refusal_.ok() ? open_folder(path_) : OpenedFolder{refusal_, {}};
}

FileStatus AdminFolder::create() const { return refusal_.ok() ? make_folder(path_) : refusal_; }

NewestClaimFile AdminFolder::read_newest_claim() const {
  if (claims_) {
    NumberedText newest = claims_->newest();
    return {std::move(newest.status), newest.number, claims_->place(), std::move(newest.text),
            newest.is_recalled};
  }
  OpenedFolder opened = open();
  if (!opened.status) return {std::move(opened.status), 0, "", ""};
  return newest_claim_file(opened.folder);
}

Linking AdminFolder::link_claim(std::uint32_t epoch, std::string_view text,
                                const std::string& deputy) const {
  if (claims_) return claims_->link(epoch, text, deputy);
  OpenedFolder opened = open();
  if (!opened.status) return {LinkEnd::failed, std::move(opened.status)};
  Linking linking = link_claim_file(opened.folder, epoch, text);
  if (linking.end == LinkEnd::linked) {
    prune_claim_files(opened.folder, epoch);
    opened.folder.remove_stale_temporaries(records::claim_name(epoch), temporary_age_s);
  }
  return linking;
}

NewestClaimFile AdminFolder::take_over(const AdminFolder& from) const {
  NewestClaimFile newest = from.read_newest_claim();
  if (!newest.status) return newest;
  if (claims_) {
    newest.status = claims_->remove();
    if (!newest.status || newest.epoch == 0) return newest;
    Linking begun = claims_->link(newest.epoch, newest.text);
    if (begun.end != LinkEnd::linked) newest.status = std::move(begun.status);
    return newest;
  }
  newest.status = retire();
  if (newest.status) newest.status = create();
  OpenedFolder opened = open();
  if (newest.status) newest.status = std::move(opened.status);
  if (!newest.status) return newest;
  const StoredDefinition exported = from.read_export(DefinitionKind::persistent_xml);
  if (exported.intact) {
    newest.status =
        write_export(DefinitionKind::persistent_xml, exported.text, exported.metadata).status;
  }
  if (!newest.status || newest.epoch == 0) return newest;
  Linking linked = opened.folder.link_new(records::claim_name(newest.epoch), newest.text);
  if (linked.end != LinkEnd::linked) newest.status = std::move(linked.status);
  return newest;
}

FileStatus AdminFolder::retire() const {
  if (claims_) return claims_->remove();
  if (open().status.fault == FileFault::missing) return {};
  // No resource can be called so.
  const std::size_t name = path_.rfind('/') + 1;
  const std::string old =
      fmt::format("{}.old.{}.{:.8}", path_.substr(0, name), path_.substr(name), random_nonce());
  return std::rename(path_.c_str(), old.c_str()) == 0 ? FileStatus{}
                                                      : failed_status("rename", path_, errno);
}

StoredDefinition AdminFolder::write_export(DefinitionKind kind, std::string_view text,
                                           std::string_view metadata) const {
  OpenedFolder opened = open();
  if (!opened.status) return {std::move(opened.status), false, Generation::current, "", ""};
  return write_definition(opened.folder, std::string(to_text(kind)), text, metadata);
}

StoredDefinition AdminFolder::read_export(DefinitionKind kind) const {
  OpenedFolder opened = open();
  if (!opened.status) return {std::move(opened.status), false, Generation::current, "", ""};
  return read_definition(opened.folder, std::string(to_text(kind)));
}

FileStatus AdminFolder::write_quarantine(const std::string& node, std::string_view text,
                                         std::string_view metadata) const {
  OpenedFolder opened = open();
  if (!opened.status) return std::move(opened.status);
  return agent::write_quarantine(opened.folder, node, text, metadata);
}

FileStatus AdminFolder::write_file_copy(const std::string& path, std::string_view text) const {
  OpenedFolder opened = open();
  return opened.status.ok() ? opened.folder.replace(copy_name(path), text)
                            : std::move(opened.status);
}

FileContent AdminFolder::read_file_copy(const std::string& path) const {
  OpenedFolder opened = open();
  return opened.status.ok() ? opened.folder.read(copy_name(path))
                            : FileContent{std::move(opened.status), ""};
}

FileStatus AdminFolder::write_hint(std::string_view text) const {
  OpenedFolder opened = open();
  return opened.status.ok() ? opened.folder.replace(hint_file, text) : std::move(opened.status);
}

FileContent AdminFolder::read_hint() const {
  OpenedFolder opened = open();
  if (!opened.status) {
    // Only a hint that is missing may be called missing.
    if (opened.status.fault == FileFault::missing) opened.status.fault = FileFault::stale;
    return {std::move(opened.status), ""};
  }
  return opened.folder.read(hint_file);
}

FileStatus AdminFolder::remove_hint() const {
  OpenedFolder opened = open();
  if (!opened.status) return std::move(opened.status);
  FileStatus status = opened.folder.remove(hint_file);
  return status.fault == FileFault::missing ? FileStatus{} : status;
}

namespace {

LinkOutcome outcome_of(LinkEnd end) {
  switch (end) {
    case LinkEnd::linked: return LinkOutcome::won;
    case LinkEnd::taken: return LinkOutcome::lost;
    case LinkEnd::failed: return LinkOutcome::failed;
    case LinkEnd::unknown: return LinkOutcome::unknown;
  }
  return LinkOutcome::unknown;
}

}  // namespace

ClaimStore::ClaimStore(AdminFolder folder, records::NodeNames names, ClaimIdentity identity)
    : folder_(std::move(folder)), names_(std::move(names)), identity_(std::move(identity)) {}

// A folder that was copied or mounted from elsewhere must not decide where this domain runs.
std::string ClaimStore::strangeness_of(const records::ClaimRecord& record) const {
  if (record.resource != identity_.resource) {
    return fmt::format("is a claim for resource '{}', not '{}'", record.resource,
                       identity_.resource);
  }
  if (!identity_.uuid.empty() && record.uuid != identity_.uuid) {
    return fmt::format("is a claim for domain {}, not {}", record.uuid, identity_.uuid);
  }
  return "";
}

ClaimStore::Read ClaimStore::read() const {
  const Read unreadable{{StoreOutcome::unreadable, Claim{}}, ""};
  const auto because = [&](std::string note) {
    Read out = unreadable;
    out.note = std::move(note);
    return out;
  };
  const NewestClaimFile file = folder_.read_newest_claim();
  if (!file.status) return because(file.status.text);
  if (file.epoch == 0) return {{StoreOutcome::ok, Claim{}}, ""};
  const auto record = records::parse_claim(file.text, file.epoch, names_);
  if (!record) return because(fmt::format("{}: {}", file.name, record.error().text));
  if (const std::string strange = strangeness_of(*record); !strange.empty()) {
    return because(fmt::format("{} {}", file.name, strange));
  }
  return {{StoreOutcome::ok, record->claim}, ""};
}

ClaimStore::Link ClaimStore::link(const Claim& next, const std::string& written) const {
  const records::ClaimRecord record{
      next, random_nonce(), identity_.self, identity_.resource, identity_.uuid, written};
  const auto text = records::print_claim(record, names_);
  if (!text) {
    return {{LinkOutcome::failed, next},
            fmt::format("cannot write claim {}: {}", next.epoch, text.error().text)};
  }
  Linking linking = folder_.link_claim(next.epoch, *text, deputy_of(identity_.self, names_));
  return {{outcome_of(linking.end), next}, std::move(linking.status.text)};
}

namespace {

constexpr long xfs_magic = 0x58465342;
constexpr long zfs_magic = 0x2fc12fc1;

bool is_local(long kind) {
  constexpr std::array local{
      static_cast<long>(EXT4_SUPER_MAGIC),  xfs_magic,
      static_cast<long>(BTRFS_SUPER_MAGIC), zfs_magic,
      static_cast<long>(TMPFS_MAGIC),       static_cast<long>(RAMFS_MAGIC),
      static_cast<long>(F2FS_SUPER_MAGIC),  static_cast<long>(OVERLAYFS_SUPER_MAGIC)};
  return std::find(local.begin(), local.end(), kind) != local.end();
}

class Inspection {
 public:
  explicit Inspection(std::string admin) : admin_(std::move(admin)) {}

  void add(Finding finding, std::string note) {
    result_.findings = result_.findings.with(finding);
    auto& notes = result_.notes;
    notes.insert(finding == Finding::admin_not_writable ? notes.begin() : notes.end(),
                 std::move(note));
  }

  // ADMIN itself may be a symbolic link to where the file system is mounted.
  bool is_there() {
    struct stat st {};
    if (::stat(admin_.c_str(), &st) != 0) {
      add(Finding::admin_missing, failed_status("find ADMIN", admin_, errno).text);
      return false;
    }
    if (!S_ISDIR(st.st_mode)) {
      add(Finding::admin_not_a_folder, fmt::format("ADMIN {} is not a directory", admin_));
      return false;
    }
    if ((st.st_mode & S_IWOTH) != 0) {
      add(Finding::admin_world_accessible,
          fmt::format("ADMIN {} is world-writable: chmod o-w", admin_));
    }
    return true;
  }

  void look_at_kind() {
    struct statfs fs {};
    if (::statfs(admin_.c_str(), &fs) == 0 && is_local(static_cast<long>(fs.f_type))) {
      add(Finding::admin_local,
          fmt::format("ADMIN {} is on a local file system; all nodes must share it", admin_));
    }
  }

  void look_at_resource(const std::string& resource) {
    if (resource.empty()) return;
    const std::string path = admin_ + "/" + resource;
    struct stat st {};
    if (::lstat(path.c_str(), &st) != 0) {
      add(Finding::admin_missing,
          fmt::format("{}; the guest cannot start without it. Check that ADMIN is mounted, then "
                      "run: mkdir -m 0700 {}",
                      failed_status("find directory", path, errno).text, path));
    } else if (S_ISDIR(st.st_mode) && (st.st_mode & S_IRWXO) != 0) {
      add(Finding::admin_world_accessible,
          fmt::format(
              "{} is accessible to other users: chmod 0700; definitions may contain passwords",
              path));
    }
  }

  void try_to_write() {
    OpenedFolder opened = open_followed_folder(admin_);
    const FileStatus status = opened.status.ok() ? opened.folder.prove_writable() : opened.status;
    if (!status) add(Finding::admin_not_writable, status.text);
  }

  AdminInspection result() { return std::move(result_); }

 private:
  std::string admin_;
  AdminInspection result_;
};

}  // namespace

AdminInspection inspect_admin(const std::string& admin, const std::string& resource) {
  Inspection inspection(admin);
  if (is_in_cluster(admin)) {
    if (resource.empty()) return inspection.result();  // one that is not made yet has no record
    const FileStatus status = record_in(admin, "claim", resource).newest().status;
    if (!status) inspection.add(Finding::admin_missing, status.text);
    return inspection.result();
  }
  if (inspection.is_there()) {
    inspection.look_at_kind();
    inspection.look_at_resource(resource);
    inspection.try_to_write();
  }
  return inspection.result();
}

}  // namespace xvm::agent
