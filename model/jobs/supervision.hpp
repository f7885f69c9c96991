// What a node owes its guests apart from their jobs, and when: it reviews holds (hold_review.hpp),
// lets a migration yield to a recovery, allows failed starts again, adopts guests that it has
// found, and sweeps up after those that have left. For a command, it works only on the guests that
// have a wish.
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

// `of_jobs`: the configuration that the jobs ask for in this look.
void supervise_guests(Look& look, const Configuration& of_jobs);

}  // namespace xvm::jobs
