// Joins a world to the versions of its guests' definitions (sim/definitions).
//
//   if (world.has_versions) watch_definition(scene_at(world, 0, NodeId{1}));
#pragma once

#include "sim/definitions/scene.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/job_lease.hpp"
#include "sim/world/nodes.hpp"

namespace xvm::sim {

template <class W>
Scene scene_of(W& w, unsigned domain) {
  auto& d = w.domains[domain];
  Scene s{.history = d.definitions.history,
          .shared = d.definitions.shared,
          .nodes = {d.definitions.nodes.data(), w.node_count},
          .domain = static_cast<std::uint8_t>(domain),
          .node_list = d.node_list,
          .has_directory = !keeps_claims(w),
          .is_unconnected = d.policy.is_unconnected,
          .is_migrating = has_journey(d),
          .is_excused = d.excused};
  for (unsigned n = 0; n < w.node_count; ++n) {
    s.cells[n] = &d.places[n].cell;
    if (w.hosts[n].up) s.up = s.up.with(node_at(n));
    if (d.places[n].by_hand.started) s.started_manually = s.started_manually.with(node_at(n));
    if constexpr (PacemakerWorld<W>) {
      if (is_ahead_on(w, domain, node_at(n))) s.ahead = s.ahead.with(node_at(n));
    }
  }
  return s;
}

// `subject`: the node that a request is about. It is asked although it may be no member, and if
// its daemon is frozen, it froze between the census and the call.
template <class W>
Scene scene_at(W& w, unsigned domain, NodeId self, NodeId subject = NodeId::none) {
  Scene s = scene_of(w, domain);
  s.self = self;
  s.claim = w.domains[domain].places[index(self)].notes.last_seen;
  for (const NodeId n : NodeSet::first(w.node_count)) {
    const fakes::Host& host = w.hosts[index(n)];
    const bool answers = n == subject ? host.daemon != fakes::Daemon::down
                                      : host.answers() && (n == self || is_member(w, n));
    const bool has_address = n == self || !s.is_unconnected;
    if (answers && has_address && awake(w, n) && talk(w, self, n))
      s.answering = s.answering.with(n);
  }
  const Service service = w.split_off.contains(self) ? Service::errors : admin_service(w, self);
  s.writes_shared = service == Service::whole;
  s.reads_shared = s.writes_shared || service == Service::reads;
  return s;
}

// For questions, which change nothing.
template <class W>
Scene view_at(const W& w, unsigned domain, NodeId self) {
  return scene_at(const_cast<W&>(w), domain, self);
}

template <class W>
bool can_befall(const W& w, const Choice& c) {
  return w.has_versions && can_befall(view_at(w, c.domain, c.node), c.kind, c.detail);
}

// Where an administrator answers a veto; none: there is nothing to answer, or nobody can.
template <class W>
NodeId chooser_of(const W& w, unsigned domain) {
  if (!w.domains[domain].definitions.history.is_vetoed) return NodeId::none;
  for (const NodeId n : w.domains[domain].node_list) {
    const Scene s = view_at(w, domain, n);
    if (can_befall(s, Kind::definition_chosen, 0) && is_in_doubt(s)) return n;
  }
  return NodeId::none;
}

template <class D>
void lose_shared_version(D& d) {
  if (d.definitions.shared.version.exists()) d.definitions.history.has_lost_records = true;
  d.definitions.shared = {};
}

// S3 and the administrators only ask whether there is any copy.
template <class W>
void note_copies(const W& w, typename W::Domain& d) {
  bool is_exported = !keeps_claims(w) && d.definitions.shared.version.exists();
  for (unsigned n = 0; n < w.node_count; ++n) {
    const NodeDefinitions& node = d.definitions.nodes[n];
    d.places[n].notes.local_copy = node.own.version.exists() || node.secret.version.exists();
    is_exported = is_exported || (keeps_claims(w) && node.secret.version.exists());
  }
  d.exported = is_exported;
  if (is_exported) d.export_lost = d.destroyed = false;
}

template <class W>
void befall(W& w, const Choice& c) {
  if (!can_befall(w, c)) return;
  auto& d = w.domains[c.domain];
  auto& place = d.places[index(c.node)];
  befall(scene_at(w, c.domain, c.node), c.kind, c.detail);
  if (!place.cell.defined && d.definitions.nodes[index(c.node)].defined != Xml{}) {
    ask_node(w, d, c.node, fakes::Ask::define);
    place.by_hand.defined = true;
  }
  if (c.kind != Kind::state_lost) return;
  note_copies(w, d);
  d.export_lost = !d.exported;
  d.destroyed = !d.exported && !is_kept_somewhere(d);
}

// After every choice that touched the domain.
template <class W>
void follow_definitions(W& w, unsigned domain, Deeds& deeds) {
  if (!w.has_versions) return;
  auto& d = w.domains[domain];
  const Scene s = scene_of(w, domain);
  if (has_journey(d)) follow_migration(s, d.journey.source, d.journey.target, d.journey.migration);
  follow_cells(s, deeds.booted);
  if (deeds.ended && deeds.domain == domain && deeds.end.reason == Reason::healthy) {
    watch_definition(scene_at(w, domain, deeds.end.setting.self));
  }
  note_copies(w, d);
}

}  // namespace xvm::sim
