// What Pacemaker says of a guest, in the terms of model/node.
//
//   if (const auto view = view_of(guest, status, marks)) ...
#pragma once

#include "agent/crm/client.hpp"
#include "agent/crm/job_mark.hpp"
#include "agent/service/known_guests.hpp"

#include <pugixml.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>

namespace xvm::agent {

// What the agent has put into the configuration, by resource.
struct Marks {
  std::map<std::string, node::Hold> holds{};
  std::set<std::string> constraints{};
  std::set<std::string> restarts{};
  std::set<std::string> refusals{};           // of a stop
  std::set<std::string> dependencies{};       // held for another resource
  std::set<std::string> with_dependencies{};  // those of `holds` that have any
  StateFolders state_folders{};
  std::map<std::string, pacemaker::JobMark> job_marks{};
  std::map<std::string, jobs::Drain> drains{};  // by node
  bool ignores_quorum = false;                  // no-quorum-policy
  std::set<std::string> without_ticket{};       // from the status, so only by read_marks()

  jobs::Job job_of(const std::string& resource) const;
  bool has_drain_under_way() const;
  bool has_dependency_holds() const { return !dependencies.empty() || !with_dependencies.empty(); }
  std::set<std::string> resources() const;  // with a hold, a constraint or a restart
};
Marks marks_in(pugi::xml_node configuration);
// Nothing: Pacemaker does not answer.
std::optional<Marks> read_marks(const CrmClient& crm);

// Nothing: this node takes no part in the cluster, or the resource is not ours.
std::optional<node::GuestView> view_of(const KnownGuest& guest, const CrmStatus& status,
                                       const Marks& marks);

// `target` empty: the node of the guest's constraint.
node::ResourceStatus resource_status(pugi::xml_node cib, const Schedule& schedule,
                                     const std::string& resource, std::string target);

}  // namespace xvm::agent
