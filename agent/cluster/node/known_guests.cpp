#include "agent/cluster/node/known_guests.hpp"

#include "agent/cluster/ocf/utilization_note.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/method_lock.hpp"

#include <algorithm>
#include <filesystem>

namespace xvm::agent {

StateFolders state_folders_of(const ConfiguredGuests& guests) {
  StateFolders folders;
  for (const auto& [resource, guest] : guests) {
    const auto own = guest.values.find("state_folder");
    if (own != guest.values.end() && own->second.starts_with('/')) folders[resource] = own->second;
  }
  return folders;
}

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
    guest.history = history_of(decisions);
    const auto start = std::ranges::find_if(decisions, [&](const KeptDecision& kept) {
      return kept.decision.method == Method::start && kept.decision.node == guest.node;
    });
    if (start != decisions.end()) guest.start_reason = start->decision.reason;
    const std::string running = running_method(folder);
    guest.history.is_sending = running.starts_with(to_text(Method::hand_over));
    guest.history.is_stopping = running.starts_with(to_text(Method::stop));
    guest.history.has_utilization_note = pacemaker::noted_utilization(folder).has_value();
    guests.push_back(std::move(guest));
  }
  return guests;
}

}  // namespace xvm::agent
