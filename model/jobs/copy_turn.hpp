// When the copy of a job may begin on its source. Two copies at once hide each other's set-up, but
// each gets half of the link. A busy guest then needs many more passes, or is throttled. So in a
// batch the quiet guests go first and overlap, and then each busy one has the link to itself.
#pragma once

#include "model/jobs/controller.hpp"

namespace xvm::jobs {

// A batch waits so long for its first measurement. A guest without one counts as quiet.
inline constexpr std::int64_t measurement_timeout_s = 3;
inline constexpr std::int64_t measure_again_s = 15;

// Asks for a measurement while guests of a batch compete for this node's link.
void measure_rates(const Snapshot& s, Host& host, Decision& decision);

// It dirties its memory at an eighth of the link's rate. From there on, sharing the link costs it a
// sixth more to send, and soon much more.
bool is_busy_guest(const Host& host, Resource r);

// The guests of one request return from several nodes. Those divide the target's slots.
constexpr bool shares_target(const Job& job, const Job& other) {
  return job.goal == Goal::move_back && other.goal == job.goal && other.id == job.id &&
         other.target == job.target && other.state <= JobState::migrating;
}

// `job`: of that guest, on this node.
bool may_begin_copy(const Snapshot& s, const Host& host, Resource r, const Job& job);

}  // namespace xvm::jobs
