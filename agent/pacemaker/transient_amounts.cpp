#include "agent/pacemaker/transient_amounts.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/placement_edits.hpp"

#include <algorithm>
#include <cstring>

namespace xvm::agent::pacemaker {

std::optional<std::map<std::string, placement::Amounts>> read_transient_amounts(
    pugi::xml_node cib, const std::set<std::string>& nodes) {
  constexpr const char* feature_set_of_2_1_6 = "3.17.4";
  if (::strverscmp(cib.attribute("crm_feature_set").value(), feature_set_of_2_1_6) < 0)
    return std::nullopt;
  std::map<std::string, placement::Amounts> present;
  for (const pugi::xml_node state : cib.child("status").children("node_state")) {
    const std::string node = state.attribute("uname").value();
    if (nodes.contains(node))
      present[node] = utilization_at(cib, state.child("transient_attributes"));
  }
  return present;
}

bool write_transient_amounts(const CrmClient& crm, const placement::Edits& edits) {
  const std::string program = crm.directory / std::filesystem::path(attrd_updater).filename();
  return std::ranges::all_of(edits.attributes, [&](const placement::Attribute& a) {
    return run_attrd_updater(program,
                             {"--utilization", "--node", a.owner, "--name", a.name,
                              a.value.empty() ? "--delete" : "--update=" + a.value},
                             crm.bound_ms, {"LC_ALL=C"})
        .succeeded();
  });
}

}  // namespace xvm::agent::pacemaker
