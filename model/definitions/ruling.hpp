// Which definition of a guest is the current one, and who must be sent it (R18). Every executor of
// Export, Quarantine, Define and an undefine takes a census, asks here, and does as it is told:
//
//   const Ruling r = rule(census);
//   at a boot: refuse for r.veto or for what r.inspects_storage finds; else define r's text
//   store r.current: on this node, in the directory, then on recipients(census, ...)
//   if (notice_state(...) == NoticeState::due) tell the cluster
#pragma once

#include "model/definitions/version.hpp"
#include "model/ports/cluster.hpp"
#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

namespace xvm::definitions {

enum class Occasion : std::uint8_t {
  save,      // a method exports or quarantines the definition on `node`
  watch,     // it may have changed; a method may be at work meanwhile
  boot,      // the guest is about to be created on `node`
  migrate,   // snapshot metadata is about to be removed from `node`, as libvirt demands
  undefine,  // the definition is about to be removed from `node`
};

// Of an Export or a Define.
constexpr Occasion occasion_of(Method method, bool on_self, Seen seen) {
  return method == Method::start && on_self && proves_inactive(seen) ? Occasion::boot
                                                                     : Occasion::save;
}

// Whether an Export may be left out while the running guest is as its node has last saved it. The
// migration takes the definition along, and its target saves it again.
constexpr bool trusts_last_save(Method method, bool has_directory) {
  return method == Method::hand_over && !has_directory;
}

// The reasons for which a definition, its disks or its TPM keep a guest from booting.
constexpr bool is_veto(Reason reason) {
  return reason == Reason::definition_outdated || reason == Reason::change_unconfirmed ||
         reason == Reason::disk_in_doubt || reason == Reason::tpm_unavailable;
}

// What a store has.
struct Kept {
  bool answered = false;
  Version version{};
};

// What a hypervisor has.
struct Found {
  Seen seen = Seen::unknown;
  Mark mark{};  // where the domain is defined or active
  // A snapshot, a commit or a known block copy leads from the disks of newest() to these.
  bool is_related = true;
};

struct Census {
  Occasion occasion = Occasion::save;
  NodeId self = NodeId::none;
  NodeId node = NodeId::none;
  NodeSet nodes{};
  Claim claim{};             // the newest that this node has seen
  std::uint64_t now_ms = 0;  // read before anything else
  bool has_directory = false;
  Kept directory{};
  std::array<Kept, max_nodes> kept{};
  std::array<Found, max_nodes> found{};
  Notice notice{};
  Mark file{};                   // of the file that DOMAIN names, if any
  bool is_announced = false;     // `xvm change` runs on `node`
  bool details_changed = false;  // snapshots, checkpoints or block jobs on `node`
  bool is_unconnected = false;   // other nodes run the guest too, and are not in `nodes`
};

// Whether a start applies an edit of the file that DOMAIN names: nothing else can bring a change
// from the node that ran the guest before.
constexpr bool follows_file(bool is_unconnected, bool has_directory) {
  return is_unconnected && !has_directory;
}

enum class Source : std::uint8_t { nothing, store, hypervisor, file };

// What the definition on Census::node is.
enum class Standing : std::uint8_t {
  current,   // or there is none
  leftover,  // an earlier version: quarantined before it is removed
  edit,      // somebody's work that may not apply: quarantined, and reported until they decide
};

// Whose snapshot and checkpoint metadata the version has.
enum class Snapshots : std::uint8_t { stored, found, both };

struct Ruling {
  Version current{};
  Source source = Source::nothing;  // of its text; the store is the one with newest()
  NodeId from = NodeId::none;       // whose hypervisor
  Standing standing = Standing::current;
  Snapshots snapshots = Snapshots::stored;
  bool restores_snapshots = false;  // on `node`; where that fails they are stored as away
  bool is_change = false;           // whoever misses this version must not boot an older one
  Reason veto = Reason::none;       // of a boot; nothing is stored then
  NodeId holder = NodeId::none;     // who has the answer to the veto
  bool inspects_storage = false;    // before the boot (storage_doubt.hpp)
  bool persists_as_found = false;   // a define on `node` takes the running domain's own text
  bool drops_edit = false;  // the stored text was made on its home after the guest began to leave
  bool stays_defined = false;  // on `node`: the undefine is refused, and owed
};

const Version& newest(const Census& census);

// Whether the other nodes matter, given what the directory and Census::node have answered.
bool must_ask_peers(const Census& census);

Ruling rule(const Census& census);

// An administrator's explicit choice for a guest that is off.
Ruling rule_by_choice(const Census& census, const Mark& chosen);

// An export in format 1, which has no version of its own.
struct PlainExport {
  Mark mark{};
  std::uint64_t written_s = 0;
  NodeId writer = NodeId::none;
  bool had_version = false;  // written beside one, and not by a node that is not upgraded yet
};

// What a store knows that has both.
Version with_export(const Version& kept, const PlainExport& exported);

// The nodes to send the version to, this one included, so that others can fetch it here.
NodeSet recipients(const Census& census, const Version& version, bool is_in_directory);

// `missed`: recipients that did not confirm. A notice is kept up until they have the version: it is
// lost if the configuration of another partition prevails.
NoticeState notice_state(const Census& census, const Version& version, NoticeState before,
                         NodeSet missed);

struct Delivery {
  bool is_here = false;
  bool is_in_directory = false;
  NodeSet missed{};
};
ExportOutcome outcome_of(const Census& census, Method method, const Delivery& delivery);

// Of a boot whose version was stored with that outcome. A directory that missed it would go on
// telling of a clean end, after which nobody inspects the storage for the changes of this run.
Reason veto_after_storing(const Census& census, ExportOutcome outcome);

}  // namespace xvm::definitions
