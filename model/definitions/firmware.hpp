// Which copy of a guest's TPM state, or of its UEFI variables, is the current one (R26). libvirt
// keeps each in a file of the node, and makes a blank one where that is missing: at a boot, and for
// an incoming migration that may then fail. So a file is not trusted for being there or for being
// recent, but for being the one from which the newest version was read. Where the guest is not,
// only people change these files, and what they have put there is never passed over in silence.
#pragma once

#include "model/vocabulary/claim.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

namespace xvm::definitions {

// UEFI variables are in one of the last two, whose formats differ.
enum class FirmwarePart : std::uint8_t { tpm, nvram, varstore };

struct FirmwareVersion {
  std::uint64_t stamp = 0;      // as in Number; 0: there is none
  std::uint64_t content = 0;    // a hash; 0: the guest has no such state yet
  std::uint64_t origin = 0;     // identifies the file, on whichever node it is seen; 0: unknown
  std::uint64_t off_since = 0;  // instead of an origin: when the guest was found off, in ms
  friend constexpr bool operator==(const FirmwareVersion&, const FirmwareVersion&) = default;
};

// What is known for a save or a boot on `node`.
struct FirmwareView {
  FirmwarePart part = FirmwarePart::tpm;
  FirmwareVersion newest{};
  NodeId node = NodeId::none;
  NodeId home = NodeId::none;  // where the guest ran last, says its definition
  // Of the nodes that were asked. A stamp is when the file was put there or changed, whichever
  // modification time it was given.
  std::array<FirmwareVersion, max_nodes> files{};
  NodeSet leftovers{};            // whose file is known to be as the guest has left it
  bool executes = false;          // on `node`
  bool is_off = false;            // proven on `node`, and active on no other
  bool can_fetch = false;         // the content of `newest`
  bool can_fetch_older = false;   // ... or another one
  bool may_be_elsewhere = false;  // another node has a file, or ran the guest and does not answer

  constexpr const FirmwareVersion& file_on(NodeId n) const { return files[index(n)]; }
  constexpr const FirmwareVersion& file() const { return file_on(node); }
};

// As by a restore from a backup.
constexpr bool is_changed_while_off(const FirmwareView& v, NodeId n) {
  return v.newest.off_since != 0 && v.file_on(n).stamp > v.newest.off_since &&
         !v.leftovers.contains(n);
}

// Nothing newer than that node's file is known.
constexpr bool is_current_file(const FirmwareView& v, NodeId n) {
  if (n == NodeId::none || v.file_on(n).content == 0) return false;
  const FirmwareVersion& file = v.file_on(n);
  if (v.newest.off_since != 0)
    return n == v.home && (file.content == v.newest.content || is_changed_while_off(v, n));
  if (file.origin != 0 && file.origin == v.newest.origin) return true;
  // The guest ran there unwatched. A paused arrival leaves blank variables, but no blank TPM.
  const bool is_later = v.part == FirmwarePart::tpm && file.stamp > v.newest.stamp;
  return n == v.home && (v.newest.content == 0 || is_later);
}

// That node's file is no leftover, and no version has its content.
constexpr bool has_unsaved_file(const FirmwareView& v, NodeId n) {
  const std::uint64_t content = v.file_on(n).content;
  return content != 0 && content != v.newest.content &&
         (is_current_file(v, n) || is_changed_while_off(v, n));
}

// The version that this node is to deliver; stamp 0: none.
constexpr FirmwareVersion judge_firmware_save(const FirmwareView& v, std::uint64_t now_ms) {
  const bool is_the_guest = v.executes && v.node == v.home;
  // libvirt may have deleted the file under the guest.
  if (v.file().content == 0 && v.newest.stamp != 0) return {};
  if (!is_the_guest && !is_current_file(v, v.node)) return {};
  FirmwareVersion next{v.newest.stamp, v.file().content, v.file().origin};
  if (!is_the_guest && v.node == v.home && (v.is_off || v.newest.off_since != 0)) {
    const bool is_known = v.newest.off_since != 0 && next.content == v.newest.content;
    next.origin = 0;
    next.off_since = is_known ? v.newest.off_since : now_ms;
  }
  if (next.stamp != 0 && next == v.newest) return next;
  // What is read after a run must not outrank a later run on a node that does not answer now.
  next.stamp = std::max(is_the_guest && next.content != 0 ? now_ms : 0, v.newest.stamp + 1);
  return next;
}

// The version by which an administrator makes that content the guest's.
constexpr FirmwareVersion chosen_version(const FirmwareView& v, std::uint64_t content,
                                         std::uint64_t now_ms) {
  return {std::max(now_ms, v.newest.stamp + 1), content, 0, now_ms};
}

// The same for this node's file; stamp 0: none. A leftover is only taken for want of anything
// better.
constexpr FirmwareVersion judge_firmware_choice(const FirmwareView& v, std::uint64_t now_ms) {
  if (v.file().content == 0 || v.file().content == v.newest.content) return {};
  if (!has_unsaved_file(v, v.node) && v.can_fetch) return {};
  return chosen_version(v, v.file().content, now_ms);
}

// Whether a boot here would use the file of the guest's last run, or what people put in its place.
constexpr bool has_current_content(const FirmwareView& v) {
  return is_current_file(v, v.node) ||
         (is_current_file(v, v.home) && v.file_on(v.home).content == v.file().content);
}

// A node whose unsaved file a boot would pass over or replace. Away from the guest's home that may
// be a restored file as well as a blank one, so people decide.
constexpr NodeId node_with_rival_file(const FirmwareView& v) {
  for (const NodeId n : NodeSet::first(max_nodes)) {
    const bool is_used = has_current_content(v) && v.file_on(n).content == v.file().content;
    if (has_unsaved_file(v, n) && !is_used) return n;
  }
  return NodeId::none;
}

enum class FirmwareBoot : std::uint8_t {
  as_it_is,
  restore,   // the newest content that can be fetched
  outdated,  // as it is, with a warning
  refuse,
  undecided,  // refused as well: see node_with_rival_file()
};

// Most guests boot without their last UEFI variables. One that meets a blank or old TPM may drop
// its keys.
constexpr FirmwareBoot judge_firmware_boot(const FirmwareView& v) {
  const bool is_tpm = v.part == FirmwarePart::tpm;
  const FirmwareBoot lacks = is_tpm ? FirmwareBoot::refuse : FirmwareBoot::outdated;
  if (node_with_rival_file(v) != NodeId::none) return FirmwareBoot::undecided;
  if (v.newest.stamp == 0 && v.file().content == 0 && v.may_be_elsewhere) return lacks;
  if (v.newest.content == 0 || v.file().content == v.newest.content || has_current_content(v))
    return FirmwareBoot::as_it_is;
  return v.can_fetch || (v.can_fetch_older && !is_tpm) ? FirmwareBoot::restore : lacks;
}

// What a node has noted of the guest's use of its file.
enum class FileUse : std::uint8_t {
  none,     // the guest has never been there
  unnoted,  // no note either, but the file is older than the program that writes them
  in_use,   // the guest has come, and nobody has seen it leave
  left,     // the file is as the guest has left it
  changed,  // since then
};

// Whether people have put that file on a node where the guest is not, whose own state is `guests`.
// A refusal would keep a running guest from migrating, and a failed one down, for a file that the
// guest has run past anyway. So the file is kept and reported instead, before it is overwritten.
constexpr bool is_foreign_file(const FirmwareVersion& file, FileUse use,
                               const FirmwareVersion& guests) {
  const bool is_shared = file.origin != 0 && file.origin == guests.origin;
  return file.content != 0 && file.content != guests.content && !is_shared &&
         (use == FileUse::none || use == FileUse::changed);
}

// How a file was written, as far as its file system tells.
struct FileTraces {
  std::uint64_t content = 0;
  std::uint64_t inode = 0;    // differs after a replacement; 0: unknown
  bool is_backdated = false;  // as archivers leave it
};

// The same on the guest's node, for two readings during one run. swtpm replaces its file at each
// write, and QEMU never does.
constexpr bool is_put_under_guest(const FileTraces& before, const FileTraces& now,
                                  bool guest_replaces_it) {
  if (before.content == 0 || now.content == 0 || now.content == before.content) return false;
  const bool knows_inodes = before.inode != 0 && now.inode != 0;
  return now.is_backdated || (knows_inodes && (now.inode == before.inode) == guest_replaces_it);
}

// Whether a method that has found the guest off here notes the file as one that it has left.
constexpr bool is_left_by_guest(const FirmwareView& v, FileUse use) {
  return !is_changed_while_off(v, v.node) &&
         (v.node == v.home || !is_foreign_file(v.file(), use, v.newest));
}

// After a release: whether a node's own file may go, given that of the node which keeps the guest.
// Two files that look alike in every respect may be one.
constexpr bool is_spare_file(const FirmwareVersion& own, const FirmwareVersion& kept) {
  const bool is_same = (own.origin != 0 && own.origin == kept.origin) ||
                       (own.stamp == kept.stamp && own.content == kept.content);
  return kept.content != 0 && !is_same;
}

}  // namespace xvm::definitions
