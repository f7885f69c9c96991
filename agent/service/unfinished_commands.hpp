// Finishes what commands have left in Pacemaker's configuration: the cleanup order of `xvm release`
// or `forget`, and an `xvm take-over` that was killed or whose node is gone. A node needs no guest
// for that.
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/pacemaker/live_cib.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <string>

namespace xvm::agent {

class UnfinishedCommands {
 public:
  UnfinishedCommands(std::string state_folder, const HostPrograms& programs, const Tell& tell)
      : state_folder_(std::move(state_folder)), programs_(programs), tell_(tell) {}

  void look();

 private:
  bool has_cleanup_order(pugi::xml_node configuration);
  bool has_orphaned_take_over(pugi::xml_node configuration);
  void clean_up();
  void finish_take_over() const;
  const std::string& self();

  std::string state_folder_;
  const HostPrograms& programs_;
  const Tell& tell_;
  CibWatch cib_{programs_.crm};
  std::int64_t pause_ = 0;  // looks until a cleanup that failed is tried again
  std::int64_t failures_ = 0;
  std::string self_;
  std::string told_;
};

}  // namespace xvm::agent
