// Mistakes that a machine could make, one flag each, to show that the invariants can fail. They
// exist for the simulator alone: a program that links xvm_flaws has a mistaken layer in front of
// the shipped tables and decisions, which are compiled from the same sources (CMakeLists.txt).
// model/ knows nothing of them, and with nothing planted every layer passes everything on. Plant
// before the runs begin; from then on it is only read.
//
//   plant(FlawSet{}.with(Flaw::no_peer_check));
//   planted(Flaw::no_peer_check);
#pragma once

#include "model/machine/context.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <array>
#include <optional>
#include <string_view>

namespace xvm::sim {

// --- flaw ----------------------------------------------------------------------------------------

// What each does wrong, and which invariant finds it: planted_bugs.cpp.
enum class Flaw : std::uint8_t {
  // claims
  no_reread,
  claim_overwritten,
  boots_unclaimed,
  old_claim_believed,
  resumes_before_claim,
  lost_write_believed,
  stale_read_believed,
  // start
  no_peer_check,
  silent_peer_is_off,
  no_op_believed,
  refuses_running_guest,
  create_believed,
  exports_late,
  leftovers_stay,
  // stop
  silence_is_stopped,
  destroy_believed,
  stragglers_forgotten,
  undefines_unsaved,
  undefines_while_moving,
  moving_claim_ignored,
  target_left_running,
  destroys_at_once,
  never_destroys,
  // migration
  plain_migration,
  outcome_believed,
  stale_copy_committed,
  dead_guest_committed,
  silent_source_is_gone,
  resumes_without_proof,
  running_copy_destroyed,
  running_job_ignored,
  unchecked_target,
  abandoned_call_ignored,
  copy_never_aborted,
  sick_guest_migrates,
  giveover_migrates,
  failover_type_ignored,
  post_copy_taken_back,
  // reconcile
  no_sweep,
  settles_under_a_method,
  sweeps_without_proof,
  // what stands between the machine and its calls
  given_up_is_off,
  // definitions
  local_definition_wins,
  no_storage_check,
  notice_ignored,
  version_not_sent,
  no_save_before_undefine,
  edit_not_reported,
  unclean_end_vetoes,
  watch_waits_for_pacemaker,
  boots_unrecorded,
  // the node controller
  stop_never_refused,
  refusal_never_cleared,
  hold_never_reviewed,
  only_the_holder_rescues,
  foreign_hold_released,
  constraint_left_behind,
  cancel_without_hold,
  start_never_retried,
  adoption_boots,
  host_autostarts,
  restart_left_stopped,
  migration_never_yields,
  neighbours_stay,
  evacuation_never_ends,
  refusal_without_block,
  guest_held_alone,
  stopped_dependents_not_held,
  instance_not_forgotten,
  hold_at_any_cost,
  retry_of_one_target,
  copy_left_paused,
  told_before_work,
  drain_of_one_target,
  arrival_not_watched,
  lease_hides_crash,
  lease_hides_restart,
  restored_job_repeated,
  // around a method
  monitor_sleeps_on_lease,
  wanted_stop_refused,
  own_on_fail_ignored,
  full_target_ignored,
  // what is measured
  busy_guest_is_hung,
  hang_never_noticed,
  stall_never_noticed,
  slow_copy_is_stalled,
};

class FlawSet {
 public:
  constexpr bool contains(Flaw f) const { return (bits_[word_of(f)] & bit_of(f)) != 0; }
  constexpr FlawSet with(Flaw f) const {
    FlawSet more = *this;
    more.bits_[word_of(f)] |= bit_of(f);
    return more;
  }
  constexpr FlawSet with(FlawSet others) const {
    FlawSet more = *this;
    for (std::size_t i = 0; i < bits_.size(); ++i) more.bits_[i] |= others.bits_[i];
    return more;
  }
  constexpr bool empty() const { return *this == FlawSet{}; }
  friend constexpr bool operator==(const FlawSet&, const FlawSet&) = default;

 private:
  static constexpr std::size_t word_of(Flaw f) { return static_cast<std::size_t>(f) / 64; }
  static constexpr std::uint64_t bit_of(Flaw f) {
    return std::uint64_t{1} << static_cast<unsigned>(f) % 64;
  }

  std::array<std::uint64_t, 2> bits_{};
};

inline constinit FlawSet planted_flaws{};

inline void plant(FlawSet flaws) { planted_flaws = flaws; }
inline bool planted(Flaw f) { return planted_flaws.contains(f); }

}  // namespace xvm::sim

namespace xvm {
static_assert(enum_count<sim::Flaw> <= 128);
}  // namespace xvm

namespace xvm::sim {

// --- mistakes ------------------------------------------------------------------------------------

// The two ways in which a table can be led astray without a change of its rows: it hears something
// else than it was told, or it takes for answered what it should have asked.
//
//   const Event heard = as_heard(Table::stop, context, event);
//   if (const auto answer = as_believed(Table::act, "Rereading", context, action)) ...

Event as_heard(Table table, const Context& context, const Event& event);

// `state`: where the table is once it has asked. nullopt: it is asked.
std::optional<Event> as_believed(Table table, std::string_view state, const Context& context,
                                 const Action& action);

}  // namespace xvm::sim
