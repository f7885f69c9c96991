#include "agent/hypervisor/libvirt_connection.hpp"

#include <fmt/format.h>
#include <libvirt/virterror.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <map>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

namespace xvm::agent {

namespace {

[[noreturn]] void run_for_ever() {
  using namespace std::chrono_literals;
  for (;;) {
    if (virEventRunDefaultImpl() == 0) continue;
    take_error();
    std::this_thread::sleep_for(50ms);  // poll() failed: do not spin
  }
}

bool start_once() {
  silence_libvirt();
  if (virEventRegisterDefaultImpl() < 0) return false;
  std::thread(run_for_ever).detach();
  return true;
}

}  // namespace

bool start_event_loop() {
  static const bool started = start_once();
  return started;
}

std::string LibvirtError::text() const {
  return fmt::format("libvirt {}/{}: {}", code, domain, message);
}

bool LibvirtError::is_transport() const {
  return domain == VIR_FROM_RPC || domain == VIR_FROM_REMOTE || code == VIR_ERR_RPC ||
         code == VIR_ERR_INVALID_CONN || code == VIR_ERR_NO_CONNECT;
}

bool LibvirtError::says_no_domain() const { return code == VIR_ERR_NO_DOMAIN && !is_transport(); }

LibvirtError take_error() {
  const virError* last = virGetLastError();
  if (last == nullptr) return {VIR_ERR_INTERNAL_ERROR, VIR_FROM_NONE, "unknown error"};
  LibvirtError taken{last->code, last->domain, last->message != nullptr ? last->message : "?"};
  if (last->code == VIR_ERR_SYSTEM_ERROR) taken.system_error = last->int1;
  std::replace(taken.message.begin(), taken.message.end(), '\n', ' ');
  virResetLastError();
  return taken;
}

void silence_libvirt() {
  static std::once_flag once;
  std::call_once(once, [] {
    virInitialize();  // before it, even asking for the last error reads foreign memory
    virSetErrorFunc(nullptr, [](void*, virErrorPtr) {});
  });
}

namespace {

LibvirtConnection::Opened not_opened(LibvirtError error) { return {{}, false, std::move(error)}; }

// libvirt writes to a daemon that has ended since, and the signal for it would end the method in
// its middle. A program that has a handler of its own keeps it.
void survive_broken_connections() {
  struct sigaction present {};
  if (::sigaction(SIGPIPE, nullptr, &present) != 0 || present.sa_handler != SIG_DFL) return;
  ::signal(SIGPIPE, SIG_IGN);
}

// virConnectClose() waits for the daemon's answer, and a frozen daemon gives none; whoever drops
// the last reference may be the loop's own thread. Where not even a thread is to be had the
// connections stay open: the end of the process closes them without asking.
void close_elsewhere(std::vector<ConnectionHandle> handles) {
  const auto left = std::make_shared<std::vector<ConnectionHandle>>(std::move(handles));
  try {
    std::thread([left] { left->clear(); }).detach();
  } catch (const std::system_error&) {
    for (ConnectionHandle& handle : *left) static_cast<void>(handle.release());
  }
}

// The other side took the connection and closed it, as sshd does when too many log in at once.
// libvirt reports the end of the stream as EIO.
bool was_dropped(const LibvirtError& error) {
  const int why = error.system_error;
  return error.is_transport() && (why == ECONNRESET || why == EPIPE || why == EIO);
}

struct Sharing {
  std::mutex mutex;
  int scopes = 0;
  std::map<std::string, std::shared_ptr<SharedConnection>> by_uri;
  int reusing_scopes = 0;
  std::map<std::pair<std::string, int>, std::shared_ptr<ConnectionPool>> pools;  // and keepalive
};

// Never destroyed: threads are left behind.
Sharing& sharing() {
  static auto* const all = new Sharing;
  return *all;
}

}  // namespace

struct ConnectionPool {
  ConnectionPool() = default;
  ConnectionPool(const ConnectionPool&) = delete;
  ConnectionPool& operator=(const ConnectionPool&) = delete;
  ~ConnectionPool() { close_idle(); }

  void close_idle() {
    const std::scoped_lock lock(mutex);
    if (!idle.empty()) close_elsewhere(std::exchange(idle, {}));
  }

  std::mutex mutex;
  std::vector<ConnectionHandle> idle;
};

ReusedConnections::ReusedConnections() {
  const std::scoped_lock lock(sharing().mutex);
  ++sharing().reusing_scopes;
}

ReusedConnections::~ReusedConnections() {
  const std::scoped_lock lock(sharing().mutex);
  if (--sharing().reusing_scopes == 0) sharing().pools.clear();
}

struct SharedConnection {
  std::mutex mutex;  // held while it is opened
  std::shared_ptr<const ConnectionLease> lease;
  LibvirtError error;
};

SharedConnections::SharedConnections() {
  const std::scoped_lock lock(sharing().mutex);
  ++sharing().scopes;
}

SharedConnections::~SharedConnections() {
  const std::scoped_lock lock(sharing().mutex);
  if (--sharing().scopes == 0) sharing().by_uri.clear();
}

namespace {

std::shared_ptr<SharedConnection> shared_connection_to(const std::string& uri) {
  const std::scoped_lock lock(sharing().mutex);
  if (sharing().scopes == 0) return nullptr;
  std::shared_ptr<SharedConnection>& one = sharing().by_uri[uri];
  if (!one) one = std::make_shared<SharedConnection>();
  return one;
}

std::shared_ptr<ConnectionPool> pool_for(const LibvirtAddress& address) {
  auto own = std::make_shared<ConnectionPool>();
  const std::scoped_lock lock(sharing().mutex);
  if (sharing().reusing_scopes == 0) return own;
  return sharing()
      .pools.try_emplace({address.uri, address.keep_alive.interval_s}, own)
      .first->second;
}

}  // namespace

void ConnectionLease::forget() {
  if (const auto pool = std::exchange(pool_, nullptr)) pool->close_idle();
}

ConnectionLease& ConnectionLease::operator=(ConnectionLease&& other) noexcept {
  std::swap(handle_, other.handle_);
  std::swap(pool_, other.pool_);
  std::swap(lent_, other.lent_);
  return *this;
}

ConnectionLease::~ConnectionLease() {
  if (!handle_) return;
  if (!pool_) {
    std::vector<ConnectionHandle> forgotten;
    forgotten.push_back(std::move(handle_));
    close_elsewhere(std::move(forgotten));
    return;
  }
  const std::scoped_lock lock(pool_->mutex);
  pool_->idle.push_back(std::move(handle_));
}

LibvirtConnection::LibvirtConnection(LibvirtAddress address)
    : address_(std::move(address)),
      shared_(shared_connection_to(address_.uri)),
      pool_(pool_for(address_)) {}

// libvirt is asked outside of the lock: it may block.
ConnectionHandle LibvirtConnection::take_idle() {
  for (;;) {
    ConnectionHandle candidate;
    {
      const std::scoped_lock lock(pool_->mutex);
      if (pool_->idle.empty()) return nullptr;
      candidate = std::move(pool_->idle.back());
      pool_->idle.pop_back();
    }
    if (virConnectIsAlive(candidate.get()) == 1) return candidate;
  }
}

LibvirtConnection::Opened LibvirtConnection::borrow() {
  const std::scoped_lock lock(shared_->mutex);
  if (!shared_->lease) {
    Opened first = connect();
    shared_->lease = std::make_shared<const ConnectionLease>(std::move(first.lease));
    shared_->error = std::move(first.error);
  }
  Opened opened{{}, true, shared_->error};
  opened.lease.lent_ = shared_->lease;
  return opened;
}

LibvirtConnection::Opened LibvirtConnection::open() {
  if (shared_) return borrow();
  if (ConnectionHandle idle = take_idle()) return {{std::move(idle), pool_}, false, {}};
  return connect();
}

LibvirtConnection::Opened LibvirtConnection::connect() {
  if (address_.uri.empty()) {
    return not_opened({VIR_ERR_INVALID_ARG, VIR_FROM_NONE, "no hypervisor URI specified"});
  }
  silence_libvirt();
  survive_broken_connections();
  const KeepAlive& wanted = address_.keep_alive;
  if (wanted.interval_s > 0) start_event_loop();
  ConnectionHandle handle(virConnectOpen(address_.uri.c_str()));
  if (!handle) {
    LibvirtError error = take_error();
    if (!was_dropped(error) || withdrawn_) return not_opened(std::move(error));
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    handle.reset(virConnectOpen(address_.uri.c_str()));
  }
  if (!handle) return not_opened(take_error());
  if (wanted.interval_s > 0 &&
      virConnectSetKeepAlive(handle.get(), wanted.interval_s, wanted.count) < 0) {
    take_error();  // an old daemon or no daemon at all (test driver): the caller's bound remains
  }
  return {{std::move(handle), pool_}, true, {}};
}

namespace {

// What libvirt's drivers say before they touch anything: the arguments, the state or the caller do
// not fit. OPERATION_TIMEOUT is "cannot acquire state change lock": the call waited 30 s for
// another one's job and never got its turn.
bool is_said_beforehand(int code) {
  switch (code) {
    case VIR_ERR_OPERATION_INVALID:
    case VIR_ERR_OPERATION_DENIED:
    case VIR_ERR_OPERATION_UNSUPPORTED:
    case VIR_ERR_OPERATION_TIMEOUT:
    case VIR_ERR_ARGUMENT_UNSUPPORTED:
    case VIR_ERR_ACCESS_DENIED:
    case VIR_ERR_NO_SUPPORT:
    case VIR_ERR_NO_DOMAIN:
    case VIR_ERR_INVALID_ARG:
    case VIR_ERR_XML_ERROR:
    case VIR_ERR_CONFIG_UNSUPPORTED: return true;
    default: return false;
  }
}

// A migration passes through both nodes, and most codes can come from either and from any phase:
// "domain is not running" (55) also when the source's emulator was killed in mid-copy. Only what
// the source says of the request itself is certain.
bool is_said_before_migration(int code) {
  switch (code) {
    case VIR_ERR_OPERATION_DENIED:
    case VIR_ERR_OPERATION_UNSUPPORTED:
    case VIR_ERR_ARGUMENT_UNSUPPORTED:
    case VIR_ERR_ACCESS_DENIED:
    case VIR_ERR_NO_SUPPORT:
    case VIR_ERR_INVALID_ARG:
    case VIR_ERR_MIGRATE_UNSAFE: return true;
    default: return false;
  }
}

}  // namespace

CallOutcome verdict(Change change, const LibvirtError& error) {
  const auto refused_if = [](bool certain) {
    return certain ? CallOutcome::refused : CallOutcome::unknown;
  };
  if (error.is_transport()) return CallOutcome::unknown;
  // The test driver runs in this process and says INTERNAL_ERROR to everything that does not fit.
  if (error.domain == VIR_FROM_TEST) return CallOutcome::refused;
  switch (change) {
    // A daemon that answers a failed start has already ended the emulator that it had begun: image
    // locked elsewhere, no memory, no such bridge.
    case Change::create: return CallOutcome::refused;
    // OPERATION_FAILED: "already exists with uuid". A failed write to disk is no certain refusal.
    case Change::define:
      return refused_if(is_said_beforehand(error.code) || error.code == VIR_ERR_OPERATION_FAILED);
    case Change::migrate: return refused_if(is_said_before_migration(error.code));
    // A failed "cont" may have set the guest going for a moment (the emulator died of it), a failed
    // kill may still succeed, an agent that does not answer may have heard.
    case Change::resume:
    case Change::shutdown:
    case Change::destroy:
    case Change::undefine:
    case Change::abort_job: return refused_if(is_said_beforehand(error.code));
  }
  return CallOutcome::unknown;
}

namespace {

constexpr std::string_view login = "allow root to log in to that node without a prompt";
constexpr std::string_view certificate = "check the TLS certificates on both nodes";

constexpr std::array cures{
    ErrorCure{VIR_ERR_INTERNAL_ERROR, "see the full error in /var/log/libvirt/"},
    ErrorCure{VIR_ERR_NO_MEMORY, "free some memory on that node"},
    ErrorCure{VIR_ERR_UNKNOWN_HOST, "make the host name resolvable on this node (/etc/hosts, DNS)"},
    ErrorCure{VIR_ERR_NO_CONNECT, "correct the URI, or install that libvirt driver"},
    ErrorCure{VIR_ERR_OPERATION_FAILED,
              "fix the reported problem; virsh list --all shows the guests"},
    ErrorCure{VIR_ERR_NO_XEN, "boot this node under Xen"},
    ErrorCure{VIR_ERR_OS_TYPE,
              "correct <os> in the domain XML; virsh capabilities lists the supported types"},
    ErrorCure{VIR_ERR_XML_ERROR, "correct the domain XML"},
    ErrorCure{VIR_ERR_OPERATION_DENIED, "connect as root, read-write, to the /system URI"},
    ErrorCure{VIR_ERR_XML_DETAIL, "correct the domain XML"},
    ErrorCure{VIR_ERR_SYSTEM_ERROR,
              "check the host name or file in the message, that no firewall blocks its port, and "
              "that the daemon is running"},
    ErrorCure{VIR_ERR_GNUTLS_ERROR, certificate},
    ErrorCure{VIR_ERR_NO_NETWORK,
              "create the network on that node: virsh net-define, virsh net-start"},
    ErrorCure{VIR_ERR_AUTH_FAILED, login},
    ErrorCure{VIR_ERR_NO_STORAGE_POOL,
              "create the pool on that node: virsh pool-define, virsh pool-start"},
    ErrorCure{VIR_ERR_NO_STORAGE_VOL, "check that the volume exists, then run virsh pool-refresh"},
    ErrorCure{VIR_ERR_OPERATION_INVALID, "check the guest's state: virsh domstate --reason"},
    ErrorCure{VIR_ERR_NO_SECRET,
              "create the secret on that node: virsh secret-define, virsh secret-set-value"},
    ErrorCure{
        VIR_ERR_CONFIG_UNSUPPORTED,
        "change the domain XML or upgrade that node; virsh domcapabilities shows what it supports"},
    ErrorCure{
        VIR_ERR_OPERATION_TIMEOUT,
        "another job is using the guest: see virsh domjobinfo; if there is none, restart libvirtd"},
    ErrorCure{VIR_ERR_HOOK_SCRIPT_FAILED, "fix the script in /etc/libvirt/hooks"},
    ErrorCure{VIR_ERR_AUTH_CANCELLED, login},
    ErrorCure{VIR_ERR_MIGRATE_UNSAFE, "put its disks on shared storage, with cache='none'"},
    ErrorCure{VIR_ERR_SSH, login},
    ErrorCure{VIR_ERR_RESOURCE_BUSY, "stop the process that is using it"},
    ErrorCure{VIR_ERR_ACCESS_DENIED, "grant root access in that node's polkit rules"},
    ErrorCure{VIR_ERR_CPU_INCOMPATIBLE,
              "choose a CPU model that all nodes support: virsh hypervisor-cpu-baseline"},
    ErrorCure{VIR_ERR_XML_INVALID_SCHEMA, "correct the domain XML"},
    ErrorCure{VIR_ERR_AUTH_UNAVAILABLE, login},
    ErrorCure{VIR_ERR_LIBSSH, login},
    ErrorCure{VIR_ERR_DEVICE_MISSING, "correct the domain XML: the device does not exist"},
};

// Some codes are used for everything: the cure then depends on the sentence.
struct SentenceCure {
  int code;
  std::string_view part;
  std::string_view cure;
};
constexpr std::array sentences{
    SentenceCure{VIR_ERR_INTERNAL_ERROR, "Unable to access credentials",
                 "give QEMU its TLS certificates; for migrations, run xvm certificates"},
    SentenceCure{VIR_ERR_OPERATION_INVALID, "snapshots",
                 "list them there with virsh snapshot-list; virsh snapshot-delete --metadata "
                 "removes one without changing the disks"},
    SentenceCure{VIR_ERR_OPERATION_INVALID, "checkpoints",
                 "list them there with virsh checkpoint-list; virsh checkpoint-delete --metadata "
                 "removes one without changing the disks"},
    SentenceCure{VIR_ERR_OPERATION_INVALID, "block job",
                 "wait for the backup or block copy, or cancel it: virsh blockjob --abort"},
    SentenceCure{VIR_ERR_OPERATION_INVALID, "host device",
                 "detach the host device: it prevents live migration"},
    SentenceCure{VIR_ERR_OPERATION_INVALID, "hostdev",
                 "detach the host device: it prevents live migration"},
    SentenceCure{
        VIR_ERR_SYSTEM_ERROR, "Cannot access storage file",
        "make that file available on the node: mount its storage, or correct its permissions"},
};

struct Numbers {
  std::size_t begin = std::string_view::npos;  // of "libvirt 55/10: "
  std::size_t end = 0;
  int code = 0;
};

Numbers numbers_in(std::string_view words, std::size_t from) {
  constexpr std::string_view mark = "libvirt ";
  for (std::size_t at = words.find(mark, from); at != std::string_view::npos;
       at = words.find(mark, at + 1)) {
    const char* const end = words.data() + words.size();
    Numbers found{at, 0, 0};
    int domain = 0;
    const auto code = std::from_chars(words.data() + at + mark.size(), end, found.code);
    if (code.ec != std::errc() || code.ptr == end || *code.ptr != '/') continue;
    const auto part = std::from_chars(code.ptr + 1, end, domain);
    found.end = static_cast<std::size_t>(part.ptr - words.data());
    if (part.ec != std::errc() || words.substr(found.end, 2) != ": ") continue;
    found.end += 2;
    return found;
  }
  return {};
}

}  // namespace

std::span<const ErrorCure> error_cures() { return cures; }

std::string without_numbers(std::string_view words) {
  std::string text;
  std::size_t at = 0;
  for (Numbers n = numbers_in(words, 0); n.begin != std::string_view::npos;
       n = numbers_in(words, at)) {
    text += words.substr(at, n.begin - at);
    at = n.end;
  }
  return text.append(words.substr(at));
}

std::string in_short(std::string_view words) {
  constexpr std::string_view colon = ": ";
  std::string text = without_numbers(words);
  const std::size_t qemu = std::max(text.rfind("qemu-system-") + 1, text.rfind("qemu-kvm: ") + 1);
  const std::size_t name = qemu == 0 ? std::string::npos : text.find(colon, qemu - 1);
  if (name == std::string::npos) return text;
  std::string said = text.substr(name + colon.size());
  if (said.starts_with('-')) {
    const std::size_t object = said.find("}: ");
    const std::size_t option = object == std::string::npos ? said.find(colon) : object + 1;
    if (option != std::string::npos) said.erase(0, option + colon.size());
  }
  return said.empty() ? text : said;
}

bool tells_of_abort(std::string_view words) {
  return numbers_in(words, 0).code == VIR_ERR_OPERATION_ABORTED;
}

std::string_view cure_of(std::string_view words) {
  const Numbers first = numbers_in(words, 0);
  if (first.begin == std::string_view::npos) return {};
  for (const SentenceCure& s : sentences) {
    const bool is_it = words.find(s.part, first.end) != std::string_view::npos;
    if (first.code == s.code && is_it) return s.cure;
  }
  const auto found = std::find_if(cures.begin(), cures.end(),
                                  [&](const ErrorCure& c) { return c.code == first.code; });
  return found == cures.end() ? std::string_view() : found->cure;
}

}  // namespace xvm::agent
