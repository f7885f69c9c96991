// What a node owes its guests apart from their jobs, and when: it reviews holds (hold_review.hpp),
// lets a migration yield to a recovery, allows failed starts again, adopts guests that it has
// found, and sweeps up after those that have left. It also sees to the guests of other nodes whose
// requests it serves (guest_request.hpp).
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

// `of_jobs`: the configuration that the jobs ask for in this look.
void supervise_guests(Look& look, const Configuration& of_jobs);

}  // namespace xvm::jobs
