// What the machines ask of the cluster as a whole: of its manager, and of the store that all nodes
// share.
#pragma once

#include "model/ports/hypervisor.hpp"
#include "model/vocabulary/claim.hpp"

namespace xvm {

// --- cluster facts -------------------------------------------------------------------------------

// What the cluster manager says, as plain data: membership, where it believes the resource online,
// and why a stop was called.
//
//   ReadFacts{} -> FactsRead{Facts{.readable = true, .members = NodeSet{0b11}, ...}}

enum class OnOffSwitch : std::uint8_t { unreadable, enabled, disabled };
template <>
struct EnumText<OnOffSwitch> {
  static constexpr std::array text{"unreadable"sv, "ENABLED"sv, "DISABLED"sv};
};

// RG_STATE of the local node, as far as a stop needs it.
enum class RgState : std::uint8_t { unreadable, online, pending_offline, other };
template <>
struct EnumText<RgState> {
  static constexpr std::array text{"unreadable"sv, "ONLINE"sv, "PENDING_OFFLINE"sv, "other"sv};
};

// TARGET_NODES (Solaris Cluster 4.2 and later) or the hint written by `xvm switch`.
enum class TargetNodes : std::uint8_t { unavailable, empty, one, several };

struct Facts {
  bool readable = false;  // false: every node of the list counts as a member
  OnOffSwitch on_off = OnOffSwitch::unreadable;
  RgState rg_state = RgState::unreadable;
  TargetNodes targets = TargetNodes::unavailable;
  NodeId target = NodeId::none;  // with TargetNodes::one
  NodeSet members = {};          // up, says the cluster manager
  // where it says the resource is online or pending, self excluded
  NodeSet online = {};
  // other nodes where a method of this resource runs now, if known
  NodeSet methods = {};
  bool status_ok = true;       // the resource's status on this node (R10)
  bool last_plugin_ok = true;  // result of the last plugin probe on this node (R10)
  bool giveover = false;       // the monitor, not an administrator, asked for the move

  friend constexpr bool operator==(const Facts&, const Facts&) = default;
};

struct ReadFacts {
  friend constexpr bool operator==(const ReadFacts&, const ReadFacts&) = default;
};
struct FactsRead {
  Facts facts;
  friend constexpr bool operator==(const FactsRead&, const FactsRead&) = default;
};

// 2008 design, section 4: "the start function needs to turn off PMF monitoring". pmfadm -s under
// SUNW.gds; nothing to do, and ok, under ORCL.gds with PMF_managed=FALSE and under Pacemaker.
struct SilenceProcessMonitor {
  friend constexpr bool operator==(const SilenceProcessMonitor&,
                                   const SilenceProcessMonitor&) = default;
};
struct ProcessMonitorSilenced {
  CallOutcome outcome;
  friend constexpr bool operator==(const ProcessMonitorSilenced&,
                                   const ProcessMonitorSilenced&) = default;
};

// R23: the guest is healthy. If the cluster manager only stops it to recover from a failure, it is
// made to tolerate the failure of this stop (model/node/stop_refusal.hpp).
struct RefuseStop {
  NodeSet silent = {};  // nodes where it takes the guest for active too, and that did not answer
  friend constexpr bool operator==(const RefuseStop&, const RefuseStop&) = default;
};
struct StopRefused {
  CallOutcome outcome;  // ok: the stop may fail; refused: it must go ahead
  friend constexpr bool operator==(const StopRefused&, const StopRefused&) = default;
};

// --- admin store ---------------------------------------------------------------------------------

// What the machines ask of the administrative file system (2008 design, section 7) and of the
// node-local state folder, as plain data (docs/developers/ownership.md).
//
//   ReadClaim{}       -> ClaimRead{StoreOutcome, Claim}
//   LinkClaim{next}   -> ClaimLinked{LinkOutcome, next}
//   Export{node}      -> Exported{node, ExportOutcome}    dump, write, read back

// the newest readable epoch; the executor keeps it as the node's last seen claim
struct ReadClaim {
  friend constexpr bool operator==(const ReadClaim&, const ReadClaim&) = default;
};
struct LinkClaim {  // link(2) from a synced temporary: of two writers one has lost
  Claim next;
  friend constexpr bool operator==(const LinkClaim&, const LinkClaim&) = default;
};
struct Export {  // R8: dump the definition from `node`, write it if it changed, read it back
  NodeId node;
  friend constexpr bool operator==(const Export&, const Export&) = default;
};
struct Quarantine {  // R9: keep a copy of the definition found on `node` before it is undefined
  NodeId node;
  friend constexpr bool operator==(const Quarantine&, const Quarantine&) = default;
};

// What could not be done yet and is still owed; node-local, paid by reconcile.
enum class Debt : std::uint8_t { undefine, release, destroy_copy };
struct RecordDebt {
  Debt debt;
  NodeId node;
  friend constexpr bool operator==(const RecordDebt&, const RecordDebt&) = default;
};
// Forget this resource's debts on the nodes that answered: observation showed that nothing is owed
// there.
struct SettleDebts {
  friend constexpr bool operator==(const SettleDebts&, const SettleDebts&) = default;
};

// --- outcomes ------------------------------------------------------------------------------------

enum class StoreOutcome : std::uint8_t { ok, unreadable };
struct ClaimRead {
  StoreOutcome outcome;
  Claim newest;  // ClaimState::none when the folder is readable and holds no claim
  friend constexpr bool operator==(const ClaimRead&, const ClaimRead&) = default;
};

enum class LinkOutcome : std::uint8_t {
  won,      // linked, or EEXIST with our own nonce inside (NFS retransmission)
  lost,     // another actor linked that epoch: re-read, never act on what was believed before
  failed,   // read-only, full, gone: nothing was linked
  unknown,  // no answer: may have been linked, may yet be
};
struct ClaimLinked {
  LinkOutcome outcome;
  Claim claim;  // the claim of the request
  friend constexpr bool operator==(const ClaimLinked&, const ClaimLinked&) = default;
};

enum class ExportOutcome : std::uint8_t {
  intact,      // on ADMIN and read back
  local_only,  // ADMIN is away: a node-local copy was read back
  failed,      // neither
};
struct Exported {
  NodeId node;
  ExportOutcome outcome;
  bool not_for_boot = false;  // R18: the guest must not be created from that definition as it is
  friend constexpr bool operator==(const Exported&, const Exported&) = default;
};
struct Quarantined {
  NodeId node;
  ExportOutcome outcome;
  friend constexpr bool operator==(const Quarantined&, const Quarantined&) = default;
};

}  // namespace xvm
