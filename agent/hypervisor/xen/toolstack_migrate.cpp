#include "agent/hypervisor/xen/toolstack_migrate.hpp"

#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/xen/listed_domain.hpp"
#include "agent/hypervisor/xen/tool_output.hpp"
#include "agent/hypervisor/xen/toolstack_command.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/node_lock.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <thread>

namespace xvm::agent {

// What a migration needs, told by the source, and what is wrong with this node as its target.
// Unlike libvirt this code runs on the target itself, so that paths and bridges can be looked at.

namespace {

void add(TargetAnswer& answer, TargetFault fault, const std::string& why) {
  answer.report = answer.report.with(fault);
  if (!answer.detail.empty()) answer.detail += "; ";
  answer.detail += why;
}

bool surely_missing(const std::string& path) {
  return ::access(path.c_str(), F_OK) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

void check_things(const DefinitionFacts& needs, TargetAnswer& answer) {
  for (const std::string& path : needs.paths) {
    if (surely_missing(path)) add(answer, TargetFault::storage_missing, "no " + path);
  }
  for (const std::string& bridge : needs.bridges) {
    if (!surely_missing("/sys/class/net/" + bridge)) continue;
    add(answer, TargetFault::bridge_missing, "no bridge " + bridge);
  }
}

void check_host(const HostFacts& host, const TargetNeeds& needs, TargetAnswer& answer) {
  if (host.xen_version != 0 && host.xen_version < needs.hypervisor_version) {
    add(answer, TargetFault::version_older,
        fmt::format("Xen {} there, {} here", host.xen_version, needs.hypervisor_version));
  }
  const std::uint64_t free_kib = host.free_mib * 1024;
  if (host.memory_is_fixed && free_kib < needs.definition.memory_kib) {
    add(answer, TargetFault::memory_short,
        fmt::format("{} KiB free, {} needed", free_kib, needs.definition.memory_kib));
  }
}

}  // namespace

NeedsAnswer ToolstackHypervisor::describe_needs(const DomainKey& key) {
  const Standing now = stand(key);
  if (!now.error.empty()) return {CallOutcome::unknown, {}, now.error};
  const StoredFile definition = definition_of(key, now);
  if (definition.is_missing()) return {CallOutcome::refused, {}, definition.status.text};
  if (!definition.status) return {CallOutcome::unknown, {}, definition.status.text};
  const CommandRun info = tools_.ask({"info"});
  if (!info.succeeded()) return {CallOutcome::unknown, {}, info.note};
  DefinitionFacts facts = read_any_definition(definition.text).value_or({});
  // It may have been given more, or less, since it was defined.
  if (now.domain) facts.memory_kib = std::max(facts.memory_kib, now.domain->memory_mib * 1024);
  const DomainKey named{key.uuid, facts.name};
  return {CallOutcome::ok, {named, std::move(facts), 0, read_info(info.output).xen_version}, {}};
}

TargetAnswer ToolstackHypervisor::check_target(const TargetNeeds& needs) {
  TargetAnswer answer;
  if (needs.definition.nvram || needs.definition.tpm) {
    add(answer, TargetFault::local_state, "NVRAM or TPM state is local to the source");
  }
  const Standing now = stand(needs.key);
  const CommandRun info = tools_.ask({"info"});
  if (!now.error.empty() || !info.succeeded()) {
    add(answer, TargetFault::no_answer, now.error.empty() ? info.note : now.error);
    return answer;
  }
  if (now.domain) {
    add(answer, TargetFault::domain_active,
        fmt::format("it is {} there", to_text(observation_of(*now.domain).activity)));
  }
  const Called idle = job_idle(needs.key);
  if (idle.outcome == CallOutcome::refused) add(answer, TargetFault::job_busy, idle.detail);
  if (idle.outcome == CallOutcome::unknown) add(answer, TargetFault::no_answer, idle.detail);
  const std::string other = who_has_the_name(needs.key, now.all);
  if (!other.empty()) {
    add(answer, TargetFault::name_taken,
        fmt::format("the name {} is used by domain {} there", needs.key.name, other));
  }
  check_host(read_info(info.output), needs, answer);
  check_things(needs.definition, answer);
  return answer;
}

namespace {

constexpr std::uint32_t restore_ms = 3'600'000;

// Above 2: it becomes the standard input of a command.
Descriptor open_save(const std::string& path, int flags) {
  const Descriptor file(::open(path.c_str(), flags | O_CLOEXEC | O_NOFOLLOW, 0600));
  return Descriptor(file.valid() ? ::fcntl(file.get(), F_DUPFD_CLOEXEC, 3) : -1);
}

// Exactly `bytes` from `input` into the file. Empty: done.
std::string take_save(int input, std::uint64_t bytes, const std::string& path) {
  const Descriptor file = open_save(path, O_CREAT | O_TRUNC | O_WRONLY);
  if (!file.valid()) return failed_status("write", path, errno).text;
  std::array<char, 65'536> buffer{};
  std::uint64_t taken = 0;
  for (;;) {
    const ssize_t n = ::read(input, buffer.data(), buffer.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed_status("read", "the guest's memory", errno).text;
    if (n == 0) break;
    taken += static_cast<std::uint64_t>(n);
    for (ssize_t done = 0; done < n;) {
      const ssize_t w =
          ::write(file.get(), buffer.data() + done, static_cast<std::size_t>(n - done));
      if (w < 0 && errno != EINTR) return failed_status("write", path, errno).text;
      if (w > 0) done += w;
    }
  }
  if (taken == bytes) return {};
  return fmt::format("the guest's memory image is truncated: {} of {} bytes", taken, bytes);
}

}  // namespace

bool SaveMove::keeps_source() const { return here_.tools_.paths().tool == Tool::xl; }

bool SaveMove::is_asked_to_stop() const {
  return here_.withdrawn_ || ::access(here_.folder_.abort_of(key_.uuid).c_str(), F_OK) == 0;
}

Called SaveMove::run(const ListedDomain& source) {
  const std::string path = here_.folder_.save_of(key_.uuid);
  // A save of an earlier move that was cut short is older than what runs: nobody may restore it.
  ::unlink(path.c_str());
  if (!open_save(path, O_CREAT | O_EXCL | O_WRONLY).valid()) {
    return refused(failed_status("write", path, errno).text);
  }
  std::vector<std::string> words{"save"};
  if (keeps_source()) words.emplace_back("-p");
  words.push_back(std::to_string(source.id));
  words.push_back(path);
  const CommandRun saved = here_.tools_.change(
      {.uuid = key_.uuid, .words = std::move(words), .timeout_ms = whole_move_ms});
  if (saved.end == CommandEnd::not_started) return refused("not attempted: " + saved.note);
  if (!saved.succeeded()) return unknown(saved.note);
  const auto now = here_.stand(key_);
  if (!now.error.empty()) return unknown(now.error);
  const bool stands = now.domain && observation_of(*now.domain).activity == Activity::paused;
  if (keeps_source() && !stands) return unknown("the domain was saved, but is not paused");
  if (!keeps_source() && now.domain) return unknown("the domain was saved, but is still active");
  if (is_asked_to_stop()) return stays("aborted before the transfer");
  const Called sent = send();
  const Looked there = look_for_copy(peer_, key_);
  if (!copy_is_there(there)) {
    return stays(fmt::format("the target reports {}; {} {}", to_text(there.seen.activity),
                             sent.detail, there.detail));
  }
  if (sent.outcome != CallOutcome::ok) return unknown(sent.detail);
  return keeps_source() ? end_source(*now.domain) : here_.undefine_after_move(key_, {});
}

Called SaveMove::send() {
  const std::string path = here_.folder_.save_of(key_.uuid);
  const Descriptor file = open_save(path, O_RDONLY);
  struct stat st {};
  if (!file.valid() || ::fstat(file.get(), &st) != 0) {
    return refused(failed_status("read", path, errno).text);
  }
  return peer_.receive(key_, static_cast<std::uint64_t>(st.st_size), file.get());
}

// Somebody may have set the source going meanwhile: then the copy is old, and it is for settling to
// say so.
Called SaveMove::end_source(const ListedDomain& saved) {
  const auto now = here_.stand(key_);
  if (!now.error.empty()) return unknown(now.error);
  const bool same = now.domain && now.domain->id == saved.id &&
                    now.domain->processor_time == saved.processor_time &&
                    observation_of(*now.domain).activity == Activity::paused;
  if (!same) return unknown("the domain on the source changed after it was saved");
  const Called gone = here_.destroy(key_);
  const auto after = here_.stand(key_);
  if (gone.outcome != CallOutcome::ok || !after.error.empty() || after.domain) {
    return unknown("the domain is on the target, but still exists on the source: " + gone.detail);
  }
  ::unlink(here_.folder_.save_of(key_.uuid).c_str());
  return here_.undefine_after_move(key_, {});
}

// The guest is to be at home, paused; settling sets it going.
Called SaveMove::stays(std::string why) {
  const std::string path = here_.folder_.save_of(key_.uuid);
  if (!keeps_source()) {
    const CommandRun back = here_.tools_.change({.uuid = key_.uuid,
                                                 .words = {"restore", "-p", path},
                                                 .timeout_ms = restore_ms,
                                                 .leaves_daemon = true});
    if (!back.succeeded()) {
      return unknown(fmt::format("{}; its memory image is kept in {}: {}", why, path, back.note));
    }
  }
  ::unlink(path.c_str());
  return unknown(std::move(why));
}

Called ToolstackHypervisor::receive(const DomainKey& key, std::uint64_t bytes, int input) {
  const Standing now = stand(key);
  if (!now.error.empty()) return refused("not attempted: " + now.error);
  if (now.domain) return refused("the domain is active here");
  if (!now.file.status) return refused(now.file.status.text);
  const std::string path = folder_.save_of(key.uuid);
  if (std::string fault = take_save(input, bytes, path); !fault.empty()) {
    ::unlink(path.c_str());
    return refused(std::move(fault));
  }
  const CommandRun restored = tools_.change({.uuid = key.uuid,
                                             .words = {"restore", "-p", path},
                                             .timeout_ms = restore_ms,
                                             .leaves_daemon = true});
  Called end = after(key, restored, Afterwards::absent);
  ::unlink(path.c_str());  // a copy: the source has its own
  return end;
}

// How ToolstackHypervisor moves a domain, such that "source absent and undefined" stays the proof
// of a complete copy (docs/developers/migration.md): the target defines it first; the copy stays
// paused there; and the source's definition is removed as the very last act, after the source's
// domain has gone and the paused copy was seen. Whatever fails before leaves the source's
// definition alone.

namespace {

constexpr std::uint32_t hurry_ms = 3'000;  // for what is tidied up after a move that failed

// Where the memory goes: MIGRATE_URI's host ("tcp://10.0.0.2") on a network of its own, else the
// target's. Empty: it is no plain host.
std::string stream_host(const MigrationOrder& order, const ToolstackAddress& target) {
  if (order.migrate_uri.empty()) return target.host;
  const std::size_t begin = order.migrate_uri.find("://");
  if (begin == std::string::npos) return {};
  const std::string rest = order.migrate_uri.substr(begin + 3);
  const std::string host = rest.substr(0, rest.find_first_of(":/"));
  const std::size_t at = target.host.find('@');
  const std::string user = at == std::string::npos ? "" : target.host.substr(0, at + 1);
  return is_plain_word(host) ? user + host : std::string();
}

}  // namespace

// The copy that was seen on the target: complete, defined, and not executing by our doing.
bool copy_is_there(const Looked& looked) {
  const Seen seen = classify(looked.seen);
  return looked.seen.defined && (seen == Seen::paused || seen == Seen::executing);
}

// An answer may take a moment: xl renames the copy only when it is complete. The driver waits 10 s
// for a migration that was ended, and settling waits for us.
Looked look_for_copy(RemoteToolstack& peer, const DomainKey& key) {
  using Clock = std::chrono::steady_clock;
  const auto deadline = Clock::now() + std::chrono::milliseconds(4'000);
  for (;;) {
    Looked looked = peer.observe(key);
    const Seen seen = classify(looked.seen);
    const bool may_change = seen == Seen::unknown || seen == Seen::incomplete;
    if (!may_change || Clock::now() >= deadline) return looked;
    std::this_thread::sleep_for(std::chrono::milliseconds(300));
  }
}

// One move by "xl migrate -p": the target's copy stays paused, the commit is ours.
class LiveMove {
 public:
  LiveMove(ToolstackHypervisor& here, RemoteToolstack& peer, DomainKey key)
      : here_(here), peer_(peer), key_(std::move(key)) {}

  Called run(std::uint32_t id, const ToolstackAddress& target, const std::string& host) {
    here_.progress_.begin();
    const CommandRun copied = here_.tools_.change(
        {.uuid = key_.uuid,
         .words = {"migrate", "-p", "-s", ssh_command_line(target), std::to_string(id), host},
         .timeout_ms = whole_move_ms,
         .watch_errors = [this](std::string_view bytes) { here_.progress_.feed(bytes); }});
    here_.progress_.end();
    if (copied.end == CommandEnd::not_started) return refused("not attempted: " + copied.note);
    const auto now = here_.stand(key_);
    if (!now.error.empty()) return unknown(copied.note + "; then: " + now.error);
    if (!now.domain && !copied.succeeded()) return unknown(copied.note);
    if (now.domain && !is_left_in_handshake(*now.domain, copied)) {
      return unknown(copied.note.empty() ? "xl reported success, but the domain is still here"
                                         : copied.note);
    }
    const Looked there = look_for_copy(peer_, key_);
    if (now.domain && !ends_handshake(there)) return unknown(copied.note);
    if (!copy_is_there(there)) {
      return unknown(fmt::format("the domain has left the source, but the target reports {} ({})",
                                 to_text(there.seen.activity), there.detail));
    }
    return here_.undefine_after_move(key_, {});
  }

 private:
  // xl gave the target its permission and did not hear the answer: it leaves the source suspended
  // under another name and the rest to people.
  static bool is_left_in_handshake(const ListedDomain& source, const CommandRun& copied) {
    const bool was_permitted =
        copied.errors.find("Giving target permission to start") != std::string::npos;
    return was_permitted && source.is_suspended() && source.plain_name() != source.name;
  }
  // The target's copy has its own name by now, so it is complete; the source has not executed
  // since. What is left is what xl does when it hears the answer.
  bool ends_handshake(const Looked& there) {
    if (classify(there.seen) != Seen::paused) return false;
    const Called gone = here_.destroy(key_);
    const auto now = here_.stand(key_);
    return gone.outcome == CallOutcome::ok && now.error.empty() && !now.domain;
  }

  ToolstackHypervisor& here_;
  RemoteToolstack& peer_;
  DomainKey key_;
};

Called ToolstackHypervisor::undefine_after_move(const DomainKey& key, std::string detail) {
  const FileStatus removed = folder_.remove(key.uuid);
  if (removed || removed.fault == FileFault::missing) return {CallOutcome::ok, std::move(detail)};
  return unknown("the domain has migrated, but is still defined here: " + removed.text);
}

Called ToolstackHypervisor::migrate(const DomainKey& key, const MigrationOrder& order) {
  const AddressReading reading = read_toolstack_uri(order.target_uri);
  if (!reading) return refused(reading.error());
  const ToolstackAddress& target = *reading;
  if (!target.is_remote()) return refused("the target's URI must be xl+ssh:// or xm+ssh://");
  const std::string host = stream_host(order, target);
  if (host.empty()) return refused("MIGRATE_URI has no valid host: " + order.migrate_uri);
  const Standing now = stand(key);
  if (!now.error.empty()) return refused("not attempted: " + now.error);
  if (!now.domain) return refused("the domain is not active");
  const Seen seen = classify(observation_of(*now.domain));
  if (seen != Seen::executing && seen != Seen::paused)
    return refused("the domain cannot be migrated in its current state");
  if (!now.file.status) return refused("the domain has no definition: " + now.file.status.text);
  const NodeLock lock = NodeLock::take(folder_.lock_of(key.uuid), 500);
  if (!lock.held()) return refused("the domain is being migrated: " + lock.status().text);
  ::unlink(folder_.abort_of(key.uuid).c_str());
  // A login alone takes 5 s where a name server does not answer.
  RemoteToolstack peer(target, tools_.mark_of(key.uuid), 15'000);
  const Looked before = peer.observe(key);
  if (before.seen.activity != Activity::inactive) {
    return refused(before.detail.empty() ? "the domain is active on the target" : before.detail);
  }
  if (withdrawn_) return refused(given_up);
  if (Called defined = peer.define(key, now.file.text); defined.outcome != CallOutcome::ok) {
    return defined;
  }
  const bool is_pv = read_any_definition(now.file.text).value_or({}).is_xen_pv();
  const bool copies_alive = order.live && !is_pv && tools_.paths().tool == Tool::xl;
  Called moved = copies_alive ? LiveMove(*this, peer, key).run(now.domain->id, target, host)
                              : SaveMove(*this, peer, key).run(*now.domain);
  if (moved.outcome != CallOutcome::ok && !before.seen.defined) {
    RemoteToolstack hurried(target, tools_.mark_of(key.uuid), hurry_ms);
    take_back_definition(key, hurried);
  }
  return moved;
}

// The definition that we put on the target is of no use there when the guest stayed here.
void ToolstackHypervisor::take_back_definition(const DomainKey& key, RemoteToolstack& peer) const {
  const Standing now = stand(key);
  if (!now.error.empty() || !now.domain || !now.file.status) return;
  if (peer.observe(key).seen.activity == Activity::inactive) peer.act(Verb::undefine, key);
}

}  // namespace xvm::agent
