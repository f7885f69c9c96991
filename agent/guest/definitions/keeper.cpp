#include "agent/guest/definitions/keeper.hpp"

#include "agent/guest/definitions/announcement.hpp"
#include "agent/guest/definitions/boot_veto.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/guest/definitions/libvirt_files.hpp"
#include "agent/guest/definitions/quarantine.hpp"
#include "agent/guest/definitions/unapplied_edits.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/definitions/watching.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

using definitions::Occasion;
using definitions::Ruling;
using definitions::Snapshots;
using definitions::Source;
using definitions::Standing;

// Backup scripts put their overlays into the same directory each night.
void remember_directories(VersionContent& content) {
  constexpr std::size_t directories_kept = 32;
  std::vector<std::string>& all = content.directories;
  for (const WritableDisk& disk : disks_written_by(content.definition)) {
    const std::string directory = std::filesystem::path(disk.image.path).parent_path();
    if (directory.empty()) continue;
    std::erase(all, directory);
    all.insert(all.begin(), directory);
  }
  all.resize(std::min(all.size(), directories_kept));
}

// One census, and what follows from it.
class Keeping {
 public:
  Keeping(const DefinitionPlaces& places, Occasion occasion, NodeId node)
      : p_(places), node_(node), lock_(lock_versions(p_)), t_(take_census(p_, occasion, node)) {}

  TakenCensus& taken() { return t_; }
  const DomainLook& look() const { return t_.subject(); }
  bool is_boot() const { return t_.census.occasion == Occasion::boot; }

  Ruling rule_for(Method method) {
    if (definitions::occasion_of(method, node_ == p_.self, look().seen) == Occasion::boot) {
      prepare_for_boot(t_, p_);
    }
    return rule(t_.census);
  }

  // Keeps what the shut-off domain has and the version will not have.
  FileStatus set_aside(const Ruling& r) const {
    if (look().seen != Seen::defined) return {};
    if (r.standing != Standing::current) {
      if (FileStatus kept = quarantine(p_, node_, look().definition).status; !kept) return kept;
    }
    if (r.standing == Standing::edit) {
      if (FileStatus kept = keep_edit(p_, node_, look().definition, has_current(r)); !kept)
        return kept;
    }
    if (!has_foreign_snapshots(r)) return {};
    std::string text = "<metadata>\n";
    for (const Snapshot& one : look().snapshots) text += one.xml;
    return quarantine(p_, node_, text + "</metadata>\n").status;
  }

  Saved store(const Ruling& r, Method method) {
    if (!r.current.exists()) return {.seen = look().seen, .trouble = t_.trouble};
    StoredVersion stored{r.current, content_of(r)};
    if (r.drops_edit) keep_dropped_edit();
    if (r.restores_snapshots) restore_snapshots(r, stored);
    std::string warning = keep_firmware_before(r);
    const Delivered d = deliver(p_, t_.census, stored, r.is_change, std::move(lock_));
    if (!d.where.is_in_directory) t_.add_trouble(d.trouble);
    return {.outcome = outcome_of(t_.census, method, d.where),
            .is_safe = d.is_safe,
            .follows_guest = is_active(look().seen) && r.from == node_,
            .is_change = r.is_change,
            .is_current = has_current(r),
            .drops_edit = r.drops_edit,
            .stays_defined = r.stays_defined,
            .seen = look().seen,
            .trouble = t_.trouble,
            .warning = std::move(warning)};
  }

  Saved save(Method method) {
    if (look().definition.empty()) return {.seen = look().seen, .trouble = look().trouble};
    const Ruling r = rule(t_.census);
    const bool may_remove = t_.census.occasion != Occasion::watch;
    if (const FileStatus kept = may_remove ? set_aside(r) : FileStatus{}; !kept) {
      return {.trouble = kept.text};
    }
    return store(r, method);
  }

  // What validate holds against the other nodes.
  void export_live(const Saved& saved) const {
    if (look().live.empty() || !saved.follows_guest || (p_.has_directory() && !saved.is_safe))
      return;
    (void)answer_within(p_.patience.peers, [p = p_, live = look().live] {
      const PlainExport plain =
          plain_export_of(live, p.author(), records::DefinitionView::live_xml);
      return p.exports().write_export(DefinitionKind::live_xml, live, plain.metadata).intact;
    });
  }

  // The file is about to go with the domain.
  FileStatus keep_edit_of_libvirts_file() const {
    if (node_ != p_.self || guest_of_libvirts_file(p_.file).empty()) return {};
    const std::string edit =
        edit_of_libvirts_file(read_text_file(p_.file).text, look().definition, t_.newest.version);
    if (edit.empty()) return {};
    const FileStatus kept = quarantine(p_, node_, edit).status;
    return kept ? keep_edit(p_, node_, edit) : kept;
  }

  Called forget_snapshots() const {
    if (look().snapshots.empty()) return {CallOutcome::ok, {}};
    return p_.at(node_)->forget_snapshots(p_.key);
  }

  std::string applied_file;  // empty: as it is stored

 private:
  bool has_current(const Ruling& r) const {
    return t_.census.found[index(node_)].mark == r.current.mark;
  }

  // Saving the blank TPM of a boot by hand would wipe out all copies of the real one.
  std::string keep_firmware_before(const Ruling& r) const {
    if (!is_active(look().seen) || r.current.home != node_ || t_.newest.version.home == node_)
      return {};
    const std::string name = read_any_definition(look().definition).value_or({}).name;
    const bool was_booted =
        node_ == p_.self &&
        read_active_domain(name, p_.root).value_or(ActiveDomain{}).was_booted_here;
    if (!definitions::is_booted_away_from_home(t_.newest.version, node_, was_booted)) return {};
    return keep_superseded_firmware(p_, t_, look().definition, node_);
  }

  // Defining it here could undo a snapshot that was taken since, so an administrator decides.
  void keep_dropped_edit() {
    const NodeId home = t_.newest.version.home;
    const std::string& edit = t_.newest.content.definition;
    (void)quarantine(p_, home, edit);
    t_.add_trouble(keep_edit(p_, p_.at(home) ? home : node_, edit).text);
  }

  bool takes_snapshots_from(const Ruling& r, NodeId n) const {
    return r.snapshots != Snapshots::stored && r.from == n;
  }

  bool has_foreign_snapshots(const Ruling& r) const {
    return !takes_snapshots_from(r, node_) &&
           merged_snapshots(t_.newest.content, look(), false).size() >
               t_.newest.content.snapshots.size();
  }

  VersionContent content_of(const Ruling& r) const {
    VersionContent c = t_.newest.content;
    if (r.current.number == t_.newest.version.number) return c;
    c.definition = definition_of(t_, r);
    remember_directories(c);
    c.copies.clear();
    if (r.snapshots != Snapshots::stored) {
      const DomainLook& from = t_.looks[index(r.from)];
      const bool is_home = t_.newest.version.home == r.from;
      c.snapshots =
          r.snapshots == Snapshots::found ? from.snapshots : merged_snapshots(c, from, is_home);
      c.copies = block_copies_in(from.live);
      c.backup_files = from.backup_files.value_or(c.backup_files);
    }
    if (t_.census.occasion != Occasion::watch || t_.newest.version.home != node_) {
      c.unrestored.clear();
    }
    if (!applied_file.empty()) c.applied_file = applied_file;
    if (c.applied_file.empty() && !p_.file.empty()) {
      const auto hash = [p = p_] { return hash_of_first_file(p.file, p.exports()); };
      c.applied_file = answer_within(p_.patience.peers, hash).value_or("");
    }
    return c;
  }

  // A guest is worth more than its snapshots: it runs, and they are tried again.
  void restore_snapshots(const Ruling& r, StoredVersion& stored) {
    const bool replaces = !look().snapshots.empty() && !takes_snapshots_from(r, node_);
    const std::vector<Snapshot>& wanted = stored.content.snapshots;
    if (!replaces && (wanted.empty() || wanted == look().snapshots)) return;
    const auto restore = [h = p_.at(node_), key = p_.key, wanted, replaces] {
      if (replaces) (void)h->forget_snapshots(key);
      const Called end = h->redefine_snapshots(key, wanted);
      return std::pair(end, h->list_snapshots(key));
    };
    const auto answer = answer_within(p_.patience.needed, restore);
    if (answer && answer->first.outcome == CallOutcome::ok) return;
    stored.version.snapshots_away = true;
    t_.add_trouble("snapshot metadata is not restored yet: " +
                   (answer ? answer->first.detail : "no response"));
    if (!answer || answer->second.outcome != CallOutcome::ok) return;
    for (const Snapshot& one : wanted) {
      const auto is_it = [&](const Snapshot& there) {
        return there.name == one.name && there.is_checkpoint == one.is_checkpoint;
      };
      if (std::ranges::any_of(answer->second.all, is_it)) continue;
      stored.content.unrestored.push_back(one.name);
    }
  }

  const DefinitionPlaces& p_;
  NodeId node_;
  NodeLock lock_;
  TakenCensus t_;
};

}  // namespace

Saved export_definition(const DefinitionPlaces& p, Method method, NodeId node) {
  // A migration need not wait for a census that the monitor has just found needless.
  if (definitions::trusts_last_save(method, p.has_directory()) && node == p.self &&
      guest_of_libvirts_file(p.file).empty() && is_delivered(p) &&
      !is_save_due(p, Occasion::save)) {
    return {.outcome = ExportOutcome::intact, .is_safe = true};
  }
  Keeping k(p, Occasion::save, node);
  if (k.look().definition.empty()) return {.trouble = k.look().trouble};
  const Ruling r = k.rule_for(method);
  if (!k.is_boot()) {
    Saved saved = k.save(method);
    const bool removes_file = method == Method::stop || method == Method::hand_over;
    if (const auto kept = removes_file ? k.keep_edit_of_libvirts_file() : FileStatus{}; !kept) {
      add_clause(saved.trouble, fmt::format("cannot save the edit of {}: {}", p.file, kept.text));
      // A stop then leaves the file in place. A refused migration would end in a reboot.
      if (method == Method::stop) saved.outcome = ExportOutcome::failed;
    }
    k.export_live(saved);
    return saved;
  }
  // Only define_current() can refuse a boot, or warn.
  if (r.standing != Standing::current || veto_of_boot(p, k.taken(), r).reason != Reason::none ||
      review_firmware_boot(p, k.taken(), k.look().definition) != FirmwareLack{}) {
    return {.outcome = ExportOutcome::intact, .not_for_boot = true};
  }
  if (const FileStatus kept = k.set_aside(r); !kept) return {.trouble = kept.text};
  Saved saved = k.store(r, method);
  saved.not_for_boot = veto_after_storing(k.taken().census, saved.outcome) != Reason::none;
  return saved;
}

Saved quarantine_definition(const DefinitionPlaces& p, Method method, NodeId node) {
  Keeping k(p, Occasion::save, node);
  // R8: it may be the only definition there is.
  if (!k.look().definition.empty() && !k.taken().newest.version.exists()) {
    return {.trouble = "no intact stored copy of this domain's definition; leaving it defined"};
  }
  Saved saved = k.save(method);
  if (saved.outcome == ExportOutcome::failed) return saved;
  const QuarantineEnd end = quarantine(p, node, k.look().definition);
  if (!end.status) return {.trouble = end.status.text};
  if (!end.is_shared) saved.outcome = ExportOutcome::local_only;
  return saved;
}

DefineEnd define_current(const DefinitionPlaces& p, Method method, NodeId node) {
  const auto refuse = [](std::string why, Reason veto = Reason::none) {
    return DefineEnd{{CallOutcome::refused, std::move(why)}, veto};
  };
  if (!p.at(node)) return refuse("no PEER_URI");
  Keeping k(p, Occasion::save, node);
  // Without knowing what it replaces, and whether a boot follows, nothing is defined.
  if (k.look().seen == Seen::unknown) return {{CallOutcome::unknown, k.look().trouble}};
  const Ruling r = k.rule_for(method);
  if (BootVeto veto = veto_of_boot(p, k.taken(), r); veto.reason != Reason::none) {
    return refuse(std::move(veto.text), veto.reason);
  }
  if (r.source == Source::nothing) {
    k.taken().add_trouble("no definition is stored in " + place_of_records(p.admin, p.resource));
    return refuse(k.taken().trouble);
  }
  FirmwareLack lack;
  if (k.is_boot()) lack = restore_firmware(p, k.taken(), definition_of(k.taken(), r));
  if (!lack.refusal.empty()) return refuse(std::move(lack.refusal), Reason::tpm_unavailable);
  if (const FileStatus kept = k.set_aside(r); !kept) return refuse(kept.text);
  Called end = p.at(node)->define(
      p.key, r.persists_as_found ? k.look().definition : definition_of(k.taken(), r));
  if (end.outcome == CallOutcome::ok && k.is_boot()) {
    const Saved saved = k.store(r, method);
    const Reason veto = veto_after_storing(k.taken().census, saved.outcome);
    if (veto != Reason::none) return refuse("cannot record this boot: " + saved.trouble, veto);
    end.detail = saved.trouble;
  }
  return {std::move(end), Reason::none, std::move(lack.warning)};
}

Called clear_for_removal(const DefinitionPlaces& p, NodeId node) {
  Keeping k(p, Occasion::undefine, node);
  if (k.look().seen == Seen::absent) return {CallOutcome::ok, {}};
  const Saved saved = k.save(Method::reconcile);
  if (saved.outcome == ExportOutcome::failed) {
    return {CallOutcome::refused, "cannot save its definition: " + saved.trouble};
  }
  if (saved.stays_defined) {
    return {CallOutcome::refused,
            "leaving it defined, because it may be the only record of the last disk change"};
  }
  const Called end = is_active(k.look().seen) ? Called{CallOutcome::ok, {}} : k.forget_snapshots();
  return {end.outcome == CallOutcome::ok ? end.outcome : CallOutcome::refused, end.detail};
}

Called clear_for_migration(const DefinitionPlaces& p, NodeId source) {
  const ListedSnapshots listed = p.at(source)->list_snapshots(p.key);
  const bool has_snapshots = listed.outcome != CallOutcome::ok || !listed.all.empty();
  // The method has just exported it, but may have waited for a backup since.
  if (!has_snapshots && (source != p.self || !is_save_due(p, Occasion::save))) {
    return {CallOutcome::ok, {}};
  }
  Keeping k(p, Occasion::migrate, source);
  const Saved saved = k.save(Method::hand_over);
  if (!has_snapshots) return {CallOutcome::ok, {}};
  if (saved.outcome == ExportOutcome::failed || !saved.follows_guest) {
    return {CallOutcome::refused, "cannot save its snapshot metadata: " + saved.trouble};
  }
  const Called end = k.forget_snapshots();
  return {end.outcome == CallOutcome::ok ? end.outcome : CallOutcome::refused, end.detail};
}

Saved save_definition(const DefinitionPlaces& p, Occasion occasion, NodeId node) {
  Keeping k(p, occasion, node);
  Saved saved = k.save(Method::probe);
  if (saved.is_change) k.export_live(saved);
  return saved;
}

void keep_edit_of_leaving_guest(const DefinitionPlaces& p) {
  const StoredVersion own = p.own().read().stored;
  if (!own.version.is_at_home() || own.version.home != p.self) return;
  // A guest that is coming back is transient, and libvirt would show its live XML.
  if (!p.at(p.self)->observe(p.key).seen.defined) return;
  const Dumped dump = p.at(p.self)->dump_definition(p.key);
  if (dump.outcome != CallOutcome::ok || dump.definition == own.content.definition) return;
  (void)quarantine(p, p.self, dump.definition);
  // It applies after all if the migration fails.
  (void)keep_edit(p, p.self, dump.definition, true);
}

bool is_save_due(const DefinitionPlaces& p, Occasion occasion) {
  const StoredVersion own = p.own().read().stored;
  const definitions::Version& v = own.version;
  const std::string note = p.own().path() + "/looked";
  // A monitor asks libvirt nothing while its files are as they were when it agreed with `own`.
  const std::string files =
      occasion == Occasion::watch
          ? ""
          : state_of_libvirts_files(read_any_definition(own.content.definition).value_or({}).name);
  const std::string state = fmt::format("{}{}.{}", files, v.number.stamp, v.number.amendment);
  std::string agreed;
  if (!files.empty()) std::ifstream(note) >> agreed;
  if (agreed != state) {
    // A switch-over rewrites libvirt's files, and more questions would prolong the downtime.
    const Looked looked = p.at(p.self)->observe(p.key);
    if (const Seen seen = classify(looked.seen); !is_active(seen) || seen == Seen::incomplete) {
      return false;
    }
    const AsksBackup asks = occasion == Occasion::watch ? AsksBackup::yes : AsksBackup::no;
    const DomainLook look = look_at_domain(*p.at(p.self), p.key, looked, asks);
    if (!is_active(look.seen)) return false;
    if (look.definition != own.content.definition || !v.is_at_home() || v.home != p.self ||
        details_differ(own, look, p.self)) {
      return true;
    }
    if (!files.empty()) std::ofstream(note) << state;
  }
  if (is_change_announced(p.own()) != (v.phase == definitions::Phase::changing)) return true;
  if (occasion == Occasion::watch) return false;
  return (v.snapshots_away && own.content.unrestored.empty()) || is_delivery_due(p, v);
}

Delivered store_choice(const DefinitionPlaces& p, const std::string& definition,
                       const std::string& applied_file) {
  NodeLock lock = lock_versions(p);
  TakenCensus t = take_census(p, Occasion::save, p.self, Scope::every_node);
  // The storage's clock may be ahead of ours, and what is decided now must not be asked again.
  for (const ImageInDoubt& doubt :
       inspect_storage(p, t.newest, definition).value_or(std::vector<ImageInDoubt>())) {
    t.census.now_ms =
        std::max(t.census.now_ms, static_cast<std::uint64_t>(doubt.modified_ns / 1'000'000 + 1));
  }
  const Ruling r = rule_by_choice(t.census, mark_of_definition(definition));
  StoredVersion stored{r.current, t.newest.content};
  stored.content.definition = definition;
  stored.content.copies.clear();
  if (!applied_file.empty()) stored.content.applied_file = applied_file;
  remember_directories(stored.content);
  Delivered d = deliver(p, t.census, stored, r.is_change, std::move(lock));
  if (!d.is_safe && d.trouble.empty()) d.trouble = t.trouble;
  return d;
}

std::string move_version(const DefinitionPlaces& from, const DefinitionPlaces& to) {
  NodeLock lock = lock_versions(from);
  const StoredVersion stored =
      take_census(from, Occasion::save, from.self, Scope::every_node).newest;
  if (!stored.version.exists()) return {};
  const TakenCensus there = take_census(to, Occasion::save, to.self, Scope::every_node);
  // A node that misses it now could not know of it otherwise.
  const Delivered d = deliver(to, there.census, stored, true, std::move(lock));
  return d.is_safe ? "" : "cannot store the definition: " + d.trouble + there.trouble;
}

Saved save_as_applied(const DefinitionPlaces& p, NodeId node, const std::string& applied_file) {
  Keeping k(p, Occasion::watch, node);
  k.applied_file = applied_file;
  k.taken().census.details_changed = true;
  return k.save(Method::probe);
}

}  // namespace xvm::agent
