// The requests that save and define a guest's definition, as calls of agent/guest/definitions.
#include "agent/guest/driver/definition_jobs.hpp"

#include "agent/guest/definitions/keeper.hpp"

#include <fmt/format.h>

namespace xvm::agent {

DefinitionPlaces places_of(const Resource& r, const NodeState& state, Hypervisors& hypervisors,
                           NodeSet asked) {
  const DomainRef& domain = r.config.domain;
  DefinitionPlaces places{.key = r.key,
                          .resource = r.name,
                          .names = state.names(),
                          .self = r.self,
                          .nodes = r.node_set().without(r.retired),
                          .admin = r.config.admin,
                          .state_base = state.folder().base(),
                          .file = domain.naming == DomainNaming::file ? domain.text : "",
                          .claim = state.last_seen()};
  places.is_unconnected = r.config.peer_uri == no_peer_uri;
  places.copies_firmware = r.copies_firmware();
  places.may_send_secrets =
      r.config.copy_firmware == CopyFirmware::always || is_encrypted(r.config.peer_uri);
  if (places.is_unconnected) places.nodes = NodeSet::of(r.self);
  for (const NodeId n : asked) places.hypervisors[index(n)] = hypervisors.at(n);
  return places;
}

// Who is a member and answers: a start does not wait for the dead.
DefinitionPlaces ProductionJobs::places_for(NodeId subject) {
  const Resource& r = *tools_.resource;
  NodeSet asked = NodeSet::of(subject);
  for (const NodeId n : r.node_set().without(r.retired)) {
    const bool is_there = n == r.self || !last_facts_->readable || last_facts_->members.contains(n);
    if (is_there && !(*silent_)[index(n)]) asked = asked.with(n);
  }
  DefinitionPlaces places = places_of(r, *tools_.state, hypervisors_, asked);
  const std::chrono::milliseconds question(tools_.bounds.question_ms);
  places.patience = {question * 3 / 4, question / 4, question * 3 / 10};
  return places;
}

Job ProductionJobs::make(const Export& a) {
  return {fmt::format("export from {}", tools_.resource->node_name(a.node)),
          [places = places_for(a.node), method = tools_.method, node = a.node,
           say = tools_.say]() -> Answer {
            Saved saved = export_definition(places, method, node);
            if (!saved.warning.empty()) say(saved.warning);
            return {Exported{node, saved.outcome, saved.not_for_boot}, std::move(saved.trouble)};
          }};
}

Job ProductionJobs::make(const Quarantine& a) {
  return {fmt::format("quarantine from {}", tools_.resource->node_name(a.node)),
          [places = places_for(a.node), method = tools_.method, node = a.node]() -> Answer {
            Saved saved = quarantine_definition(places, method, node);
            return {Quarantined{node, saved.outcome}, std::move(saved.trouble)};
          }};
}

Job ProductionJobs::make(const Define& a) {
  return {fmt::format("define on {}", tools_.resource->node_name(a.node)),
          [places = places_for(a.node), method = tools_.method, node = a.node,
           say = tools_.say]() -> Answer {
            DefineEnd end = define_current(places, method, node);
            if (!end.warning.empty()) say(end.warning);
            return {Defined{node, end.called.outcome, end.veto}, std::move(end.called.detail)};
          }};
}

}  // namespace xvm::agent
