// Libvirt's default event loop on a thread of its own, for connections with keepalive or events.
// Started when first asked for, never ended: a thread that waits in poll() harms nobody at exit,
// and one that is stuck in libvirt could not be joined anyway. Any thread. Connections made before
// the first call do not use the loop.
//
//   start_event_loop();
//   virConnectOpen(uri);  // this one gets keepalive and events
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "model/ports/hypervisor.hpp"

#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>

#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace xvm::agent {

// False when libvirt refuses (it has another event loop already).
bool start_event_loop();

// Owns libvirt's reference-counted objects, and takes its errors without printing them. Handles as
// plain values; libvirt keeps the last error per thread, so take it on the thread that made the
// call, before the next call.
//
//   DomainHandle domain(virDomainLookupByUUIDString(connection, uuid));
//   if (!domain) return unknown(take_error());
template <auto Free>
struct FreeWith {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};

using ConnectionHandle = std::unique_ptr<virConnect, FreeWith<virConnectClose>>;
using DomainHandle = std::unique_ptr<virDomain, FreeWith<virDomainFree>>;
using NetworkHandle = std::unique_ptr<virNetwork, FreeWith<virNetworkFree>>;
using InterfaceHandle = std::unique_ptr<virInterface, FreeWith<virInterfaceFree>>;
using PoolHandle = std::unique_ptr<virStoragePool, FreeWith<virStoragePoolFree>>;
using VolumeHandle = std::unique_ptr<virStorageVol, FreeWith<virStorageVolFree>>;
using SecretHandle = std::unique_ptr<virSecret, FreeWith<virSecretFree>>;
using CText = std::unique_ptr<char, FreeWith<std::free>>;

struct LibvirtError {
  int code = 0;    // virErrorNumber; 0: no error
  int domain = 0;  // virErrorDomain: which part of libvirt speaks
  std::string message;
  int system_error = 0;  // errno, with VIR_ERR_SYSTEM_ERROR

  // "libvirt 55/10: Requested operation is not valid: domain is not running", always one line
  std::string text() const;

  // The domain does not exist, said by a hypervisor driver (not guessed by the connection).
  bool says_no_domain() const;
  // The connection is broken or the daemon never answered: nobody knows what became of the call.
  bool is_transport() const;
};

// The last error of this thread, forgotten afterwards. Only after silence_libvirt().
LibvirtError take_error();

// Initialises libvirt, and keeps it from printing every error to stderr. Works once per process.
void silence_libvirt();

// Finds out that a peer went silent in the middle of a call, after about interval * (count + 1)
// seconds. It needs libvirt's event loop, hence a thread: for peers and
// watches; a probe of the own node does without.
struct KeepAlive {
  int interval_s = 0;  // 0: none
  unsigned count = 0;
};

struct LibvirtAddress {
  // Never empty: libvirt would choose a hypervisor by itself, and QEMU's "no such domain" on a Xen
  // node whose daemon came up late would be taken for a proof. See default_uri().
  std::string uri;
  KeepAlive keep_alive{};

  bool is_xen() const { return uri.rfind("xen", 0) == 0; }
  bool is_local() const { return uri.find(":///") != std::string::npos; }
};

struct ConnectionPool;

// The use of one connection until the lease ends; then the next call may have it.
class ConnectionLease {
 public:
  ConnectionLease() = default;  // none
  ConnectionLease(ConnectionLease&&) noexcept = default;
  ConnectionLease& operator=(ConnectionLease&& other) noexcept;
  ~ConnectionLease();

  virConnectPtr get() const { return lent_ ? lent_->get() : handle_.get(); }
  explicit operator bool() const { return get() != nullptr; }
  // It broke: nobody gets it any more, nor the idle ones that have waited beside it.
  void forget();

 private:
  friend class LibvirtConnection;
  ConnectionLease(ConnectionHandle handle, std::shared_ptr<ConnectionPool> pool)
      : handle_(std::move(handle)), pool_(std::move(pool)) {}

  ConnectionHandle handle_;
  std::shared_ptr<ConnectionPool> pool_;         // null: close the connection when the lease ends
  std::shared_ptr<const ConnectionLease> lent_;  // instead: one that others use as well
};

// For who only asks, and asks about many guests at once: sshd drops connections when more than ten
// log in together. Every LibvirtConnection that is made while one of these lives uses a single
// connection for its URI, which is opened by the first call and never again. They may be nested.
class SharedConnections {
 public:
  SharedConnections();
  SharedConnections(const SharedConnections&) = delete;
  SharedConnections& operator=(const SharedConnections&) = delete;
  ~SharedConnections();
};
struct SharedConnection;

// For a process that lives for one action. Every LibvirtConnection that is made while one of these
// lives leaves its idle connections to the next one of the same address. To open one costs more
// than most calls, and a TLS handshake with another node.
class ReusedConnections {
 public:
  ReusedConnections();
  ReusedConnections(const ReusedConnections&) = delete;
  ReusedConnections& operator=(const ReusedConnections&) = delete;
  ~ReusedConnections();
};

// Calls that run at the same time have a connection each. Measured: on a shared one a lookup during
// a migration waited until the migration was over, and so would have its abort.
class LibvirtConnection {
 public:
  explicit LibvirtConnection(LibvirtAddress address);

  struct Opened {
    ConnectionLease lease;  // none: see error
    bool fresh = false;     // opened by this call, so certainly not broken by an earlier restart
    LibvirtError error;
  };
  Opened open();

  void withdraw() { withdrawn_ = true; }
  bool is_withdrawn() const { return withdrawn_; }
  const LibvirtAddress& address() const { return address_; }

 private:
  ConnectionHandle take_idle();
  Opened connect();
  Opened borrow();

  const LibvirtAddress address_;
  const std::shared_ptr<SharedConnection> shared_;  // null: it has its own
  std::atomic<bool> withdrawn_ = false;
  const std::shared_ptr<ConnectionPool> pool_;
};

// Libvirt's errors as LibvirtError::text() writes them ("libvirt 67/31: unsupported configuration:
// ..."), read again for people: the sentence alone, and what to do about an error of that number.
// The numbers are those of libvirt's virterror.h; the table has each that the agent's calls can
// meet and for which there is something to do.
//
//   without_numbers("libvirt 49/18: Storage pool not found: x") == "Storage pool not found: x"
//   in_short("libvirt 1/10: ... qemu-system-x86_64: -device {...}: No memory") == "No memory"
//   cure_of("libvirt 49/18: Storage pool not found: x")         == "virsh pool-list --all ..."

// After libvirt failed a call that changes something: was it refused, so that nothing will come of
// it, or does nobody know? In doubt: unknown.
//
//   verdict(Change::destroy, {VIR_ERR_OPERATION_INVALID, VIR_FROM_QEMU, ""}) ==
//   CallOutcome::refused verdict(Change::destroy, {VIR_ERR_SYSTEM_ERROR, VIR_FROM_RPC, ""}) ==
//   CallOutcome::unknown
enum class Change : std::uint8_t {
  define,
  create,
  resume,
  shutdown,
  destroy,
  undefine,
  abort_job,
  migrate,
};

CallOutcome verdict(Change change, const LibvirtError& error);

struct ErrorCure {
  int code;               // virErrorNumber
  std::string_view cure;  // what to do
};
std::span<const ErrorCure> error_cures();

std::string without_numbers(std::string_view words);

// For a place with little room: of a QEMU that ended its own last words, without the time, its name
// and the whole option that it speaks of.
std::string in_short(std::string_view words);

// Of the first error in it; empty: there is none, or nothing in general to do.
std::string_view cure_of(std::string_view words);

// The first error in it says that a client has aborted the job, in whichever language.
bool tells_of_abort(std::string_view words);

}  // namespace xvm::agent
