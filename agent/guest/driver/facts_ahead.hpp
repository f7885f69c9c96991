// Who is a member must be known once the copy has arrived, and the guest would be paused while the
// cluster is asked. So it is asked while the memory flows, from the moment at which the target
// shows the copy, and again before the answer is too old (model/node/membership.hpp). Any thread.
//
//   ahead->follow(facts, target_has_the_copy);   // a copy begins
//   ahead->forget();                             // it went wrong, and the answer is void
//   Facts now = ahead->take(*facts);
#pragma once

#include "agent/guest/driver/job.hpp"
#include "model/node/membership.hpp"

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <mutex>

namespace xvm::agent {

class FactsAhead : public std::enable_shared_from_this<FactsAhead> {
 public:
  explicit FactsAhead(
      std::chrono::milliseconds oldest = std::chrono::seconds(node::oldest_membership_s))
      : oldest_(oldest) {}

  void follow(std::shared_ptr<ClusterFacts> facts, std::function<bool()> has_copy);
  void forget();
  // What was answered ahead, once; else asks now.
  Facts take(ClusterFacts& facts);

 private:
  // False: that copy is over.
  bool ask(unsigned copy, ClusterFacts& facts);

  std::chrono::milliseconds oldest_;
  std::mutex mutex_;
  std::atomic<unsigned> copy_ = 0;  // counts on when one is over
  std::future<Facts> pending_;
  Facts answer_;
  // Not when it was asked: on a busy host, crm_mon takes most of the allowed age just to start.
  std::chrono::steady_clock::time_point answered_;
};

}  // namespace xvm::agent
