// Asks for storage losses (storage_loss.hpp) on a worker, so that a libvirtd that hangs does not
// keep the controller from its other guests. One thread.
#pragma once

#include "agent/cluster/controller/storage_loss.hpp"

#include <atomic>
#include <chrono>
#include <future>
#include <map>
#include <memory>
#include <set>

namespace xvm::agent {

class LossInquiry {
 public:
  using Losses = std::vector<StorageLoss>;

  // `wake` is called by the worker when it has an answer that find() has not waited for.
  // An answer expires after `lifetime`, since a guest may have been started meanwhile. A question
  // does not: a slow answer must not be asked for again and again.
  LossInquiry(FindStorageLosses find_losses, std::function<void()> wake,
              std::chrono::milliseconds lifetime = std::chrono::seconds(30))
      : find_losses_(std::move(find_losses)), wake_(std::move(wake)), lifetime_(lifetime) {}

  bool can_ask() const { return static_cast<bool>(find_losses_); }
  // Nothing: not yet. An answer is given once, and only for a goal that stops the same resources.
  std::optional<Losses> find(const Schedule& now, const Schedule& goal);

 private:
  using Clock = std::chrono::steady_clock;
  using Stops = std::set<std::pair<std::string, std::string>>;  // resource and node
  struct Question {
    std::future<Losses> answer{};
    std::shared_ptr<std::atomic<Clock::time_point>> expires =
        std::make_shared<std::atomic<Clock::time_point>>(Clock::time_point::max());
  };

  FindStorageLosses find_losses_;
  std::function<void()> wake_;
  std::chrono::milliseconds lifetime_;
  std::map<Stops, Question> open_;
};

}  // namespace xvm::agent
