// Blocking calls that run side by side and are waited for until a deadline. A call that never
// returns keeps its thread: it may capture shared or copied state only, and the process ends by
// _exit.
//
//   auto asked = in_background([h, key] { return h->observe(key); });
//   std::optional<Looked> seen = answer_by(asked, steady_clock::now() + 2s);
#pragma once

#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

namespace xvm::agent {

// Compiled once for each type of answer. A task for each lambda is slow to compile.
template <class Answer>
std::future<Answer> run_detached(std::function<Answer()> call) {
  std::packaged_task<Answer()> task(std::move(call));
  auto answer = task.get_future();
  std::thread(std::move(task)).detach();
  return answer;
}

template <class Call>
auto in_background(Call call) -> std::future<decltype(call())> {
  return run_detached<decltype(call())>(std::move(call));
}

// `wake` is called on that thread once the answer can be collected.
template <class Call>
auto in_worker(Call call, std::function<void()> wake) -> std::future<decltype(call())> {
  const auto task = std::make_shared<std::packaged_task<decltype(call())()>>(std::move(call));
  auto answer = task->get_future();
  (void)in_background([task, wake = std::move(wake)] {
    (*task)();
    wake();
    return true;
  });
  return answer;
}

// Nothing: no answer by then, or the call threw.
template <class Answer>
std::optional<Answer> answer_by(std::future<Answer>& answer,
                                std::chrono::steady_clock::time_point deadline) {
  if (answer.wait_until(deadline) != std::future_status::ready) return std::nullopt;
  try {
    return answer.get();
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

// One call, waited for at once.
template <class Call>
auto answer_within(std::chrono::milliseconds patience, Call call) {
  auto answer = in_background(std::move(call));
  return answer_by(answer, std::chrono::steady_clock::now() + patience);
}

// The same, but it throws what the call threw.
template <class Call>
auto bounded(std::int64_t bound_ms, Call call) -> std::optional<decltype(call())> {
  auto answer = in_background(std::move(call));
  if (answer.wait_for(std::chrono::milliseconds(bound_ms)) != std::future_status::ready) {
    return std::nullopt;
  }
  return answer.get();
}

}  // namespace xvm::agent
