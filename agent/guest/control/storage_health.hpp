// The storage of the guests that run here: the watcher reads it, and a probe goes by its report.
//
//   StorageWatcher storage(state_base);  storage.note(uuid, resource, definition);
//   for (const StorageTrouble& trouble : storage_troubles(prepared)) ...
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/log.hpp"
#include "agent/guest/inspection/inspection.hpp"
#include "agent/guest/storage/evacuation.hpp"
#include "agent/guest/storage/store_watch.hpp"

#include <map>
#include <mutex>

namespace xvm::agent {

class StorageWatcher {
 public:
  explicit StorageWatcher(std::string state_base);

  // Any thread; may ask the hypervisor.
  void note(const std::string& uuid, const Resource& resource, const std::string& definition);
  // One thread, every second or two; blocks as long as the local disk does.
  void look(const std::vector<std::string>& uuids, Log& log);
  // Takes the report back.
  void end();
  bool has_hanging_read() const { return watch_.has_hanging_read(); }

 private:
  void publish(const std::string& uri);

  std::string state_base_;
  std::mutex mutex_;
  std::map<std::string, StoreUser> guests_;  // by UUID
  std::string uri_;
  StoreWatch watch_;
  Evacuation evacuation_;
  std::optional<StorageReport> written_;
  std::optional<StorageReport> published_;
  std::future<std::optional<StorageReport>> publishing_;
};

// As the watcher last reported them; the gravest first.
std::vector<StorageTrouble> storage_troubles(const Prepared& prepared);

// Of a guest that an I/O error has paused.
storage::Reach reach_of_storage(const Prepared& prepared, const std::shared_ptr<Hypervisor>& own,
                                const CallTime& time);

// ON_IO_ERROR=move has given up the storage of this node: the guest cannot shut down on it.
bool has_lost_storage(const Prepared& prepared);

// For validate.
void inspect_guest_storage(const Prepared& prepared, Hypervisor& own, Report& report);

}  // namespace xvm::agent
