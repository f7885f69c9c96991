#include "agent/service/known_guests.hpp"

#include "agent/control/last_decision.hpp"
#include "agent/control/method_lock.hpp"
#include "agent/pacemaker/held_guest.hpp"
#include "agent/pacemaker/utilization_note.hpp"

#include <filesystem>

namespace xvm::agent {

std::vector<KnownGuest> remembered_guests(const std::string& state_folder, StateFolders own) {
  std::vector<KnownGuest> guests;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(state_folder, error), end; !error && entry != end;
       entry.increment(error)) {
    own.emplace(entry->path().filename(), state_folder);
  }
  for (const auto& [name, base] : own) {
    const LocalFolder folder(base, name);
    const auto decisions = read_decisions(folder.path());
    if (decisions.empty()) continue;  // no method ever ran here
    KnownGuest guest{.resource = name,
                     .node = decisions.front().decision.node,
                     .state_folder = base,
                     .last_action = decisions.front().decision.ended};
    // The oldest first.
    for (auto kept = decisions.rbegin(); kept != decisions.rend(); ++kept) {
      const Decision& d = kept->decision;
      if (d.node != guest.node) continue;
      guest.history.note(d.method, d.result, d.reason);
      if (d.method == Method::start) guest.start_reason = d.reason;
    }
    guest.history.is_sending = running_method(folder).starts_with(to_text(Method::hand_over));
    guest.history.has_hold_note = pacemaker::is_held(folder);
    guest.history.has_utilization_note = pacemaker::noted_utilization(folder).has_value();
    guests.push_back(std::move(guest));
  }
  return guests;
}

}  // namespace xvm::agent
