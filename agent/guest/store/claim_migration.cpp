#include "agent/guest/store/claim_migration.hpp"

namespace xvm::agent {

std::string ClaimMigration::attend(std::int64_t now_s) {
  if (is_done_ || now_s < due_s_) return {};
  due_s_ = now_s + 15;
  std::string line = migrate_all();
  if (line.empty() || line == told_) return {};
  told_ = line;
  return line;
}

std::string ClaimMigration::migrate_all() {
  bool has_migrated = false;
  for (const char* kind : {"claim", "guest"}) {
    const CibNames sets = all_of_kind(kind, programs_.configuration);
    if (!sets.status) return {};
    if (!sets.names.empty()) NodeRecord::note_cib_has_no_records(state_folder_, false);
    for (const std::string& name : sets.names) {
      // An operation of 0.1.0 may still run on a node that has just been upgraded. And a change of
      // the configuration makes Pacemaker plan anew, which can reboot a migrating guest.
      if (!await_idle_()) return {};
      const FileStatus moved = NodeRecord(kind, name, state_folder_, programs_).move_out_of_cib();
      if (!moved) return moved.text;
      has_migrated = true;
    }
  }
  is_done_ = true;
  NodeRecord::note_cib_has_no_records(state_folder_, true);
  return has_migrated ? "migrated the claims of ha-xvm 0.1.0 from the CIB to the nodes" : "";
}

}  // namespace xvm::agent
