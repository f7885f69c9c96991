#include "fakes/node/node.hpp"

#include <algorithm>

namespace xvm::fakes {

// --- domain calls --------------------------------------------------------------------------------

namespace {

Done ok(const DomainCell& after) { return {after, CallOutcome::ok}; }
Done refused(const DomainCell& unchanged) { return {unchanged, CallOutcome::refused}; }
Done unanswerable(const DomainCell& unchanged) { return {unchanged, CallOutcome::unknown}; }

bool image_forbids(const DomainCell& cell, const Request& request) {
  return cell.guest.locks_image && !cell.holds_image && request.image_taken;
}

// One boot, or one restore of a managed save (an administrator's: the agent refuses to, R8).
Done power_on(DomainCell cell, const Request& request) {
  if (image_forbids(cell, request)) return refused(switched_off(cell, OffReason::failed));
  if (has_save(cell)) {
    cell.guest.memory = cell.saved;  // it may be older than the disk by now: S1b will tell
    cell.guest.boot = Boot::ready;
    cell.saved = {};
    return ok(set_going(cell));
  }
  const auto next = static_cast<std::uint16_t>(cell.guest.memory.incarnation + 1);
  cell.guest.memory = {request.incarnation != 0 ? request.incarnation : next, 0};
  cell.guest.boot = Boot::booting;
  return ok(set_going(cell));
}

Done start(const DomainCell& cell, const Request& request) {
  if (active(cell)) return refused(cell);  // "domain is already active", crashed ones included
  return cell.defined ? power_on(cell, request) : refused(cell);
}

Done create(const DomainCell& cell, const Request& request) {
  return has_save(cell) ? refused(cell) : start(cell, request);
}

Done create_transient(const DomainCell& cell, const Request& request) {
  if (active(cell) || cell.name_taken) return refused(cell);
  return power_on(cell, request);
}

// The trap of the lab: libvirt resumes a source that a dead migration left behind, and reports 0.
// By libvirt's source, not measured: a panicked guest reads "running" afterwards, and a domain that
// runs is refused ("already running"), which is no failure of whoever wanted it running. A "cont"
// that the image lock fails sets nothing going, but libvirt's error is that of any failed "cont".
Done resume(const DomainCell& cell, const Request& request) {
  switch (cell.activity) {
    case Activity::in_shutdown: return ok(cell);
    case Activity::crashed:
    case Activity::paused:
    case Activity::incomplete:
      return image_forbids(cell, request) ? unanswerable(cell) : ok(set_going(cell));
    default: return refused(cell);
  }
}

Done suspend(const DomainCell& cell) {
  if (cell.activity == Activity::paused) return ok(cell);
  return cell.activity == Activity::running ? ok(stopped(cell, PauseReason::user)) : refused(cell);
}

// Success means "sent". Who is booting, hung or dead inside does not hear it; QEMU's driver sends
// it to nobody who does not run ("domain is not running").
Done send_shutdown(DomainCell cell) {
  const bool xen_hangs = cell.driver == Driver::libxl &&
                         (cell.activity == Activity::crashed || cell.activity == Activity::paused);
  if (xen_hangs) return unanswerable(cell);  // 30 to 60 s without an answer
  if (cell.activity != Activity::running) return refused(cell);
  if (hears_shutdown(cell.guest) && cell.guest.asked == Asked::no) cell.guest.asked = Asked::heard;
  return ok(cell);
}

// Refuses what is transient, and what has a managed save, like virDomainUndefine without flags.
Done undefine(DomainCell cell) {
  if (!cell.defined || has_save(cell)) return refused(cell);
  cell.defined = false;
  cell.off = OffReason::none;
  return ok(cell);
}

Done define(DomainCell cell) {
  if (cell.name_taken) return refused(cell);  // "already exists with uuid"
  cell.defined = true;
  return ok(cell);
}

Done managed_save(DomainCell cell) {
  const bool savable = cell.activity == Activity::running || cell.activity == Activity::paused;
  if (!savable || !cell.defined) return refused(cell);
  cell.saved = cell.guest.memory;
  return ok(switched_off(cell, OffReason::saved));
}

Done managed_save_remove(DomainCell cell) {
  if (!has_save(cell)) return refused(cell);
  cell.saved = {};
  return ok(cell);
}

Done abort_job(DomainCell cell) {
  // "cannot abort migration in post-copy mode"
  if (!migrates_away(cell) || cell.pause == PauseReason::postcopy) return refused(cell);
  cell.abort_asked = true;
  return ok(cell);
}

// Begin does not mind a crashed domain: its copy then reads "running".
Done migrate(DomainCell cell) {
  const bool movable = cell.activity == Activity::running || cell.activity == Activity::paused ||
                       cell.activity == Activity::crashed;
  if (!movable) return refused(cell);
  cell.role = Role::source;
  cell.job = true;
  return ok(cell);
}

// Definitions are changed without a job; QEMU's driver wants one to undefine (libvirt's source).
bool needs_no_job(const DomainCell& cell, Ask ask) {
  const bool undefines = ask == Ask::undefine && cell.driver == Driver::libxl;
  return only_looks(ask) || ask == Ask::define || undefines;
}

// While a job runs, a change waits for it and then fails: "cannot acquire state change lock".
// A migration lets itself be destroyed and aborted; a leaked job does not.
bool job_forbids(const DomainCell& cell, Ask ask) {
  if (!cell.job || needs_no_job(cell, ask)) return false;
  const bool ends_it = ask == Ask::destroy || ask == Ask::abort_job;
  return cell.role == Role::none || !ends_it;
}

}  // namespace

Done carry_out(const DomainCell& cell, const Request& request) {
  if (job_forbids(cell, request.ask)) return refused(cell);
  switch (request.ask) {
    case Ask::observe: return ok(cell);
    case Ask::await_idle: return cell.job ? refused(cell) : ok(cell);
    case Ask::define: return define(cell);
    case Ask::send_shutdown: return send_shutdown(cell);
    case Ask::create: return create(cell, request);
    case Ask::start: return start(cell, request);
    case Ask::create_transient: return create_transient(cell, request);
    case Ask::resume: return resume(cell, request);
    case Ask::destroy:
      return active(cell) ? ok(switched_off(cell, OffReason::destroyed)) : refused(cell);
    case Ask::undefine: return undefine(cell);
    case Ask::abort_job: return abort_job(cell);
    case Ask::migrate: return migrate(cell);
    case Ask::suspend: return suspend(cell);
    case Ask::managed_save: return managed_save(cell);
    case Ask::managed_save_remove: return managed_save_remove(cell);
    default: return refused(cell);
  }
}

// --- domain life ---------------------------------------------------------------------------------

namespace {

// A graceful guest leaves the emulator to be torn down; that is a step of its own.
DomainCell powered_off(DomainCell cell) {
  cell.activity = Activity::in_shutdown;
  return cell;
}

DomainCell rebooted(DomainCell cell) {
  cell.guest.boot = Boot::booting;
  cell.guest.asked = Asked::no;
  return set_going(cell);
}

DomainCell crashed(DomainCell cell) {
  if (cell.guest.on_crash == OnCrash::destroy) return switched_off(cell, OffReason::crashed);
  cell.activity = Activity::crashed;
  cell.guest.panicked = true;
  return cell;
}

std::optional<DomainCell> obeyed(DomainCell cell) {
  if (cell.guest.asked == Asked::no || is_locked_up(cell)) return std::nullopt;
  switch (cell.guest.behaviour) {
    case Behaviour::hung: return std::nullopt;
    case Behaviour::crashing: return crashed(cell);
    case Behaviour::rebooting: return rebooted(cell);
    case Behaviour::graceful: return powered_off(cell);
    case Behaviour::slow:
      if (cell.guest.asked == Asked::closing) return powered_off(cell);
      cell.guest.asked = Asked::closing;
      return cell;
  }
  return std::nullopt;
}

std::optional<DomainCell> booted(DomainCell cell) {
  if (cell.guest.boot != Boot::booting) return std::nullopt;
  cell.guest.boot = Boot::ready;
  return cell;
}

}  // namespace

std::optional<DomainCell> happen(const DomainCell& cell, Ask ask) {
  if (ask == Ask::kill_emulator) {
    if (!active(cell)) return std::nullopt;
    return switched_off(cell, OffReason::crashed);
  }
  if (ask == Ask::teardown_done) {
    if (cell.activity != Activity::in_shutdown) return std::nullopt;
    return switched_off(cell, OffReason::shutdown);
  }
  // All else is the guest's doing, and a guest does nothing while it is stopped or dead.
  if (cell.activity != Activity::running || cell.guest.panicked) return std::nullopt;
  switch (ask) {
    case Ask::boot_done: return booted(cell);
    case Ask::guest_obeys: return obeyed(cell);
    case Ask::guest_powers_off: return powered_off(cell);
    case Ask::guest_reboots: return rebooted(cell);
    case Ask::guest_crashes: return crashed(cell);
    case Ask::guest_io_error: return stopped(cell, PauseReason::io_error);
    default: return std::nullopt;
  }
}

DomainCell daemon_lost(const DomainCell& cell) {
  DomainCell after = cell;
  if (!active(cell)) after.off = OffReason::none;
  return after;
}

// An unfinished incoming copy is killed. A source whose copy was not complete runs on; one whose
// copy was stays "paused (migrating)", without a job, for somebody else to decide. libxl forgets
// that a preserved domain crashed.
DomainCell adopted(const DomainCell& cell) {
  if (cell.role == Role::target) return switched_off(cell, OffReason::failed);
  const bool cancelled = cell.role == Role::source && cell.activity == Activity::incomplete;
  DomainCell after = cancelled ? set_going(cell) : cell;
  after.role = Role::none;
  after.job = after.abort_asked = false;
  const bool forgets = cell.driver == Driver::libxl && cell.activity == Activity::crashed;
  if (forgets) after.activity = Activity::running;
  return after;
}

// The reason is lost with the daemon's memory: "shut off (unknown)".
DomainCell host_crashed(const DomainCell& cell) { return switched_off(cell, OffReason::none); }

// --- node ----------------------------------------------------------------------------------------

namespace {

Reply unanswered(const NodeState& node) { return {node, CallOutcome::unknown, {}}; }

// A connection that cannot be made is a clear "no" to a change, but no answer to a question.
Reply not_connected(const NodeState& node, Ask ask) {
  return {node, only_looks(ask) ? CallOutcome::unknown : CallOutcome::refused, {}};
}

Reply call(NodeState node, const Request& request) {
  if (node.host.daemon == Daemon::down) return not_connected(node, request.ask);
  if (node.host.daemon == Daemon::frozen) {
    if (!only_looks(request.ask)) node.late.keep(request.ask);
    return unanswered(node);
  }
  const Done done = carry_out(node.domain, request);
  node.domain = done.after;
  Reply reply{node, done.outcome, {}};
  if (request.ask == Ask::observe) reply.seen = observe(node.domain);
  return reply;
}

// The callers have long given up; nobody hears the outcomes (R14).
NodeState thawed(NodeState node, Request request) {
  node.host.daemon = Daemon::up;
  for (std::size_t i = 0; i < node.late.count; ++i) {
    request.ask = node.late.asks[i];
    node.domain = carry_out(node.domain, request).after;
  }
  node.late = {};
  return node;
}

// nullopt: cannot happen now.
std::optional<NodeState> strike(NodeState node, const Request& request) {
  const bool lives = node.host.up && node.host.daemon != Daemon::down;
  switch (request.ask) {
    case Ask::freeze_daemon:
      if (!node.host.answers()) return std::nullopt;
      node.host.daemon = Daemon::frozen;
      return node;
    case Ask::thaw_daemon:
      if (node.host.daemon != Daemon::frozen) return std::nullopt;
      return thawed(node, request);
    case Ask::kill_daemon:  // emulators live on; what waited in its sockets is lost
      if (!lives) return std::nullopt;
      return NodeState{{true, Daemon::down}, daemon_lost(node.domain), {}};
    case Ask::start_daemon:
      if (!node.host.up || lives) return std::nullopt;
      return NodeState{{true, Daemon::up}, adopted(node.domain), {}};
    case Ask::crash_host:
      if (!node.host.up) return std::nullopt;
      return NodeState{{false, Daemon::down}, host_crashed(node.domain), {}};
    case Ask::boot_host:
      if (node.host.up) return std::nullopt;
      return NodeState{{true, Daemon::up}, node.domain, {}};
    default: return std::nullopt;
  }
}

std::optional<NodeState> befall(NodeState node, Ask ask) {
  const std::optional<DomainCell> next = happen(node.domain, ask);
  if (!next) return std::nullopt;
  node.domain = *next;
  return node;
}

}  // namespace

Reply apply(const NodeState& node, const Request& request) {
  if (is_call(request.ask)) return call(node, request);
  const auto next = is_node_wide(request.ask) ? strike(node, request) : befall(node, request.ask);
  return {next.value_or(node), next ? CallOutcome::ok : CallOutcome::refused, {}};
}

}  // namespace xvm::fakes
