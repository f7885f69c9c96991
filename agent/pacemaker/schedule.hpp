// What Pacemaker's scheduler makes of a CIB: the one reader of crm_simulate's XML. Pure.
//
//   for (const ScheduledAction& a : crm.schedule(cib).actions) ...
#pragma once

#include "agent/pacemaker/crm_mon.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// What is asked for beside the status and the actions.
enum class ScheduleDetail : std::uint8_t { actions, scores };

struct ScheduledAction {
  std::string subject{};  // a resource; of a fencing or a shutdown, the node
  std::string action{};   // migrate, move, stop, start, recover, restart, fence, ...
  std::string to{};       // where the resource runs afterwards; empty: nowhere
  bool is_of_resource = true;
  bool is_blocked = false;  // it cannot be done: what it needs is switched off
  std::string from{};       // where it is stopped, demoted or moved from

  bool migrates() const { return action == "migrate"; }
  // It runs, and is stopped, to start again or not.
  bool shuts_down() const { return !from.empty() && !migrates(); }
};

struct Schedule {
  std::string trouble{};  // why nobody can tell
  CrmStatus status{};     // before the actions
  std::vector<ScheduledAction> actions{};
  std::set<std::string> probed{};  // resources that are due for a probe
  std::map<std::string, std::set<std::string>>
      banned{};  // by resource: nodes with a negative score
  std::map<std::string, std::set<std::string>> allowed{};      // ... and with another one
  std::map<std::string, std::set<std::string>> disfavoured{};  // banned, but by a finite score
  std::vector<ScheduledAction> internal_actions{};
  bool is_futile = false;  // the transition cannot begin any action
  std::string cib{};       // that it is of

  // The actions that can be done, by resource or node.
  std::map<std::string, std::string> runnable() const;
  std::string describe_actions() const;  // "restart app, start web"
  // Of a cloned resource, that of its first instance which has one.
  const ScheduledAction* action_on(std::string_view resource) const;
  // By resource, where it runs after the actions.
  std::map<std::string, std::set<std::string>> places_afterwards() const;
  // Members that take resources and allow this one. Needs the scores.
  std::vector<std::string> nodes_open_to(const std::string& resource) const;
};

Schedule read_schedule(std::string_view xml, ScheduleDetail detail = ScheduleDetail::actions);

}  // namespace xvm::agent
