#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/xen/listed_domain.hpp"
#include "agent/hypervisor/xen/tool_output.hpp"
#include "agent/hypervisor/xen/toolstack_command.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/node_lock.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

namespace {

constexpr std::string_view ending = ".cfg";

StoredFile damaged(std::string why) { return {{FileFault::io, std::move(why)}, {}}; }

}  // namespace

StoredFile DefinitionFolder::read_file(const std::string& name) const {
  const OpenedFolder opened = open_folder(path_);
  if (!opened.status) return {opened.status, {}};
  FileContent file = opened.folder.read(name);
  return {file.status, std::move(file.text)};
}

StoredFile DefinitionFolder::read(const std::string& uuid) const {
  StoredFile file = read_file(uuid + std::string(ending));
  if (!file.status) return file;
  const DefinitionReading reading = read_any_definition(file.text);
  if (!reading) return damaged(fmt::format("{}: {}", file_of(uuid), reading.error()));
  if (reading->uuid != uuid) {
    return damaged(fmt::format("{} belongs to domain '{}'", file_of(uuid), reading->uuid));
  }
  return file;
}

FileStatus DefinitionFolder::make() const {
  const std::string parent = path_.substr(0, path_.rfind('/'));
  if (FileStatus made = make_folder(parent); !made) return made;
  return make_folder(path_);
}

FileStatus DefinitionFolder::write(const std::string& uuid, const std::string& text) const {
  return write_file(uuid + std::string(ending), text);
}

FileStatus DefinitionFolder::write_file(const std::string& name, const std::string& text) const {
  if (FileStatus made = make(); !made) return made;
  const OpenedFolder opened = open_folder(path_);
  if (!opened.status) return opened.status;
  return opened.folder.replace(name, text);
}

FileStatus DefinitionFolder::remove(const std::string& uuid) const {
  return remove_file(uuid + std::string(ending));
}

FileStatus DefinitionFolder::remove_file(const std::string& name) const {
  const OpenedFolder opened = open_folder(path_);
  if (!opened.status) return opened.status;
  return opened.folder.remove(name);
}

StoredNames DefinitionFolder::all() const {
  const OpenedFolder opened = open_folder(path_);
  if (opened.status.fault == FileFault::missing) return {};
  if (!opened.status) return {opened.status, {}};
  const FolderListing listing = opened.folder.list();
  StoredNames found{listing.status, {}};
  for (const std::string& name : listing.names) {
    if (!name.ends_with(ending)) continue;
    const FileContent file = opened.folder.read(name);
    if (!file.status) continue;
    DefinitionReading reading = read_any_definition(file.text);
    if (reading) found.definitions.push_back(std::move(*reading));
  }
  return found;
}

// What ToolstackHypervisor does to look: one command, one file, and the log of a guest that has
// gone.

namespace {

constexpr std::string_view domain0_uuid = "00000000-0000-0000-0000-000000000000";

// Empty: a guest may have this key.
std::string fault_of(const DomainKey& key) {
  if (!is_uuid_text(key.uuid)) return fmt::format("invalid UUID '{}'", key.uuid);
  return key.uuid == domain0_uuid ? "this is the UUID of Domain-0, which is not a guest" : "";
}

}  // namespace

ToolstackHypervisor::ToolstackHypervisor(ToolstackSettings settings)
    : tools_(settings.paths, settings.bounds),
      folder_(settings.paths.definitions),
      domain_file_(std::move(settings.domain_file)) {}

ToolstackHypervisor::Standing ToolstackHypervisor::stand(const DomainKey& key) const {
  Standing now;
  now.error = fault_of(key);
  if (!now.error.empty()) return now;
  now.file = folder_.read(key.uuid);
  now.all = tools_.list();
  now.error = now.all.error;
  if (const ListedDomain* domain = now.all.find(key.uuid)) now.domain = *domain;
  return now;
}

Looked ToolstackHypervisor::observe(const DomainKey& key) {
  const Standing now = stand(key);
  if (!now.error.empty()) return {{}, now.error};
  if (now.domain) {
    Observation seen = observation_of(*now.domain);
    if (seen.activity == Activity::unknown) {
      return {{}, fmt::format("unknown domain state '{}'", now.domain->state)};
    }
    seen.defined = !now.file.is_missing();
    return {seen, {}};
  }
  if (now.file.is_missing()) return {{.activity = Activity::inactive}, {}};
  if (!now.file.status) return {{}, now.file.status.text};
  const std::string name = read_any_definition(now.file.text).value_or({}).name;
  return {{.activity = Activity::inactive,
           .off = read_off_reason(tools_.paths().logs, name),
           .defined = true},
          {}};
}

Called ToolstackHypervisor::job_idle(const DomainKey& key) {
  const Standing now = stand(key);
  if (!now.error.empty()) return {CallOutcome::unknown, now.error};
  const NodeLock lock = NodeLock::take(folder_.lock_of(key.uuid), 0);
  if (lock.status().fault == FileFault::silent)
    return {CallOutcome::refused, "the domain is being migrated"};
  const MarkedProcesses marked = find_marked(tools_.mark_of(key.uuid));
  if (!marked.known)
    return {CallOutcome::unknown,
            "cannot determine from /proc which processes are using the domain"};
  if (marked.processes.empty()) return {CallOutcome::ok, {}};
  const MarkedProcess& one = marked.processes.front();
  return {CallOutcome::refused,
          fmt::format("{} (process {}) is working on the domain", one.program, one.pid)};
}

Resolved ToolstackHypervisor::resolve(const std::string& name) {
  const Listing all = tools_.list();
  if (!all.error.empty()) return {CallOutcome::unknown, {}, all.error};
  for (const ListedDomain& domain : all.domains) {
    if (domain.plain_name() != name) continue;
    if (domain.is_domain0()) return {CallOutcome::refused, {}, name + " is not a guest"};
    return {CallOutcome::ok, {domain.uuid, name}, {}};
  }
  const StoredNames stored = folder_.all();
  if (!stored.status) return {CallOutcome::unknown, {}, stored.status.text};
  for (const DefinitionFacts& facts : stored.definitions) {
    if (facts.name == name) return {CallOutcome::ok, {facts.uuid, name}, {}};
  }
  return {CallOutcome::refused, {}, fmt::format("domain '{}' not found", name)};
}

ActiveDomains ToolstackHypervisor::list_active() {
  const Listing all = tools_.list();
  if (!all.error.empty()) return {CallOutcome::unknown, {}, all.error};
  ActiveDomains active{CallOutcome::ok};
  for (const ListedDomain& domain : all.domains) {
    if (!domain.is_domain0()) active.keys.push_back({domain.uuid, domain.plain_name()});
  }
  return active;
}

StoredFile ToolstackHypervisor::definition_of(const DomainKey& key, const Standing& now) const {
  if (!now.file.is_missing() || !now.domain) return now.file;
  if (!domain_file_.empty()) {
    TextFile file = read_text_file(domain_file_);
    const DefinitionReading reading = read_any_definition(file.text);
    const bool ours = !file.error && reading && !is_xml(file.text);
    if (ours && reading->uuid == key.uuid) return {{}, std::move(file.text)};
  }
  return {{FileFault::other,
           "the domain was created manually and ha-xvm has no definition of it: set DOMAIN to its "
           "xl configuration file, which must include uuid"},
          {}};
}

Dumped ToolstackHypervisor::dump_definition(const DomainKey& key) {
  const Standing now = stand(key);
  if (!now.error.empty()) return {CallOutcome::unknown, {}, {}, now.error};
  StoredFile definition = definition_of(key, now);
  if (definition.is_missing()) return {CallOutcome::refused, {}, {}, definition.status.text};
  if (!definition.status) return {CallOutcome::unknown, {}, {}, definition.status.text};
  // What runs differs from it in numbers only (domain, console), so that there is no live text.
  return {CallOutcome::ok, std::move(definition.text), {}, {}};
}

PolicyAnswer ToolstackHypervisor::inspect_policy(const DomainKey& key) {
  const Dumped dumped = dump_definition(key);
  PolicyAnswer answer;
  answer.outcome = dumped.outcome;
  answer.detail = dumped.detail;
  if (dumped.outcome != CallOutcome::ok) return answer;
  answer.definition = read_any_definition(dumped.definition).value_or({});
  return answer;
}

MigrationFacts toolstack_migration_facts(Hypervisor& node, Tool tool, const DomainKey& key) {
  MigrationFacts facts{node.observe(key).seen};
  if (!is_active(classify(facts.seen))) return facts;
  const PolicyAnswer policy = node.inspect_policy(key);
  facts.copies_suspended = tool == Tool::xm || policy.definition.is_xen_pv();
  facts.is_partly_known = policy.outcome != CallOutcome::ok;
  facts.memory_mib = policy.definition.memory_kib / 1024;
  return facts;
}

MigrationFacts ToolstackHypervisor::migration_facts(const DomainKey& key) {
  return toolstack_migration_facts(*this, tools_.paths().tool, key);
}

MigrationProgress ToolstackHypervisor::progress(const DomainKey&) { return progress_.now(); }

// What ToolstackHypervisor does to change something. Each is one command, run once.

namespace {

constexpr int patience_with_xl_ms = 6'000;  // to take the guest back after a copy was ended
// JSON takes up to six bytes for one, and a peer must be able to read the text back.
constexpr std::size_t longest_text = std::size_t{1} << 20;

Called ok() { return {CallOutcome::ok, {}}; }
Called nothing_begun(const std::string& why) { return refused("not attempted: " + why); }

Called of_file(const FileStatus& status) {
  if (status) return ok();
  return {surely_not_done(status.fault) ? CallOutcome::refused : CallOutcome::unknown, status.text};
}

std::vector<std::string> shutdown_words(ShutdownBy by, Tool tool, const std::string& id) {
  if (by == ShutdownBy::power_button) return {"trigger", id, "power"};
  // A guest without Xen's drivers does not see the request: then the power button (hvm only).
  const bool falls_back = by == ShutdownBy::either && tool == Tool::xl;
  return falls_back ? std::vector<std::string>{"shutdown", "-F", id}
                    : std::vector<std::string>{"shutdown", id};
}

}  // namespace

Called ToolstackHypervisor::after(const DomainKey& key, const CommandRun& run,
                                  Afterwards unchanged) const {
  if (run.succeeded()) return ok();
  if (run.end == CommandEnd::not_started) return nothing_begun(run.note);
  if (run.end != CommandEnd::exited) return {CallOutcome::unknown, run.note};
  const Standing now = stand(key);
  const Seen seen = now.domain ? classify(observation_of(*now.domain)) : Seen::absent;
  const bool same = (unchanged == Afterwards::absent && seen == Seen::absent) ||
                    (unchanged == Afterwards::paused && is_paused_copy(seen)) ||
                    (unchanged == Afterwards::executing && seen == Seen::executing);
  const bool surely_nothing = now.error.empty() && same;
  return {surely_nothing ? CallOutcome::refused : CallOutcome::unknown, run.note};
}

// Another domain that has this name, active or defined; empty: nobody.
std::string ToolstackHypervisor::who_has_the_name(const DomainKey& key, const Listing& all) const {
  for (const ListedDomain& domain : all.domains) {
    if (domain.plain_name() == key.name && domain.uuid != key.uuid) return domain.uuid;
  }
  for (const DefinitionFacts& facts : folder_.all().definitions) {
    if (facts.name == key.name && facts.uuid != key.uuid) return facts.uuid;
  }
  return {};
}

Called ToolstackHypervisor::define(const DomainKey& key, const std::string& text) {
  if (is_xml(text)) {
    return refused(
        "xl cannot read libvirt domain XML: convert it with virsh domxml-to-native xen-xl");
  }
  const DefinitionReading reading = read_any_definition(text);
  if (!reading) return refused(reading.error());
  if (reading->uuid != key.uuid) {
    return refused(fmt::format("the definition is for domain {} with UUID '{}', not {}",
                               reading->name, reading->uuid, key.uuid));
  }
  const Standing now = stand(key);
  if (!now.error.empty()) return nothing_begun(now.error);
  const std::string other = who_has_the_name({key.uuid, reading->name}, now.all);
  if (!other.empty()) {
    return refused(fmt::format("the name {} is used by domain {}", reading->name, other));
  }
  if (withdrawn_) return refused(given_up);
  return of_file(folder_.write(key.uuid, text));
}

Called ToolstackHypervisor::send_shutdown(const DomainKey& key, ShutdownBy by) {
  const Standing now = stand(key);
  if (!now.error.empty()) return nothing_begun(now.error);
  if (!now.domain) return refused("the domain is not active");
  const Observation seen = observation_of(*now.domain);
  if (classify(seen) != Seen::executing || seen.activity == Activity::in_shutdown) {
    return refused(fmt::format("the domain is {}", to_text(seen.activity)));
  }
  if (withdrawn_) return refused(given_up);
  const std::string id = std::to_string(now.domain->id);
  return after(key, tools_.change({key.uuid, shutdown_words(by, tools_.paths().tool, id)}),
               Afterwards::executing);
}

// xl leaves a process behind that watches the guest: it reboots it, and writes down how it ended.
Called ToolstackHypervisor::create(const DomainKey& key, ManagedSave) {
  const Standing now = stand(key);
  if (!now.error.empty()) return nothing_begun(now.error);
  if (now.domain) return refused(fmt::format("the domain is active (ID {})", now.domain->id));
  if (!now.file.status) return refused(now.file.status.text);
  if (withdrawn_) return refused(given_up);
  return after(key,
               tools_.change({.uuid = key.uuid,
                              .words = {"create", folder_.file_of(key.uuid)},
                              .timeout_ms = tools_.bounds().create_ms,
                              .leaves_daemon = true}),
               Afterwards::absent);
}

Called ToolstackHypervisor::act(Verb verb, const DomainKey& key) {
  switch (verb) {
    case Verb::create: return create(key, ManagedSave::refuse);
    case Verb::resume: return resume(key);
    case Verb::destroy: return destroy(key);
    case Verb::undefine: return undefine(key);
  }
  return refused("unsupported action");
}

// A suspended one (a copy or save was cut short) takes "xl resume", which only newer xl have; an
// older one says so and does nothing.
Called ToolstackHypervisor::resume(const DomainKey& key) {
  const Standing now = stand(key);
  if (!now.error.empty()) return nothing_begun(now.error);
  if (!now.domain) return refused("the domain is not active");
  const Observation seen = observation_of(*now.domain);
  const bool suspended = seen.activity == Activity::incomplete && now.domain->is_suspended();
  if (seen.activity != Activity::paused && !suspended) {
    return refused(fmt::format("the domain is {}", to_text(seen.activity)));
  }
  if (withdrawn_) return refused(given_up);
  const std::string id = std::to_string(now.domain->id);
  return after(key, tools_.change({key.uuid, {suspended ? "resume" : "unpause", id}}),
               Afterwards::paused);
}

// A destroy that fails may have ended the guest's devices already: never refused.
Called ToolstackHypervisor::destroy(const DomainKey& key) {
  const Standing now = stand(key);
  if (!now.error.empty()) return nothing_begun(now.error);
  if (!now.domain) return refused("the domain is not active");
  if (withdrawn_) return refused(given_up);
  const CommandRun run = tools_.change({key.uuid, {"destroy", std::to_string(now.domain->id)}});
  if (run.succeeded()) return ok();
  if (run.end == CommandEnd::not_started) return nothing_begun(run.note);
  return {CallOutcome::unknown, run.note};
}

Called ToolstackHypervisor::undefine(const DomainKey& key) {
  if (!is_uuid_text(key.uuid)) return refused(fmt::format("invalid UUID '{}'", key.uuid));
  if (folder_.read(key.uuid).is_missing()) return refused("the domain is not defined here");
  if (withdrawn_) return refused(given_up);
  return of_file(folder_.remove(key.uuid));
}

// A save is not ended: xl would leave the guest suspended. Who moves the guest sees the request
// when the save is over.
Called ToolstackHypervisor::abort_job(const DomainKey& key) {
  if (!is_uuid_text(key.uuid)) return refused(fmt::format("invalid UUID '{}'", key.uuid));
  const std::string mark = tools_.mark_of(key.uuid);
  const MarkedProcesses marked = find_marked(mark);
  const NodeLock lock = NodeLock::take(folder_.lock_of(key.uuid), 0);
  const bool moves = lock.status().fault == FileFault::silent;
  const auto does = [&](std::string_view verb) {
    return std::any_of(marked.processes.begin(), marked.processes.end(),
                       [&](const MarkedProcess& p) { return p.verb == verb; });
  };
  if (!moves && !does("migrate")) return refused("the domain is not being migrated");
  const std::string request = folder_.abort_of(key.uuid);
  const Descriptor file(::open(request.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (does("save") || does("restore")) {
    return {CallOutcome::ok, "the migration will stop once the guest's memory has been saved"};
  }
  if (end_copy(mark, patience_with_xl_ms)) return ok();
  return {CallOutcome::unknown, "the migration process was killed but has not exited yet"};
}

Called ToolstackHypervisor::keep_text(const std::string& uuid, const std::string&,
                                      const std::string& text) {
  if (!is_uuid_text(uuid)) return refused(fmt::format("invalid UUID '{}'", uuid));
  if (text.size() > longest_text) {
    return refused(
        fmt::format("cannot store {} bytes: the limit is {}", text.size(), longest_text));
  }
  if (withdrawn_) return refused(given_up);
  return of_file(folder_.write_text(uuid, text));
}

KeptText ToolstackHypervisor::kept_text(const std::string& uuid) {
  if (!is_uuid_text(uuid))
    return {CallOutcome::unknown, {}, fmt::format("invalid UUID '{}'", uuid)};
  StoredFile file = folder_.read_text(uuid);
  if (file.status) return {CallOutcome::ok, std::move(file.text), {}};
  return {file.is_missing() ? CallOutcome::refused : CallOutcome::unknown, {}, file.status.text};
}

Called ToolstackHypervisor::forget_text(const std::string& uuid) {
  if (!is_uuid_text(uuid)) return refused(fmt::format("invalid UUID '{}'", uuid));
  if (withdrawn_) return refused(given_up);
  const FileStatus removed = folder_.remove_text(uuid);
  return removed.fault == FileFault::missing ? ok() : of_file(removed);
}

}  // namespace xvm::agent
