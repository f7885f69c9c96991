// `xvm nodes`: each host's state, guests and faults, and whether it is safe to reboot. Pure.
#pragma once

#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/cluster/survey/problem.hpp"
#include "agent/guest/history/history_record.hpp"
#include "agent/pacemaker/schedule.hpp"
#include "model/text/json.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct ListedNode {
  std::string name{};
  // online, draining, standby, maintenance, stopping, pending, offline or unclean
  std::string state{};
  std::uint64_t drained_ms = 0;  // since 1970; 0: it is not drained, or no record tells
  std::string drained_by{};      // empty: by another tool
  std::string reason{};
  std::vector<std::string> guests{};  // by resource; an unprotected one by its name
  std::uint64_t guest_memory_mib = 0;
  std::optional<std::uint64_t> memory_mib{};
  Problems problems{};  // with its faults and failed storage
  bool is_safe_to_reboot = false;
  std::vector<std::string> obstacles{};  // to a reboot

  bool needs_attention() const { return !problems.empty(); }
};

struct NodeList {
  bool is_quorate = false;
  std::vector<ListedNode> nodes{};
};

// Without its memory and problems. `votes`: see ask_quorum().
ListedNode list_node(const NodeGuests& there, const Schedule& cluster, const std::string& votes,
                     const std::vector<HistoryRecord>& history);

std::string to_text(const NodeList& list);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::ListedNode> {
  using T = agent::ListedNode;
  static constexpr std::tuple fields{Field{"name"sv, &T::name},
                                     Field{"state"sv, &T::state},
                                     Field{"drained_ms"sv, &T::drained_ms},
                                     Field{"drained_by"sv, &T::drained_by},
                                     Field{"reason"sv, &T::reason},
                                     Field{"guests"sv, &T::guests},
                                     Field{"guest_memory_mib"sv, &T::guest_memory_mib},
                                     Field{"memory_mib"sv, &T::memory_mib},
                                     Field{"problems"sv, &T::problems},
                                     Field{"safe_to_reboot"sv, &T::is_safe_to_reboot},
                                     Field{"obstacles"sv, &T::obstacles}};
};
template <>
struct xvm::json::Shape<xvm::agent::NodeList> {
  using T = agent::NodeList;
  static constexpr std::tuple fields{Field{"quorate"sv, &T::is_quorate},
                                     Field{"nodes"sv, &T::nodes}};
};
