#include "agent/guest/definitions/domain_look.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace xvm::agent {

DomainLook look_at_domain(Hypervisor& node, const DomainKey& key, const Looked& looked,
                          AsksBackup asks) {
  DomainLook absent{.seen = Seen::absent, .trouble = "the domain is not defined there"};
  const Seen seen = classify(looked.seen);
  if (seen == Seen::unknown) return {.trouble = looked.detail};
  if (seen == Seen::absent) return absent;
  Dumped dump = node.dump_definition(key);
  // An active domain that a toolstack has no configuration of is not absent.
  if (dump.outcome == CallOutcome::refused && !is_active(seen)) return absent;
  if (dump.outcome != CallOutcome::ok) return {.trouble = dump.detail};
  const DefinitionReading facts = read_any_definition(dump.definition);
  if (!facts) return {.trouble = facts.error()};
  if (facts->uuid != key.uuid) {
    return {.trouble =
                fmt::format("the definition has UUID {} instead of {}", facts->uuid, key.uuid)};
  }
  ListedSnapshots listed = node.list_snapshots(key);
  if (listed.outcome != CallOutcome::ok) return {.trouble = listed.detail};
  DomainLook look{seen, std::move(dump.definition), std::move(dump.live), std::move(listed.all)};
  if (asks == AsksBackup::yes) {
    look.backup_files = files_of_backup(is_active(seen) ? node.describe_backup(key) : "");
  }
  return look;
}

std::vector<Snapshot> merged_snapshots(const VersionContent& stored, const DomainLook& look,
                                       bool is_home) {
  using Key = std::pair<bool, std::string>;
  std::map<Key, const Snapshot*> found;
  for (const Snapshot& one : look.snapshots) found[{one.is_checkpoint, one.name}] = &one;
  const bool has_current = std::ranges::any_of(look.snapshots, &Snapshot::is_current);
  const bool knows_lacks = is_home && !stored.unrestored.empty();
  std::vector<Snapshot> all;
  for (const Snapshot& one : stored.snapshots) {
    if (const auto same = found.extract({one.is_checkpoint, one.name})) {
      all.push_back(*same.mapped());
    } else if (!knows_lacks || std::ranges::count(stored.unrestored, one.name) > 0) {
      all.push_back(one);
      all.back().is_current = one.is_current && !has_current;
    }
  }
  for (const Snapshot& one : look.snapshots) {
    if (found.contains({one.is_checkpoint, one.name})) all.push_back(one);
  }
  return all;
}

bool details_differ(const StoredVersion& stored, const DomainLook& look, NodeId node) {
  const VersionContent& content = stored.content;
  const bool is_home = stored.version.home == node;
  const bool is_whole = is_home && !stored.version.snapshots_away;
  if (content.snapshots != (is_whole ? look.snapshots : merged_snapshots(content, look, is_home))) {
    return true;
  }
  return is_active(look.seen) &&
         (content.copies != block_copies_in(look.live) ||
          content.backup_files != look.backup_files.value_or(content.backup_files));
}

}  // namespace xvm::agent
