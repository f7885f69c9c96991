#include "agent/hypervisor/job_wait.hpp"

#include "agent/system/files/content_hash.hpp"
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
         " did not finish in time: wait for it, or end it (virsh domjobabort, virsh blockjob)";
}

void cancel_guest_jobs(Hypervisor& hypervisor, const DomainKey& key, const MigrationFacts& facts,
                       JobFate fate, const std::function<void(const std::string&)>& say) {
  for (const GuestJob& job : facts.jobs) {
    const Called end = hypervisor.cancel_job(key, job);
    const std::string what = describe_jobs({job});
    say(end.outcome == CallOutcome::ok
            ? fmt::format("migration: cancelled {} {}; run it again", what,
                          fate == JobFate::cancelled ? "on request" : "for lack of time")
            : fmt::format("migration: cannot cancel {} yet: {}", what, end.detail));
  }
}

}  // namespace

Called await_jobs(Hypervisor& hypervisor, const DomainKey& key, const JobWait& wait) {
  std::vector<GuestJob> awaited;
  std::set<std::string> said;
  const auto say_once = [&](const std::string& line) {
    if (said.insert(line).second) wait.say(line);
  };
  bool has_waited = false;
  const auto end_with = [&](CallOutcome outcome, std::string why) {
    if (has_waited) wait.note_waiting(false);
    return Called{outcome, std::move(why)};
  };
  for (;; std::this_thread::sleep_for(wait.pause)) {
    const MigrationFacts facts = hypervisor.migration_facts(key);
    if (has_waited || !facts.jobs.empty()) {
      if (std::string why = wait.objection(); !why.empty())
        return end_with(CallOutcome::refused, std::move(why));
    }
    const auto shutdown = facts.jobs.empty() ? std::nullopt : wait.host_shutdown();
    std::int64_t left_ms = wait.left_ms();
    std::int64_t whole_ms = wait.whole_ms;
    if (shutdown) {
      left_ms = std::min(left_ms, 1'000 * shutdown->copy_s());
      whole_ms = std::min(whole_ms, 1'000 * (shutdown->elapsed_s + shutdown->copy_s()));
    }
    const DrainTime time{left_ms,
                         copy_reserve_ms(whole_ms, facts.memory_mib, wait.bandwidth_mib_s)};
    const JobFate fate =
        fate_of_jobs(has_waited && wait.has_consent(), wait.keeps_running, shutdown.has_value());
    const bool is_news = std::exchange(awaited, facts.jobs) != facts.jobs;
    switch (judge_drain(facts, time, fate)) {
      case DrainStep::copy: return end_with(CallOutcome::ok, {});
      case DrainStep::refuse: return end_with(CallOutcome::refused, why_not_drained(facts));
      case DrainStep::wait:
        if (!is_news) break;
        wait.say(fmt::format("migration: waiting up to {} s for {}",
                             (time.left_ms - time.copy_ms) / 1000, describe_jobs(facts.jobs)));
        break;
      case DrainStep::cancel_jobs: cancel_guest_jobs(hypervisor, key, facts, fate, say_once); break;
    }
    if (!std::exchange(has_waited, true)) wait.note_waiting(true);
  }
}

std::string cancel_request_uuid(const DomainKey& key) {
  return made_uuid("cancelled migration of guest " + key.uuid);
}

}  // namespace xvm::agent
