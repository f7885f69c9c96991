// Asks for storage losses (storage_loss.hpp) on a worker, so that a libvirtd that hangs does not
// keep the controller from its other guests. One thread.
#pragma once

#include "agent/cluster/controller/storage_loss.hpp"

#include <chrono>
#include <future>
#include <map>
#include <set>

namespace xvm::agent {

class LossInquiry {
 public:
  using Losses = std::vector<StorageLoss>;

  // `wake` is called by the worker when it has an answer that find() has not waited for.
  LossInquiry(FindStorageLosses find_losses, std::function<void()> wake)
      : find_losses_(std::move(find_losses)), wake_(std::move(wake)) {}

  bool can_ask() const { return static_cast<bool>(find_losses_); }
  // Nothing: not yet. An answer is given once, and only for a goal that stops the same resources.
  std::optional<Losses> find(const Schedule& now, const Schedule& goal);

 private:
  using Stops = std::set<std::pair<std::string, std::string>>;  // resource and node
  struct Question {
    std::future<Losses> answer{};
    std::chrono::steady_clock::time_point asked{};
  };

  FindStorageLosses find_losses_;
  std::function<void()> wake_;
  std::map<Stops, Question> open_;
};

}  // namespace xvm::agent
