#include "model/methods/migration_judgement.hpp"

#include <algorithm>
#include <utility>

namespace xvm {
namespace {

// After libvirt's qemuMigrationSrcIsAllowed and qemuMigrationSrcIsSafe, which also asks QEMU.
MigrationVerdict verdict_on_tie(const HostTie& tie) {
  using Kind = HostTie::Kind;
  constexpr Passage never = Passage::impossible;
  constexpr Passage hardly = Passage::unlikely;
  switch (tie.kind) {
    case Kind::host_device: return {hardly, "it has a host device (" + tie.name + ")"};
    case Kind::local_disk: return {hardly, "disk " + tie.name + " is not on shared storage"};
    case Kind::nvme_disk: return {never, "disk " + tie.name + " is an NVMe device of the host"};
    case Kind::transient_disk: return {never, "disk " + tie.name + " is transient"};
    case Kind::image_format: return {hardly, "QEMU cannot migrate the format of disk " + tie.name};
    case Kind::shared_memory: return {never, "shmem device " + tie.name + " lacks role='master'"};
    case Kind::host_directory: return {hardly, "it has a host directory (" + tie.name + ")"};
    case Kind::invariant_tsc: return {never, "its CPU has invtsc without a TSC frequency"};
    case Kind::accelerated_3d: return {hardly, "its video device has 3D acceleration"};
    case Kind::encrypted_memory: return {hardly, "its memory is encrypted"};
  }
  return {};
}

MigrationVerdict verdict_on_ties(const std::vector<HostTie>& ties) {
  MigrationVerdict worst{Passage::running};
  for (const HostTie& tie : ties) {
    MigrationVerdict verdict = verdict_on_tie(tie);
    if (verdict.passage > worst.passage) worst = std::move(verdict);
  }
  return worst;
}

std::string describe_job(const GuestJob& job) {
  switch (job.kind) {
    case GuestJob::Kind::backup: return "a backup";
    case GuestJob::Kind::block_pull: return "a block pull of " + job.disk;
    case GuestJob::Kind::block_copy: return "a block copy of " + job.disk;
    case GuestJob::Kind::block_commit: return "a block commit of " + job.disk;
    case GuestJob::Kind::snapshot: return "a snapshot job";
    case GuestJob::Kind::dump: return "a core dump";
  }
  return "a job";
}

}  // namespace

MigrationVerdict judge_migration(const MigrationFacts& facts, FailoverType failover) {
  const Observation& seen = facts.seen;
  if (failover == FailoverType::normal) return {Passage::impossible, "its failover type is normal"};
  if (classify(seen) == Seen::unknown) return {Passage::unknown, "its hypervisor does not answer"};
  if (classify(seen) == Seen::incomplete) return {Passage::unknown, "it is starting or migrating"};
  if (classify(seen) != Seen::executing && !is_paused_by_user(seen) &&
      !is_paused_by_io_error(seen)) {
    std::string why = "it is " + std::string(to_text(seen.activity));
    if (seen.pause != PauseReason::none) why += " (" + std::string(to_text(seen.pause)) + ")";
    return {Passage::impossible, std::move(why)};
  }
  // QEMU 7.2 resets it and hangs. Waking it reboots a guest that cannot resume.
  if (seen.activity == Activity::pmsuspended)
    return {Passage::impossible, "it is suspended to RAM; virsh dompmwakeup wakes it"};
  if (!facts.ties.empty()) return verdict_on_ties(facts.ties);
  if (facts.is_partly_known)
    return {Passage::unknown, "its disks or jobs cannot be inspected from this node"};
  if (is_paused_by_user(seen)) return {Passage::paused, "it was suspended"};
  // QEMU hands the bitmaps over in the image.
  if (is_paused_by_io_error(seen) && facts.has_checkpoints)
    return {Passage::unknown, "its disk gave an I/O error, and its checkpoints need room there"};
  if (is_paused_by_io_error(seen)) return {Passage::paused, "its disk gave an I/O error"};
  if (facts.copies_suspended) return {Passage::paused, "its hypervisor cannot copy it live"};
  if (failover != FailoverType::migrate_live)
    return {Passage::paused, "its failover type is migrate"};
  return {Passage::running};
}

// The guest's state was judged when the stop began. What is unknown is left to the hypervisor: a
// refusal costs the guest its memory.
DrainStep judge_drain(const MigrationFacts& facts, DrainTime time, JobFate fate) {
  if (verdict_on_ties(facts.ties).passage == Passage::impossible) return DrainStep::refuse;
  if (facts.seen.activity == Activity::pmsuspended) return DrainStep::refuse;
  return judge_jobs(!facts.jobs.empty(), time, fate);
}

DrainStep judge_jobs(bool has_jobs, DrainTime time, JobFate fate) {
  if (!has_jobs) return DrainStep::copy;
  if (time.left_ms <= 0) return DrainStep::refuse;
  if (fate == JobFate::cancelled) return DrainStep::cancel_jobs;
  if (time.left_ms > time.copy_ms) return DrainStep::wait;
  return fate == JobFate::spared ? DrainStep::refuse : DrainStep::cancel_jobs;
}

std::int64_t copy_reserve_ms(std::int64_t whole_ms, std::uint64_t memory_mib,
                             std::uint32_t bandwidth_mib_s) {
  const std::uint64_t mib_s = bandwidth_mib_s == 0 ? 100 : bandwidth_mib_s;
  const auto pass_ms = static_cast<std::int64_t>(memory_mib * 1000 / mib_s);
  return std::max({whole_ms / 3, std::int64_t{30'000}, 3 * pass_ms});
}

std::string describe_jobs(const std::vector<GuestJob>& jobs) {
  std::string text;
  for (const GuestJob& job : jobs) text += (text.empty() ? "" : " and ") + describe_job(job);
  return text;
}

}  // namespace xvm
