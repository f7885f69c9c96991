// Hypervisor over libvirt's Xen driver on this Domain-0, with Xen itself, by xl, as the second
// witness. libvirt knows only the guests that it began, and after its own restart it takes a
// crashed guest for a running one; Xen knows both, and can be asked while libvirtd is silent. An
// observation starts one process, "xl list".
//
//   Domain0Hypervisor node(std::make_shared<LibvirtHypervisor>(LibvirtAddress{"xen:///system"}));
//   node.observe(key);                                // what both say
//   node.without_daemon()->act(Verb::destroy, key);   // libvirtd does not answer
//
//   libvirt    Xen       the observation
//   active     crashed   crashed
//   active     gone      libvirt's, once it had a moment to notice; then inactive
//   incomplete executing Xen's: a migration that the target refused at once
//   inactive   paused    incomplete: begun by libvirt this moment or on its way here; not to resume
//   inactive   active    Xen's: begun behind libvirt's back ("xl create")
//   no answer  any       unknown; the second witness is asked apart (R1)
//   any        no answer libvirt's
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_command.hpp"

#include <chrono>
#include <memory>
#include <string>

namespace xvm::agent {

class Domain0Hypervisor final : public Hypervisor {
 public:
  // `notice`: how long libvirt may take to hear from Xen that a guest has ended.
  explicit Domain0Hypervisor(std::shared_ptr<Hypervisor> libvirt, ToolstackPaths xl = {},
                             std::chrono::milliseconds notice = std::chrono::seconds(3));

  Looked observe(const DomainKey& key) override;
  // What libvirt refuses because it does not know the guest is done by xl.
  Called send_shutdown(const DomainKey& key, ShutdownBy by) override;
  Called act(Verb verb, const DomainKey& key) override;
  // Refused while Xen has the domain, whoever began it.
  Called create(const DomainKey& key, ManagedSave save) override;
  Resolved resolve(const std::string& name) override;
  MigrationFacts migration_facts(const DomainKey& key) override;
  std::shared_ptr<Hypervisor> without_daemon() override { return xen_; }
  void withdraw() override;

  // These are libvirt's alone.
  Called define(const DomainKey& key, const std::string& xml) override;
  Called migrate(const DomainKey& key, const MigrationOrder& order) override;
  MigrationProgress progress(const DomainKey& key) override;
  Called abort_job(const DomainKey& key) override;
  Called job_idle(const DomainKey& key) override;
  Dumped dump_definition(const DomainKey& key) override;
  NeedsAnswer describe_needs(const DomainKey& key) override;
  TargetAnswer check_target(const TargetNeeds& needs) override;
  PolicyAnswer inspect_policy(const DomainKey& key) override;
  Called keep_text(const std::string& uuid, const std::string& about,
                   const std::string& text) override;
  KeptText kept_text(const std::string& uuid) override;
  Called forget_text(const std::string& uuid) override;

 private:
  Called destroy(const DomainKey& key);

  std::shared_ptr<Hypervisor> libvirt_;
  std::shared_ptr<Hypervisor> xen_;
  std::chrono::milliseconds notice_;
};

// The Hypervisor that a URI means: libvirt's, or the command-line toolstack of this node or of a
// peer. Never blocks; the objects are as hypervisor.hpp says.
//
//   auto h = make_hypervisor("xl+ssh://root@node2/", true);

// A malformed URI of the toolstack makes an object whose every answer says so, as libvirt's does.
std::shared_ptr<Hypervisor> make_hypervisor(const std::string& uri, bool is_peer);

// `domain_file`: DOMAIN, when it is a file of this node.
std::shared_ptr<Hypervisor> make_hypervisor_with_file(const std::string& uri, bool is_peer,
                                                      const std::string& domain_file);

}  // namespace xvm::agent
