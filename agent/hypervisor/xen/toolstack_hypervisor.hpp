// What the calls of a command-line toolstack answer, and how long a whole move may last.
//
// Example:
//   if (node.empty()) return refused("nothing begun: no target was named");
#pragma once

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/xen/listed_domain.hpp"
#include "agent/hypervisor/xen/remote_toolstack.hpp"
#include "agent/hypervisor/xen/tool_output.hpp"
#include "agent/hypervisor/xen/toolstack_command.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace xvm::agent {

// No bound of its own: the machine aborts a copy long before.
inline constexpr std::uint32_t whole_move_ms = 86'400'000;
inline constexpr const char* given_up = "not attempted: the call had already timed out";

inline Called refused(std::string why) { return {CallOutcome::refused, std::move(why)}; }
inline Called unknown(std::string why) { return {CallOutcome::unknown, std::move(why)}; }

// The definitions of a node without libvirt: xl keeps none, so that a domain is defined exactly
// when its file UUID.cfg (xl.cfg(5), mode 0600) is in a folder of the agent. Beside it: UUID.lock,
// held by who moves the domain; UUID.abort, asks him to stop; UUID.save, a guest's memory on its
// way; UUID.text, what Hypervisor::keep_text was given. Blocks as the local file system does; any
// number at a time.
//
//   DefinitionFolder folder("/var/lib/ha-xvm/toolstack");
//   StoredFile here = folder.read(uuid);     // here.is_missing(): answered, not defined
struct StoredFile {
  FileStatus status;
  std::string text;

  bool is_missing() const { return status.fault == FileFault::missing; }
};

struct StoredNames {
  FileStatus status;
  std::vector<DefinitionFacts> definitions;  // those that could be read
};

class DefinitionFolder {
 public:
  explicit DefinitionFolder(std::string path) : path_(std::move(path)) {}

  // A folder that is missing holds no definition. A file that is not of this UUID is damaged: fault
  // io, because neither "defined" nor "not defined" would be true.
  StoredFile read(const std::string& uuid) const;
  // Makes the folder, but not its parents' parents.
  FileStatus write(const std::string& uuid, const std::string& text) const;
  FileStatus remove(const std::string& uuid) const;
  StoredNames all() const;
  FileStatus make() const;
  StoredFile read_text(const std::string& uuid) const { return read_file(uuid + ".text"); }
  FileStatus write_text(const std::string& uuid, const std::string& text) const {
    return write_file(uuid + ".text", text);
  }
  FileStatus remove_text(const std::string& uuid) const { return remove_file(uuid + ".text"); }

  std::string file_of(const std::string& uuid) const { return path_ + "/" + uuid + ".cfg"; }
  std::string lock_of(const std::string& uuid) const { return path_ + "/" + uuid + ".lock"; }
  std::string abort_of(const std::string& uuid) const { return path_ + "/" + uuid + ".abort"; }
  std::string save_of(const std::string& uuid) const { return path_ + "/" + uuid + ".save"; }
  const std::string& path() const { return path_; }

 private:
  StoredFile read_file(const std::string& name) const;
  FileStatus write_file(const std::string& name, const std::string& text) const;
  FileStatus remove_file(const std::string& name) const;

  std::string path_;
};

// Of this node or a peer, from questions that every release answers.
MigrationFacts toolstack_migration_facts(Hypervisor& node, Tool tool, const DomainKey& key);

class RemoteToolstack;

struct ToolstackSettings {
  ToolstackPaths paths{};
  // DOMAIN, when it is a file: the definition of a guest that an administrator created by hand.
  std::string domain_file{};
  ToolstackBounds bounds{};
};

class ToolstackHypervisor final : public Hypervisor {
 public:
  explicit ToolstackHypervisor(ToolstackSettings settings);

  Looked observe(const DomainKey& key) override;
  Called define(const DomainKey& key, const std::string& text) override;
  Called send_shutdown(const DomainKey& key, ShutdownBy by) override;
  Called act(Verb verb, const DomainKey& key) override;
  // xl has no managed saves: both are the same.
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

  // The target's half of a move by save and restore: `bytes` of a saved guest are read from the
  // descriptor `input`, and restored paused. A stream that is cut short restores nothing.
  Called receive(const DomainKey& key, std::uint64_t bytes, int input);

 private:
  friend class SaveMove;
  friend class LiveMove;

  // What is known of a domain at one moment.
  struct Standing {
    std::optional<ListedDomain> domain;  // none: it is not active here
    StoredFile file;                     // its definition
    Listing all;
    std::string error;  // the toolstack does not tell; the rest means nothing then
  };
  Standing stand(const DomainKey& key) const;

  enum class Afterwards : std::uint8_t { absent, paused, executing };
  // Of a command that changes `key`. Refused: it ended with an error and the domain still stands as
  // before (`unchanged`).
  Called after(const DomainKey& key, const CommandRun& run, Afterwards unchanged) const;

  Called resume(const DomainKey& key);
  Called destroy(const DomainKey& key);
  Called undefine(const DomainKey& key);
  std::string who_has_the_name(const DomainKey& key, const Listing& all) const;
  // The definition of a domain that is active or defined: the file's, else DOMAIN's.
  StoredFile definition_of(const DomainKey& key, const Standing& now) const;
  Called undefine_after_move(const DomainKey& key, std::string detail);
  void take_back_definition(const DomainKey& key, RemoteToolstack& peer) const;

  ToolstackCommand tools_;
  DefinitionFolder folder_;
  std::string domain_file_;
  CopyProgress progress_;
  std::atomic<bool> withdrawn_ = false;
};

}  // namespace xvm::agent
