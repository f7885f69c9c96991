#include "agent/guest/control/firmware_watcher.hpp"

#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/guest/definitions/libvirt_files.hpp"

#include <algorithm>
#include <thread>

namespace xvm::agent {

void FirmwareWatcher::watch(const std::string& uuid, Guest guest) {
  const std::scoped_lock lock(mutex_);
  const auto [entry, is_new] = guests_.try_emplace(uuid, std::make_shared<Watched>());
  const std::scoped_lock guard(entry->second->mutex);
  entry->second->news = std::move(guest);
  if (is_new) std::thread(follow, std::weak_ptr(entry->second)).detach();
}

void FirmwareWatcher::keep_only(const std::vector<std::string>& uuids) {
  const std::scoped_lock lock(mutex_);
  std::erase_if(guests_,
                [&](const auto& one) { return !std::ranges::binary_search(uuids, one.first); });
}

void FirmwareWatcher::follow(const std::weak_ptr<Watched>& watched) {
  // A node may have returned, or lost its copy.
  constexpr int retry_s = 15;
  constexpr int refresh_s = 300;
  Guest guest;
  FirmwareSaver saver;
  std::string saved_marks;
  std::string told;
  for (int quiet_s = 0; const auto own = watched.lock();
       std::this_thread::sleep_for(std::chrono::seconds(1))) {
    if (const std::scoped_lock lock(own->mutex); auto news = std::exchange(own->news, {})) {
      guest = std::move(*news);
      quiet_s = 0;
    }
    std::string marks;
    for (const std::string& path : guest.paths) marks += change_mark_of(path);
    if (std::exchange(saved_marks, marks) == marks && --quiet_s > 0) continue;
    const std::optional<DefinitionPlaces> places = guest.places();
    const std::string errors = places ? saver.save(*places) : "";
    quiet_s = places && errors.empty() ? refresh_s : retry_s;
    if (std::exchange(told, errors).empty() && !errors.empty()) guest.warn(errors);
  }
}

}  // namespace xvm::agent
