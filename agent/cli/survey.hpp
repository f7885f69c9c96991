// Asks everybody about the resources at the same time: each node's hypervisor, ADMIN, the cluster
// manager, this node's own notes. Changes nothing. Main thread; back after `patience_ms`, whoever
// is dead or frozen. Threads that wait for those are left behind: end the process by _exit.
//
//   std::vector<Situation> all = survey({options_of_web, options_of_db}, 2'000);
#pragma once

#include "agent/cli/situation.hpp"
#include "agent/control/options.hpp"

#include <cstdint>
#include <exception>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace xvm::agent {

// Many blocking questions at once, with one deadline for all. Whoever is asked has a thread of his
// own and answers one question after the other: a node that is dead costs its own answers and
// nobody else's. Ask() and begin() on one thread; the calls run elsewhere and may capture shared or
// copied state only. Threads that never return are left behind: end the process by _exit.
//
//   Questions questions;
//   auto n1 = questions.ask("n1", [h, key] { return h->observe(key); });
//   questions.begin();
//   std::optional<Looked> seen = answer_by(n1, Clock::now() + 2s);      // none: no answer in time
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

std::vector<Situation> survey(const std::vector<Options>& resources, std::int64_t patience_ms,
                              const std::string& crm_mon = "/usr/sbin/crm_mon");

// What somebody should look at, the gravest first. Pure.
std::vector<std::string> remarks_on(const Situation& situation);

}  // namespace xvm::agent
