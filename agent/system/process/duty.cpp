#include "agent/system/process/duty.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

namespace xvm::agent {

struct Duty::Signals {
  std::mutex mutex;
  std::condition_variable changed;
  bool is_woken = false;
  bool has_ended = false;

  // False: the duty has ended.
  bool wait(Pause pause) {
    std::unique_lock lock(mutex);
    const auto is_over = [this] { return is_woken || has_ended; };
    pause == until_woken ? changed.wait(lock, is_over)
                         : (void)changed.wait_for(lock, pause, is_over);
    is_woken = false;
    return !has_ended;
  }

  void raise(bool Signals::*signal) {
    const std::scoped_lock lock(mutex);
    this->*signal = true;
    changed.notify_one();
  }
};

Duty::Duty(std::function<Pause()> step) : signals_(std::make_shared<Signals>()) {
  std::thread([signals = signals_, step = std::move(step)] {
    while (signals->wait(step())) {
    }
  }).detach();
}

Duty::~Duty() {
  if (signals_) signals_->raise(&Signals::has_ended);
}

void Duty::wake() const { signals_->raise(&Signals::is_woken); }

}  // namespace xvm::agent
