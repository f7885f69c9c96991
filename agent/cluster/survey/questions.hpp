// Many blocking questions at once, with one deadline for all. Whoever is asked has a thread of his
// own and answers one question after the other: a node that is dead costs its own answers and
// nobody else's. Ask() and begin() on one thread; the calls run elsewhere and may capture shared or
// copied state only. Threads that never return are left behind: end the process by _exit.
//
//   Questions questions;
//   auto n1 = questions.ask("n1", [h, key] { return h->observe(key); });
//   questions.begin();
//   std::optional<Looked> seen = answer_by(n1, Clock::now() + 2s);      // none: no answer in time
#pragma once

#include <functional>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace xvm::agent {

class Questions {
 public:
  template <class Call>
  auto ask(const std::string& whom, Call call) -> std::future<decltype(call())> {
    auto task = std::make_shared<std::packaged_task<decltype(call())()>>(std::move(call));
    asked_[whom].push_back([task] { (*task)(); });
    return task->get_future();
  }

  void begin() {
    for (auto& [whom, calls] : asked_) {
      std::thread([calls = std::move(calls)] {
        for (const auto& call : calls) call();
      }).detach();
    }
    asked_.clear();
  }

 private:
  std::map<std::string, std::vector<std::function<void()>>> asked_;
};

}  // namespace xvm::agent
