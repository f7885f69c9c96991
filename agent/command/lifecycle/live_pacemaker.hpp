// The Pacemaker of this node, through its own commands, as a take-over needs it.
// Main thread. From its making on, signals that would end
// this process wait: whoever changes a cluster must be able to give back.
//
//   LivePacemaker cluster({.state_folder = "/var/lib/ha-xvm"});
//   order.is_interrupted = [&] { return cluster.is_told_to_end(); };
#pragma once

#include "agent/command/lifecycle/take_over.hpp"
#include "agent/pacemaker/client.hpp"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

class LivePacemaker final : public TakeOverCluster {
 public:
  struct Places {
    CrmClient crm{};
    std::string state_folder = "/var/lib/ha-xvm";  // for what save() keeps
  };
  explicit LivePacemaker(Places places);

  std::string configuration() override;
  Schedule forecast(const std::string& configuration) override;
  std::string change(const CibPlanner& plan, const Retry& retry) override;
  std::string look_again(const std::vector<std::string>& resources) override;
  bool rest() override;
  std::string fault_of_this_node(const std::string& admin) override;
  GuestFindings look_for(const pacemaker::PlannedGuest& guest,
                         const std::set<std::string>& nodes) override;
  std::string prepare(const pacemaker::PlannedGuest& guest) override;
  pacemaker::Places await_claims(const pacemaker::Places& guests) override;
  std::string save(const std::string& configuration) override;

  // For guests that Pacemaker found running (probe_history.hpp). The service does what is left.
  void allow_reloads();

  bool is_told_to_end() const;

 private:
  Places places_;
  std::string self_;
  std::map<std::string, std::string> silent_;  // hypervisors, by URI: why
};

}  // namespace xvm::agent
