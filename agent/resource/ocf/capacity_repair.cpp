#include "agent/resource/ocf/capacity_repair.hpp"

#include "agent/cluster/ocf/memory_report.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/placement_edits.hpp"

namespace xvm::agent::pacemaker {

bool repair_capacity(const CrmClient& crm, pugi::xml_node cib, placement::Places places) {
  const pugi::xml_node configuration = cib.child("configuration");
  const placement::Capacity capacity = read_capacity(configuration);
  if (!capacity.settings && !is_half_removed(capacity)) return false;
  const placement::Edits edits =
      restore_amounts(capacity, {.reports = read_memory_reports(memory_attribute(crm).read().all),
                                 .places = std::move(places)});
  if (edits.attributes.empty()) return false;
  write_edits(configuration, edits);
  // The stops of all guests do this at once, so it depends on no version of the configuration. It
  // leaves out the node attributes, which may have changed since.
  pugi::xml_document document;
  const pugi::xml_node nodes = document.append_copy(configuration.child("nodes"));
  for (pugi::xml_node node : nodes.children("node")) {
    while (node.remove_child("instance_attributes")) continue;
  }
  (void)crm.cib().run({"--modify", "--scope", "nodes", "--xml-text", to_raw_xml(nodes)});
  return true;
}

}  // namespace xvm::agent::pacemaker
