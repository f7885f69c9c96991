#include "agent/guest/definitions/firmware_store.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/pacemaker/private_attribute.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <map>
#include <set>
#include <utility>

template <>
struct xvm::json::Shape<xvm::agent::FirmwareRecord> {
  using T = agent::FirmwareRecord;
  static constexpr std::tuple fields{Field{"state"sv, &T::version}, Field{"node"sv, &T::node},
                                     Field{"chunks"sv, &T::chunks}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::FirmwareRecord> {
  static constexpr Schema schema{"firmware-state", 1, {}};
  static std::string fault_of(const agent::FirmwareRecord&) { return {}; }
};
template <>
struct xvm::json::Shape<xvm::agent::GuestsFile> {
  using T = agent::GuestsFile;
  static constexpr std::tuple fields{Field{"uuid"sv, &T::uuid}, Field{"file"sv, &T::file}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::GuestsFile> {
  static constexpr Schema schema{"firmware-path", 1, {}};
  static std::string fault_of(const agent::GuestsFile& one) { return uuid_fault("uuid", one.uuid); }
};

namespace xvm::agent {
namespace {

constexpr std::size_t chunk_bytes = 65'536;  // what libvirt's protocol carries
constexpr std::uint64_t leftover_chunk = 2;  // no digest is even
constexpr std::uint64_t path_chunk = 4;
constexpr const char* in_use_note = "in use";

std::string uuid_of_path(const std::string& path) { return made_uuid("firmware file " + path); }

// The identities of files are odd, so an even origin holds `off_since`. A new key would make the
// record unreadable for nodes that are not upgraded yet.
FirmwareRecord firmware_record_in(const std::string& text) {
  FirmwareRecord record = records::parse_record<FirmwareRecord>(text + "\n").value_or({});
  definitions::FirmwareVersion& version = record.version;
  if (version.origin % 2 == 0) version.off_since = std::exchange(version.origin, 0) / 2;
  return record;
}

std::string line_of(FirmwareRecord record) {
  if (record.version.off_since != 0) record.version.origin = record.version.off_since * 2;
  return in_one_line(*records::print_record(record));
}

}  // namespace

Checked<GuestsFile> find_guest_of_file(Hypervisor& node, const std::string& path) {
  const KeptText kept = node.kept_text(uuid_of_path(path));
  if (kept.outcome == CallOutcome::unknown) return Problem{.text = kept.detail};
  return records::parse_record<GuestsFile>(kept.text).value_or({});
}

FirmwareStore::FirmwareStore(DefinitionPlaces places, FirmwareFile file)
    : p_(std::move(places)),
      file_(std::move(file)),
      name_(fmt::format("ha-xvm-{}.{}", to_text(file_.part), p_.key.uuid)) {}

// One secret is found by the path. The other names that path, so that both can be removed.
Called FirmwareStore::list_path_on(Hypervisor& node) const {
  const auto text = records::print_record(GuestsFile{p_.key.uuid, file_});
  if (!text || !is_in_libvirts_place(file_, p_.key.uuid) ||
      node.kept_text(uuid_of_path(file_.path)).text == *text)
    return {CallOutcome::ok, {}};
  Called end = unlist_path_on(node);
  if (end.outcome == CallOutcome::ok)
    end = node.keep_text(uuid_of(path_chunk), name_ + ", its path", file_.path);
  if (end.outcome != CallOutcome::ok) return end;
  return node.keep_text(uuid_of_path(file_.path), name_ + ", the guest of a path", *text);
}

Called FirmwareStore::unlist_path_on(Hypervisor& node) const {
  const KeptText path = node.kept_text(uuid_of(path_chunk));
  if (path.outcome == CallOutcome::refused) return {CallOutcome::ok, {}};
  if (path.outcome == CallOutcome::unknown) return {path.outcome, path.detail};
  const Called end = node.forget_text(uuid_of_path(path.text));
  return end.outcome == CallOutcome::ok ? node.forget_text(uuid_of(path_chunk)) : end;
}

std::string FirmwareStore::uuid_of(std::uint64_t chunk) const {
  return made_uuid(fmt::format("{} {}", name_, chunk));
}

std::optional<FirmwareRecord> FirmwareStore::record_on(NodeId node) const {
  const KeptText kept = p_.at(node) ? p_.at(node)->kept_text(uuid_of()) : KeptText{};
  if (kept.outcome == CallOutcome::unknown) return std::nullopt;
  return firmware_record_in(kept.text);
}

std::string FirmwareStore::content_on(NodeId node, const FirmwareRecord& record) const {
  if (!may_have_content(node)) return {};
  std::map<std::uint64_t, std::string> chunks;
  std::string content;
  for (const std::uint64_t chunk : record.chunks) {
    if (!chunks.contains(chunk)) chunks[chunk] = p_.at(node)->kept_text(uuid_of(chunk)).text;
    content += chunks[chunk];
    if (chunks[chunk].empty() || content.size() > largest_firmware_file) return {};
  }
  return digest_of(content) == record.version.content ? content : "";
}

std::string FirmwareStore::keep_on(NodeId node, FirmwareRecord record,
                                   std::string_view content) const {
  // A dead host keeps this thread for minutes, and must not have the lock meanwhile.
  if (!record_on(node)) return "its libvirt does not answer";
  const NodeLock lock =
      NodeLock::take(fmt::format("{}/firmware.{}.lock", p_.own().path(), p_.name_of(node)),
                     static_cast<int>(p_.patience.delivery.count()));
  const auto before = lock.status().fault == FileFault::silent ? std::nullopt : record_on(node);
  if (!before) return "its libvirt does not answer";
  if (before->version.stamp > record.version.stamp) return {};
  Hypervisor& there = *p_.at(node);
  std::set<std::uint64_t> kept;
  record.chunks.clear();
  for (std::size_t at = 0; may_have_content(node) && at < content.size(); at += chunk_bytes) {
    const std::string bytes(content.substr(at, chunk_bytes));
    const std::uint64_t chunk = record.chunks.emplace_back(digest_of(bytes));
    const bool is_listed = std::ranges::count(before->chunks, chunk) > 0;
    if (!kept.insert(chunk).second || (is_listed && there.kept_text(uuid_of(chunk)).text == bytes))
      continue;
    const Called end = there.keep_text(uuid_of(chunk), name_ + ", a chunk", bytes);
    if (end.outcome != CallOutcome::ok) return end.detail;
  }
  Called end{CallOutcome::ok, {}};
  if (record != *before) end = there.keep_text(uuid_of(), name_, line_of(record));
  if (end.outcome != CallOutcome::ok) return end.detail;
  for (const std::uint64_t chunk : before->chunks) {
    if (kept.insert(chunk).second) (void)there.forget_text(uuid_of(chunk));
  }
  end = list_path_on(there);
  return end.outcome == CallOutcome::ok ? "" : end.detail;
}

// The record goes last: it names the chunks.
Called FirmwareStore::forget_on(Hypervisor& node) const {
  if (Called end = unlist_path_on(node); end.outcome != CallOutcome::ok) return end;
  if (Called end = node.forget_text(uuid_of(leftover_chunk)); end.outcome != CallOutcome::ok)
    return end;
  const KeptText kept = node.kept_text(uuid_of());
  if (kept.outcome == CallOutcome::unknown) return {kept.outcome, kept.detail};
  if (kept.outcome == CallOutcome::refused) return {CallOutcome::ok, {}};
  const PrivateAttribute notices(name_, p_.attrd_program);
  for (const NodeValue& one : notices.read().all) (void)notices.write("", one.node);
  for (const std::uint64_t chunk : firmware_record_in(kept.text).chunks) {
    if (Called end = node.forget_text(uuid_of(chunk)); end.outcome != CallOutcome::ok) return end;
  }
  return node.forget_text(uuid_of());
}

definitions::FileUse FirmwareStore::use_of(const FirmwareContent& file) const {
  using enum definitions::FileUse;
  const KeptText kept =
      p_.at(p_.self) ? p_.at(p_.self)->kept_text(uuid_of(leftover_chunk)) : KeptText{};
  if (kept.outcome == CallOutcome::unknown || kept.text == in_use_note) return in_use;
  if (!kept.text.empty()) return kept.text == std::to_string(file.mark) ? left : changed;
  struct stat program {};
  (void)::stat("/proc/self/exe", &program);
  return std::cmp_less(file.version.stamp / 1'000, program.st_ctime) ? unnoted : none;
}

void FirmwareStore::note_in_use() const { note(in_use_note); }

void FirmwareStore::note(const std::string& use) const {
  const std::shared_ptr<Hypervisor>& own = p_.at(p_.self);
  if (!own || own->kept_text(uuid_of(leftover_chunk)).text == use) return;
  (void)own->keep_text(uuid_of(leftover_chunk), name_ + ", the file left here", use);
}

FirmwareRecord FirmwareStore::notice() const {
  if (p_.has_directory()) {
    const OpenedFolder opened = open_folder(p_.shared().path());
    return firmware_record_in(opened.status ? opened.folder.read(name_).text : "");
  }
  FirmwareRecord newest;
  for (const NodeValue& one : PrivateAttribute(name_, p_.attrd_program).read().all) {
    FirmwareRecord record = firmware_record_in(one.value);
    if (record.version.stamp > newest.version.stamp) newest = std::move(record);
  }
  return newest;
}

// A node's attributes go when it leaves, so every node gets this one.
void FirmwareStore::keep_notice(FirmwareRecord record) const {
  record.chunks.clear();
  const FirmwareRecord before = notice();
  if (before.version.stamp > record.version.stamp) return;
  if (p_.has_directory()) {
    const OpenedFolder opened = p_.shared().create();
    if (opened.status && before != record) (void)opened.folder.replace(name_, line_of(record));
    return;
  }
  for (const NodeId node : p_.is_unconnected ? NodeSet::first(max_nodes) : p_.nodes) {
    if (const auto name = p_.names.name_of(node))
      (void)PrivateAttribute(name_, p_.attrd_program).write(line_of(record), *name);
  }
}

}  // namespace xvm::agent
