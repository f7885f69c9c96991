// Which copy of a guest's TPM state, or of its UEFI variables, is the current one (R26). libvirt
// keeps each in a file of the node, and makes a blank one where that is missing: at a boot, and for
// an incoming migration that may then fail. So a file is not trusted for being there or for being
// recent, but for being the one from which the newest version was read.
#pragma once

#include <algorithm>
#include <cstdint>

namespace xvm::definitions {

enum class FirmwarePart : std::uint8_t { tpm, nvram };

struct FirmwareVersion {
  std::uint64_t stamp = 0;    // as in Number; 0: there is none
  std::uint64_t content = 0;  // a hash; 0: the guest has no such state yet
  std::uint64_t origin = 0;   // identifies the file, on whichever node it is seen; 0: unknown
  friend constexpr bool operator==(const FirmwareVersion&, const FirmwareVersion&) = default;
};

// What one node knows.
struct FirmwareView {
  FirmwarePart part = FirmwarePart::tpm;
  FirmwareVersion newest{};
  FirmwareVersion file{};         // on this node; its stamp is when it was written
  bool is_home = false;           // the guest ran here last, says its definition
  bool executes = false;          // here
  bool can_fetch = false;         // the content of `newest`
  bool can_fetch_older = false;   // ... or another one
  bool may_be_elsewhere = false;  // another node has a file, or ran the guest and does not answer
};

// Nothing newer than this node's file is known.
constexpr bool is_current_file(const FirmwareView& v) {
  if (v.file.content == 0) return false;
  if (v.file.origin != 0 && v.file.origin == v.newest.origin) return true;
  // The guest ran here unwatched. A paused arrival leaves blank variables, but no blank TPM.
  const bool is_later = v.part == FirmwarePart::tpm && v.file.stamp > v.newest.stamp;
  return v.is_home && (v.newest.content == 0 || is_later);
}

// The version that this node is to deliver; stamp 0: none.
constexpr FirmwareVersion judge_firmware_save(const FirmwareView& v, std::uint64_t now_ms) {
  const bool is_the_guest = v.executes && v.is_home;
  // libvirt may have deleted the file under the guest.
  if (v.file.content == 0 && v.newest.stamp != 0) return {};
  if (!is_the_guest && !is_current_file(v)) return {};
  FirmwareVersion next = v.file;
  next.stamp = v.newest.stamp;
  if (next.stamp != 0 && next == v.newest) return next;
  // What is read after a run must not outrank a later run on a node that does not answer now.
  next.stamp = std::max(is_the_guest && next.content != 0 ? now_ms : 0, v.newest.stamp + 1);
  return next;
}

enum class FirmwareBoot : std::uint8_t {
  as_it_is,
  restore,   // the newest content that can be fetched
  outdated,  // as it is, with a warning
  refuse,
};

// Most guests boot without their last UEFI variables. One that meets a blank or old TPM may drop
// its keys.
constexpr FirmwareBoot judge_firmware_boot(const FirmwareView& v) {
  const bool is_tpm = v.part == FirmwarePart::tpm;
  const FirmwareBoot lacks = is_tpm ? FirmwareBoot::refuse : FirmwareBoot::outdated;
  if (v.newest.stamp == 0 && v.file.content == 0 && v.may_be_elsewhere) return lacks;
  if (v.newest.content == 0 || v.file.content == v.newest.content || is_current_file(v))
    return FirmwareBoot::as_it_is;
  return v.can_fetch || (v.can_fetch_older && !is_tpm) ? FirmwareBoot::restore : lacks;
}

}  // namespace xvm::definitions
