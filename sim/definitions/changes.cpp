// What administrators, backup scripts and faults do to a guest's definition.
#include "sim/definitions/history.hpp"
#include "sim/definitions/stores.hpp"

#include <limits>

namespace xvm::sim {
namespace {

NodeSet active_nodes(const Scene& s) {
  NodeSet nodes;
  for (const NodeId n : s.node_list) {
    if (fakes::active(s.cell(n))) nodes = nodes.with(n);
  }
  return nodes;
}

// Of two copies that people made, neither is the guest.
bool runs_the_guest(const Scene& s) {
  const History& h = s.history;
  const bool has_rival = (s.is_excused && active_nodes(s).size() > 1) ||
                         (h.forked_images >> h.current.image & 1U) != 0;
  return h.host == s.self && s.cell(s.self).activity == Activity::running && !has_rival &&
         s.on(s.self).live == h.current && s.dump(s.self) == h.current;
}

bool can_alter(const Scene& s, Alteration how) {
  const History& h = s.history;
  const fakes::DomainCell& cell = s.cell(s.self);
  const bool has_room = h.last.image + 1U < History::most_images &&
                        h.last.edit < std::numeric_limits<std::uint8_t>::max();
  if (!has_room || s.is_migrating || cell.job || cell.name_taken) return false;
  if (!fakes::active(cell)) return how == Alteration::edit || how == Alteration::restore;
  if (how == Alteration::commit && h.backing[h.current.image] == 0) return false;
  return how != Alteration::restore && runs_the_guest(s);
}

Xml altered(History& h, Xml xml, Alteration how) {
  switch (how) {
    case Alteration::edit: return {xml.image, ++h.last.edit};
    case Alteration::restore: return {++h.last.image, ++h.last.edit};
    case Alteration::commit: return {h.backing[xml.image], xml.edit};
    case Alteration::snapshot: h.backing[h.last.image + 1U] = xml.image; break;
    case Alteration::pivot: break;
  }
  return {++h.last.image, xml.edit};
}

void alter(const Scene& s, Alteration how) {
  History& h = s.history;
  NodeDefinitions& node = s.on(s.self);
  const Xml xml = altered(h, node.defined != Xml{} ? node.defined : h.current, how);
  node.wakes_watcher = true;
  node.has_edit = !fakes::active(s.cell(s.self));
  if (node.has_edit || node.defined != Xml{}) node.defined = xml;
  const bool is_rival = node.has_edit && s.is_excused && !active_nodes(s).empty();
  if (is_rival) note_rival(h, xml.edit);
  if (node.has_edit) return;
  node.live = xml;
  // Where the cluster or the node does not expect the guest, its earlier image looks like a
  // leftover.
  const bool is_expected = !s.is_excused && (s.claim.involves(s.self) || s.claim.epoch == 0);
  if (how == Alteration::commit && !is_expected) h.is_unconfirmed = true;
  note_change(s, xml);
}

// Whoever has heard the announcement knows that the old image may be superseded.
void announce_and_alter(const Scene& s, Alteration how) {
  s.on(s.self).is_announced = s.history.is_unconfirmed = true;
  watch_definition(s);
  alter(s, how);
  note_known(s);
}

void choose(const Scene& s, Xml xml) {
  History& h = s.history;
  const Xml overruled = newest_stored(s);
  for (NodeDefinitions& node : s.nodes) {
    node.has_edit = node.has_edit && node.defined.edit > overruled.edit;
  }
  if (h.host == NodeId::none && h.arrived != 0) h.overruled_image = h.current.image;
  make_current(s, xml);
  h.host = NodeId::none;
  h.arrived = h.changed;  // a choice outranks edits as a run does
  h.is_news = true;
  h.is_vetoed = false;
  note_known(s);
  store_choice(s, xml);
}

}  // namespace

bool can_befall(const Scene& s, Kind kind, std::uint8_t detail) {
  const NodeDefinitions& node = s.on(s.self);
  if (kind == Kind::state_lost) return node.own.version.exists() || node.secret.version.exists();
  if (!s.answering.contains(s.self) || !s.node_list.contains(s.self)) return false;
  switch (kind) {
    case Kind::change: return can_alter(s, static_cast<Alteration>(detail));
    case Kind::announced_change:
      return !node.is_announced && s.writes_shared && can_alter(s, static_cast<Alteration>(detail));
    case Kind::change_confirmed: return node.is_announced;
    case Kind::change_saved:
    case Kind::kill_watcher: return node.has_watcher;
    case Kind::start_watcher: return !node.has_watcher;
    case Kind::definition_chosen:
      return s.writes_shared && active_nodes(s).empty() &&
             (static_cast<Chosen>(detail) == Chosen::last_written || newest_stored(s) != Xml{});
    default: return false;
  }
}

void befall(const Scene& s, Kind kind, std::uint8_t detail) {
  NodeDefinitions& node = s.on(s.self);
  switch (kind) {
    case Kind::change: return alter(s, static_cast<Alteration>(detail));
    case Kind::announced_change: return announce_and_alter(s, static_cast<Alteration>(detail));
    case Kind::change_confirmed:
      node.is_announced = false;
      if (runs_the_guest(s) && s.writes_shared) s.history.is_unconfirmed = false;
      return watch_definition(s);
    case Kind::change_saved:
      node.wakes_watcher = false;
      // A chance to save the change, whether the agent takes it or not.
      if (fakes::executing(s.cell(s.self))) note_look(s, s.self);
      return wake_watcher(s);
    case Kind::kill_watcher: node.has_watcher = false; return;
    case Kind::start_watcher: node.has_watcher = true; return;
    case Kind::state_lost:
      node.own = node.secret = {};
      node.notice = {};
      node.has_news = false;
      s.history.has_lost_records = true;
      return;
    case Kind::definition_chosen:
      return choose(
          s, static_cast<Chosen>(detail) == Chosen::stored ? newest_stored(s) : s.history.current);
    default: return;
  }
}

// It is repeated until the stores take it.
void register_version(const Scene& s) {
  Scene served = s;
  served.reads_shared = served.writes_shared = true;
  served.answering = s.node_list;
  for (const NodeId n : s.node_list) {
    // A daemon in which a define waits cannot have said that it has no definition.
    if (s.on(n).sent != Xml{}) served.answering = served.answering.without(n);
  }
  s.on(s.self).defined = s.history.current;
  s.on(s.self).has_edit = false;
  choose(served, s.history.current);
}

}  // namespace xvm::sim
