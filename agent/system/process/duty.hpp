// Work that recurs and may block, on a thread of its own, so that no duty waits for another. A step
// that hangs cannot be interrupted: it may outlast the Duty, and has to own what it uses.
//
//   const Duty sweeping([] { sweep(); return std::chrono::seconds(10); });
#pragma once

#include <chrono>
#include <functional>
#include <memory>

namespace xvm::agent {

class [[nodiscard]] Duty {
 public:
  using Pause = std::chrono::milliseconds;
  static constexpr Pause until_woken = Pause::max();

  // The first step begins at once. Each returns the pause before the next.
  explicit Duty(std::function<Pause()> step);
  Duty(Duty&&) noexcept = default;
  Duty& operator=(Duty&&) = delete;
  Duty(const Duty&) = delete;
  Duty& operator=(const Duty&) = delete;
  // No further step begins.
  ~Duty();

  // Ends the pause, or the next one if a step is running. Any thread.
  void wake() const;

 private:
  struct Signals;
  std::shared_ptr<Signals> signals_;
};

}  // namespace xvm::agent
