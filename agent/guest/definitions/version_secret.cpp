#include "agent/guest/definitions/version_secret.hpp"
#include "agent/guest/store/definition_files.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

constexpr std::size_t part_bytes = 60'000;  // libvirt's protocol carries 64 KiB
constexpr std::size_t most_parts = 1'200;

std::string uuid_of_version(const VersionOwner& owner) {
  return made_uuid("version of guest " + owner.uuid);
}

// None where the body fits behind the head.
std::vector<std::string> uuids_of_parts(const VersionOwner& owner,
                                        const records::ContentMark& body) {
  std::vector<std::string> uuids;
  if (body.bytes <= part_bytes) return uuids;
  for (std::size_t i = 0; i * part_bytes < body.bytes && i < most_parts; ++i) {
    uuids.push_back(made_uuid(fmt::format("part {} of {} of guest {}", i, body.hash, owner.uuid)));
  }
  return uuids;
}

struct SecretReading {
  StoreReading reading{};
  records::ContentMark body{};
};

SecretReading read_secret_once(Hypervisor& node, const VersionOwner& owner) {
  KeptText kept = node.kept_text(uuid_of_version(owner));
  if (kept.outcome == CallOutcome::unknown) return {{.trouble = kept.detail}};
  if (kept.outcome == CallOutcome::refused) return {{.answered = true}};
  const auto head = parse_version_head(kept.text, owner);
  if (!head) return {{.answered = true, .trouble = head.error().text}};
  for (const std::string& uuid : uuids_of_parts(owner, head->body)) {
    const KeptText part = node.kept_text(uuid);
    if (part.outcome == CallOutcome::unknown) return {{.trouble = part.detail}};
    if (part.outcome == CallOutcome::refused) break;
    kept.text += part.text;
  }
  auto stored = parse_version(kept.text, owner);
  if (stored) return {{.answered = true, .stored = std::move(*stored)}, head->body};
  return {{.answered = true,
           .damaged = notice_of(head->version, head->version.home),
           .trouble = "its stored definition is corrupt: " + stored.error().text},
          head->body};
}

// A writer removes the old parts under a reader.
SecretReading read_secret(Hypervisor& node, const VersionOwner& owner) {
  SecretReading first = read_secret_once(node, owner);
  return first.reading.damaged.number.stamp == 0 ? first : read_secret_once(node, owner);
}

Called write_secret(Hypervisor& node, const VersionOwner& owner, const StoredVersion& stored,
                    const SecretReading& before) {
  const std::string about = "ha-xvm: definition of guest " + owner.uuid;
  const VersionText text = text_of_version(stored, owner);
  const records::ContentMark body = mark_of(text.body);
  if (body.bytes > most_parts * part_bytes) return {CallOutcome::refused, "it is too large"};
  const std::vector<std::string> parts = uuids_of_parts(owner, body);
  const bool has_parts = body == before.body && before.reading.stored.version.exists();
  for (std::size_t i = 0; i < parts.size() && !has_parts; ++i) {
    Called end = node.keep_text(parts[i], fmt::format("{}, part {}", about, i + 1),
                                text.body.substr(i * part_bytes, part_bytes));
    if (end.outcome != CallOutcome::ok) return end;
  }
  Called end = node.keep_text(uuid_of_version(owner), about,
                              parts.empty() ? text.head + text.body : text.head);
  if (end.outcome != CallOutcome::ok || body == before.body) return end;
  for (const std::string& uuid : uuids_of_parts(owner, before.body)) (void)node.forget_text(uuid);
  return end;
}

}  // namespace

StoreReading read_version_secret(Hypervisor& node, const std::string& resource,
                                 const VersionOwner& owner) {
  const KeptText plain = node.kept_text(uuid_of_plain_export(resource));
  if (plain.outcome == CallOutcome::unknown) return {.trouble = plain.detail};
  StoreReading reading = read_secret(node, owner).reading;
  if (plain.outcome != CallOutcome::ok || !reading.answered) return reading;
  reading.stored =
      with_plain_export(std::move(reading.stored), unpack_plain_export(plain.text), owner);
  return reading;
}

Called keep_version_secret(Hypervisor& node, const std::string& resource, const VersionOwner& owner,
                           const StoredVersion& stored, const ExportAuthor& author) {
  const SecretReading before = read_secret(node, owner);
  if (!before.reading.answered) return {CallOutcome::unknown, before.reading.trouble};
  const definitions::Number& known = before.reading.stored.version.number;
  if (stored.version.number < known) return {CallOutcome::ok, {}};
  if (stored.version.number > known) {
    Called end = write_secret(node, owner, stored, before);
    if (end.outcome != CallOutcome::ok) return end;
  }
  const std::string uuid = uuid_of_plain_export(resource);
  if (unpack_plain_export(node.kept_text(uuid).text).definition != stored.content.definition) {
    // It may be too large. The version counts.
    (void)node.keep_text(uuid, "ha-xvm: definition of " + resource,
                         pack_plain_export(plain_export_of(stored.content.definition, author)));
  }
  return {CallOutcome::ok, {}};
}

// The head goes last: it names the parts.
Called forget_version_secret(Hypervisor& node, const VersionOwner& owner) {
  const KeptText kept = node.kept_text(uuid_of_version(owner));
  if (kept.outcome == CallOutcome::unknown) return {CallOutcome::unknown, kept.detail};
  const auto head = parse_version_head(kept.text, owner);
  for (const std::string& uuid :
       uuids_of_parts(owner, head ? head->body : records::ContentMark{})) {
    if (Called end = node.forget_text(uuid); end.outcome != CallOutcome::ok) return end;
  }
  return node.forget_text(uuid_of_version(owner));
}

}  // namespace xvm::agent
