// The settling table (docs/developers/migration.md; R6): after every migration attempt both sides
// are observed, and what was seen decides who owns the domain, whatever the call returned.
//
//   settle({.source = Seen::absent, .target = Seen::paused, .source_is_member = true})
//       == Settlement::target_owns
//
// A verdict names the owner only. What follows is the same for every owner: make the other copy
// gone, resume the owner's copy if it is paused, see it execute.
#pragma once

#include "model/ports/hypervisor.hpp"
#include "model/vocabulary/observation.hpp"

#include <optional>

namespace xvm {

// Is this node fit to receive the domain? One clear reason per refusal
// (docs/developers/migration.md, step 1; 2008 design, section 5: "determine the target host and
// validate it").
//
//   first_fault(TargetReport{}.with(TargetFault::memory_short)) == TargetFault::memory_short

// The fault to name: the enumerators stand in order of weight, so that "does not answer" is not
// reported as "storage missing". Nothing when the target is fit.
std::optional<TargetFault> first_fault(TargetReport report);

enum class Settlement : std::uint8_t {
  wait,         // not enough is known yet
  target_owns,  // commit: the guest lives on at the target
  source_owns,  // roll back: the guest lives on at the source
  condemn,      // the target's copy may be older than what the source ran: destroy it, boot anew
  nowhere,      // active on neither side
  keep_moving,  // out of time; the claim stays: the evidence for a commit is still to be had
};

struct SettlingView {
  Seen source = Seen::unknown;
  Seen target = Seen::unknown;
  bool source_is_member = true;  // by the cluster manager, not by its hypervisor
  bool target_is_member = true;
  bool out_of_time = false;
  bool copy_is_stale = false;  // the guest of the source was seen dead or running on since
  bool post_copy = false;    // by the claim: the target may have run past a source that is stopped
  bool is_repeated = false;  // by the service, until it succeeds: no verdict is needed now
};

Settlement settle(const SettlingView& view);

// The second half of settling. The claim names an owner; now make that true: the other copy gone
// and proven gone, the owner's copy resumed and seen executing (docs/developers/migration.md, step
// 3; R4, R7).
//
//   enforce({.owner = Seen::paused, .other_gone = true}) == Enforcement::resume_owner
enum class Enforcement : std::uint8_t {
  wait,
  clear_other,  // destroy the other copy
  resume_owner,
  pay,            // done: link held(owner) with nothing owed
  pay_with_debt,  // done, but the other copy could not be proven gone: a debt
  swap_owner,     // the other copy is the one that executes: it owns the domain (settling table)
  let_go,         // the owner's copy is gone too: link released
  give_up,        // out of time: the claim keeps saying what is owed
};

struct EnforcementView {
  Seen owner = Seen::unknown;
  bool owner_fenced = false;  // no member, and nothing active answers from it
  Seen other = Seen::unknown;
  bool other_fenced = false;
  bool tried = false;  // an act was tried since the last pause
  bool out_of_time = false;
  bool stays_paused = false;  // it was so before it was copied, or its disk has paused it
};

Enforcement enforce(const EnforcementView& view);

}  // namespace xvm
