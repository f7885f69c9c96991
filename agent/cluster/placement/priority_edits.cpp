#include "agent/cluster/placement/priority_edits.hpp"

#include "agent/cluster/controller/capacity_view.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/derived_meta.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/rules.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

pugi::xml_node configuration_after(const CibSnapshot& s, const placement::Edits& edits,
                                   pugi::xml_document& document) {
  const pugi::xml_node configuration = document.append_copy(s.cib().child("configuration"));
  pacemaker::write_edits(configuration, edits);
  return configuration;
}

}  // namespace

placement::Edits with_derived_priorities(const CibSnapshot& s, placement::Edits edits) {
  pugi::xml_document document;
  const pugi::xml_node after = configuration_after(s, edits, document);
  const bool is_on = !pacemaker::cluster_option(after, placement::overcommit_option).empty();
  for (placement::Attribute& a : derive_priorities(pacemaker::read_ranks(after), is_on).attributes)
    edits.attributes.push_back(std::move(a));
  return edits;
}

placement::Edits with_effects_of_priority(const CibSnapshot& s, const CrmClient& crm,
                                          placement::Edits edits) {
  if (!s.has_capacity) return edits;
  // A value that equals the derived one is the guest's own too.
  for (const placement::Attribute& a : std::vector(edits.attributes)) {
    if (a.section == placement::Section::meta && a.name == "priority")
      edits.attributes.push_back({placement::Section::derived_priority, a.owner, a.value});
  }
  edits = with_derived_priorities(s, std::move(edits));
  pugi::xml_document document;
  const pugi::xml_node after = configuration_after(s, edits, document);
  placement::MemoryFacts facts = memory_facts(s, memory_attribute(crm).read().all);
  for (auto& [guest, priority] : facts.priorities) {
    const pacemaker::CibValues values(after, pacemaker::with_id(after.child("resources"), guest));
    priority = pacemaker::parse_score(values.meta("priority"));
  }
  for (placement::Attribute& a :
       update_capacity(pacemaker::read_capacity(after), facts).attributes) {
    if (a.section == placement::Section::fallback) edits.attributes.push_back(std::move(a));
  }
  return edits;
}

std::vector<std::string> describe_derived_priorities(const placement::Edits& edits) {
  std::vector<std::string> lines;
  for (const placement::Attribute& a : edits.attributes) {
    if (a.section != placement::Section::derived_priority || a.value.empty()) continue;
    lines.push_back(
        fmt::format("{} takes the priority {} from a guest that depends on it", a.owner, a.value));
  }
  return lines;
}

}  // namespace xvm::agent
