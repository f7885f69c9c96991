// `xvm take-over --from VirtualDomain`: guests change their agent while they run. The cluster is in
// maintenance mode for that time, so Pacemaker does nothing but look; its own scheduler says
// beforehand that the end of it will touch no guest. What goes wrong on the way is given back.
// Killed at any moment, the guests run on, and the next call goes on from what stands in the
// cluster's configuration (agent/cluster/ocf/take_over_plan.hpp). Main thread; blocks for minutes.
//
//   LivePacemaker cluster;
//   return take_over({.wishes = {.admin = "/global/xvm"}}, cluster, print);
#pragma once

#include "agent/command/lifecycle/take_over_checks.hpp"
#include "agent/pacemaker/cib_change.hpp"
#include "agent/pacemaker/schedule.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace xvm::agent {

// The cluster, as far as a take-over needs it. Every call is bounded.
class TakeOverCluster {
 public:
  virtual ~TakeOverCluster() = default;

  // As it is now, status included; empty: no answer.
  virtual std::string configuration() = 0;
  virtual Schedule forecast(const std::string& configuration) = 0;
  // See change_cib().
  virtual std::string change(const CibPlanner& plan, const Retry& retry) = 0;
  // Pacemaker forgets what it knows of these resources, and asks their agents on every node. Says
  // why it does not.
  virtual std::string look_again(const std::vector<std::string>& resources) = 0;
  // Waits until Pacemaker has nothing to do, some seconds at most. False: it still has.
  virtual bool rest() = 0;
  // Why no take-over can be made from this node; empty: it can. Changes nothing, like the next.
  virtual std::string fault_of_this_node(const std::string& admin) = 0;
  virtual GuestFindings look_for(const pacemaker::PlannedGuest& guest,
                                 const std::set<std::string>& nodes) = 0;
  // Makes the guest's directory in ADMIN; says why not.
  virtual std::string prepare(const pacemaker::PlannedGuest& guest) = 0;
  // Waits as long as the nodes go on claiming the guests that they run. Returns the others.
  virtual pacemaker::Places await_claims(const pacemaker::Places& guests) = 0;
  // Keeps the resources as they are for people, and says where.
  virtual std::string save(const std::string& configuration) = 0;
};

struct TakeOverOrder {
  pacemaker::TakeOverWishes wishes{};
  bool only_tells = false;                 // --dry-run
  std::function<bool()> is_interrupted{};  // somebody wants it to end
  bool only_resumes = false;  // and does not wait for the claims: the service makes them
};

// Whole lines for people.
using TellPeople = std::function<void(const std::string&)>;

// Exit code of xvm: 0 all are taken over; 3 some stay with their agent, or are not claimed yet; 1
// nothing has changed, or the cluster waits in maintenance mode, and the last lines say why.
int take_over(const TakeOverOrder& order, TakeOverCluster& cluster, const TellPeople& tell);

}  // namespace xvm::agent
