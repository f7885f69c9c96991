// How the service tells the watcher that it evacuates this node when a storage report asks for
// that, and when it has finished (model/node/evacuation.hpp). It holds a lock in the state
// directory as long as it runs, so a service that has died is absent at once.
#pragma once

#include "agent/guest/store/local_folder.hpp"
#include "model/node/evacuation.hpp"

#include <optional>
#include <string>

namespace xvm::agent {

class EvacuationLock {
 public:
  // For each look of the service.
  void tell(const std::string& state_base, bool has_finished);

 private:
  NodeLock lock_;
  std::optional<bool> has_finished_;
};

node::EvacuatingService ask_evacuating_service(const std::string& state_base);

}  // namespace xvm::agent
