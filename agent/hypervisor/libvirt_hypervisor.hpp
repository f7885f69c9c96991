// Hypervisor over libvirt's C API: test://, qemu:// and xen:// URIs. Hold it by shared_ptr: a stuck
// worker keeps its copy.
//
//   LibvirtHypervisor local(LibvirtAddress{"qemu:///system"});
//   local.observe({uuid, name});   // connect, look up, state, is it persistent: nothing else
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "model/ports/hypervisor.hpp"
#include "model/vocabulary/observation.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace xvm::agent {

// --- libvirt hypervisor --------------------------------------------------------------------------

class LibvirtHypervisor final : public Hypervisor {
 public:
  explicit LibvirtHypervisor(LibvirtAddress address);
  explicit LibvirtHypervisor(std::shared_ptr<LibvirtConnection> connection);

  Looked observe(const DomainKey& key) override;
  Called define(const DomainKey& key, const std::string& xml) override;
  Called send_shutdown(const DomainKey& key, ShutdownBy by) override;
  Called act(Verb verb, const DomainKey& key) override;
  Called create(const DomainKey& key, ManagedSave save) override;
  Called migrate(const DomainKey& key, const MigrationOrder& order) override;
  MigrationProgress progress(const DomainKey& key) override;
  Called switch_to_post_copy(const DomainKey& key) override;
  Called allow_pause(const DomainKey& key, std::uint32_t pause_ms) override;
  Called abort_job(const DomainKey& key) override;
  Called job_idle(const DomainKey& key) override;
  MigrationFacts migration_facts(const DomainKey& key) override;
  Called cancel_job(const DomainKey& key, const GuestJob& job) override;
  Resolved resolve(const std::string& name) override;
  Dumped dump_definition(const DomainKey& key) override;
  ListedSnapshots list_snapshots(const DomainKey& key) override;
  Called redefine_snapshots(const DomainKey& key, const std::vector<Snapshot>& wanted) override;
  Called forget_snapshots(const DomainKey& key) override;
  std::string describe_backup(const DomainKey& key) override;
  std::string path_of(const PoolVolume& volume) override;
  bool can_read(const std::string& path) override;
  NeedsAnswer describe_needs(const DomainKey& key) override;
  TargetAnswer check_target(const TargetNeeds& needs) override;
  HomeAnswer could_boot(const TargetNeeds& needs, const std::string& admin_folder) override;
  GuestAgent ask_guest_agent(const DomainKey& key) override;
  std::optional<std::uint64_t> count_deeds(const DomainKey& key) override;
  PolicyAnswer inspect_policy(const DomainKey& key) override;
  Called check_definition(const std::string& xml) override;
  Called keep_text(const std::string& uuid, const std::string& about,
                   const std::string& text) override;
  KeptText kept_text(const std::string& uuid) override;
  Called forget_text(const std::string& uuid) override;
  void withdraw() override { connection_->withdraw(); }

 private:
  struct Located {
    ConnectionLease connection;
    DomainHandle domain;  // null: see error
    LibvirtError error;   // says_no_domain(): answered; else nobody knows
  };
  // Connects and looks the domain up; once more on a new connection if the old one had broken.
  Located locate(const DomainKey& key);
  // Locates, then makes the one libvirt call that changes something: 0, or -1 and libvirt's last
  // error. Everything that fails before that call is refused: nothing was begun.
  using LibvirtCall = std::function<int(virDomainPtr domain)>;
  Called make(Change change, const DomainKey& key, const LibvirtCall& call);
  Called before_call(const Located& located) const;
  Called after_call(Change change, ConnectionLease& connection, bool succeeded);
  static CallOutcome failed_question(ConnectionLease& connection, const LibvirtError& error);

  std::shared_ptr<LibvirtConnection> connection_;
};

// By virDomainBackupBegin, push or pull. Waits for no job; false also when nobody can say.
bool is_being_backed_up(virDomainPtr domain);

// --- libvirt observe -----------------------------------------------------------------------------

// All domains of one node's libvirt at one look: three calls, where asking for each of 500 guests
// takes 1500. What it says is what Hypervisor::observe() says of each. look_at_all() blocks as long
// as the daemon likes; the result is constant data.
//
//   const AllDomains all = look_at_all("qemu:///system", false);
//   if (all.is_known()) use(all.find({uuid, "web"}));

// What libvirt's state and reason numbers mean in our words.
//
//   read_state(VIR_DOMAIN_PAUSED, VIR_DOMAIN_PAUSED_IOERROR, false).pause == PauseReason::io_error

// `shut_off_with_id`: libxl keeps a preserved crashed domain as "shut off (crashed)" that still has
// an id: it occupies its memory and its name, so it is active (facts: Xen lab, "States").
// The result says nothing of `defined`. Numbers that this libvirt does not know are unknown.
Observation read_state(int state, int reason, bool shut_off_with_id);

// One look at one domain over a connection that is open: look up, state, is it persistent. Blocks
// as long as the daemon likes.
//
//   Look now = look(connection, key, false);
//   if (now.seen.activity == Activity::unknown) log(now.error.text());
struct Look {
  Observation seen;
  LibvirtError error;  // with Activity::unknown
};

Look look(virConnectPtr connection, const DomainKey& key, bool is_xen);

class AllDomains {
 public:
  AllDomains() = default;  // nobody told

  bool is_known() const { return is_known_; }
  // By UUID, else by name. One that is not there is neither active nor defined.
  Observation find(const DomainKey& key) const;

 private:
  friend AllDomains look_at_all(const std::string& uri, bool is_peer);

  bool is_known_ = false;
  std::unordered_map<std::string, Observation> by_uuid_;
  std::unordered_map<std::string, std::string> uuid_of_name_;
};

// Not known also where the driver does not tell of all at once: ask for each then.
AllDomains look_at_all(const std::string& uri, bool is_peer);

// --- node lacks ----------------------------------------------------------------------------------

// What a node lacks to run a guest: files, pools, networks, bridges, and what libvirt itself says
// of machine, devices and processor. Certain lacks only: what nobody can tell is none. Blocks as
// long as the daemon likes.
//
//   if (const auto lacks = lacks_here("qemu:///system", {exported, live})) tell(*lacks);

// What kind of host this is, without asking libvirt: is it Domain-0, and which hypervisor is meant
// when nobody names one. What validate looks for on a node is agent/inspection's.
//
//   const std::string uri = configured.empty() ? default_uri() : configured;

// /proc/xen/capabilities says "control_d"; a Xen guest has the file, too, but not the word.
bool is_domain0(const std::string& root = "");

bool has_libvirt(const std::string& root = "");

// Whether guests can run here at all: some daemon or toolstack is installed, or listens, or an
// emulator runs. A node that only votes in its cluster has none of them.
bool has_hypervisor(const std::string& root = "");

// "xen:///system" on a Domain-0, "xl:///" or "xm:///" where libvirt is not installed and that is;
// else "qemu:///system". libvirt itself would fall back to QEMU on a Xen node whose daemon is not
// ready.
std::string default_uri(const std::string& root = "");

struct Lack {
  TargetFault fault = TargetFault::storage_missing;
  std::string text{};  // "no active network lan7"
};

// Asked and answered; nothing when this daemon cannot tell (no such driver loaded).
enum class There : std::uint8_t { yes, no, cannot_tell };

// A file or folder on the daemon's node. QEMU's driver opens any path as if it were a saved guest,
// and says whether it was there; Xen's cannot.
There file_there(virConnectPtr node, const std::string& path, bool is_local);

std::vector<Lack> missing_resources(virConnectPtr node, const DefinitionFacts& needs,
                                    bool is_local);

struct GuestTexts {
  std::string definition{};
  std::string live{};  // of the running guest, whose processor it names; may be empty
};

// Of this node, whose libvirt is at `uri`; nothing: it does not answer. Nothing is started or
// changed.
std::optional<std::vector<std::string>> lacks_here(const std::string& uri, const GuestTexts& guest);

}  // namespace xvm::agent
