// Hypervisor over libvirt's C API: test://, qemu:// and xen:// URIs. Hold it by shared_ptr: a stuck
// worker keeps its copy.
//
//   LibvirtHypervisor local(LibvirtAddress{"qemu:///system"});
//   local.observe({uuid, name});   // connect, look up, state, is it persistent: nothing else
#pragma once

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "model/ports/hypervisor.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace xvm::agent {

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
  bool begin_dirty_rate(const DomainKey& key) override;
  std::optional<std::uint32_t> dirty_rate(const DomainKey& key) override;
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
  Checked<std::string> ask_service(const std::string& topic, const std::string& text,
                                   std::uint32_t timeout_ms) override;
  std::optional<std::uint64_t> completed_requests(const DomainKey& key,
                                                  const std::string& target) override;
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

}  // namespace xvm::agent
