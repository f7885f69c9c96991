// Asks everybody about the resources at the same time: each node's hypervisor, ADMIN, the cluster
// manager, this node's own notes. Changes nothing. Main thread; back after `patience_ms`, whoever
// is dead or frozen. Threads that wait for those are left behind: end the process by _exit.
//
//   std::vector<Situation> all = survey({options_of_web, options_of_db}, 2'000);
#pragma once

#include "agent/cli/host_service.hpp"
#include "agent/cli/situation.hpp"
#include "agent/control/options.hpp"
#include "agent/process/background_call.hpp"

#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace xvm::agent {

// --- survey --------------------------------------------------------------------------------------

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

// --- leave plan ----------------------------------------------------------------------------------

// What becomes of the guests when a node is emptied or rebooted (`xvm plan --leave`): which ones
// move while they run, boot elsewhere, end or stay, and why. Under Pacemaker its own scheduler says
// where they go, under Open HA Cluster the node list does.
//
//   const LeavePlan plan = plan_leaving("n2", situations, &foresight);
//   print(to_text(plan));

// What Pacemaker would do if its configuration were another, by its own scheduler: crm_simulate
// gets a changed copy. The cluster itself is only read. read_foresight is pure; the others block
// for some seconds at most.
//
//   const Foresight f = foresee_leaving("n2", programs);
//   f.trouble.empty() ? f.moves.at("web").to : f.trouble
struct ForeseenMove {
  std::string action{};      // migrate, move, stop, start, recover or restart, as Pacemaker says
  std::string to{};          // empty: nowhere
  bool may_migrate = false;  // its allow-migrate

  friend bool operator==(const ForeseenMove&, const ForeseenMove&) = default;
};

struct Foresight {
  std::string trouble{};                        // why nobody can tell
  std::map<std::string, ForeseenMove> moves{};  // by resource; who is not here stays as it is
};

// The answer of crm_simulate and the configuration, both XML.
Foresight read_foresight(std::string_view simulated, std::string_view configuration);

// If that node were emptied.
Foresight foresee_leaving(const std::string& node, const HostPrograms& programs);

// If nobody wished the resource to be anywhere any more, as `crm_resource --move` does.
Foresight foresee_without_wish(const std::string& resource, const HostPrograms& programs);

// The same once Pacemaker looks after a resource again that it leaves alone now (is-managed).
Foresight foresee_managed(const std::string& resource, const HostPrograms& programs);

enum class Leaving : std::uint8_t {
  moves,  // with its memory
  boots,  // is shut down, and boots on another node
  ends,   // is shut down, and no other node runs it
  stays,
};

struct LeavingGuest {
  std::string resource{};
  std::string guest{};
  Leaving how = Leaving::stays;
  std::string from{};
  std::string to{};
  std::string because{};
  std::vector<std::string> lacks{};  // why it could not run there
  bool paused = false;               // while it moves
  std::string warning{};
};

struct LeavePlan {
  std::string node{};
  std::vector<LeavingGuest> guests{};  // also those of other nodes that have to make room

  bool is_well() const;  // every guest goes on running
};

// `foresight` null: Open HA Cluster, or nobody.
LeavePlan plan_leaving(const std::string& node, const std::vector<Situation>& all,
                       const Foresight* foresight);

std::string to_text(const LeavePlan& plan);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::LeavingGuest> {
  using T = agent::LeavingGuest;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource},
                                     Field{"guest"sv, &T::guest},
                                     Field{"how"sv, &T::how},
                                     Field{"from"sv, &T::from},
                                     Field{"to"sv, &T::to},
                                     Field{"because"sv, &T::because},
                                     Field{"lacks"sv, &T::lacks},
                                     Field{"paused"sv, &T::paused},
                                     Field{"warning"sv, &T::warning}};
};
template <>
struct xvm::json::Shape<xvm::agent::LeavePlan> {
  using T = agent::LeavePlan;
  static constexpr std::tuple fields{Field{"node"sv, &T::node}, Field{"guests"sv, &T::guests}};
};
