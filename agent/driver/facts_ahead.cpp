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
    while (self->ask(copy, *facts)) std::this_thread::sleep_for(self->oldest_ * 2 / 5);
  }).detach();
}

bool FactsAhead::ask(unsigned copy, ClusterFacts& facts) {
  std::packaged_task<Facts()> question([&facts] { return facts.read(); });
  {
    const std::scoped_lock lock(mutex_);
    if (copy != copy_) return false;
    previous_ = std::exchange(newest_, {question.get_future(), std::chrono::steady_clock::now()});
  }
  question();
  return true;
}

void FactsAhead::forget() {
  const std::scoped_lock lock(mutex_);
  ++copy_;
  newest_ = {};
  previous_ = {};
}

Facts FactsAhead::take(ClusterFacts& facts) {
  Question question;
  {
    const std::scoped_lock lock(mutex_);
    ++copy_;
    const auto is_fresh = [this](const Question& q) {
      return q.answer.valid() && std::chrono::steady_clock::now() - q.asked < oldest_;
    };
    const bool need_not_wait =
        is_fresh(previous_) &&
        newest_.answer.wait_for(std::chrono::seconds(0)) != std::future_status::ready;
    if (is_fresh(newest_)) question = std::move(need_not_wait ? previous_ : newest_);
    newest_ = {};
    previous_ = {};
  }
  const Facts ahead = question.answer.valid() ? question.answer.get() : Facts{};
  return ahead.readable ? ahead : facts.read();
}

}  // namespace xvm::agent
