// What becomes of the guests when a node is emptied or rebooted (`xvm plan --leave`): which ones
// move while they run, boot elsewhere, end or stay, and why. Under Pacemaker its own scheduler says
// where they go, under Open HA Cluster the node list does.
//
//   const LeavePlan plan = plan_leaving("n2", situations, &schedule);
//   print(to_text(plan));
#pragma once

#include "agent/cluster/controller/storage_loss.hpp"
#include "agent/cluster/survey/situation.hpp"
#include "agent/command/operations/outcome.hpp"
#include "agent/pacemaker/schedule.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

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
  std::vector<LeavingGuest> guests{};    // also those of other nodes that have to make room
  std::vector<PlannedAction> planned{};  // as a dry run has it, with all other resources

  bool is_well() const;  // every guest goes on running
};

// `goal`: the forecast for the drain. Null: Open HA Cluster, or nobody.
LeavePlan plan_leaving(const std::string& node, const std::vector<Situation>& all,
                       const Schedule* goal);

// What a reboot of the node does to those guests. One without a resource is listed by its name.
void add_storage_losses(const std::vector<StorageLoss>& losses, LeavePlan& plan);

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
  static constexpr std::tuple fields{Field{"node"sv, &T::node}, Field{"guests"sv, &T::guests},
                                     Field{"planned"sv, &T::planned}};
};
