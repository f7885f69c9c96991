// Whether and how a guest migrates, and what a drain does about its backups and block jobs (R10).
// The migration acts on it, and `xvm plan` prints it.
//
//   judge_migration(facts, FailoverType::migrate_live).passage == Passage::running
//   judge_drain(facts, {.left_ms = 200'000, .copy_ms = 90'000}) == DrainStep::wait
#pragma once

#include "model/methods/migration_facts.hpp"
#include "model/vocabulary/method.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm {

// The two pauses with which a guest migrates. Any other is a fault, or somebody's unfinished work.
constexpr bool is_paused_by_user(const Observation& seen) {
  return seen.activity == Activity::paused && seen.pause == PauseReason::user;
}
constexpr bool is_paused_by_io_error(const Observation& seen) {
  return seen.activity == Activity::paused && seen.pause == PauseReason::io_error;
}

enum class Passage : std::uint8_t {
  running,
  paused,  // it keeps its memory, and does not run while that is copied
  // The hypervisor usually refuses. Some versions and devices allow it, so it has the last word.
  unlikely,
  impossible,
  unknown,
};

struct MigrationVerdict {
  Passage passage = Passage::unknown;
  std::string why{};  // it is not `running`
};

// Neither jobs nor snapshots stand in the way: the migration clears them.
MigrationVerdict judge_migration(const MigrationFacts& facts, FailoverType failover);

enum class DrainStep : std::uint8_t { copy, wait, cancel_jobs, refuse };

// What becomes of a backup or block job that is in the way of a migration.
enum class JobFate : std::uint8_t { spared, cancelled_when_late, cancelled };

// `keeps_running`: the guest, if the migration fails. Otherwise its shutdown would end the job too.
constexpr JobFate fate_of_jobs(bool has_consent, bool keeps_running, bool node_stops) {
  if (has_consent) return JobFate::cancelled;
  return keeps_running && !node_stops ? JobFate::spared : JobFate::cancelled_when_late;
}

struct DrainTime {
  std::int64_t left_ms = 0;  // until the migration is given up
  std::int64_t copy_ms = 0;  // of that, what no job gets
};

DrainStep judge_drain(const MigrationFacts& facts, DrainTime time, JobFate fate = JobFate::spared);
// The same for a guest that nothing else keeps from migrating.
DrainStep judge_jobs(bool has_jobs, DrainTime time, JobFate fate);

// What the copy keeps of `whole_ms`: a third, 30 s, or three passes over the memory, whichever is
// most. A bandwidth of 0 (not limited) counts as gigabit Ethernet.
std::int64_t copy_reserve_ms(std::int64_t whole_ms, std::uint64_t memory_mib,
                             std::uint32_t bandwidth_mib_s);

// "a backup and a block copy of vdb"
std::string describe_jobs(const std::vector<GuestJob>& jobs);

}  // namespace xvm
