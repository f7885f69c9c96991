#include "agent/driver/facts_ahead.hpp"

#include <chrono>
#include <thread>
#include <utility>

namespace xvm::agent {

void FactsAhead::follow(std::shared_ptr<ClusterFacts> facts, std::function<bool()> has_copy) {
  std::thread([self = shared_from_this(), copy = copy_.load(), facts = std::move(facts),
               has_copy = std::move(has_copy)] {
    do {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    } while (copy == self->copy_ && !has_copy());
    std::packaged_task<Facts()> question([&facts] { return facts->read(); });
    {
      const std::scoped_lock lock(self->mutex_);
      if (copy != self->copy_) return;
      self->answer_ = question.get_future();
    }
    question();
  }).detach();
}

void FactsAhead::forget() {
  const std::scoped_lock lock(mutex_);
  ++copy_;
  answer_ = {};
}

Facts FactsAhead::take(ClusterFacts& facts) {
  std::future<Facts> answer;
  {
    const std::scoped_lock lock(mutex_);
    ++copy_;
    answer = std::move(answer_);
  }
  const Facts ahead = answer.valid() ? answer.get() : Facts{};
  return ahead.readable ? ahead : facts.read();
}

}  // namespace xvm::agent
