// The one list of what can need attention. The exit code of `xvm status`, `explain`, the metrics,
// the alerts, the hooks and Cockpit all go by it, and agent/package/problem_alerts_test.cpp walks
// it.
#pragma once

#include "model/text/json.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

// The names are shown in the manual, and are never changed.
enum class ProblemType : std::uint8_t {
  // Of a guest.
  split_brain,
  down,
  paused,
  cut_off,
  frozen,
  storage_unavailable,
  state_unknown,
  misconfigured,
  blocked,
  recovery_delayed,
  starting,
  mirror_degraded,
  not_saved,
  definition,
  unfinished_migration,
  stale_record,
  action_failed,
  held,
  fewer_nodes,
  maintenance,
  // Of a node or the cluster. Each guest meets them, but they are counted once.
  no_quorum,
  node_unclean,
  node_offline,
  node_unreachable,
  node_fault,
  node_maintenance,
  node_drained,
};

enum class ProblemSeverity : std::uint8_t {
  critical,  // a guest serves nobody, or would not be recovered
  warning,
  reminder,  // somebody has asked for it, and may have forgotten
};

constexpr ProblemSeverity severity_of(ProblemType type) {
  using enum ProblemType;
  if (type <= recovery_delayed || type == no_quorum || type == node_unclean)
    return ProblemSeverity::critical;
  const bool is_intended = type == maintenance || type == node_maintenance || type == node_drained;
  return is_intended ? ProblemSeverity::reminder : ProblemSeverity::warning;
}

// For so long a problem lasts before a hook hears of it. The alerts wait about as long.
constexpr std::int64_t notice_after_s(ProblemSeverity severity) {
  if (severity == ProblemSeverity::critical) return 60;
  return severity == ProblemSeverity::warning ? 900 : 14'400;
}

// A drain is no problem until then.
inline constexpr std::int64_t longest_drain_s = 86'400;

struct ClusterProblem {
  ProblemType type = ProblemType::down;
  std::string text{};  // what is wrong, and what to do
  std::string node{};  // empty: it concerns no single one
  std::string resource{};
  ProblemSeverity severity = severity_of(type);

  bool is_of_guest() const { return type < ProblemType::no_quorum; }
  friend bool operator==(const ClusterProblem&, const ClusterProblem&) = default;
};
using Problems = std::vector<ClusterProblem>;

std::vector<std::string> texts_of(const Problems& problems);

// The most severe first, and each problem of a node or the cluster only once.
Problems in_one_list(const Problems& all);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::ClusterProblem> {
  using T = agent::ClusterProblem;
  static constexpr std::tuple fields{
      Field{"problem"sv, &T::type}, Field{"severity"sv, &T::severity},
      Field{"resource"sv, &T::resource}, Field{"node"sv, &T::node}, Field{"text"sv, &T::text}};
};
