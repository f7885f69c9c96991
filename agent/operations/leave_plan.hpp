// What becomes of the guests when a node is emptied or rebooted (`xvm plan --leave`): which ones
// move while they run, boot elsewhere, end or stay, and why. Under Pacemaker its own scheduler says
// where they go, under Open HA Cluster the node list does.
//
//   const LeavePlan plan = plan_leaving("n2", situations, &foresight);
//   print(to_text(plan));
#pragma once

#include "agent/crm/client.hpp"
#include "agent/status/situation.hpp"

#include <cstdint>
#include <exception>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// What Pacemaker would do if its configuration were another, by its own scheduler: crm_simulate
// gets a changed copy. The cluster itself is only read. read_foresight is pure; the others block
// for some seconds at most.
//
//   const Foresight f = foresee_leaving("n2", crm);
//   f.trouble.empty() ? f.moves.at("web").to : f.trouble
struct ForeseenMove {
  std::string action{};      // migrate, move, stop, start, recover or restart, as Pacemaker says
  std::string to{};          // empty: nowhere
  bool may_migrate = false;  // its allow-migrate
  bool is_foreign_guest = false;  // of VirtualDomain or Xen

  friend bool operator==(const ForeseenMove&, const ForeseenMove&) = default;
};

struct Foresight {
  std::string trouble{};                        // why nobody can tell
  std::map<std::string, ForeseenMove> moves{};  // by resource; who is not here stays as it is
  std::map<std::string, std::set<std::string>> allowed{};  // by resource: nodes that may run it
  std::set<std::string> open{};  // nodes that are online, and not in standby or maintenance
};

Foresight read_foresight(const Schedule& schedule, std::string_view configuration);

// If that node were emptied.
Foresight foresee_leaving(const std::string& node, const CrmClient& crm);
Foresight foresee_leaving(const std::string& node, const CrmClient& crm,
                          const std::string& present_cib);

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
