// What the service keeps in order without starting, stopping or holding any guest: the watchers,
// the guests' node lists, the records of Pacemaker's probes, the claims of 0.1.0, and what commands
// have left unfinished. Whatever can block runs on a worker.
#pragma once

#include "agent/cluster/node/known_guests.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/guest/store/claim_migration.hpp"
#include "agent/service/unfinished_commands.hpp"
#include "agent/system/process/deadline.hpp"

#include <filesystem>
#include <future>

namespace xvm::agent {

class NodeUpkeep {
 public:
  NodeUpkeep(Options locations, HostPrograms programs, Tell tell);

  // Every few seconds, with the last status. Returns whether the controller has to look: a probe
  // has found a guest here, or the local history of one calls for it.
  bool tick(const CrmStatus& status);
  // Waits for the workers.
  void finish();

 private:
  void read_configuration();
  void keep_watchers() const;
  void keep_probe_records(bool has_news);
  bool look_at_guests(const CrmStatus& status);

  Options locations_;
  HostPrograms programs_;
  Tell tell_;
  CibWatch cib_{programs_.crm};
  StateFolders state_folders_;
  bool has_drain_ = false;                 // under way
  std::filesystem::file_time_type found_;  // when a probe last found a guest here
  Deadline next_look_{};
  Deadline next_records_{};
  Deadline hurry_until_{};
  std::vector<std::string> nodes_;  // of the cluster, as the guests' node lists have heard of them
  Deadline next_node_lists_{};
  ClaimMigration claims_;
  UnfinishedCommands unfinished_{locations_.state_folder, programs_, tell_};
  std::future<bool> records_;  // whether there are more steps
  std::future<void> leftovers_;
};

}  // namespace xvm::agent
