// Who is a member must be known once the copy has arrived, and the guest would be paused while the
// cluster is asked. So it is asked while the memory flows, from the moment at which the target
// shows the copy. Such an answer never gets too old: a target that is fenced later loses the copy.
// Any thread.
//
//   ahead->follow(facts, target_has_the_copy);   // a copy begins
//   ahead->forget();                             // it went wrong, and the answer is void
//   Facts now = ahead->take(*facts);
#pragma once

#include "agent/driver/job.hpp"

#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <mutex>

namespace xvm::agent {

class FactsAhead : public std::enable_shared_from_this<FactsAhead> {
 public:
  void follow(std::shared_ptr<ClusterFacts> facts, std::function<bool()> has_copy);
  void forget();
  // What was answered ahead, once; else asks now.
  Facts take(ClusterFacts& facts);

 private:
  std::mutex mutex_;
  std::atomic<unsigned> copy_ = 0;  // counts on when one is over
  std::future<Facts> answer_;
};

}  // namespace xvm::agent
