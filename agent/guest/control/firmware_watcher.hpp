// Saves the TPM state and UEFI variables of the guests that run here whenever their files have
// changed. Such a guest has a thread, since its files may be on storage that hangs. Any thread.
#pragma once

#include "agent/guest/definitions/places.hpp"

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

class FirmwareWatcher {
 public:
  struct Guest {
    std::vector<std::string> paths{};  // a change of any of them leads to a save
    std::function<std::optional<DefinitionPlaces>()> places{};
    std::function<void(const std::string&)> warn{};
  };

  // Also leads to a save.
  void watch(const std::string& uuid, Guest guest);
  // `uuids` is sorted.
  void keep_only(const std::vector<std::string>& uuids);

 private:
  struct Watched {
    std::mutex mutex;
    std::optional<Guest> news;
  };
  static void follow(const std::weak_ptr<Watched>& watched);

  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Watched>> guests_;
};

}  // namespace xvm::agent
