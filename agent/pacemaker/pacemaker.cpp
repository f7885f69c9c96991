#include "agent/pacemaker/pacemaker.hpp"

#include "agent/control/cluster.hpp"
#include "agent/control/node_names.hpp"
#include "agent/crm/client.hpp"
#include "agent/pacemaker/cib_archive.hpp"

#include <algorithm>

namespace xvm::agent::pacemaker {

bool Pacemaker::is_no_resource(const std::string& name) const {
  std::vector<std::string> all = told_.resources;
  if (all.empty() && sources_.ask)
    all = sources_.ask().picture.value_or(ClusterPicture{}).resources;
  return !all.empty() && std::ranges::count(all, name) == 0;
}

bool Pacemaker::was_deleted_since(const std::string& name, std::int64_t unix_s,
                                  bool was_member) const {
  return archive_lacks("/var/lib/pacemaker/cib", name, unix_s, was_member);
}

std::string Pacemaker::domain_of(const std::string& resource, const Options&) const {
  return CrmClient{}.within(4'000).get(resource, AttributeKind::parameter, "domain").value_or("");
}

Facts facts_of(const ClusterPicture& picture, const FactsSubject& subject) {
  Facts facts;
  facts.readable = true;
  facts.members = NodeSet::of(subject.self);
  NodeSet known = facts.members | subject.retired;
  for (const ClusterNode& node : picture.nodes) {
    const NodeId id = node_called(node.name, subject.nodes);
    if (id == NodeId::none) continue;
    known = known.with(id);
    const bool is_proven_off = subject.unasked.contains(id) && node.is_settled &&
                               std::ranges::count(picture.active_on, node.name) == 0;
    if (!node.proven_dead && node.can_run_guests && !is_proven_off)
      facts.members = facts.members.with(id);
  }
  const NodeSet all = NodeSet::first(static_cast<unsigned>(subject.nodes.size()));
  if (!all.without(known).empty()) {
    facts.readable = false;
    facts.members = all;
  }
  for (const std::string& name : picture.active_on) {
    const NodeId id = node_called(name, subject.nodes);
    if (id != NodeId::none && id != subject.self) facts.online = facts.online.with(id);
  }
  // Where it runs Pacemaker does not tell in so many words; that it runs is what counts (R14).
  if (picture.action_runs) facts.methods = facts.members;
  return facts;
}

std::shared_ptr<ClusterFacts> Pacemaker::facts(const Prepared& prepared, const Say&,
                                               std::int64_t) const {
  const Resource& r = *prepared.resource;
  FactsSubject subject{r.name, r.nodes, r.self, r.retired};
  if (r.config.peer_uri == no_peer_uri) subject.unasked = r.node_set();
  for (const std::string& name : told_.excluded) {
    subject.unasked = subject.unasked.with(node_called(name, r.nodes));
  }
  return std::make_shared<PacemakerFacts>(std::move(subject), sources_);
}

Facts PacemakerFacts::read() {
  const PictureAnswer answer = sources_.ask();
  Facts facts;
  facts.members = NodeSet::first(static_cast<unsigned>(subject_.nodes.size()));
  if (answer.picture) facts = facts_of(*answer.picture, subject_);
  // Who is alone needs nobody's word about others.
  if (answer.no_cluster && subject_.nodes.size() == 1) facts.readable = true;
  if (!facts.readable && sources_.note) {
    sources_.note("cluster facts: " + (answer.picture
                                           ? "nodelist names a node that the cluster does not have"
                                           : answer.note));
  }
  facts.last_plugin_ok = !sources_.last_plugin_ok || sources_.last_plugin_ok();
  return facts;
}

}  // namespace xvm::agent::pacemaker
