#include "agent/hypervisor/libvirt_observe.hpp"

#include "agent/hypervisor/libvirt_hypervisor.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/libvirt_off_reason.hpp"

#include <libvirt/libvirt.h>

#include <optional>
#include <set>
#include <utility>

namespace xvm::agent {

namespace {

Observation paused(PauseReason why) { return {.activity = Activity::paused, .pause = why}; }
Observation incomplete(PauseReason why) { return {.activity = Activity::incomplete, .pause = why}; }

// Half of a migration, or an emulator that is being set up (for a start or an incoming migration):
// neither may be resumed. A post-copy source lacks the pages that its guest has changed since, a
// failed post-copy target those that never arrived.
Observation read_paused(int reason) {
  switch (reason) {
    case VIR_DOMAIN_PAUSED_USER: return paused(PauseReason::user);
    case VIR_DOMAIN_PAUSED_IOERROR: return paused(PauseReason::io_error);
    case VIR_DOMAIN_PAUSED_WATCHDOG: return paused(PauseReason::watchdog);
    case VIR_DOMAIN_PAUSED_CRASHED: return paused(PauseReason::crashed);
    case VIR_DOMAIN_PAUSED_SAVE:
    case VIR_DOMAIN_PAUSED_DUMP:
    case VIR_DOMAIN_PAUSED_SNAPSHOT: return paused(PauseReason::saving);
    case VIR_DOMAIN_PAUSED_MIGRATION:
    case VIR_DOMAIN_PAUSED_STARTING_UP: return incomplete(PauseReason::migration);
    case VIR_DOMAIN_PAUSED_POSTCOPY:
    case VIR_DOMAIN_PAUSED_POSTCOPY_FAILED: return incomplete(PauseReason::postcopy);
    case VIR_DOMAIN_PAUSED_SHUTTING_DOWN: return {.activity = Activity::in_shutdown};
    default: return paused(PauseReason::other);
  }
}

// The target of a post-copy runs only as long as its source sends what it asks for. libvirt calls
// it "running" for good when that source has lost its power.
Observation read_running(int reason) {
  switch (reason) {
    case VIR_DOMAIN_RUNNING_POSTCOPY: return incomplete(PauseReason::postcopy);
    case VIR_DOMAIN_RUNNING_POSTCOPY_FAILED:
      return {.activity = Activity::crashed, .pause = PauseReason::postcopy};
    default: return {.activity = Activity::running};
  }
}

OffReason read_off(int reason) {
  switch (reason) {
    case VIR_DOMAIN_SHUTOFF_SHUTDOWN: return OffReason::shutdown;
    case VIR_DOMAIN_SHUTOFF_DESTROYED: return OffReason::destroyed;
    case VIR_DOMAIN_SHUTOFF_CRASHED: return OffReason::crashed;
    case VIR_DOMAIN_SHUTOFF_MIGRATED: return OffReason::migrated;
    case VIR_DOMAIN_SHUTOFF_SAVED: return OffReason::saved;
    case VIR_DOMAIN_SHUTOFF_FAILED:
    case VIR_DOMAIN_SHUTOFF_DAEMON: return OffReason::failed;  // given up by a restarted daemon
    default: return OffReason::none;
  }
}

}  // namespace

Observation read_state(int state, int reason, bool shut_off_with_id) {
  switch (state) {
    case VIR_DOMAIN_NOSTATE: return {.activity = Activity::no_state};
    case VIR_DOMAIN_RUNNING: return read_running(reason);
    case VIR_DOMAIN_BLOCKED: return {.activity = Activity::blocked};
    case VIR_DOMAIN_PAUSED: return read_paused(reason);
    case VIR_DOMAIN_SHUTDOWN: return {.activity = Activity::in_shutdown};
    case VIR_DOMAIN_SHUTOFF:
      if (shut_off_with_id) return {.activity = Activity::crashed};
      return {.activity = Activity::inactive, .off = read_off(reason)};
    case VIR_DOMAIN_CRASHED: return {.activity = Activity::crashed};
    case VIR_DOMAIN_PMSUSPENDED: return {.activity = Activity::pmsuspended};
    default: return {};
  }
}

namespace {

std::string uuid_of(virDomainPtr domain) {
  char uuid[VIR_UUID_STRING_BUFLEN] = "";
  return virDomainGetUUIDString(domain, uuid) < 0 ? std::string() : uuid;
}

// None: the driver does not sort domains by that.
std::optional<std::set<std::string>> uuids_of(virConnectPtr connection, unsigned flags) {
  virDomainPtr* domains = nullptr;
  const int count = virConnectListAllDomains(connection, &domains, flags);
  if (count < 0) {
    virResetLastError();
    return std::nullopt;
  }
  std::set<std::string> uuids;
  for (int i = 0; i < count; ++i) uuids.insert(uuid_of(DomainHandle(domains[i]).get()));
  const std::unique_ptr<virDomainPtr, FreeWith<std::free>> list(domains);
  return uuids;
}

// The logs are those of this node.
OffReason forgotten_reason(virDomainPtr domain) {
  const CText uri(virConnectGetURI(virDomainGetConnect(domain)));
  const std::string_view text = uri ? uri.get() : "";
  const bool is_here = is_qemu(text) && text.find(":///system") != std::string_view::npos;
  return is_here && was_powered_off(virDomainGetName(domain)) ? OffReason::shutdown
                                                              : OffReason::none;
}

int number_in(virDomainStatsRecordPtr record, const char* name) {
  int value = -1;
  virTypedParamsGetInt(record->params, record->nparams, name, &value);
  return value;
}

}  // namespace

Observation AllDomains::find(const DomainKey& key) const {
  constexpr Observation absent{.activity = Activity::inactive};
  std::string uuid = key.uuid;
  if (const auto named = uuid_of_name_.find(key.name); uuid.empty() && named != uuid_of_name_.end())
    uuid = named->second;
  const auto found = by_uuid_.find(uuid);
  return found == by_uuid_.end() ? absent : found->second;
}

AllDomains look_at_all(const std::string& uri, bool is_peer) {
  const KeepAlive keep_alive = is_peer ? KeepAlive{.interval_s = 5, .count = 3} : KeepAlive{};
  LibvirtConnection link({uri, keep_alive});
  const LibvirtConnection::Opened opened = link.open();
  AllDomains all;
  if (!opened.lease) return all;
  virConnectPtr connection = opened.lease.get();
  const auto persistent = uuids_of(connection, VIR_CONNECT_LIST_DOMAINS_PERSISTENT);
  if (!persistent) return all;
  const auto saved = uuids_of(connection, VIR_CONNECT_LIST_DOMAINS_MANAGEDSAVE);
  virDomainStatsRecordPtr* records = nullptr;
  const int count = virConnectGetAllDomainStats(connection, VIR_DOMAIN_STATS_STATE, &records, 0);
  if (count < 0) {
    virResetLastError();
    return all;
  }
  for (int i = 0; i < count; ++i) {
    const std::string uuid = uuid_of(records[i]->dom);
    Observation seen = read_state(number_in(records[i], "state.state"),
                                  number_in(records[i], "state.reason"), false);
    const bool is_inactive = seen.activity == Activity::inactive;
    seen.defined = is_inactive || persistent->contains(uuid);
    const bool is_saved = saved && saved->contains(uuid);
    if (is_inactive && seen.off == OffReason::none) seen.off = forgotten_reason(records[i]->dom);
    if (is_inactive && is_saved) seen.off = OffReason::saved;
    if (!is_saved && seen.off == OffReason::saved) seen.off = OffReason::none;
    all.by_uuid_[uuid] = seen;
    all.uuid_of_name_[virDomainGetName(records[i]->dom)] = uuid;
  }
  virDomainStatsRecordListFree(records);
  all.is_known_ = true;
  return all;
}

// What LibvirtHypervisor does to look: the path of every probe. No XML, no events, no thread.

namespace {

// A connection kept from an earlier call may have broken since, and without an event loop nobody
// noticed: worth a second try. With keepalive it would have been noticed, so then a failure is
// news.
int most_attempts(const LibvirtAddress& address) {
  return address.keep_alive.interval_s > 0 ? 1 : 2;
}

constexpr Observation absent{.activity = Activity::inactive};

// The reason alone says too much, for it outlives the save, and too little, for it ends with the
// daemon. A driver without managed saves has none.
OffReason why_off(virDomainPtr domain, OffReason told) {
  const int save = virDomainHasManagedSaveImage(domain, 0);
  if (save == 1) return OffReason::saved;
  virResetLastError();
  if (told == OffReason::none) return forgotten_reason(domain);
  return told == OffReason::saved ? OffReason::none : told;
}

Look not_seen(LibvirtError error) {
  if (error.says_no_domain()) return {absent, {}};
  return {{}, std::move(error)};
}

}  // namespace

// Between these calls the domain may change or go; each answer is true of its own moment, and
// "gone" is as good an answer as any.
Look look(virConnectPtr connection, const DomainKey& key, bool is_xen) {
  const DomainHandle domain(virDomainLookupByUUIDString(connection, key.uuid.c_str()));
  if (!domain) return not_seen(take_error());
  int state = 0;
  int reason = 0;
  if (virDomainGetState(domain.get(), &state, &reason, 0) < 0) return not_seen(take_error());
  const bool has_id = virDomainGetID(domain.get()) != static_cast<unsigned>(-1);
  const bool crashed_but_kept =
      is_xen && state == VIR_DOMAIN_SHUTOFF && reason == VIR_DOMAIN_SHUTOFF_CRASHED && has_id;
  Observation seen = read_state(state, reason, crashed_but_kept);
  if (seen.activity == Activity::unknown) {
    return {{}, {VIR_ERR_INTERNAL_ERROR, VIR_FROM_NONE, "unknown domain state"}};
  }
  if (seen.activity == Activity::inactive) {
    seen.defined = true;  // what is neither active nor defined would not have been found
    seen.off = why_off(domain.get(), seen.off);
    return {seen, {}};
  }
  const int persistent = virDomainIsPersistent(domain.get());
  if (persistent < 0) return not_seen(take_error());
  seen.defined = persistent == 1;
  return {seen, {}};
}

LibvirtHypervisor::LibvirtHypervisor(LibvirtAddress address)
    : LibvirtHypervisor(std::make_shared<LibvirtConnection>(std::move(address))) {}

LibvirtHypervisor::LibvirtHypervisor(std::shared_ptr<LibvirtConnection> connection)
    : connection_(std::move(connection)) {}

LibvirtHypervisor::Located LibvirtHypervisor::locate(const DomainKey& key) {
  Located located;
  for (int attempt = 0; attempt < most_attempts(connection_->address()); ++attempt) {
    LibvirtConnection::Opened opened = connection_->open();
    located.error = std::move(opened.error);
    if (!opened.lease) return located;
    located.domain.reset(virDomainLookupByUUIDString(opened.lease.get(), key.uuid.c_str()));
    if (!located.domain) located.error = take_error();
    const bool is_broken = !located.domain && located.error.is_transport();
    located.connection = std::move(opened.lease);
    if (!is_broken) return located;
    located.connection.forget();
    if (opened.fresh) return located;
  }
  return located;
}

Looked LibvirtHypervisor::observe(const DomainKey& key) {
  for (int attempt = 1;; ++attempt) {
    LibvirtConnection::Opened opened = connection_->open();
    if (!opened.lease) return {{}, opened.error.text()};
    const Look now = look(opened.lease.get(), key, connection_->address().is_xen());
    if (now.seen.activity != Activity::unknown) return {now.seen, {}};
    // Only a connection that may have broken before this call is worth another try.
    if (!now.error.is_transport()) return {{}, now.error.text()};
    opened.lease.forget();
    if (opened.fresh || attempt == most_attempts(connection_->address()))
      return {{}, now.error.text()};
  }
}

// A question about a domain failed: refused is the answer "there is none".
CallOutcome LibvirtHypervisor::failed_question(ConnectionLease& connection,
                                               const LibvirtError& error) {
  if (error.is_transport()) connection.forget();
  return error.says_no_domain() ? CallOutcome::refused : CallOutcome::unknown;
}

Resolved LibvirtHypervisor::resolve(const std::string& name) {
  LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) return {CallOutcome::unknown, {}, opened.error.text()};
  const DomainHandle domain(virDomainLookupByName(opened.lease.get(), name.c_str()));
  if (!domain) {
    const LibvirtError error = take_error();
    return {failed_question(opened.lease, error), {}, error.text()};
  }
  char uuid[VIR_UUID_STRING_BUFLEN] = "";
  if (virDomainGetUUIDString(domain.get(), uuid) < 0) {
    return {CallOutcome::unknown, {}, take_error().text()};
  }
  return {CallOutcome::ok, {uuid, name}, {}};
}

}  // namespace xvm::agent
