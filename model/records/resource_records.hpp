// The records beside a claim: saved definitions, the hint of a switch, and what a node remembers on
// its own disk.
#pragma once

#include "model/ports/cluster.hpp"
#include "model/records/claim_record.hpp"
#include "model/records/record_text.hpp"
#include "model/vocabulary/claim.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::records {

// --- definition record ---------------------------------------------------------------------------

// What is kept beside a definition: of which domain it is, and what proves that it was read back
// intact (R8). Exports and quarantined definitions (R9) are described alike.
//
//   Checked<std::string> metadata = print_record(ExportRecord{.uuid = uuid, ...});
//   Checked<ExportRecord> back = parse_record<ExportRecord>(*metadata);
//   if (!describes(back->content, text.size(), content_hash(text))) ...

// The user's own definition and the live one are kept apart: a live one holds run-time details
// (generated paths, addresses) and must never become what the domain boots from unasked.
enum class DefinitionView : std::uint8_t { user_xml, live_xml, xl_config };

struct ContentMark {
  std::uint64_t bytes = 0;
  std::string hash{};  // XXH3-128 of the bytes, 32 lower-case hex digits

  friend bool operator==(const ContentMark&, const ContentMark&) = default;
};

inline bool describes(const ContentMark& mark, std::uint64_t bytes, std::string_view hash) {
  return mark.bytes == bytes && mark.hash == hash;
}

struct ExportRecord {
  std::string uuid{};
  std::string name{};  // of the domain
  DefinitionView view = DefinitionView::user_xml;
  std::uint32_t generation = 1;  // 1.., one more with each changed definition
  std::uint32_t epoch = 0;       // newest claim when it was dumped; 0: none
  std::string writer{};          // node
  ContentMark content{};
  std::string written{};  // wall time as text; for people only

  friend bool operator==(const ExportRecord&, const ExportRecord&) = default;
};

struct QuarantineRecord {
  std::string uuid{};
  std::string name{};
  std::string resource{};
  std::string node{};       // where the definition was found
  std::uint32_t epoch = 0;  // newest claim when it was found; 0: none
  std::string reason{};     // one line for people
  ContentMark content{};
  std::string written{};

  friend bool operator==(const QuarantineRecord&, const QuarantineRecord&) = default;
};

template <>
struct RecordKind<ExportRecord> {
  static constexpr Schema schema{"export", 1, {}};
  static std::string fault_of(const ExportRecord& record);
};
template <>
struct RecordKind<QuarantineRecord> {
  static constexpr Schema schema{"quarantine", 1, {}};
  static std::string fault_of(const QuarantineRecord& record);
};

}  // namespace xvm::records

template <>
struct xvm::json::Shape<xvm::records::ContentMark> {
  using T = records::ContentMark;
  static constexpr std::tuple fields{Field{"bytes"sv, &T::bytes}, Field{"hash"sv, &T::hash}};
};
template <>
struct xvm::json::Shape<xvm::records::ExportRecord> {
  using T = records::ExportRecord;
  static constexpr std::tuple fields{
      Field{"uuid"sv, &T::uuid},       Field{"name"sv, &T::name},
      Field{"view"sv, &T::view},       Field{"generation"sv, &T::generation},
      Field{"epoch"sv, &T::epoch},     Field{"writer"sv, &T::writer},
      Field{"content"sv, &T::content}, Field{"written"sv, &T::written}};
};
template <>
struct xvm::json::Shape<xvm::records::QuarantineRecord> {
  using T = records::QuarantineRecord;
  static constexpr std::tuple fields{
      Field{"uuid"sv, &T::uuid},         Field{"name"sv, &T::name},
      Field{"resource"sv, &T::resource}, Field{"node"sv, &T::node},
      Field{"epoch"sv, &T::epoch},       Field{"reason"sv, &T::reason},
      Field{"content"sv, &T::content},   Field{"written"sv, &T::written}};
};

namespace xvm::records {

// The target that `xvm switch` leaves for the stop it causes, where the cluster manager does not
// tell (before Solaris Cluster 4.2 a stop is not told its target node).
//
//   Checked<SwitchHint> hint = parse_record<SwitchHint>(text);
//   std::optional<NodeId> target = target_of(*hint, newest_claim, names);
struct SwitchHint {
  std::string resource{};
  std::string target{};     // node name
  std::string writer{};     // node on which `xvm switch` ran
  std::uint32_t epoch = 0;  // of the newest claim then; 0: none
  std::string written{};    // wall time as text; for people only

  friend bool operator==(const SwitchHint&, const SwitchHint&) = default;
};

// A hint counts for the claim that it was written for and no other: one that was left behind (the
// switch was refused, the node crashed) must not steer a later stop. Clocks of different nodes
// cannot say how old it is; the epoch can.
std::optional<NodeId> target_of(const SwitchHint& hint, const Claim& newest,
                                const NodeNames& names);

template <>
struct RecordKind<SwitchHint> {
  static constexpr Schema schema{"switch-hint", 1, {}};
  static std::string fault_of(const SwitchHint& hint);
};

}  // namespace xvm::records

template <>
struct xvm::json::Shape<xvm::records::SwitchHint> {
  using T = records::SwitchHint;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource},
                                     Field{"target"sv, &T::target}, Field{"writer"sv, &T::writer},
                                     Field{"epoch"sv, &T::epoch}, Field{"written"sv, &T::written}};
};

namespace xvm::records {

// --- local state ---------------------------------------------------------------------------------

// What one node remembers about one resource between method calls (docs/developers/ownership.md):
// the newest claim it read, its last export, the emulator as second witness, debts, since when the
// hypervisor is silent, calls whose end is not known.
//
//   Checked<LocalState> state = parse_record<LocalState>(text);
//   state->debts.push_back({Debt::undefine, "n1", uuid, 7});
//
// Nodes are kept by name, and a name that left the node list does not make the state unreadable:
// the caller maps the parts that it needs (claim_record.hpp, claim_record.hpp).

// A moment on this node's monotonic clock. It says nothing after a reboot: then `boot` differs.
struct Stamp {
  std::string boot{};       // /proc/sys/kernel/random/boot_id
  std::uint64_t at_ms = 0;  // since that boot
  friend bool operator==(const Stamp&, const Stamp&) = default;
};

// The emulator process of the domain: a pid alone may have been given to another process since.
struct Emulator {
  std::string boot{};
  std::string pid_namespace{};  // "pid:[4026531836]": a pid means nothing in another one
  std::uint32_t pid = 0;
  std::uint64_t start_ticks = 0;  // field 22 of /proc/PID/stat, clock ticks since boot
  friend bool operator==(const Emulator&, const Emulator&) = default;
};

struct OwedDebt {
  Debt debt = Debt::undefine;
  std::string node{};       // where it must be done
  std::string uuid{};       // of the domain
  std::uint32_t epoch = 0;  // newest claim known when it was recorded: paying obeys R4
  friend bool operator==(const OwedDebt&, const OwedDebt&) = default;
};

// A hypervisor call that was begun and whose end was not seen: it may take effect yet (R14).
struct PendingCall {
  std::uint64_t id = 0;
  std::string call{};  // "destroy"
  std::string node{};
  Stamp begun{};
  bool abandoned = false;  // its deadline is over; nobody waits for it any more
  friend bool operator==(const PendingCall&, const PendingCall&) = default;
};

struct LocalState {
  std::string resource{};
  std::string domain{};    // DOMAIN of the configuration when `uuid` was found for it
  std::string uuid{};      // empty: not found yet
  NamedClaim last_seen{};  // ClaimState::none: never saw one
  std::optional<std::string> last_export{};  // content hash
  std::optional<Emulator> emulator{};
  std::optional<Stamp> started{};        // the last create or resume here that was seen to end
  std::optional<Stamp> unknown_since{};  // R2: the first probe that could not tell
  std::optional<bool> last_plugin_ok{};  // R10: the last plugin probe here; none: never ran
  std::vector<OwedDebt> debts{};
  std::vector<PendingCall> calls{};
  std::uint8_t plugin_failures = 0;  // in a row
  friend bool operator==(const LocalState&, const LocalState&) = default;
};

bool owes(const LocalState& state, Debt debt);

// Whether `since` is at least `grace_ms` before `now`. A stamp of another boot, or of the future,
// is no evidence of any time passed: false, and the caller stamps anew.
bool grace_is_over(const Stamp& since, const Stamp& now, std::uint64_t grace_ms);

template <>
struct RecordKind<LocalState> {
  static constexpr Schema schema{"local-state", 1, {}};
  static std::string fault_of(const LocalState& state);
};

}  // namespace xvm::records

template <>
struct xvm::json::Shape<xvm::records::Stamp> {
  using T = records::Stamp;
  static constexpr std::tuple fields{Field{"boot"sv, &T::boot}, Field{"at_ms"sv, &T::at_ms}};
};
template <>
struct xvm::json::Shape<xvm::records::Emulator> {
  using T = records::Emulator;
  static constexpr std::tuple fields{
      Field{"boot"sv, &T::boot}, Field{"pid_namespace"sv, &T::pid_namespace},
      Field{"pid"sv, &T::pid}, Field{"start_ticks"sv, &T::start_ticks}};
};
template <>
struct xvm::json::Shape<xvm::records::OwedDebt> {
  using T = records::OwedDebt;
  static constexpr std::tuple fields{Field{"debt"sv, &T::debt}, Field{"node"sv, &T::node},
                                     Field{"uuid"sv, &T::uuid}, Field{"epoch"sv, &T::epoch}};
};
template <>
struct xvm::json::Shape<xvm::records::PendingCall> {
  using T = records::PendingCall;
  static constexpr std::tuple fields{Field{"id"sv, &T::id}, Field{"call"sv, &T::call},
                                     Field{"node"sv, &T::node}, Field{"begun"sv, &T::begun},
                                     Field{"abandoned"sv, &T::abandoned}};
};
template <>
struct xvm::json::Shape<xvm::records::LocalState> {
  using T = records::LocalState;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource},
                                     Field{"domain"sv, &T::domain},
                                     Field{"uuid"sv, &T::uuid},
                                     Field{"last_seen"sv, &T::last_seen},
                                     Field{"last_export"sv, &T::last_export},
                                     Field{"emulator"sv, &T::emulator},
                                     Field{"started"sv, &T::started},
                                     Field{"unknown_since"sv, &T::unknown_since},
                                     Field{"last_plugin_ok"sv, &T::last_plugin_ok},
                                     Field{"debts"sv, &T::debts},
                                     Field{"calls"sv, &T::calls},
                                     LaterField{"plugin_failures"sv, &T::plugin_failures}};
};
