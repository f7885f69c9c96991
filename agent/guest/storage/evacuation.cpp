#include "agent/guest/storage/evacuation.hpp"

#include "agent/guest/storage/evacuation_lock.hpp"
#include "agent/system/process/background_call.hpp"

#include <utility>

namespace xvm::agent {

StorageReport Evacuation::delay(StorageReport report, const std::vector<StoreUser>& guests,
                                bool read_hangs, std::int64_t now_ms) {
  if (migration_.valid()) {
    const auto has_left = answer_by(migration_, std::chrono::steady_clock::now());
    attempts_[leaving_].has_left = has_left.value_or(false);
  }
  std::vector<node::EvacuationGuest> seen;
  for (const StoreUser& guest : guests) {
    const std::vector<StorageTrouble> troubles = report.of(guest.resource);
    const Attempts& tried = attempts_[guest.resource];
    seen.push_back({.reach = reach_in(troubles),
                    .has_trouble = !troubles.empty(),
                    .wants_move = guest.wants_move,
                    .migrates_live = guest.migrates_live && !tried.has_left,
                    .other_nodes = guest.other_nodes.size(),
                    .tries = tried.tries});
  }
  node::EvacuationView view{seen, read_hangs, migration_.valid()};
  if (read_hangs) view.service = ask_evacuating_service(state_base_);
  const node::EvacuationStep step = step_evacuation(state_, view, now_ms);
  if (step.move == node::EvacuationMove::none) attempts_.clear();
  if (step.move == node::EvacuationMove::migrate) {
    const StoreUser& guest = guests[step.guest];
    leaving_ = guest.resource;
    attempts_[leaving_].tries |= step.as_try();
    const std::string& target = guest.other_nodes[step.target];
    migration_ = in_background([migrate = migrate_, resource = leaving_, target, step] {
      return migrate(resource, target, step.may_displace);
    });
  }
  if (!step.delays_recovery()) return report;
  for (StorageTrouble& trouble : report.troubles) {
    trouble.awaits_evacuation = std::exchange(trouble.is_local, false);
    if (trouble.awaits_evacuation) trouble.text += "; healthy guests migrate first";
  }
  return report;
}

}  // namespace xvm::agent
