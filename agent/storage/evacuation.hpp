// Migrates the healthy guests away before this node gives up a guest whose storage hangs, because
// the node is then likely to be fenced (model/storage/remedy.hpp). Nothing here blocks; one thread.
//
//   report = evacuation.delay(watch.look(guests, now), guests, watch.has_hanging_read(), now);
#pragma once

#include "agent/storage/store_watch.hpp"
#include "model/storage/remedy.hpp"

#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <vector>

namespace xvm::agent {

class Evacuation {
 public:
  // Blocks, on a thread of its own. False: the guest is still here.
  using Migrate = std::function<bool(const std::string& resource, const std::string& node)>;

  explicit Evacuation(Migrate migrate) : migrate_(std::move(migrate)) {}

  // While guests are leaving, the report calls no outage local, so no monitor acts on it.
  StorageReport delay(StorageReport report, const std::vector<StoreUser>& guests, bool read_hangs,
                      std::int64_t now_ms);

 private:
  Migrate migrate_;
  storage::Departure departure_;
  std::future<bool> leaving_;
  std::shared_ptr<std::atomic<bool>> is_wanted_ = std::make_shared<std::atomic<bool>>(false);
};

}  // namespace xvm::agent
