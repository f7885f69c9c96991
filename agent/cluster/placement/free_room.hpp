// Which nodes have room for a guest, by the utilization and the rules of a configuration.
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/placement/capacity.hpp"

#include <pugixml.hpp>

namespace xvm::agent {

// Pure.
class FreeRoom {
 public:
  explicit FreeRoom(pugi::xml_node configuration);

  bool is_counted() const { return capacity_.settings.has_value(); }

  // "it needs 384 MiB, and n2 has 216 MiB left". Empty: none of these nodes is too full.
  std::string lack_on(std::set<std::string> nodes, const std::string& resource,
                      const placement::Places& places) const;
  // The same, if every node that it may use is too full.
  std::string lack(const std::string& resource, const CrmStatus& status,
                   const placement::Places& places) const;
  // The resources that the schedule leaves off for that reason.
  std::vector<std::string> waiting(const Schedule& schedule) const;

  // "replica must run apart from db". Empty: no rule keeps it from that node after the schedule.
  std::string rule_against(const std::string& resource, const std::string& node,
                           const Schedule& schedule) const;

  // Where the service starts a guest that only a "should" rule keeps down. Empty: nowhere.
  std::string node_despite_rules(const std::string& resource, const Schedule& schedule) const;
  // Only an optional anti-colocation speaks against that node. Pacemaker drops it once no other
  // node is left. `schedule` needs its scores.
  bool is_last_resort(const std::string& resource, const std::string& node,
                      const Schedule& schedule) const;

  // Each other node could take all of this one's guests.
  bool is_ample_without(const std::string& node, const placement::Places& places) const;

 private:
  std::set<std::string> usable_nodes(const std::string& resource, const CrmStatus& status,
                                     const placement::Places& places) const;

  placement::Capacity capacity_;
  std::vector<placement::Rule> rules_;
};

// One line for each node whose failure would leave guests without room. Asks the scheduler.
std::vector<std::string> warnings_of_node_loss(const CrmClient& crm, const Schedule& now);

}  // namespace xvm::agent
