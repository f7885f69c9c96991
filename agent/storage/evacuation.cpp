#include "agent/storage/evacuation.hpp"

#include "agent/process/background_call.hpp"

#include <algorithm>

namespace xvm::agent {

StorageReport Evacuation::delay(StorageReport report, const std::vector<StoreUser>& guests,
                                bool read_hangs, std::int64_t now_ms) {
  if (leaving_.valid()) answer_by(leaving_, std::chrono::steady_clock::now());
  storage::DepartureSight sight{.read_hangs = read_hangs, .is_evacuating = leaving_.valid()};
  std::vector<StoreUser> neighbours;
  for (const StoreUser& guest : guests) {
    const std::vector<StorageTrouble> troubles = report.of(guest.resource);
    if (troubles.empty() && guest.migrates_live) neighbours.push_back(guest);
    sight.is_given_up |= storage::is_given_up(guest.wants_move, reach_in(troubles));
  }
  sight.neighbours = neighbours.size();
  const storage::DepartureStep step = next_step(departure_, sight, now_ms);
  *is_wanted_ = step != storage::DepartureStep::proceed;
  if (step == storage::DepartureStep::proceed) return report;
  if (step == storage::DepartureStep::evacuate) {
    leaving_ = in_background([neighbours, migrate = migrate_, is_wanted = is_wanted_] {
      for (const StoreUser& guest : neighbours) {
        for (const std::string& node : guest.other_nodes) {
          if (!*is_wanted || migrate(guest.resource, node)) break;
        }
      }
      return true;
    });
  }
  for (StorageTrouble& trouble : report.troubles) {
    if (std::exchange(trouble.is_local, false)) trouble.text += "; healthy guests migrate first";
  }
  return report;
}

}  // namespace xvm::agent
