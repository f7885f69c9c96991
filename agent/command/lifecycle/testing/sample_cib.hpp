// For tests only: the CIB of three online nodes with fencing, and Pacemaker's real scheduler.
#pragma once

#include "agent/command/lifecycle/idle_change.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>

#include <string>

namespace xvm::agent {

struct SampleCib {
  std::string resources{};
  std::string constraints{};
  std::string options{};       // nvpairs
  pacemaker::Places places{};  // of the resources, which have no parameters for the scheduler

  std::string xml() const {
    std::string nodes;
    std::string states;
    for (const int n : {1, 2, 3}) {
      nodes += fmt::format("<node id='{0}' uname='n{0}'/>", n);
      states += fmt::format(
          "<node_state id='{0}' uname='n{0}' in_ccm='true' crmd='online' join='member' "
          "expected='member'/>",
          n);
    }
    const std::string cib = fmt::format(
        "<cib validate-with='pacemaker-3.0' epoch='1' num_updates='0' admin_epoch='0' "
        "have-quorum='1'><configuration><crm_config><cluster_property_set id='options'>{}"
        "</cluster_property_set></crm_config><nodes>{}</nodes><resources>"
        "<primitive id='fence' class='stonith' type='fence_dummy'><meta_attributes id='fence-meta'>"
        "<nvpair id='fence-role' name='target-role' value='Stopped'/></meta_attributes></primitive>"
        "{}</resources><constraints>{}</constraints></configuration><status>{}</status></cib>",
        options, nodes, resources, constraints, states);
    return pacemaker::as_probed(cib, places, {"n1", "n2", "n3"});
  }
};

inline Schedule run_scheduler(const std::string& cib) {
  return CrmClient{}.within(120'000).schedule(cib);
}

inline std::size_t count_in_cib(const std::string& cib, const char* xpath) {
  pugi::xml_document document;
  (void)document.load_string(cib.c_str());
  return document.select_nodes(xpath).size();
}

}  // namespace xvm::agent
