#include "agent/guest/driver/facts_ahead.hpp"

#include <chrono>
#include <thread>
#include <utility>

namespace xvm::agent {

using std::chrono::steady_clock;

void FactsAhead::follow(std::shared_ptr<ClusterFacts> facts, std::function<bool()> has_copy) {
  std::thread([self = shared_from_this(), copy = copy_.load(), facts = std::move(facts),
               has_copy = std::move(has_copy)] {
    do {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    } while (copy == self->copy_ && !has_copy());
    for (auto asked = steady_clock::now(); self->ask(copy, *facts); asked = steady_clock::now()) {
      std::this_thread::sleep_until(asked + self->oldest_ * 2 / 5);
    }
  }).detach();
}

bool FactsAhead::ask(unsigned copy, ClusterFacts& facts) {
  std::packaged_task<Facts()> question([&facts] { return facts.read(); });
  std::unique_lock lock(mutex_);
  if (copy != copy_) return false;
  pending_ = question.get_future();
  lock.unlock();
  question();
  lock.lock();
  if (copy != copy_) return false;
  answer_ = pending_.get();
  answered_ = steady_clock::now();
  return true;
}

void FactsAhead::forget() {
  const std::scoped_lock lock(mutex_);
  ++copy_;
  pending_ = {};
  answer_ = {};
}

Facts FactsAhead::take(ClusterFacts& facts) {
  std::unique_lock lock(mutex_);
  ++copy_;
  std::future<Facts> pending = std::move(pending_);
  Facts ahead = std::exchange(answer_, {});
  const bool is_fresh = ahead.readable && steady_clock::now() - answered_ < oldest_;
  lock.unlock();
  if (!is_fresh) ahead = pending.valid() ? pending.get() : Facts{};
  return ahead.readable ? ahead : facts.read();
}

}  // namespace xvm::agent
