// The second witness of R1 for QEMU: the emulator's process, known by pid *and* start time, read
// from /proc without libvirt and without a fork. Recorded at start, believed when libvirt is
// silent, and the only process that a stop may end by itself.
//
//   auto emulator = find_emulator({uuid, name}, qemu_pid_folder("qemu:///system"));
//   local_state.write(emulator->to_text());                          // while libvirt still talks
//   witness(*Emulator::from_text(local_state.read()));               // Witness::gone: proven
#pragma once

#include "agent/hypervisor/hypervisor.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace xvm::agent {

// Reads /proc without stumbling over processes that end meanwhile, and the three fields of
// /proc/<pid>/stat that tell one life of a process from another.
//
//   parse_proc_stat("7 (a) b) S 1 ...")->state == 'S'   // names may hold ")" and spaces
struct ProcStat {
  char state = '?';               // field 3
  std::int64_t threads = 0;       // field 20
  std::uint64_t start_ticks = 0;  // field 22, clock ticks since boot

  // Dead or a zombie without living threads: nothing of it executes. A zombie leader whose other
  // threads live on is no such thing.
  bool is_over() const { return state == 'X' || (state == 'Z' && threads <= 1); }
};

// Nothing when there is no such file, or its process ended while it was read.
std::optional<std::string> read_proc_file(const std::string& path);

std::optional<ProcStat> parse_proc_stat(std::string_view text);
std::optional<ProcStat> read_proc_stat(std::int32_t pid);  // nothing: no such file, or unreadable

struct Emulator {
  std::int32_t pid = 0;
  std::uint64_t start_ticks = 0;  // since boot, field 22 of /proc/<pid>/stat: a reused pid differs
  std::string boot_id;            // of /proc/sys/kernel/random: pids of another boot mean nothing
  std::string pid_namespace;      // "pid:[4026531836]": nor do pids of another namespace

  // "1234 567890 4f3c...-... pid:[4026531836]"
  std::string to_text() const;
  static std::optional<Emulator> from_text(std::string_view text);
  friend bool operator==(const Emulator&, const Emulator&) = default;
};

// Where libvirt's QEMU driver writes <name>.pid and <name>.xml (status); empty for other drivers.
std::string qemu_pid_folder(std::string_view uri);

// The process that runs this domain: libvirt's pid file if the process has "-uuid <uuid>" among its
// arguments, else a walk over /proc. Nothing when there is none or it cannot be told.
std::optional<Emulator> find_emulator(const DomainKey& key, const std::string& pid_folder);

// When libvirt wrote the domain's pid file, in ms since 1970; 0: there is none.
std::uint64_t emulator_started_ms(const DomainKey& key, const std::string& pid_folder);

// Whether it is proven that no process of this node runs the domain, for a node that has no record
// of one: no process that we can see has its UUID among its arguments, and libvirt's QEMU driver
// has no status file of it (written before an emulator is let go, removed after its end). The
// second is needed because in a pid namespace of our own we do not see every process; without the
// folder only the node's first pid namespace counts. False also means "cannot be told".
bool proves_no_emulator(const std::string& uuid, const std::string& status_folder);

// The same for a domain that nobody can name: no emulator runs at all, of whichever domain.
bool proves_no_emulators(const std::string& status_folder);

// Whether any emulator runs among the processes that we see; also true where they are hidden.
bool sees_emulators();

// What libvirt's QEMU driver writes about a domain beside its emulator's own words. Right before it
// ends an emulator it says there why: of one whose guest the target has taken over, "migrated".
class EmulatorLog {
 public:
  // From now on; `domain` is its name, `uri` that of this node's hypervisor.
  EmulatorLog(std::string_view uri, const std::string& domain,
              const std::string& folder = "/var/log/libvirt/qemu");

  // False also when nobody can tell.
  bool says_migrated() const;
  // ... and QEMU has said since that it obeys the signal, so it never executes the guest again.
  // Its process ends only when its memory is freed, which takes seconds for a large guest.
  bool says_terminating() const;
  // An inotify descriptor for its changes, which the caller closes; -1: there is none.
  int watch() const;

 private:
  std::string since_migration() const;

  std::string path_;  // empty: not of QEMU
  std::uintmax_t begun_at_ = 0;
};

// What is recorded of a process that runs now. Nothing when it is gone.
std::optional<Emulator> identify(std::int32_t pid);

// gone: the process ended for certain (also: pid reused, node rebooted since, zombie). unknown:
// another pid namespace, or /proc does not tell.
Witness witness(const Emulator& recorded);

// A descriptor that can be read once that process has ended (pidfd); the caller closes it. -1: it
// has ended, or cannot be watched.
int watch_emulator(const Emulator& recorded);

// The last resort of a stop when libvirt is silent: SIGKILL to exactly that process, then wait
// until it is gone. ok: it is gone (or was); refused: not ours to signal; unknown: killed, but
// still there after `patience` (stuck in the kernel): observe again.
Called end_emulator(const Emulator& recorded, std::chrono::milliseconds patience);

}  // namespace xvm::agent
