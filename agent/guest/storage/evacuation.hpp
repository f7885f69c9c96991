// Observes for model/node/evacuation.hpp, and begins its migrations where no service does. One
// thread.
//
//   report = evacuation.delay(watch.look(guests, now), guests, watch.has_hanging_read(), now);
#pragma once

#include "agent/guest/storage/store_watch.hpp"
#include "model/node/evacuation.hpp"

#include <functional>
#include <future>
#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

class Evacuation {
 public:
  // Blocks, on a thread of its own. False: the guest is still here.
  using Migrate =
      std::function<bool(const std::string& resource, const std::string& node, bool may_displace)>;

  Evacuation(std::string state_base, Migrate migrate)
      : state_base_(std::move(state_base)), migrate_(std::move(migrate)) {}

  // While guests are leaving, the report calls no outage local, so no monitor acts on it.
  StorageReport delay(StorageReport report, const std::vector<StoreUser>& guests, bool read_hangs,
                      std::int64_t now_ms);

 private:
  struct Attempts {
    std::uint32_t tries = 0;
    bool has_left = false;  // it is watched here a moment longer
  };

  std::string state_base_;
  Migrate migrate_;
  node::EvacuationState state_;
  std::map<std::string, Attempts> attempts_;  // by resource
  std::string leaving_;
  std::future<bool> migration_;  // of that resource
};

}  // namespace xvm::agent
