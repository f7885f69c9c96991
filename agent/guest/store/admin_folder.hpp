// What one resource keeps on the administrative file system (2008 design, section 7), a folder
// ADMIN/<resource>: claims, exports, quarantined definitions, the hint of `xvm switch`. Texts in,
// texts out; their meaning is model/records' business. Any number of threads; each call opens the
// folder anew, so that a file system that was unmounted or mounted over meanwhile is noticed. Calls
// block as long as the file system does.
//
// Where the nodes share no folder, ADMIN is admin_in_cluster(FOLDER): claims are records of the
// nodes themselves (NodeRecord), and FOLDER on each node has the rest, which is small and is
// sent to the others (agent/guest/definitions/version_secret.hpp).
//
//   AdminFolder admin("/global/xvm", "web-rs");
//   NewestClaimFile newest = admin.read_newest_claim();
//
// A missing folder is an error and never "no claim yet": that is what an ADMIN that is not mounted
// looks like. create() is therefore called when a resource is registered, and by nothing else.
#pragma once

#include "agent/guest/store/definition_files.hpp"
#include "agent/guest/store/node_record.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "model/ports/cluster.hpp"
#include "model/ports/inspection.hpp"
#include "model/records/claim_record.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// The claim.<epoch> files of one resource as names and texts: finding the newest, linking the next,
// pruning the old. What a text means is model/records' business.
//
//   NewestClaimFile n = newest_claim_file(folder);
//   ClaimLinking l = link_claim_file(folder, n.epoch + 1, text);
//
// Why an unreadable newest claim is never passed over for an older one: link(2) from a synced
// temporary cannot be torn by a crash, so what is unreadable was there once and is damaged; acting
// on an older owner could start the domain twice (R2, R3).
struct NewestClaimFile {
  FileStatus status;        // not ok: the newest claim is not known
  std::uint32_t epoch = 0;  // 0: the folder was listed and holds no claim
  std::string name;         // with its folder where it is a file
  std::string text;
  bool is_recalled = false;  // see NumberedText
};

NewestClaimFile newest_claim_file(const Folder& folder);

// As Linking; also `taken` when a newer epoch is there (a stalled writer must not revive an epoch
// that was pruned) and `failed` when the epoch before it is missing (claims have no gaps: what the
// caller believes in is not in this folder).
Linking link_claim_file(const Folder& folder, std::uint32_t epoch, std::string_view text);

// Older claims than this many are removed, a few at a time, after a claim was linked. Errors are
// ignored: an old claim is never in the way.
inline constexpr std::uint32_t claims_kept = 32;
void prune_claim_files(const Folder& folder, std::uint32_t newest_epoch);

// Which definition a file holds. The user's persistent one and the live one are kept apart; for xl
// the definition is a configuration file.
enum class DefinitionKind : std::uint8_t { persistent_xml, live_xml, xl_config };

}  // namespace xvm::agent

namespace xvm {
template <>
struct EnumText<agent::DefinitionKind> {
  static constexpr std::array text{"definition.xml"sv, "live.xml"sv, "definition.cfg"sv};
};
}  // namespace xvm

namespace xvm::agent {

// For people: "/global/xvm/web", or "the cluster".
std::string place_of_records(const std::string& admin, const std::string& resource);

class AdminFolder {
 public:
  // `resource` must be a plain file name; anything else makes every call fail.
  AdminFolder(const std::string& admin, const std::string& resource);

  // Of the files; claims may be elsewhere.
  const std::string& path() const { return path_; }

  // Makes ADMIN/<resource> with mode 0700; ADMIN itself must be there.
  FileStatus create() const;

  NewestClaimFile read_newest_claim() const;
  // Then prunes the oldest. `deputy`: see NodeRecord::link.
  Linking link_claim(std::uint32_t epoch, std::string_view text,
                     const std::string& deputy = {}) const;

  // For who moves a resource from one ADMIN to another (agent/command/lifecycle/record_place). Its
  // records here become those that `from` has, exports included; what was here before makes way.
  // Returns the newest claim, or why it could not be done.
  NewestClaimFile take_over(const AdminFolder& from) const;
  // What is left here counts no more: nobody may ever take it for the present state.
  FileStatus retire() const;

  StoredDefinition write_export(DefinitionKind kind, std::string_view text,
                                std::string_view metadata) const;
  StoredDefinition read_export(DefinitionKind kind) const;

  FileStatus write_quarantine(const std::string& node, std::string_view text,
                              std::string_view metadata) const;

  // The file that DOMAIN names, for the nodes that do not have it; known by its path.
  FileStatus write_file_copy(const std::string& path, std::string_view text) const;
  FileContent read_file_copy(const std::string& path) const;

  FileStatus write_hint(std::string_view text) const;
  FileContent read_hint() const;   // fault `missing`: there is none
  FileStatus remove_hint() const;  // ok also when there was none

 private:
  OpenedFolder open() const;

  std::string path_;
  std::optional<NodeRecord> claims_;  // none: they are files
  FileStatus refusal_;                // of the constructor's arguments
};

// A series of records of a cluster whose `admin` is admin_in_cluster(FOLDER).
NodeRecord record_in(const std::string& admin, std::string_view kind, const std::string& name);

// The node after `self` in the list; empty if it is alone.
std::string deputy_of(const std::string& self, const records::NodeNames& names);

// The refusal of a resource's name that is no plain file name; ok for a good one.
FileStatus check_plain_name(std::string_view name);

// The claim of one resource as the port wants it (ports/cluster.hpp): ReadClaim and LinkClaim
// on real files. Everything that cannot be read or understood ends as `unreadable`: torn or edited
// text, a newer format, a node outside the node list, another resource or domain. Any number of
// threads; each call blocks as the file system does.
//
//   ClaimStore claims(admin, names, {.resource = "web-rs", .uuid = uuid, .self = "n1"});
//   auto [read, note] = claims.read();             // ClaimRead, and why for the log
//   auto [linked, why] = claims.link(held(read.newest, self), "2008-03-19T10:00:00Z");
struct ClaimIdentity {
  std::string resource;
  std::string uuid;  // of the domain; reading checks it unless it is empty, linking needs it
  std::string self;  // name of this node
};

class ClaimStore {
 public:
  ClaimStore(AdminFolder folder, records::NodeNames names, ClaimIdentity identity);

  struct Read {
    ClaimRead read;
    std::string note;  // empty when ok; else one line: what, where
  };
  Read read() const;

  struct Link {
    ClaimLinked linked;
    std::string note;
  };
  // Each call has a nonce of its own: after `unknown`, read again instead of linking again.
  // `written` is wall time as text, for people.
  Link link(const Claim& next, const std::string& written) const;

 private:
  std::string strangeness_of(const records::ClaimRecord& record) const;

  AdminFolder folder_;
  records::NodeNames names_;
  ClaimIdentity identity_;
};

// What validate must know of the administrative file system: is it there, a folder, shared,
// writable, closed to others (ports/inspection.hpp, Subject::admin). Changes nothing but for a
// temporary that it writes and removes. Blocks as long as the file system does.
//
//   AdminInspection i = inspect_admin("/global/xvm", "web-rs");
//   for (const std::string& note : i.notes) log(note);
struct AdminInspection {
  FindingSet findings;  // only those that begin with "admin"
  // One line for each finding: what, where, why. One more where the resource has no folder yet.
  std::vector<std::string> notes;
};

// `resource` empty: it has no name yet, so nothing is said of its folder. World-accessible: others
// may enter the resource's folder, or write to ADMIN. Local: the file system is of a kind that one
// node alone can mount; kinds that are not known pass for shared.
AdminInspection inspect_admin(const std::string& admin, const std::string& resource);

}  // namespace xvm::agent
