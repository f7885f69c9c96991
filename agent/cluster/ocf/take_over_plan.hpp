// What changes in a cluster's configuration when guests go from ocf:heartbeat:VirtualDomain to
// ocf:ha-xvm:guest: class, type and parameters of their resources, nothing else. Pure: from a
// configuration (as `cibadmin --query` prints it) to the next one.
//
//   const TakeOverPlan plan = plan_take_over(cib, {.admin = "/global/xvm"}, places);
//   print(to_text(plan));
//   commit(cib, plan.begun);         // new agents, under maintenance mode
//   commit(now, concluded(now));     // when the guests were found: its end
//   commit(now, given_back(now));    // or: the old agents again; then concluded()
//
// The configuration itself remembers what it was. Whoever reads it later, on any node, can go on or
// give back: what is unfinished stands in a set of cluster properties, as other agents keep theirs.
#pragma once

#include "agent/cluster/ocf/virtual_domain.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/first_looks.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// What was found out about a guest on the nodes.
struct Examination {
  bool is_unconnected = false;     // its nodes do not reach each other: peer_uri=none
  std::set<std::string> barred{};  // nodes that do not count for it
  std::vector<Remark> remarks{};
  std::vector<Remark> obstacles{};
};

struct TakeOverWishes {
  std::vector<std::string> resources{};  // also groups; empty: all that VirtualDomain runs
  std::string admin{};
  std::string uri = "qemu:///system";             // of the hypervisors, where no parameter names it
  std::set<std::string> given_up{};               // parameters that are no obstacle any more
  std::map<std::string, Examination> examined{};  // by resource
  std::string node{};                             // where the command runs
};

struct PlannedGuest {
  std::string resource{};
  std::string provider = "heartbeat";
  bool migrates = false;
  bool is_fenced = false;          // before it starts elsewhere, a lost node is
  std::string uri{};               // of its hypervisor
  std::set<std::string> nodes{};   // where it runs
  std::set<std::string> barred{};  // nodes where VirtualDomain could not run it
  Parameters before{};
  Parameters after{};
  std::vector<Remark> remarks{};
  std::vector<Remark> obstacles{};  // not empty: it stays with VirtualDomain
};

struct TakeOverPlan {
  std::string trouble{};  // one line: nothing can be planned
  std::vector<PlannedGuest> guests{};
  std::string begun{};  // the next configuration; empty: no guest can be taken over
};

TakeOverPlan plan_take_over(std::string_view cib, const TakeOverWishes& wishes,
                            const Places& places);

// For people: what becomes of each guest, and each parameter that goes (-) and comes (+).
std::string to_text(const TakeOverPlan& plan);

// The configuration from which VirtualDomain can run these guests again later: as it is, but with
// the agent's copies in place of the files that libvirt will remove.
std::string way_back(std::string_view cib, const TakeOverPlan& plan);

// A take-over that somebody began.
struct UnfinishedTakeOver {
  bool gives_back = false;
  Places places{};     // of the guests, when it began
  Places barred{};     // nodes where VirtualDomain could not run them either
  std::string node{};  // where it was begun; release 1.0 does not tell
};

std::optional<UnfinishedTakeOver> unfinished(std::string_view cib);
std::optional<UnfinishedTakeOver> unfinished_in(pugi::xml_node configuration);

// Those of the resources that ocf:ha-xvm:guest runs.
std::set<std::string> ours_among(std::string_view cib, const Places& resources);

// Empty where nothing is unfinished.
std::string given_back(std::string_view cib);
std::string concluded(std::string_view cib);

}  // namespace xvm::agent::pacemaker
