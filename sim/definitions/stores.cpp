#include "sim/definitions/stores.hpp"

#include "model/definitions/ruling.hpp"
#include "model/definitions/storage_doubt.hpp"
#include "model/definitions/watching.hpp"
#include "sim/definitions/history.hpp"

namespace xvm::sim {
namespace {

using definitions::Census;
using definitions::Delivery;
using definitions::Mark;
using definitions::NoticeState;
using definitions::Occasion;
using definitions::Ruling;
using definitions::Source;
using definitions::Standing;
using definitions::Version;

Mark mark_of(Xml xml) { return {std::uint64_t{xml.edit} << 8U | xml.image, xml.image}; }
Xml xml_of(const Mark& mark) {
  return {static_cast<std::uint8_t>(mark.disks), static_cast<std::uint8_t>(mark.text >> 8U)};
}

void unpack(const PackedVersion& p, Version& v) {
  v.number = p.number();
  v.mark = mark_of(p.xml);
  v.home = p.home;
  v.phase = p.phase;
  v.snapshots_away = p.snapshots_away;
  v.clear = p.clear;
  for (std::size_t i = 0; i < p.former.size() && p.former[i] != Xml{}; ++i) {
    v.former[i] = mark_of(p.former[i]);
  }
}

void keep_if_newer(VersionStore& store, const Version& v) {
  if (v.number <= store.version.number()) return;
  store.version = {.stamp = static_cast<std::uint32_t>(v.number.stamp),
                   .amendment = static_cast<std::uint16_t>(v.number.amendment),
                   .home = v.home,
                   .phase = v.phase,
                   .snapshots_away = v.snapshots_away,
                   .clear = v.clear,
                   .xml = xml_of(v.mark)};
  std::transform(v.former.begin(), v.former.end(), store.version.former.begin(), xml_of);
}

Seen seen_on(const Scene& s, NodeId n) {
  return s.answering.contains(n) ? classify(fakes::observe(s.cell(n))) : Seen::unknown;
}

void ask_node(const Scene& s, NodeId n, Census& c) {
  const NodeDefinitions& node = s.on(n);
  const bool answers = s.answering.contains(n);
  if (answers) c.found[index(n)] = {seen_on(s, n), mark_of(s.dump(n))};
  if (!answers && n != s.self) return;
  const bool is_own_newer =
      n == s.self && (!answers || node.own.version.number() >= node.secret.version.number());
  c.kept[index(n)].answered = true;
  unpack(is_own_newer ? node.own.version : node.secret.version, c.kept[index(n)].version);
}

Census take_census(const Scene& s, Occasion occasion, NodeId n) {
  Census c{.occasion = occasion,
           .self = s.self,
           .node = n,
           .nodes = (s.is_unconnected ? NodeSet{} : s.node_list).with(s.self).with(n),
           .claim = s.claim,
           .now_ms = std::uint64_t{s.history.clock} + 1,
           .has_directory = s.has_directory,
           .is_announced = s.on(n).is_announced,
           .is_unconnected = s.is_unconnected};
  if (s.reads_shared && s.has_directory) {
    c.directory.answered = true;
    unpack(s.shared.version, c.directory.version);
  } else if (s.reads_shared && s.shared.version.exists()) {
    Version noticed;
    unpack(s.shared.version, noticed);
    c.notice = notice_of(noticed, noticed.home);
  }
  const NodeSet first = NodeSet::of(s.self).with(n);
  for (const NodeId node : first) ask_node(s, node, c);
  if (must_ask_peers(c)) {
    for (const NodeId peer : c.nodes.without(first)) ask_node(s, peer, c);
  }
  const std::uint8_t stored = xml_of(newest(c).mark).image;
  for (const NodeId node : c.nodes) {
    definitions::Found& found = c.found[index(node)];
    const std::uint8_t image = xml_of(found.mark).image;
    found.is_related = lies_on(s.history, image, stored) || lies_on(s.history, stored, image);
  }
  return c;
}

Delivery store(const Scene& s, const Census& c, const Ruling& r) {
  const Version& v = r.current;
  if (!v.exists()) return {};
  NodeDefinitions& self = s.on(s.self);
  s.history.clock = std::max(s.history.clock, static_cast<std::uint32_t>(v.number.stamp));
  keep_if_newer(self.own, v);
  const bool is_in_directory = s.has_directory && s.writes_shared;
  if (is_in_directory) keep_if_newer(s.shared, v);
  const NodeSet nodes = recipients(c, v, is_in_directory);
  for (const NodeId n : nodes& s.answering) keep_if_newer(s.on(n).secret, v);
  const NodeSet missed = nodes.without(s.answering);
  self.notice = notice_state(c, v, r.is_change ? NoticeState::due : self.notice, missed);
  if (self.notice == NoticeState::due && s.writes_shared) {
    keep_if_newer(s.shared, v);
    self.notice = NoticeState::written;
  }
  return {.is_here = true, .is_in_directory = is_in_directory, .missed = missed};
}

void report_edit(const Scene& s, NodeId n, const Ruling& r) {
  if (r.standing != Standing::edit || !s.on(n).has_edit) return;
  s.on(n).has_edit = false;
  s.history.reported_edit = s.on(n).defined.edit;
}

bool has_newer_image(const History& h, std::uint8_t disk, std::int64_t confirmed) {
  using definitions::Kinship;
  for (std::uint8_t image = 1; image <= h.last.image; ++image) {
    const bool is_overlay = lies_on(h, image, disk);
    if (!is_overlay && !lies_on(h, disk, image)) continue;
    const definitions::Relative relative{is_overlay ? Kinship::overlay : Kinship::backing,
                                         h.written[image], h.written[disk]};
    if (may_be_newer(relative, confirmed)) return true;
  }
  return false;
}

Reason veto_of(const Scene& s, const Census& c, const Ruling& r) {
  const auto confirmed = static_cast<std::int64_t>(newest(c).number.stamp);
  const bool has_doubt =
      r.inspects_storage && has_newer_image(s.history, xml_of(r.current.mark).image, confirmed);
  return has_doubt ? Reason::disk_in_doubt : r.veto;
}

void note_veto(const Scene& s, BootDeeds& deeds) {
  s.history.is_vetoed = true;
  const bool sees_all = s.reads_shared && s.node_list.without(s.answering).empty();
  if (!sees_all || is_in_doubt(s)) return;
  for (const NodeId n : s.node_list) {
    if (fakes::executing(s.cell(n))) return;
  }
  deeds.is_needless_veto = true;
  deeds.domain = s.domain;
  deeds.node = s.self;
}

Delivery save(const Scene& s, const Census& c) {
  const Ruling r = rule(c);
  note_look(s, c.node);
  report_edit(s, c.node, r);
  return store(s, c, r);
}

// A node that has lost its copy since goes unnoticed.
bool is_saved_and_delivered(const Scene& s, NodeId n) {
  const PackedVersion& own = s.on(n).own.version;
  for (const NodeId peer : s.node_list) {
    const PackedVersion& sent = s.on(peer).secret.version;
    if (sent.exists() && sent.number() < own.number()) return false;
  }
  return n == s.self && is_active(seen_on(s, n)) && own.exists() && own.xml == s.dump(n) &&
         own.home == n && own.phase == definitions::Phase::running && !own.snapshots_away &&
         !s.on(n).is_announced && s.on(n).notice == NoticeState::not_needed;
}

Census census_for(const Scene& s, Method method, NodeId n) {
  return take_census(s, definitions::occasion_of(method, n == s.self, seen_on(s, n)), n);
}

}  // namespace

void store_first_version(const Scene& s) {
  const Version first{
      .number = {1, 0}, .mark = mark_of(s.history.current), .phase = definitions::Phase::stopped};
  if (s.has_directory) return keep_if_newer(s.shared, first);
  for (const NodeId n : s.node_list) keep_if_newer(s.on(n).secret, first);
}

Exported export_version(const Scene& s, Method method, NodeId n) {
  if (definitions::trusts_last_save(method, s.has_directory) && is_saved_and_delivered(s, n)) {
    return {n, ExportOutcome::intact};
  }
  const Census c = census_for(s, method, n);
  if (c.occasion != Occasion::boot) return {n, outcome_of(c, method, save(s, c))};
  const Ruling r = rule(c);
  report_edit(s, n, r);
  if (veto_of(s, c, r) != Reason::none || r.standing != Standing::current) {
    return {n, ExportOutcome::intact, true};
  }
  note_decision(s);
  const ExportOutcome outcome = outcome_of(c, method, store(s, c, r));
  return {n, outcome, veto_after_storing(c, outcome) != Reason::none};
}

ExportOutcome quarantine_version(const Scene& s, Method method, NodeId n) {
  const Census c = take_census(s, Occasion::save, n);
  return newest(c).exists() ? outcome_of(c, method, save(s, c)) : ExportOutcome::failed;
}

Defined define_version(const Scene& s, Method method, NodeId n, CallOutcome will_end,
                       BootDeeds& deeds) {
  const Census c = census_for(s, method, n);
  const Ruling r = rule(c);
  if (const Reason veto = veto_of(s, c, r); veto != Reason::none) {
    note_veto(s, deeds);
    return {n, CallOutcome::refused, veto};
  }
  if (r.source == Source::nothing) return {n, CallOutcome::refused};
  const Xml xml = r.persists_as_found ? s.dump(n) : xml_of(r.current.mark);
  if (will_end == CallOutcome::unknown) s.on(n).sent = xml;
  if (will_end != CallOutcome::ok) return {n, will_end};
  report_edit(s, n, r);
  if (xml != s.on(n).defined) note_removal(s, n);
  Reason veto = Reason::none;
  if (c.occasion == Occasion::boot) {
    note_decision(s);
    veto = veto_after_storing(c, outcome_of(c, method, store(s, c, r)));
  }
  s.on(n).defined = xml;
  s.on(n).sent = {};
  return {n, veto == Reason::none ? CallOutcome::ok : CallOutcome::refused, veto};
}

bool save_before_undefine(const Scene& s, NodeId n) {
  if (!s.answering.contains(n) || s.dump(n) == Xml{}) return true;
  const Census c = take_census(s, Occasion::undefine, n);
  if (!save(s, c).is_here || rule(c).stays_defined) return false;
  note_removal(s, n);
  return true;
}

void save_before_migration(const Scene& s, NodeId source, NodeId target) {
  if (!is_active(seen_on(s, source))) return;
  // As agent/guest/definitions/keeper.cpp: the method has just exported it. An overlay has
  // metadata.
  const Xml xml = s.dump(source);
  const bool has_changed = source == s.self && s.on(source).own.version.xml != xml;
  if (has_changed || s.history.backing[xml.image] != 0) {
    save(s, take_census(s, Occasion::migrate, source));
  }
  if (seen_on(s, target) == Seen::defined) save_before_undefine(s, target);
}

void watch_definition(const Scene& s) {
  if (!s.answering.contains(s.self) || s.dump(s.self) == Xml{}) return;
  const Census c = take_census(s, Occasion::watch, s.self);
  if (fakes::active(s.cell(s.self))) note_look(s, s.self);
  // No notice is owed for what has reached all nodes since.
  if (s.node_list.without(s.answering).empty()) s.on(s.self).has_news = false;
  store(s, c, rule(c));
}

void wake_watcher(const Scene& s) {
  const definitions::NewcomerView view{.seen = seen_on(s, s.self),
                                       .was_booted_here = s.started_manually.contains(s.self)};
  if (begins_watching(view)) watch_definition(s);
}

Xml newest_stored(const Scene& s) {
  return xml_of(newest(take_census(s, Occasion::save, s.self)).mark);
}

void store_choice(const Scene& s, Xml chosen) {
  const Census c = take_census(s, Occasion::save, s.self);
  store(s, c, rule_by_choice(c, mark_of(chosen)));
}

}  // namespace xvm::sim
