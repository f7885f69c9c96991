// What a command wants for a guest beyond its plain goal (GuestRequest in job.hpp). The command
// stores it and watches. The service of the request's source carries it out and removes it; any
// other service does so if that one is absent or makes no progress. Repeating a step is harmless,
// so the progress is only kept in memory.
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

// --- for commands --------------------------------------------------------------------------------

// No member has a service. Then, and only then, a command that waits runs the controller.
bool needs_stand_in(const Snapshot& s);

// A request that can wait is neither stored nor removed during one of Pacemaker's migrations: any
// change can then make it reboot a guest.
bool takes_request(const Snapshot& s);

// Pacemaker, a job or a request has yet to finish with the guest.
bool is_unfinished(const Snapshot& s, Resource r);

// The guest has a hold, a constraint or a restart mark of ours in `c`.
bool needs_settling(const Snapshot& s, const Configuration& c, Resource r);

// It takes the place of an earlier request, unless that is a cancellation or a probe.
void request_settling(const Snapshot& s, Configuration& next, Resource r);

// --- for the controller --------------------------------------------------------------------------

// In each look, before the guest is supervised.
void note_request(GuestLook& g);

// Returns whether the request needs the guest's turn: for a cancellation, a probe or a release.
bool begin_requested_review(GuestLook& g);

// Of any review, at that stage.
void note_review_end(GuestLook& g, ReviewStage stage, node::HoldPurpose purpose);

// The guest has to leave, and some node has not had its turn.
bool is_retry_requested(const GuestLook& g);

// After the clean-up, so that a request goes in the same change as its job and its constraint.
void end_requests(Look& look);

}  // namespace xvm::jobs
