// How an operation has ended, for people and as JSON.
#pragma once

#include "model/text/json.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct PlannedAction {
  std::string resource{};
  std::string action{};           // as Pacemaker says: start, stop, migrate, move, restart
  std::string node{};             // where it runs afterwards
  bool is_in_transition = false;  // see model/jobs/change.hpp

  friend bool operator==(const PlannedAction&, const PlannedAction&) = default;
};

struct ResourceOutcome {
  std::string resource{};
  std::string state{};  // running, stopped, starting, stopping, migrating, held or failed
  std::string node{};
  std::string problem{};  // why it is not as it was asked
};

struct Outcome {
  bool has_changed = false;  // the cluster's configuration
  std::string error{};       // why nothing was done, or not all
  std::vector<PlannedAction> planned{};
  std::vector<ResourceOutcome> resources{};
  std::vector<std::string> warnings{};
  std::string summary{};
  bool needs_attention = false;          // also when a resource has a problem
  std::vector<std::string> power_cut{};  // the guests that were destroyed, and not shut down
};

struct RebootObstacle {
  std::string text{};
  bool yields_to_stop = false;  // --allow-stop accepts it
};

struct NodeFitness {
  std::vector<std::string> failed_resources{};  // that guests need there
  std::vector<std::string> faults{};            // in words, these too
};

// Without the error.
std::string to_text(const Outcome& outcome);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::PlannedAction> {
  using T = agent::PlannedAction;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource},
                                     Field{"action"sv, &T::action}, Field{"node"sv, &T::node},
                                     Field{"in_transition"sv, &T::is_in_transition}};
};
template <>
struct xvm::json::Shape<xvm::agent::ResourceOutcome> {
  using T = agent::ResourceOutcome;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource}, Field{"state"sv, &T::state},
                                     Field{"node"sv, &T::node}, Field{"problem"sv, &T::problem}};
};
template <>
struct xvm::json::Shape<xvm::agent::Outcome> {
  using T = agent::Outcome;
  static constexpr std::tuple fields{Field{"changed"sv, &T::has_changed},
                                     Field{"error"sv, &T::error},
                                     Field{"planned"sv, &T::planned},
                                     Field{"resources"sv, &T::resources},
                                     Field{"warnings"sv, &T::warnings},
                                     Field{"summary"sv, &T::summary},
                                     Field{"needs_attention"sv, &T::needs_attention},
                                     Field{"power_cut"sv, &T::power_cut}};
};
