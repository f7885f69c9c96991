#include "agent/service/cluster_changes.hpp"

#include "agent/pacemaker/membership_attributes.hpp"
#include "agent/system/config/node_names.hpp"

#include <pugixml.hpp>

#include <algorithm>

namespace xvm::agent {

std::vector<HistoryRecord> changes_between(const std::optional<CrmStatus>& before,
                                           const CrmStatus& now, const std::string& self) {
  using enum EventType;
  std::vector<HistoryRecord> records;
  const CrmNode* node = now.node(self);
  if (node == nullptr) return records;
  const CrmNode* was = before ? before->node(self) : nullptr;
  // The history shows only those that change something.
  if (was == nullptr) records.push_back({.type = joined});
  const bool may_be_news = was == nullptr || was->pending == true || was->standby != node->standby;
  if (may_be_news && node->pending != true)
    records.push_back({.type = node->standby ? standby : unstandby});
  // A node that has just started has no quorum to lose.
  const bool was_quorate = before && before->is_quorate == true;
  if (now.is_quorate == !was_quorate)
    records.push_back({.type = was_quorate ? quorum_lost : quorum_regained});
  for (const CrmResource& guest : now.resources) {
    if (!guest.is_guest()) continue;
    const CrmResource* earlier = before ? before->resource(guest.id) : nullptr;
    if (!before && guest.is_on(self) && !guest.failed && !guest.is_pending())
      records.push_back({.type = running, .resource = guest.id});
    const bool is_ours = guest.is_on(self) || (earlier != nullptr && earlier->is_on(self));
    if (is_ours && guest.disabled && (earlier == nullptr || !earlier->disabled))
      records.push_back({.type = disabled, .resource = guest.id});
  }
  return records;
}

bool is_new_fencing(const HistoryRecord& fencing, const std::vector<HistoryRecord>& known) {
  return std::ranges::none_of(known, [&](const HistoryRecord& r) {
    return r.type == fencing.type && r.at_ms == fencing.at_ms &&
           same_node(r.subject, fencing.subject) && r.since_ms >= fencing.since_ms;
  });
}

std::string noticeable_settings(const std::string& cib) {
  pugi::xml_document document;
  (void)document.load_string(cib.c_str());
  std::string all;
  for (const pugi::xpath_node& found :
       document.child("cib")
           .child("configuration")
           .select_nodes("../@have-quorum | ../@dc-uuid | nodes/node/@uname | "
                         ".//rule//@*[ancestor::meta_attributes or ancestor::nodes] | "
                         ".//nvpair[@name='standby' or @name='target-role' or @id-ref]/@*"))
    all.append(found.attribute().value()).push_back('\n');
  for (const pugi::xpath_node& found :
       document.child("cib").select_nodes(membership_attributes_path))
    all.append(found.attribute().value()).push_back('\n');
  return all;
}

}  // namespace xvm::agent
