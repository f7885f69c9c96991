// The production executor of model/ports/hypervisor.hpp on one node, as plain blocking calls. The
// driver makes them on worker threads, bounds them, and turns them into outcomes. Every call may
// block for as long as the hypervisor likes (a silent host: 133 s for the TCP connect alone); calls
// of one object may run at the same time on several threads. After a call that took too long:
// withdraw() the object, leave it to that thread, make a new object. Constructing, withdraw() and
// the destructor never block; the last leaves a thread behind that says good-bye to the daemon, so
// end the process with _exit().
//
//   auto hypervisor = std::make_shared<LibvirtHypervisor>(LibvirtAddress{"qemu:///system"});
//   Looked now = hypervisor->observe(key);        // now.seen.activity == Activity::running
//   Called end = hypervisor->act(Verb::destroy, key);
//   log(end.outcome, end.detail);                 // "refused", "libvirt 55/10: ... not running"
//
// What the outcomes promise, and nothing more: refused, nothing was begun and nothing of this call
// will happen later; unknown, it may have happened or may yet (R14); ok, the hypervisor says so.
#pragma once

#include "agent/hypervisor/definition_facts.hpp"
#include "model/methods/migration_facts.hpp"
#include "model/methods/migration_progress.hpp"
#include "model/ports/hypervisor.hpp"
#include "model/text/foreign_text.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// Which domain. The UUID decides; the name is for messages, pid files and the target check.
struct DomainKey {
  std::string uuid;  // lower case with dashes
  std::string name;
};

struct Called {
  CallOutcome outcome = CallOutcome::unknown;
  std::string detail;  // one line for the log; empty when there is nothing to tell
};

struct Looked {
  Observation seen;
  std::string detail;  // why it is unknown; otherwise empty
};

// Who asks the guest to power off. `either`: the guest agent if there is one, else the power
// button.
enum class ShutdownBy : std::uint8_t { either, power_button, guest_agent };

// R8: a managed save older than the claim must not be resumed, and nothing is deleted behind the
// administrator's back. libvirt does not say of which claim a save is, so `refuse` stands for every
// one, and the detail names the way out (virsh managedsave-remove). Only who knows that the save
// belongs to the present claim may say `resume`.
enum class ManagedSave : std::uint8_t { refuse, resume };

enum class PostCopy : std::uint8_t { no, begin, resume };  // resume: one whose connection broke

struct MigrationTls {
  std::optional<bool> is_used = false;  // none: if both nodes can
  std::string target_name{};            // in the cluster, and so in its certificate
  friend bool operator==(const MigrationTls&, const MigrationTls&) = default;
};

// One peer-to-peer migration: PERSIST_DEST | UNDEFINE_SOURCE, and PAUSED unless it is a post-copy
// (docs/developers/migration.md). Options of value 0 are left to the hypervisor.
struct MigrationOrder {
  std::string target_uri{};  // as the source's daemon reaches the target's: qemu+tls://node2/system
  std::string
      migrate_uri{};  // for the memory stream, e.g. tcp://10.0.0.2; empty: the target decides
  bool live = true;
  bool auto_converge = false;         // QEMU only, like all that follow
  MigrationTls tls{};                 // of the memory stream
  std::uint32_t parallel = 0;         // connections
  std::uint32_t bandwidth_mib_s = 0;  // limit
  std::uint32_t downtime_ms = 0;      // longest pause that the hypervisor may choose
  bool compress = false;
  PostCopy post_copy = PostCopy::no;
};

struct Resolved {
  CallOutcome outcome = CallOutcome::unknown;  // refused: answered, there is no such domain
  DomainKey key;
  std::string detail;
};

struct ActiveDomains {
  CallOutcome outcome = CallOutcome::unknown;
  std::vector<DomainKey> keys{};
  std::string detail{};
};

// The definition as libvirt would store it (also of an active domain), secrets included, and what
// runs now (empty when the domain is off). Definitions may hold passwords: mode 0600.
struct Dumped {
  CallOutcome outcome = CallOutcome::unknown;  // refused: answered, there is no such domain
  std::string definition;
  std::string live;
  std::string detail;
};

// What libvirt knows of one snapshot or checkpoint. The data itself is in the images.
struct Snapshot {
  bool is_checkpoint = false;
  std::string name{};
  std::string xml{};
  bool is_current = false;
  friend bool operator==(const Snapshot&, const Snapshot&) = default;
};
struct ListedSnapshots {
  CallOutcome outcome = CallOutcome::unknown;
  std::vector<Snapshot> all{};  // parents first, and the same order for the same snapshots
  std::string detail{};
};

// What a migration target must offer (migration, step 1); asked of the source.
struct TargetNeeds {
  DomainKey key;
  DefinitionFacts definition;            // of the running domain
  std::uint64_t libvirt_version = 0;     // major * 1'000'000 + minor * 1'000 + release
  std::uint64_t hypervisor_version = 0;  // the same for QEMU or Xen
};
struct NeedsAnswer {
  CallOutcome outcome = CallOutcome::unknown;
  TargetNeeds needs;
  std::string detail;
};
// Faults are certain ones; what cannot be found out is no fault. not_a_member and
// abandoned_call are the driver's to add.
struct TargetAnswer {
  TargetReport report;
  std::string detail;  // one clause per fault
};

// Could a guest be booted on this node that runs on another one? "No" only for certain reasons: who
// does not answer to us may well boot it.
struct HomeAnswer {
  bool could_boot = false;
  std::string detail{};  // why not
};
// What its check as a target finds is no matter of a boot, but for these.
inline HomeAnswer home_of(const TargetAnswer& checked) {
  for (const TargetFault fault :
       {TargetFault::memory_short, TargetFault::storage_missing, TargetFault::bridge_missing}) {
    if (checked.report.has(fault)) return {false, checked.detail};
  }
  return {true, {}};
}

// What validate wants to know of the domain and the node.
struct PolicyAnswer {
  CallOutcome outcome = CallOutcome::unknown;
  DefinitionFacts definition;
  bool autostart = false;     // libvirt starts it behind the agent's back
  bool managed_save = false;  // the next create would resume it
  std::string detail;
};

struct KeptText {
  CallOutcome outcome = CallOutcome::unknown;  // refused: answered, there is none
  std::string text;
  std::string detail;
};

// qemu-guest-agent
enum class GuestAgent : std::uint8_t {
  absent,  // none was ever heard of, or nobody knows: that says nothing of the guest
  answers,
  silent,  // it holds its line, and says nothing
};

class Hypervisor {
 public:
  virtual ~Hypervisor() = default;

  // Never refused: an observation is unknown or an answer.
  virtual Looked observe(const DomainKey& key) = 0;
  // Refused also when `xml` is malformed or carries another UUID. Makes a transient domain
  // persistent.
  virtual Called define(const DomainKey& key, const std::string& xml) = 0;
  // ok: sent, not heard.
  virtual Called send_shutdown(const DomainKey& key, ShutdownBy by = ShutdownBy::either) = 0;
  // create refuses while there is a managed save; see create(). undefine keeps NVRAM and TPM state,
  // and is refused while there is a managed save or, when the domain is off, a snapshot: libvirt
  // could only delete those with the definition (R8). What was refused is still defined: a debt.
  virtual Called act(Verb verb, const DomainKey& key) = 0;
  virtual Called create(const DomainKey& key, ManagedSave save) = 0;
  // Returns when the migration is over. Whatever it says, look at both sides (R6).
  virtual Called migrate(const DomainKey& key, const MigrationOrder& order) = 0;
  // Of the migration that runs now, on the source.
  virtual MigrationProgress progress(const DomainKey& key) = 0;
  // Of one that was ordered with PostCopy::begin, once its memory flows.
  virtual Called switch_to_post_copy(const DomainKey&) {
    return {CallOutcome::refused, "this hypervisor has no post-copy"};
  }
  // Of the one that runs now: it ends as soon as the rest can be copied in that time.
  virtual Called allow_pause(const DomainKey&, std::uint32_t /*pause_ms*/) {
    return {CallOutcome::refused, "this hypervisor chooses the pause itself"};
  }
  // Has it sample the guest's memory for a second. False: it cannot.
  virtual bool begin_dirty_rate(const DomainKey&) { return false; }
  // In MiB/s. Nothing: the sampling has not ended, or nobody knows.
  virtual std::optional<std::uint32_t> dirty_rate(const DomainKey&) { return std::nullopt; }
  // These two pass over backups and block jobs, which neither start, stop nor move a guest.
  virtual Called abort_job(const DomainKey& key) = 0;
  // ok: nothing works on the domain (or it is not there); refused: busy.
  virtual Called job_idle(const DomainKey& key) = 0;
  virtual MigrationFacts migration_facts(const DomainKey& key) { return {observe(key).seen}; }
  // ok: asked for; the job ends a little later. Never pivots: the guest keeps the image it uses.
  virtual Called cancel_job(const DomainKey&, const GuestJob&) {
    return {CallOutcome::refused, "this hypervisor has no such jobs"};
  }

  virtual Resolved resolve(const std::string& name) = 0;
  // Without Domain-0. Only Xen's toolstack answers; libvirt is asked through NodeProbe.
  virtual ActiveDomains list_active() { return {}; }
  virtual Dumped dump_definition(const DomainKey& key) = 0;
  virtual ListedSnapshots list_snapshots(const DomainKey&) { return {CallOutcome::ok}; }
  // Adds the metadata that the domain lacks. This and the next may have done a part when they fail,
  // and may be repeated.
  virtual Called redefine_snapshots(const DomainKey&, const std::vector<Snapshot>&) {
    return {CallOutcome::refused, "this hypervisor has no snapshots"};
  }
  // Removes all metadata of snapshots and checkpoints, and touches no image.
  virtual Called forget_snapshots(const DomainKey&) { return {CallOutcome::ok, {}}; }
  // The XML of the backup that runs now; empty: none does, or nobody knows.
  virtual std::string describe_backup(const DomainKey&) { return {}; }
  // Empty: not known.
  virtual std::string path_of(const PoolVolume&) { return {}; }
  // Whether the node has just opened that file or device and read from it. Blocks a thread of its
  // daemon for as long as the storage hangs there.
  virtual bool can_read(const std::string& /*path*/) { return false; }
  // The reads and writes that the disk `target` has served without an error. Touches no storage.
  virtual std::optional<std::uint64_t> completed_requests(const DomainKey&,
                                                          const std::string& /*target*/) {
    return std::nullopt;
  }
  virtual NeedsAnswer describe_needs(const DomainKey& key) = 0;
  virtual TargetAnswer check_target(const TargetNeeds& needs) = 0;
  // `admin_folder`: must be seen there as well, unless it is empty.
  virtual HomeAnswer could_boot(const TargetNeeds& needs, const std::string& admin_folder) {
    if (!admin_folder.empty()) return {false, "cannot check its access to ADMIN"};
    return home_of(check_target(needs));
  }
  virtual PolicyAnswer inspect_policy(const DomainKey& key) = 0;

  // What shows from outside that a guest lives (agent/guest/control/heartbeat).
  virtual GuestAgent ask_guest_agent(const DomainKey&) { return GuestAgent::absent; }
  // Requests to disks and packets sent since the guest was started; nothing if nobody can say.
  virtual std::optional<std::uint64_t> count_deeds(const DomainKey&) { return std::nullopt; }

  // R1, for when the daemon is silent: the same guests without it in between, as Xen's own tools
  // see them. Null where there is no such way; QEMU's witness is the emulator (emulator.hpp).
  virtual std::shared_ptr<Hypervisor> without_daemon() { return nullptr; }

  // From now on begin nothing: a thread that is stuck before its act must not act when the daemon
  // wakes up again. What the daemon has already been asked for still happens. Never blocks.
  virtual void withdraw() = 0;

  // A text that the node keeps on its disk under a UUID of ours, in place of the one before, and
  // for root alone.
  virtual Called keep_text(const std::string& uuid, const std::string& about,
                           const std::string& text) {
    (void)uuid, (void)about, (void)text;
    return {CallOutcome::refused, "this hypervisor keeps no texts"};
  }
  virtual KeptText kept_text(const std::string& uuid) {
    (void)uuid;
    return {CallOutcome::refused, {}, "this hypervisor keeps no texts"};
  }
  // ok also when there was none.
  virtual Called forget_text(const std::string& /*uuid*/) { return {CallOutcome::ok, {}}; }

  // A request to the service ha-xvm on that node (service_call.hpp).
  virtual Checked<std::string> ask_service(const std::string& /*topic*/,
                                           const std::string& /*text*/,
                                           std::uint32_t /*timeout_ms*/) {
    return Problem{.text = "this hypervisor carries no requests"};
  }

  // Whether it would define this; nothing is defined. Refused: its own sentence (the line of the
  // XML, the machine type). ok also where it can only tell by doing.
  virtual Called check_definition(const std::string&) { return {CallOutcome::ok, {}}; }
};

// Which hypervisor a URI speaks of, libvirt's or the toolstack's (agent/hypervisor/xen).
//
//   is_xen("xen:///system") && is_xen("xl+ssh://n2/") && is_qemu("qemu:///system")

// "qemu" of "qemu+tls://n2/system".
inline std::string_view driver_of(std::string_view uri) {
  return uri.substr(0, uri.find_first_of("+:"));
}
// Over the command line, without libvirt.
inline bool is_toolstack(std::string_view uri) {
  return driver_of(uri) == "xl" || driver_of(uri) == "xm";
}
inline bool is_xen(std::string_view uri) { return driver_of(uri) == "xen" || is_toolstack(uri); }
inline bool is_qemu(std::string_view uri) { return driver_of(uri) == "qemu"; }
// Without a transport, libvirt uses a local socket or TLS.
inline bool is_encrypted(std::string_view uri) {
  const std::string_view scheme = uri.substr(0, uri.find(':'));
  const std::string_view transport = scheme.substr(driver_of(uri).size());
  return transport.empty() || transport == "+tls" || transport == "+ssh" ||
         transport.starts_with("+libssh");
}

}  // namespace xvm::agent
