#include "agent/guest/definitions/stored_version.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "model/records/record_text.hpp"

#include <algorithm>

namespace xvm::agent {

struct VersionRecord {
  std::string uuid{};
  std::uint64_t stamp = 0;
  std::uint32_t amendment = 0;
  definitions::Mark mark{};
  std::string home{};
  definitions::Phase phase = definitions::Phase::running;
  bool snapshots_away = false;
  std::vector<std::string> clear{};
  std::vector<definitions::Mark> former{};
  records::ContentMark content{};
};

}  // namespace xvm::agent

template <>
struct xvm::EnumText<xvm::definitions::Phase> {
  static constexpr std::array text{"running"sv, "changing"sv, "interrupted"sv, "stopped"sv,
                                   "chosen"sv};
};
template <>
struct xvm::json::Shape<xvm::definitions::Mark> {
  using T = definitions::Mark;
  static constexpr std::tuple fields{Field{"text"sv, &T::text}, Field{"disks"sv, &T::disks}};
};
template <>
struct xvm::json::Shape<xvm::agent::VersionRecord> {
  using T = agent::VersionRecord;
  static constexpr std::tuple fields{Field{"uuid"sv, &T::uuid},
                                     Field{"stamp"sv, &T::stamp},
                                     Field{"amendment"sv, &T::amendment},
                                     Field{"mark"sv, &T::mark},
                                     Field{"home"sv, &T::home},
                                     Field{"phase"sv, &T::phase},
                                     Field{"snapshots_away"sv, &T::snapshots_away},
                                     Field{"clear"sv, &T::clear},
                                     Field{"former"sv, &T::former},
                                     Field{"content"sv, &T::content}};
};
template <>
struct xvm::json::Shape<xvm::agent::Snapshot> {
  using T = agent::Snapshot;
  static constexpr std::tuple fields{Field{"is_checkpoint"sv, &T::is_checkpoint},
                                     Field{"name"sv, &T::name}, Field{"xml"sv, &T::xml},
                                     Field{"is_current"sv, &T::is_current}};
};
template <>
struct xvm::json::Shape<xvm::agent::DiskImage> {
  using T = agent::DiskImage;
  static constexpr std::tuple fields{Field{"disk"sv, &T::disk}, Field{"path"sv, &T::path},
                                     Field{"format"sv, &T::format}};
};
template <>
struct xvm::json::Shape<xvm::agent::VersionContent> {
  using T = agent::VersionContent;
  static constexpr std::tuple fields{
      Field{"definition"sv, &T::definition},     Field{"snapshots"sv, &T::snapshots},
      Field{"unrestored"sv, &T::unrestored},     Field{"copies"sv, &T::copies},
      Field{"backup_files"sv, &T::backup_files}, Field{"directories"sv, &T::directories},
      Field{"applied_file"sv, &T::applied_file}};
};
template <>
struct xvm::records::RecordKind<xvm::agent::VersionRecord> {
  static constexpr Schema schema{"definition-version", 1, {}};
  static std::string fault_of(const agent::VersionRecord&) { return {}; }
};
template <>
struct xvm::records::RecordKind<xvm::agent::VersionContent> {
  static constexpr Schema schema{"definition-content", 1, {}};
  static std::string fault_of(const agent::VersionContent&) { return {}; }
};

namespace xvm::agent {

VersionText text_of_version(const StoredVersion& stored, const VersionOwner& owner) {
  const definitions::Version& v = stored.version;
  VersionText text{.body = *records::print_record(stored.content)};
  VersionRecord record{
      .uuid = owner.uuid,
      .stamp = v.number.stamp,
      .amendment = v.number.amendment,
      .mark = v.mark,
      .home = owner.names.name_of(v.home).value_or(""),
      .phase = v.phase,
      .snapshots_away = v.snapshots_away,
      .former = {v.former.begin(), std::ranges::find(v.former, definitions::Mark{})},
      .content = mark_of(text.body)};
  for (const NodeId n : v.clear) record.clear.push_back(owner.names.name_of(n).value_or(""));
  text.head = *records::print_record(record);
  std::replace(text.head.begin(), text.head.end() - 1, '\n', ' ');
  return text;
}

Checked<VersionHead> parse_version_head(std::string_view text, const VersionOwner& owner) {
  const auto record = records::parse_record<VersionRecord>(text.substr(0, text.find('\n') + 1));
  if (!record) return record.error();
  if (record->uuid != owner.uuid) {
    return Problem{Fault::malformed, fmt::format("it belongs to guest {:.40}", record->uuid)};
  }
  definitions::Version v{.number = {record->stamp, record->amendment},
                         .mark = record->mark,
                         .home = owner.names.id_of(record->home).value_or(NodeId::none),
                         .phase = record->phase,
                         .snapshots_away = record->snapshots_away};
  for (const std::string& name : record->clear) {
    v.clear = v.clear.with(owner.names.id_of(name).value_or(NodeId::none));
  }
  std::copy_n(record->former.begin(), std::min(record->former.size(), v.former.size()),
              v.former.begin());
  return VersionHead{v, record->content};
}

Checked<StoredVersion> parse_version(std::string_view text, const VersionOwner& owner) {
  const auto head = parse_version_head(text, owner);
  if (!head) return head.error();
  const std::string_view body = text.substr(text.find('\n') + 1);
  if (mark_of(body) != head->body) return Problem{Fault::malformed, "checksum mismatch"};
  auto content = records::parse_record<VersionContent>(body);
  if (!content) return content.error();
  return StoredVersion{head->version, std::move(*content)};
}

}  // namespace xvm::agent
