// A node with one domain as one pure function: state and request in, state and answer out. The
// contract suite and the fake executables wrap it; the simulator embeds its state. No clock, no
// allocation.
//
//   NodeState node{.domain = {.defined = true}};
//   Reply r = apply(node, {Ask::create});
//   r.outcome == CallOutcome::ok;  observe(r.after.domain).activity == Activity::running;
//
// A node with several domains: keep one Host and a (domain, late) for each; apply a node-wide
// request to each domain with the host as it was before. All answers agree on the host afterwards.
#pragma once

#include "model/ports/hypervisor.hpp"
#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/observation.hpp"

#include <array>
#include <optional>
#include <type_traits>

namespace xvm::fakes {

// --- domain cell ---------------------------------------------------------------------------------

// Everything that is true of one domain on one node: the guest, the emulator around it and what
// libvirt remembers. It is the truth; whether anybody may see it is the daemon's affair.
// 24 bytes, trivially copyable, compared and hashed as bytes.
//
//   DomainCell cell{.defined = true};             // shut off
//   observe(cell).defined == true;
//   ran_past(source.guest.memory, copy.guest.memory)   // the copy must never execute again (S1b)

// Everything that can be asked of a fake node or happen to it. The first group goes through the
// daemon and mirrors model/ports/hypervisor.hpp plus what an administrator can type; the others
// happen whether anybody asks or not. There is no clock: the caller chooses when a guest has
// booted.
//
//   Request{.ask = Ask::create}                        // virsh start
//   Request{.ask = Ask::resume, .image_taken = true}    // another copy holds the shared image
enum class Ask : std::uint8_t {
  // Calls that only look. A daemon that does not answer makes them unknown.
  observe,
  await_idle,  // ok: no job; refused: still busy
  // Calls that change something. A frozen daemon keeps them and carries them out when it thaws.
  define,
  send_shutdown,
  create,            // boots; refused while there is a managed save (R8)
  start,             // virsh start: from the managed save if there is one
  create_transient,  // virsh create: an administrator starts it without defining it
  resume,
  destroy,
  undefine,
  abort_job,
  migrate,  // phase Begin of a migration from here (migration.hpp does the rest)
  suspend,
  managed_save,
  managed_save_remove,
  // The guest's own life.
  boot_done,
  guest_obeys,  // it goes one step on with a shutdown request that it heard
  guest_powers_off,
  guest_reboots,
  guest_crashes,
  guest_io_error,  // its image cannot be written: QEMU pauses it
  teardown_done,   // of an emulator whose guest has powered off
  // Faults and repairs. Those of the daemon and the host concern all domains of the node.
  kill_emulator,
  kill_daemon,
  start_daemon,
  freeze_daemon,
  thaw_daemon,
  crash_host,
  boot_host,  // its daemon starts with it
};

constexpr bool only_looks(Ask a) { return a <= Ask::await_idle; }
constexpr bool is_call(Ask a) { return a <= Ask::managed_save_remove; }
constexpr bool is_node_wide(Ask a) { return a >= Ask::kill_daemon; }

struct Request {
  Ask ask = Ask::observe;
  bool image_taken = false;       // another node's copy holds the image (see image_guarded)
  std::uint16_t incarnation = 0;  // of a boot; 0: one more than this node knows of
};

// What the guest makes of a shutdown request that it hears.
enum class Behaviour : std::uint8_t {
  graceful,   // powers off
  slow,       // the same, one step later: services take their time
  hung,       // ignores it for good; only destroy helps
  crashing,   // panics on its way down
  rebooting,  // comes up again instead
};
// <on_crash>: keep the crashed domain for inspection, or take it down.
enum class OnCrash : std::uint8_t { preserve, destroy };
// A guest that is still booting loses the shutdown request, though the call returns 0.
enum class Boot : std::uint8_t {
  none,
  booting,
  ready,
  busy,       // its guest agent does not answer, but it works
  locked_up,  // its kernel does nothing at all, and the hypervisor calls it running
};
// How far the guest is with obeying a shutdown request.
enum class Asked : std::uint8_t { no, heard, closing };
// What libvirt's job record says of a migration; forgotten when the daemon restarts.
enum class Role : std::uint8_t {
  none,
  source,  // the copy is under way
  copied,  // source, the copy is complete: only the target knows how it went on
  target,
};
// libvirt's drivers differ in a few failures.
enum class Driver : std::uint8_t { qemu, libxl };

// How far the execution of a domain has come, as its disk would know: which boot, and how often
// virtual processors were set going since. It stays readable after the copy is gone.
struct Memory {
  std::uint16_t incarnation = 0;  // 0: never booted; a boot takes a larger number than any before
  std::uint16_t executed = 0;     // starts and resumes since that boot
  friend constexpr bool operator==(const Memory&, const Memory&) = default;
};

// True when a copy with memory `a` executed what a copy with memory `b` knows nothing of: if `b`
// executes now, it writes an older memory over a newer disk (docs/developers/rules.md, S1b). Ask
// this at the moment when `b` begins to execute, with the memory it had before.
constexpr bool ran_past(Memory a, Memory b) {
  return a.incarnation != b.incarnation ? a.incarnation > b.incarnation : a.executed > b.executed;
}

// What a migration carries from node to node: the inside of the machine.
struct Guest {
  Memory memory{};
  Behaviour behaviour = Behaviour::graceful;
  OnCrash on_crash = OnCrash::preserve;
  Boot boot = Boot::none;
  Asked asked = Asked::no;
  bool panicked = false;  // dead inside, whatever the hypervisor says (see migration.hpp)
  bool locks_image =
      false;  // it has a disk that QEMU locks; diskless guests have no such protection
  friend constexpr bool operator==(const Guest&, const Guest&) = default;
};

struct DomainCell {
  Guest guest{};
  Memory saved{};                          // of the managed save; incarnation 0: there is none
  Activity activity = Activity::inactive;  // never unknown: not to know is the observer's state
  PauseReason pause = PauseReason::none;
  OffReason off = OffReason::none;
  Role role = Role::none;
  Driver driver = Driver::qemu;
  bool defined = false;      // a persistent definition is here; active without it: transient
  bool name_taken = false;   // another domain of the same name (other UUID) is defined here
  bool job = false;          // busy; with Role::none: leaked, only a daemon restart clears it
  bool abort_asked = false;  // the job was told to end
  bool holds_image = false;  // this copy has the write lock of the shared image
  friend constexpr bool operator==(const DomainCell&, const DomainCell&) = default;
};
static_assert(std::is_trivially_copyable_v<DomainCell>);
static_assert(std::has_unique_object_representations_v<DomainCell> && sizeof(DomainCell) == 24);

// libvirt's reason says "saved" as long as the daemon lives, also when the save was removed; the
// agent asks for the save itself (agent/hypervisor/libvirt_observe.cpp).
constexpr OffReason why_off(const DomainCell& c) {
  const bool saved = c.activity == Activity::inactive && c.saved.incarnation != 0;
  if (saved) return OffReason::saved;
  return c.off == OffReason::saved ? OffReason::none : c.off;
}
constexpr Observation observe(const DomainCell& c) {
  return {.activity = c.activity, .pause = c.pause, .off = why_off(c), .defined = c.defined};
}
constexpr bool active(const DomainCell& c) { return c.activity != Activity::inactive; }
constexpr bool executing(const DomainCell& c) { return classify(observe(c)) == Seen::executing; }
constexpr bool migrates_away(const DomainCell& c) {
  return c.role == Role::source || c.role == Role::copied;
}
// The target of a post-copy: it reads "incomplete", and its processors run all the same.
constexpr bool fetches_memory(const DomainCell& c) {
  return c.role == Role::target && c.pause == PauseReason::postcopy;
}
// It has booted and was asked nothing: by itself it does nothing but run.
constexpr bool is_steady(const DomainCell& c) {
  return c.activity == Activity::running && c.guest.boot == Boot::ready &&
         c.guest.asked == Asked::no;
}
constexpr bool hears_shutdown(const Guest& g) {
  return (g.boot == Boot::ready || g.boot == Boot::busy) && !g.panicked &&
         g.behaviour != Behaviour::hung;
}
constexpr bool is_locked_up(const DomainCell& c) { return c.guest.boot == Boot::locked_up; }
constexpr bool has_save(const DomainCell& c) { return c.saved.incarnation != 0; }
// QEMU would refuse to run a second copy of this domain elsewhere.
constexpr bool image_guarded(const DomainCell& c) { return c.guest.locks_image && c.holds_image; }

// --- the transitions that calls, the guest's life and migrations share ---------------------------

// The emulator is gone. What is not defined vanishes, and with it the reason.
constexpr DomainCell switched_off(DomainCell c, OffReason why) {
  c.activity = Activity::inactive;
  c.pause = PauseReason::none;
  c.off = c.defined ? why : OffReason::none;
  c.role = Role::none;
  c.job = c.abort_asked = c.holds_image = false;
  c.guest.boot = Boot::none;
  c.guest.asked = Asked::no;
  c.guest.panicked = false;
  return c;
}

// Virtual processors are set going: from here on every other copy is older.
constexpr DomainCell set_going(DomainCell c) {
  c.activity = Activity::running;
  c.pause = PauseReason::none;
  c.off = OffReason::none;
  c.holds_image = c.guest.locks_image;
  ++c.guest.memory.executed;
  return c;
}

constexpr DomainCell stopped(DomainCell c, PauseReason why) {
  const bool is_half = why == PauseReason::migration || why == PauseReason::postcopy;
  c.activity = is_half ? Activity::incomplete : Activity::paused;
  c.pause = why;
  c.off = OffReason::none;
  return c;
}

// The host and the daemon between a caller and the domain, and the calls that a frozen daemon has
// accepted and not yet carried out: the late effects of R14.
//
//   Host host;                         // up, daemon up
//   LateCalls late;  late.keep(Ask::create);
enum class Daemon : std::uint8_t { up, down, frozen };

// Reachability is not here: the caller does not deliver what the network would not.
struct Host {
  bool up = true;
  Daemon daemon = Daemon::up;  // down whenever the host is
  constexpr bool answers() const { return up && daemon == Daemon::up; }
  friend constexpr bool operator==(const Host&, const Host&) = default;
};

// Calls for one domain in the socket buffer of a frozen daemon, oldest first. Real buffers are
// larger, but a caller makes one call at a time and gives up after the first silence.
struct LateCalls {
  static constexpr std::size_t capacity = 3;
  std::array<Ask, capacity> asks{};
  std::uint8_t count = 0;

  // A call beyond the capacity is never carried out, as if its connection had not been accepted.
  constexpr void keep(Ask ask) {
    if (count < capacity) asks[count++] = ask;
  }
  friend constexpr bool operator==(const LateCalls&, const LateCalls&) = default;
};

// --- node ----------------------------------------------------------------------------------------

// What libvirt does with a call for a domain once its daemon has read it.
//
//   Done d = carry_out(cell, {Ask::create});
//   d.outcome == CallOutcome::refused      // "domain is already active"
struct Done {
  DomainCell after;
  CallOutcome outcome = CallOutcome::refused;
};

// `request.ask` must be a call (is_call). A refused call changes nothing, but for a start that the
// image lock forbids: that leaves "shut off (failed)".
Done carry_out(const DomainCell& cell, const Request& request);

// What happens to a domain without any call: its guest boots, obeys, crashes; its emulator, the
// daemon or the host dies and comes back.
//
//   if (auto next = happen(cell, Ask::boot_done)) cell = *next;   // nullopt: cannot happen now

// For requests that are neither calls nor node-wide. A world can list its choices by trying.
std::optional<DomainCell> happen(const DomainCell& cell, Ask ask);

// The daemon dies: emulators live on, but why a domain was shut off is forgotten.
DomainCell daemon_lost(const DomainCell& cell);

// The daemon starts while emulators may have lived on: it adopts them again.
DomainCell adopted(const DomainCell& cell);

// Power is gone: nothing is active, definitions and managed saves are still on the local disk.
DomainCell host_crashed(const DomainCell& cell);

struct NodeState {
  Host host{};
  DomainCell domain{};
  LateCalls late{};
  friend constexpr bool operator==(const NodeState&, const NodeState&) = default;
};
static_assert(std::is_trivially_copyable_v<NodeState> && sizeof(NodeState) <= 32);
static_assert(std::has_unique_object_representations_v<NodeState>);

struct Reply {
  NodeState after;
  // As the caller sees it who waits for the end. Of what is no call: ok, or refused when it cannot
  // happen now. A call to a daemon or a host that is down is refused (connection refused, no route
  // to host: nothing was begun); one to a frozen daemon is unknown. Questions are unknown whenever
  // nobody answers. A caller that gives up earlier, and one whom the network cuts off, knows
  // nothing whatever this says.
  CallOutcome outcome = CallOutcome::unknown;
  Observation seen;  // with Ask::observe; elsewhere unknown
};

Reply apply(const NodeState& node, const Request& request);

// The second witness of R1: the emulator's pid, read on the host without the daemon.
constexpr Witness witness(const NodeState& node) {
  if (!node.host.up) return Witness::unknown;
  return active(node.domain) ? Witness::alive : Witness::gone;
}

}  // namespace xvm::fakes
