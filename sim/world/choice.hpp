// One thing that can happen next, in 8 bytes: a run is the list of its choices. Lists of them have
// a fixed room and never allocate.
//
//   Choice{.kind = Kind::land, .domain = 0, .node = NodeId{1}, .slot = 2}
#pragma once

#include "fakes/pacemaker/event.hpp"
#include "fakes/rgm/event.hpp"
#include "model/invariants/invariants.hpp"
#include "model/machine/context.hpp"
#include "model/machine/step.hpp"
#include "sim/world/world.hpp"

#include <cstdlib>
#include <cstring>

namespace xvm::sim {

// --- choice --------------------------------------------------------------------------------------

struct Choice {
  static constexpr std::uint8_t no_domain = 0xff;

  Kind kind = Kind::begin;
  std::uint8_t domain = no_domain;
  NodeId node = NodeId::none;
  std::uint8_t probe = 0;
  std::uint8_t slot = 0;
  std::uint8_t detail = 0;
  std::uint8_t more = 0;  // what was asked, and by which method: another one is another choice
  std::uint8_t even = 0;  // but in an agenda, which marks with it what is done

  std::uint64_t bits() const {
    std::uint64_t all = 0;
    std::memcpy(&all, this, sizeof all);
    return all;
  }
  friend constexpr bool operator==(const Choice&, const Choice&) = default;
};
// In a command: of two bytes.
constexpr std::uint16_t number_of(const Choice& c) {
  return static_cast<std::uint16_t>(c.more << 8 | c.slot);
}
static_assert(sizeof(Choice) == 8 && std::has_unique_object_representations_v<Choice>);

// Among the choices of a domain: `a` is a step of the same run of a method as the step `b`.
constexpr bool is_of_same_run(const Choice& a, const Choice& b) {
  return a.node == b.node && a.probe == b.probe &&
         (a.kind <= Kind::tell_end || a.kind == Kind::backup_look || a.kind == Kind::pulse_look ||
          a.kind == Kind::progress_look || a.kind == Kind::room_look);
}

// What an administrator does, or time, to put something right that is broken.
constexpr bool is_repair(const Choice& c) {
  switch (c.kind) {
    case Kind::by_hand: return c.slot == 1;
    case Kind::obstacle: return static_cast<fakes::Obstacle>(c.detail) == fakes::Obstacle::none;
    case Kind::hindrance: return static_cast<Reason>(c.detail) == Reason::none;
    case Kind::plugin: return static_cast<Plugin>(c.detail) == Plugin::well;
    case Kind::vitality: return static_cast<fakes::Boot>(c.detail) == fakes::Boot::ready;
    case Kind::resumes_fail: return c.detail == 0;
    case Kind::data_back:
    case Kind::claim_mended:
    case Kind::register_again:
    case Kind::name_freed:
    case Kind::keeps_pace:
    case Kind::backup_ends:
    case Kind::change_confirmed:
    case Kind::start_watcher:
    case Kind::definition_chosen:
    case Kind::boot_host:
    case Kind::start_daemon:
    case Kind::thaw_daemon:
    case Kind::thaw_host:
    case Kind::heal:
    case Kind::admin_back:
    case Kind::admin_back_here:
    case Kind::fencing_works:
    case Kind::start_corosync:
    case Kind::uplink_up:
    case Kind::forecast_works:
    case Kind::memory_freed:
    case Kind::admin_fresh: return true;
    default: return false;
  }
}

template <std::size_t Capacity>
using ChoiceListOf = FixedList<Choice, Capacity>;

// All choices about one domain: two runs on each node with their requests, timers and watches.
template <unsigned Nodes>
inline constexpr std::size_t domain_choices = std::size_t{Nodes} *
                                                  (2 * (3 * (Nodes + 5) + 10 + Nodes) + 24) +
                                              160;
// All choices about the cluster.
template <unsigned Nodes>
inline constexpr std::size_t cluster_choices = std::size_t{Nodes} * (2 * Nodes + 16) + 8;

template <unsigned Nodes>
using DomainChoices = ChoiceListOf<domain_choices<Nodes>>;
template <unsigned Nodes>
using ClusterChoices = ChoiceListOf<cluster_choices<Nodes>>;

// --- deeds ---------------------------------------------------------------------------------------

// What one choice did, for the invariants and for whoever keeps lists up to date, and the outboxes
// that a step needs. They are large, so that they live as long as the run.
//
//   Scratch scratch;
//   apply(world, choice, scratch);
//   scratch.deeds.touched                // a bit for each domain whose choices may have changed

// Who looks on while machines are stepped, to write the trace (model/trace). Without one a step
// costs a comparison more. Called on the run's own thread; must not change the world.
//
//   struct Counter : StepWatch { void stepped(const SteppedRun&) override { ++steps; } ... };
//   scratch.watch = &counter;

// One step of the method of `domain` on `node`. The machine is as it was after the step.
struct SteppedRun {
  std::uint8_t domain;
  NodeId node;
  std::uint8_t probe;
  const Machine& before;
  const Event& event;
  const Outbox& actions;
  const Machine& after;
};

class StepWatch {
 public:
  virtual ~StepWatch() = default;
  virtual void stepped(const SteppedRun& step) = 0;
};

// Why no hold could prevent that a running guest lost what it needs (S13), or that Pacemaker looped
// (L3). Each is what a fault or a person has done.
enum class HoldExcuse : std::uint8_t {
  none,
  // Pacemaker waits for no such guest, with any agent.
  unmanaged,
  blocked,        // by on-fail=block
  moved_by_hand,  // or started so
  failed_stop,    // on a node that leaves, which no hold may prevent
  no_quorum,
  // Of the guest that is needed.
  lost_storage,
  stop_was_sent,  // before the hold
  managed_by_hand,
  disabled,  // by a person, just when its migration had failed
  failed,
  second_copy,  // that a person has started, or that libvirt cannot end
};

// Why a guest was not asked to shut down before its host lost power (S16).
enum class ShutdownExcuse : std::uint8_t {
  request_hindered,  // by a fault, or a person has just started the guest
  guest_deaf,        // it obeys no request, or was still booting at the last one
};

// S11 to S14, S16 and L3.
struct GuestHarm {
  std::array<std::uint8_t, enum_count<RebootCause>> reboots{};  // of healthy guests
  std::array<std::uint8_t, enum_count<ShutdownExcuse>> unasked{};
  Broken broken{};
  HoldExcuse excuse = HoldExcuse::none;
  std::uint8_t domain = 0;
  bool refusal_was_killed = false;  // between its writes
};

struct Deeds {
  std::uint64_t touched = 0;  // domains
  bool cluster = false;       // what concerns no single domain
  bool impossible = false;    // a machine was told what it never asked for
  std::uint8_t domain = 0;    // that the deeds below are about
  bool acted = false;
  bool migrates = false;
  bool ended = false;
  bool debts = false;          // were noted or settled
  bool stays_in_run = false;   // no invariant is about it, and only that run has new choices
  bool claims_struck = false;  // claim files went, by a fault or by hand
  ActDone act{};
  Claim at_reading{};  // the newest claim when the actor read it last (R4)
  MigrationBegun begun{};
  MethodEnded end{};
  BootDeeds booted{};
  GuestHarm harm{};

  void touch(std::size_t d) { touched |= std::uint64_t{1} << d; }
  void touch_all() {
    touched = ~std::uint64_t{0};
    cluster = true;
  }
  void forget() {
    touched = 0;
    booted = {};
    harm = {};
    cluster = impossible = acted = migrates = ended = claims_struck = debts = stays_in_run = false;
  }
};

struct Scratch {
  fakes::rgm::Outbox rgm;
  fakes::pacemaker::Outbox pacemaker;
  Outbox out;
  Deeds deeds;
  StepWatch* watch = nullptr;
};

}  // namespace xvm::sim
