// What the agent has put into the configuration. It is read without asking the scheduler.
#pragma once

#include "agent/cluster/node/known_guests.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "model/node/hold.hpp"

#include <pugixml.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>

namespace xvm::agent {

// By resource.
struct Marks {
  std::map<std::string, node::Hold> holds{};
  std::set<std::string> restarts{};
  std::set<std::string> refusals{};      // of a stop
  std::set<std::string> dependencies{};  // held for another resource
  StateFolders state_folders{};
  std::map<std::string, pacemaker::JobMark> job_marks{};
  std::map<std::string, jobs::Drain> drains{};  // by node
  bool ignores_quorum = false;                  // no-quorum-policy

  jobs::Job job_of(const std::string& resource) const;
  bool has_drain_under_way() const;
};
Marks marks_in(pugi::xml_node configuration);
// Nothing: Pacemaker does not answer.
std::optional<Marks> read_marks(const CrmClient& crm);

}  // namespace xvm::agent
