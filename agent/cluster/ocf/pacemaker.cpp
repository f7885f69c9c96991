#include "agent/cluster/ocf/pacemaker.hpp"

#include "agent/cluster/ocf/cib_archive.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/system/config/node_names.hpp"
#include "model/node/membership.hpp"

#include <algorithm>
#include <atomic>

namespace xvm::agent::pacemaker {

bool Pacemaker::is_no_resource(const std::string& name) const {
  std::optional<CrmStatus> status = told_.status;
  if (!status && sources_.ask) status = sources_.ask().status;
  return status && !status->resources.empty() && status->resource(name) == nullptr;
}

bool Pacemaker::is_deleted(const std::string& name) const {
  const CrmResource* resource = told_.status ? told_.status->resource(name) : nullptr;
  return resource != nullptr && resource->deleted;
}

bool Pacemaker::was_deleted_since(const std::string& name, std::int64_t unix_s,
                                  bool was_member) const {
  return archive_lacks("/var/lib/pacemaker/cib", name, unix_s, was_member);
}

std::string Pacemaker::domain_of(const std::string& resource, const Options&) const {
  return CrmClient{}.within(4'000).get(resource, AttributeKind::parameter, "domain").value_or("");
}

std::function<CrmMonAnswer()> ask_after(std::optional<CrmMonAnswer> first,
                                        std::function<CrmMonAnswer()> ask) {
  if (!first) return ask;
  return [first = std::move(*first), ask = std::move(ask),
          is_used = std::make_shared<std::atomic<bool>>(false)] {
    return is_used->exchange(true) ? ask() : first;
  };
}

Facts facts_of(const CrmStatus& status, const FactsSubject& subject) {
  Facts facts;
  facts.readable = true;
  facts.members = NodeSet::of(subject.self);
  NodeSet known = facts.members | subject.retired;
  const std::vector<std::string> active_on = status.active_on(subject.resource);
  for (const CrmNode& node : status.nodes) {
    const NodeId id = node_called(node.name, subject.nodes);
    if (id == NodeId::none) continue;
    known = known.with(id);
    const node::PeerStatus peer{.is_proven_dead = node.is_proven_dead(),
                                .can_run_guest = status.can_run(subject.resource, node),
                                .is_online = node.is_online(),
                                .has_guest = std::ranges::count(active_on, node.name) > 0,
                                .is_unasked = subject.unasked.contains(id)};
    if (counts_as_member(peer)) facts.members = facts.members.with(id);
  }
  const NodeSet all = NodeSet::first(static_cast<unsigned>(subject.nodes.size()));
  if (!all.without(known).empty()) {
    facts.readable = false;
    facts.members = all;
  }
  for (const std::string& name : active_on) {
    const NodeId id = node_called(name, subject.nodes);
    if (id != NodeId::none && id != subject.self) facts.online = facts.online.with(id);
  }
  // Where it runs Pacemaker does not tell in so many words; that it runs is what counts (R14).
  const CrmResource* guest = status.resource(subject.resource);
  if (guest != nullptr && guest->is_pending()) facts.methods = facts.members;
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

Refusal PacemakerFacts::refuse_stop(const RefuseStop& request) {
  std::vector<std::string> silent;
  for (const NodeId n : request.silent) silent.push_back(subject_.nodes.at(index(n)));
  return sources_.refuse_stop ? sources_.refuse_stop(std::move(silent)) : Refusal{};
}

Facts PacemakerFacts::read() {
  const CrmMonAnswer answer = sources_.ask();
  Facts facts;
  facts.members = NodeSet::first(static_cast<unsigned>(subject_.nodes.size()));
  if (answer.status) facts = facts_of(*answer.status, subject_);
  // Who is alone needs nobody's word about others.
  if (answer.no_cluster && subject_.nodes.size() == 1) facts.readable = true;
  if (!facts.readable && sources_.note) {
    sources_.note("cluster facts: " + (answer.status
                                           ? "nodelist names a node that the cluster does not have"
                                           : answer.note));
  }
  if (sources_.has_job && sources_.has_job()) facts.methods = facts.members;
  facts.last_plugin_ok = !sources_.last_plugin_ok || sources_.last_plugin_ok();
  return facts;
}

}  // namespace xvm::agent::pacemaker
