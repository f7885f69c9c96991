// The migration itself, and its post-copy.
// Implements part of libvirt_hypervisor.hpp.
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/libvirt_hypervisor.hpp"
#include "agent/hypervisor/migration_stream.hpp"
#include "agent/hypervisor/node_lacks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <thread>
#include <utility>

namespace xvm::agent {

// What LibvirtHypervisor finds wrong with its node as the target of a migration
// (docs/developers/migration.md, step 1): whose the guest is there. What the node lacks is
// libvirt's to say, whose refusal costs nothing, except on Xen: libvirt 9.0 leaks the source's job
// when a target refuses a migration before any data, and every later change of the domain fails.

namespace {

class Findings {
 public:
  void add(TargetFault fault, const std::string& why) {
    answer_.report = answer_.report.with(fault);
    if (!answer_.detail.empty()) answer_.detail += "; ";
    answer_.detail += why;
  }
  void silent(const LibvirtError& error) { add(TargetFault::no_answer, error.text()); }
  TargetAnswer take() { return std::move(answer_); }

 private:
  TargetAnswer answer_;
};

void check_name(virConnectPtr node, const DomainKey& key, Findings& found) {
  const DomainHandle same_name(virDomainLookupByName(node, key.name.c_str()));
  if (!same_name) {
    const LibvirtError error = take_error();
    if (!error.says_no_domain()) found.silent(error);
    return;
  }
  char uuid[VIR_UUID_STRING_BUFLEN] = "";
  if (virDomainGetUUIDString(same_name.get(), uuid) < 0) return found.silent(take_error());
  if (key.uuid == uuid) return;
  found.add(TargetFault::name_taken,
            fmt::format("the name {} is used by domain {} there", key.name, uuid));
}

void check_versions(virConnectPtr node, const TargetNeeds& needs, Findings& found) {
  unsigned long libvirt = 0;
  unsigned long hypervisor = 0;
  if (virConnectGetLibVersion(node, &libvirt) < 0) return found.silent(take_error());
  if (virConnectGetVersion(node, &hypervisor) < 0) return found.silent(take_error());
  if (libvirt < needs.libvirt_version) {
    found.add(TargetFault::version_older,
              fmt::format("libvirt {} there, {} here", libvirt, needs.libvirt_version));
  }
  if (hypervisor < needs.hypervisor_version) {
    found.add(TargetFault::version_older,
              fmt::format("hypervisor {} there, {} here", hypervisor, needs.hypervisor_version));
  }
}

void check_memory(virConnectPtr node, const TargetNeeds& needs, Findings& found) {
  // 0 is libvirt's error value: no reason to refuse.
  const std::uint64_t free_kib = virNodeGetFreeMemory(node) / 1024;
  virResetLastError();
  if (free_kib == 0 || free_kib >= needs.definition.memory_kib) return;
  found.add(TargetFault::memory_short,
            fmt::format("{} KiB free, {} needed", free_kib, needs.definition.memory_kib));
}

}  // namespace

// Read-only: it asks, and changes nothing on the target.
TargetAnswer LibvirtHypervisor::check_target(const TargetNeeds& needs) {
  Findings found;
  const Looked seen = observe(needs.key);
  if (seen.seen.activity == Activity::unknown) {
    found.add(TargetFault::no_answer, seen.detail);
    return found.take();
  }
  if (is_active(classify(seen.seen))) {
    found.add(TargetFault::domain_active,
              fmt::format("it is {} there", to_text(seen.seen.activity)));
  }
  const Called idle = job_idle(needs.key);
  if (idle.outcome == CallOutcome::refused) found.add(TargetFault::job_busy, idle.detail);
  if (idle.outcome == CallOutcome::unknown) found.add(TargetFault::no_answer, idle.detail);
  const LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) {
    found.silent(opened.error);
    return found.take();
  }
  virConnectPtr node = opened.lease.get();
  check_name(node, needs.key, found);
  if (needs.definition.type != "xen") return found.take();
  if (needs.definition.nvram || needs.definition.tpm) {
    found.add(TargetFault::local_state, "NVRAM or TPM state is local to the source");
  }
  check_versions(node, needs, found);
  check_memory(node, needs, found);
  for (const Lack& lack :
       missing_resources(node, needs.definition, connection_->address().is_local())) {
    found.add(lack.fault, lack.text);
  }
  return found.take();
}

// Libvirt refuses a migration for reasons that need not hold for a boot, and names them in prose.
HomeAnswer LibvirtHypervisor::could_boot(const TargetNeeds& needs,
                                         const std::string& admin_folder) {
  const LibvirtConnection::Opened opened = connection_->open();
  if (!opened.lease) {
    // Nothing listens there. A certificate or a firewall would keep no guest from booting.
    const bool is_down = opened.error.system_error == ECONNREFUSED;
    return {admin_folder.empty() && !is_down, opened.error.text()};
  }
  virConnectPtr node = opened.lease.get();
  const bool is_local = connection_->address().is_local();
  if (!admin_folder.empty() && file_there(node, admin_folder, is_local) != There::yes) {
    return {false, "it cannot access " + admin_folder + " either"};
  }
  std::string lacks;
  for (const Lack& lack : missing_resources(node, needs.definition, is_local)) {
    lacks += (lacks.empty() ? "" : "; ") + lack.text;
  }
  return {lacks.empty(), std::move(lacks)};
}

// What LibvirtHypervisor does to move a domain, and to learn whether something still works on it.

namespace {

// libvirt's typed parameters; allocation failures show when the call is made.
class Parameters {
 public:
  Parameters() = default;
  Parameters(const Parameters&) = delete;
  Parameters& operator=(const Parameters&) = delete;
  ~Parameters() { virTypedParamsFree(list_, count_); }

  void text(const char* name, const std::string& value) {
    if (!value.empty()) virTypedParamsAddString(&list_, &count_, &room_, name, value.c_str());
  }
  void large(const char* name, std::uint64_t value) {
    if (value != 0) virTypedParamsAddULLong(&list_, &count_, &room_, name, value);
  }
  void small(const char* name, std::uint32_t value) {
    if (value != 0) virTypedParamsAddInt(&list_, &count_, &room_, name, static_cast<int>(value));
  }
  virTypedParameterPtr list() const { return list_; }
  unsigned count() const { return static_cast<unsigned>(count_); }

 private:
  virTypedParameterPtr list_ = nullptr;
  int count_ = 0;
  int room_ = 0;
};

// R7: the commit is ours, so the copy must wait for it, paused.
// No ABORT_ON_ERROR: libvirt would refuse a guest that its disk has paused. QEMU takes the failed
// request along, and repeats it when the guest is resumed.
unsigned flags_of(const MigrationOrder& order, const MigrationStream& stream, bool is_xen) {
  unsigned flags = VIR_MIGRATE_PEER2PEER | VIR_MIGRATE_PERSIST_DEST | VIR_MIGRATE_UNDEFINE_SOURCE;
  flags |= order.post_copy == PostCopy::no ? VIR_MIGRATE_PAUSED : VIR_MIGRATE_POSTCOPY;
  if (order.post_copy == PostCopy::resume) flags |= VIR_MIGRATE_POSTCOPY_RESUME;
  if (order.live) flags |= VIR_MIGRATE_LIVE;
  if (is_xen) return flags;  // libxl refuses flags that it does not know
  if (order.auto_converge) flags |= VIR_MIGRATE_AUTO_CONVERGE;
  if (stream.is_encrypted) flags |= VIR_MIGRATE_TLS;
  if (stream.is_compressed) flags |= VIR_MIGRATE_COMPRESSED;
  if (stream.parallel != 0) flags |= VIR_MIGRATE_PARALLEL;
  return flags;
}

// Xen copies a PV guest while it runs only with shadow paging, which Debian's is built without:
// "Failed to enable logdirty". Such a guest is moved nevertheless, and stands still meanwhile.
bool is_xen_pv(virDomainPtr domain) {
  const CText type(virDomainGetOSType(domain));
  const std::string_view kind = type ? type.get() : "";
  return kind == "linux" || kind == "xen";
}

// The statistics of a running job; what the hypervisor leaves out reads as 0.
class JobStats {
 public:
  JobStats() = default;
  JobStats(const JobStats&) = delete;
  JobStats& operator=(const JobStats&) = delete;
  ~JobStats() { virTypedParamsFree(list_, count_); }

  // False: no answer, or no job of the kind that makes progress.
  bool ask(virDomainPtr domain) {
    int type = VIR_DOMAIN_JOB_NONE;
    if (virDomainGetJobStats(domain, &type, &list_, &count_, 0) < 0) {
      take_error();
      return false;
    }
    return type == VIR_DOMAIN_JOB_BOUNDED || type == VIR_DOMAIN_JOB_UNBOUNDED;
  }
  std::uint64_t large(const char* name) const {
    unsigned long long value = 0;
    virTypedParamsGetULLong(list_, count_, name, &value);
    return value;
  }
  std::uint32_t small(const char* name) const {
    int value = 0;
    virTypedParamsGetInt(list_, count_, name, &value);
    return static_cast<std::uint32_t>(value);
  }

 private:
  virTypedParameterPtr list_ = nullptr;
  int count_ = 0;
};

std::uint64_t sent_bytes(virDomainPtr domain) {
  JobStats stats;
  return stats.ask(domain) ? stats.large(VIR_DOMAIN_JOB_MEMORY_PROCESSED) : 0;
}

// Why it is paused; -1: it is not, or nobody knows.
int pause_of(virDomainPtr domain) {
  int state = 0;
  int reason = 0;
  if (virDomainGetState(domain, &state, &reason, 0) < 0) take_error();
  return state == VIR_DOMAIN_PAUSED ? reason : -1;
}

int move_domain(virDomainPtr domain, MigrationOrder order, const MigrationStream& stream,
                bool is_xen) {
  if (is_xen && is_xen_pv(domain)) order.live = false;
  Parameters parameters;
  parameters.text(VIR_MIGRATE_PARAM_URI, order.migrate_uri);
  if (stream.is_encrypted)
    parameters.text(VIR_MIGRATE_PARAM_TLS_DESTINATION, stream.certified_name);
  if (order.post_copy != PostCopy::no) {
    // A copy that ended before the switch would be set going by libvirt (R7): until then it crawls.
    parameters.large(VIR_MIGRATE_PARAM_BANDWIDTH, 1);
    parameters.large(VIR_MIGRATE_PARAM_BANDWIDTH_POSTCOPY, order.bandwidth_mib_s);
  } else if (!is_xen) {
    if (stream.is_compressed)
      parameters.text(VIR_MIGRATE_PARAM_COMPRESSION, stream.parallel == 0 ? "xbzrle" : "zstd");
    parameters.large(VIR_MIGRATE_PARAM_BANDWIDTH, order.bandwidth_mib_s);
    parameters.small(VIR_MIGRATE_PARAM_PARALLEL_CONNECTIONS, stream.parallel);
  }
  return virDomainMigrateToURI3(domain, order.target_uri.c_str(), parameters.list(),
                                parameters.count(), flags_of(order, stream, is_xen));
}

// Why one of the nodes cannot encrypt. A node that does not tell may be able to. The target is
// asked beforehand because a migration that it refuses has already started an emulator there.
std::string lack_of_certificates(LibvirtConnection& source, const MigrationOrder& order) {
  LibvirtConnection target({order.target_uri, {.interval_s = 5, .count = 3}});
  for (LibvirtConnection* node : {&source, &target}) {
    const LibvirtConnection::Opened opened = node->open();
    if (!opened.lease) continue;
    const std::string missing = missing_migration_certificate([&](const std::string& path) {
      return file_there(opened.lease.get(), path, node->address().is_local()) == There::no;
    });
    if (missing.empty()) continue;
    return fmt::format("{} has no {}; run xvm certificates",
                       node == &source ? "the source" : order.tls.target_name, missing);
  }
  return {};
}

// libvirt tells the version that is installed, but a guest keeps the program that started it.
std::uint64_t version_of_emulator(virDomainPtr domain, const DomainKey& key,
                                  const LibvirtAddress& node) {
  if (const auto emulator = find_emulator(key, qemu_pid_folder(node.uri))) {
    std::error_code unknown;
    const std::string program =
        std::filesystem::read_symlink(fmt::format("/proc/{}/exe", emulator->pid), unknown);
    if (program.ends_with(" (deleted)")) return 0;
  }
  unsigned long version = 0;
  if (virConnectGetVersion(virDomainGetConnect(domain), &version) < 0) take_error();
  return version;
}

enum class Work : std::uint8_t { idle, busy, unsupported, unanswered };

// "Domain is not running" (55) and "no such domain" (42): nothing that could be worked on.
Work work_after(const LibvirtError& error) {
  if (error.is_transport()) return Work::unanswered;
  if (error.code == VIR_ERR_OPERATION_INVALID || error.code == VIR_ERR_NO_DOMAIN) return Work::idle;
  return error.code == VIR_ERR_NO_SUPPORT ? Work::unsupported : Work::unanswered;
}

// Long jobs: migration, save, dump; on Xen also the job that libvirt 9.0 leaks.
Work ask_job(virDomainPtr domain, LibvirtError& error) {
  virDomainJobInfo job{};
  if (virDomainGetJobInfo(domain, &job) < 0) return work_after(error = take_error());
  const bool is_over = job.type == VIR_DOMAIN_JOB_NONE || job.type == VIR_DOMAIN_JOB_COMPLETED ||
                       job.type == VIR_DOMAIN_JOB_FAILED || job.type == VIR_DOMAIN_JOB_CANCELLED;
  return is_over || is_being_backed_up(domain) ? Work::idle : Work::busy;
}

// libvirt keeps the job of a post-copy that failed, and calls one failed whose daemons lost each
// other while the emulators copy on. It is over when no memory flows.
bool is_broken_post_copy(virDomainPtr domain) {
  if (pause_of(domain) != VIR_DOMAIN_PAUSED_POSTCOPY_FAILED) return false;
  const std::uint64_t before = sent_bytes(domain);
  std::this_thread::sleep_for(std::chrono::seconds(1));
  return sent_bytes(domain) == before;
}

// Short ones: a create, destroy or resume that is stuck inside the daemon.
Work ask_control(virDomainPtr domain, LibvirtError& error) {
  virDomainControlInfo control{};
  if (virDomainGetControlInfo(domain, &control, 0) < 0) return work_after(error = take_error());
  const bool works =
      control.state == VIR_DOMAIN_CONTROL_JOB || control.state == VIR_DOMAIN_CONTROL_OCCUPIED;
  return works ? Work::busy : Work::idle;
}

}  // namespace

Called LibvirtHypervisor::migrate(const DomainKey& key, const MigrationOrder& order) {
  const LibvirtAddress& address = connection_->address();
  const bool is_xen = address.is_xen();
  MigrationStream stream;
  if (!is_xen) {
    StreamFacts facts;
    if (!order.tls.is_used.has_value()) facts.lack = lack_of_certificates(*connection_, order);
    const Located located = locate(key);
    if (!located.domain) return before_call(located);
    facts.qemu_version = version_of_emulator(located.domain.get(), key, address);
    facts.memory_mib = virDomainGetMaxMemory(located.domain.get()) / 1024;
    stream = choose_stream(order, facts);
  }
  if (!stream.refusal.empty())
    return {CallOutcome::refused, stream.refusal + "; set migrate_tls=auto to allow it in clear"};
  Called called = make(Change::migrate, key, [&](virDomainPtr domain) {
    const std::uint32_t limit_ms = order.downtime_ms != 0 ? order.downtime_ms : first_downtime_ms;
    if (!is_xen && virDomainMigrateSetMaxDowntime(domain, limit_ms, 0) < 0) {
      stream.remarks.push_back("cannot set the maximum downtime: " + take_error().text());
    }
    while (move_domain(domain, order, stream, is_xen) < 0) {
      if (is_xen || connection_->is_withdrawn() ||
          !adapt_stream(stream, order, virGetLastErrorCode(), virGetLastErrorMessage())) {
        return -1;
      }
    }
    return 0;
  });
  if (called.outcome == CallOutcome::ok)
    called.detail = fmt::format("{}", fmt::join(stream.remarks, "; "));
  return called;
}

Called LibvirtHypervisor::switch_to_post_copy(const DomainKey& key) {
  return make(Change::migrate, key,
              [](virDomainPtr domain) { return virDomainMigrateStartPostCopy(domain, 0); });
}

Called LibvirtHypervisor::allow_pause(const DomainKey& key, std::uint32_t pause_ms) {
  return make(Change::migrate, key, [pause_ms](virDomainPtr domain) {
    return virDomainMigrateSetMaxDowntime(domain, pause_ms, 0);
  });
}

MigrationProgress LibvirtHypervisor::progress(const DomainKey& key) {
  const Located located = locate(key);
  if (!located.domain) return {};
  if (is_being_backed_up(located.domain.get())) return {};
  JobStats stats;
  if (!stats.ask(located.domain.get())) return {};
  MigrationProgress now{.known = true};
  now.total_bytes = stats.large(VIR_DOMAIN_JOB_MEMORY_TOTAL);
  now.remaining_bytes = stats.large(VIR_DOMAIN_JOB_MEMORY_REMAINING);
  now.processed_bytes = stats.large(VIR_DOMAIN_JOB_MEMORY_PROCESSED);
  now.bytes_per_s = stats.large(VIR_DOMAIN_JOB_MEMORY_BPS);
  now.pause_ms = stats.large(VIR_DOMAIN_JOB_DOWNTIME);
  now.slowed_percent = stats.small(VIR_DOMAIN_JOB_AUTO_CONVERGE_THROTTLE);
  now.iteration = static_cast<std::uint32_t>(stats.large(VIR_DOMAIN_JOB_MEMORY_ITERATION));
  return now;
}

Called LibvirtHypervisor::job_idle(const DomainKey& key) {
  Located located = locate(key);
  if (!located.domain) {
    if (located.error.says_no_domain()) return {CallOutcome::ok, {}};
    return {CallOutcome::unknown, located.error.text()};
  }
  LibvirtError error;
  const Work job = ask_job(located.domain.get(), error);
  if (job == Work::busy && is_broken_post_copy(located.domain.get()))
    return {CallOutcome::ok, "post-copy has failed"};
  if (job == Work::busy) return {CallOutcome::refused, "a job is running"};
  const Work control = ask_control(located.domain.get(), error);
  if (control == Work::busy)
    return {CallOutcome::refused, "the daemon is still working on the domain"};
  const bool nobody_said = job != Work::idle && control != Work::idle;
  if (job == Work::unanswered || control == Work::unanswered || nobody_said) {
    if (error.is_transport()) located.connection.forget();
    return {CallOutcome::unknown, error.text()};
  }
  return {CallOutcome::ok, {}};
}

}  // namespace xvm::agent
