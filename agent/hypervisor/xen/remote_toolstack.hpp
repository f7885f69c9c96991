// Hypervisor over the toolstack of a peer: each call is one xvm_toolstack there, begun by ssh with
// plain words; what is no plain word goes through its standard input. Every call ends by itself,
// questions within 9 s, acts within 29 s.
//
//   RemoteToolstack peer(*read_toolstack_uri("xl+ssh://root@node2/"));
//   peer.observe({uuid, name});
//
// Refused: xvm_toolstack said so, or ssh proved that it never connected. All else without an answer
// is unknown.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_command.hpp"

#include <atomic>
#include <string>
#include <vector>

namespace xvm::agent {

class RemoteToolstack final : public Hypervisor {
 public:
  // `mark`: put into the environment of ssh (toolstack_command.hpp); empty: none. `longest_ms`: of
  // each call but migrate and receive; 0: as above.
  explicit RemoteToolstack(ToolstackAddress address, std::string mark = {},
                           std::uint32_t longest_ms = 0);

  Looked observe(const DomainKey& key) override;
  Called define(const DomainKey& key, const std::string& text) override;
  Called send_shutdown(const DomainKey& key, ShutdownBy by) override;
  Called act(Verb verb, const DomainKey& key) override;
  Called create(const DomainKey& key, ManagedSave save) override;
  Called migrate(const DomainKey& key, const MigrationOrder& order) override;
  MigrationProgress progress(const DomainKey& key) override;
  Called abort_job(const DomainKey& key) override;
  Called job_idle(const DomainKey& key) override;
  Resolved resolve(const std::string& name) override;
  ActiveDomains list_active() override;
  Dumped dump_definition(const DomainKey& key) override;
  NeedsAnswer describe_needs(const DomainKey& key) override;
  TargetAnswer check_target(const TargetNeeds& needs) override;
  PolicyAnswer inspect_policy(const DomainKey& key) override;
  Called keep_text(const std::string& uuid, const std::string& about,
                   const std::string& text) override;
  KeptText kept_text(const std::string& uuid) override;
  Called forget_text(const std::string& uuid) override;
  MigrationFacts migration_facts(const DomainKey& key) override;
  void withdraw() override { withdrawn_ = true; }

  // See ToolstackHypervisor::receive: `bytes` of the file `input` go over.
  Called receive(const DomainKey& key, std::uint64_t bytes, int input);

 private:
  struct Request {
    std::string call;  // as the other end names it
    DomainKey key;
    std::string more{};  // a further plain word
    std::string text{};  // standard input, unless `input` is given
    int input = -1;      // the same as a file
    std::uint32_t bound_ms = 9'000;
  };
  struct Reply {
    CallOutcome outcome = CallOutcome::unknown;  // ok: `answer` is one
    std::string answer{};                        // one line
    std::string detail{};
  };
  Reply ask(const Request& request) const;
  std::uint32_t bound_of(const Request& request) const;
  Called change(Request request) const;
  std::vector<std::string> words_of(const Request& request) const;

  ToolstackAddress address_;
  std::string mark_;
  std::uint32_t longest_ms_;
  std::atomic<bool> withdrawn_ = false;
};

}  // namespace xvm::agent
