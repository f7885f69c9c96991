#include "agent/hypervisor/job_wait.hpp"

#include "agent/store/definition_files.hpp"
#include "model/methods/migration_judgement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <thread>
#include <utility>

namespace xvm::agent {
namespace {

std::string why_not_drained(const MigrationFacts& facts) {
  const MigrationVerdict verdict = judge_migration(facts, FailoverType::migrate_live);
  if (verdict.passage == Passage::impossible) return "cannot migrate: " + verdict.why;
  return describe_jobs(facts.jobs) +
         " did not finish in time: see virsh domjobinfo and virsh blockjob";
}

}  // namespace

Called await_jobs(Hypervisor& hypervisor, const DomainKey& key, const JobWait& wait) {
  std::vector<GuestJob> awaited;
  std::set<std::string> said;
  const auto began = std::chrono::steady_clock::now();
  for (;; std::this_thread::sleep_for(wait.pause)) {
    const MigrationFacts facts = hypervisor.migration_facts(key);
    if (!awaited.empty() || !facts.jobs.empty()) {
      if (std::string why = wait.objection(); !why.empty())
        return {CallOutcome::refused, std::move(why)};
    }
    const std::int64_t waited_ms =
        (std::chrono::steady_clock::now() - began) / std::chrono::milliseconds(1);
    const DrainTime time{std::min(wait.left_ms(), wait.whole_ms - waited_ms),
                         copy_reserve_ms(wait.whole_ms, facts.memory_mib, wait.bandwidth_mib_s)};
    const bool is_news = std::exchange(awaited, facts.jobs) != facts.jobs;
    switch (judge_drain(facts, time)) {
      case DrainStep::copy: return {CallOutcome::ok, {}};
      case DrainStep::refuse: return {CallOutcome::refused, why_not_drained(facts)};
      case DrainStep::wait:
        if (!is_news) break;
        wait.say(fmt::format("migration: waiting up to {} s for {}",
                             (time.left_ms - time.copy_ms) / 1000, describe_jobs(facts.jobs)));
        break;
      case DrainStep::cancel_jobs:
        for (const GuestJob& job : facts.jobs) {
          const Called end = hypervisor.cancel_job(key, job);
          const std::string what = describe_jobs({job});
          const std::string line =
              end.outcome == CallOutcome::ok
                  ? fmt::format("migration: cancelled {} for lack of time; run it again", what)
                  : fmt::format("migration: cannot cancel {} yet: {}", what, end.detail);
          if (said.insert(line).second) wait.say(line);
        }
        break;
    }
  }
}

std::string cancel_request_uuid(const DomainKey& key) {
  return made_uuid("cancelled migration of guest " + key.uuid);
}

}  // namespace xvm::agent
