#include "sim/definitions/history.hpp"

#include <utility>

namespace xvm::sim {
namespace {

template <class Use>
void for_each_knowledge(const Scene& s, Use&& use) {
  use(s.history.saved);
  use(s.shared.told);
  for (NodeDefinitions& node : s.nodes) {
    use(node.own.told);
    use(node.secret.told);
    use(node.could_know);
  }
}

Knowledge reachable_knowledge(const Scene& s) {
  Knowledge k = s.on(s.self).own.told;
  if (s.reads_shared) k.add(s.shared.told);
  for (const NodeId n : s.answering) k.add(s.on(n).secret.told);
  return k;
}

void tell_stores(const Scene& s, const Knowledge& k, bool is_news) {
  NodeDefinitions& self = s.on(s.self);
  s.history.saved.add(k);
  self.own.told.add(k);
  if (s.has_directory && s.writes_shared) return s.shared.told.add(k);
  for (const NodeId n : s.answering& s.node_list) s.on(n).secret.told.add(k);
  const bool is_missed = !s.node_list.without(s.answering).without(s.self).empty();
  self.has_news = !s.has_directory && is_missed && (self.has_news || is_news);
  if (s.writes_shared && std::exchange(self.has_news, false)) s.shared.told.add(k);
}

// A domain that does not execute may be a leftover, unless the guest is known to have run there.
bool shows_the_guest(const Scene& s, NodeId n) {
  const History& h = s.history;
  if (n != h.host || !s.answering.contains(n) || s.dump(n) != h.current) return false;
  const bool is_anothers = s.claim.state == ClaimState::held && s.claim.owner != n;
  // A migration may have left a paused copy on a node that the claim does not name.
  if (fakes::active(s.cell(n)) && is_anothers) return fakes::executing(s.cell(n));
  return fakes::executing(s.cell(n)) || reachable_knowledge(s).as_of >= h.arrived;
}

void arrive(History& h, NodeId n) {
  h.host = n;
  h.arrived = h.changed = ++h.clock;
}

void note_fork(History& h, Xml xml) {
  h.forked_edit = h.forked_images == 0 ? xml.edit : std::min(h.forked_edit, xml.edit);
  h.forked_images |= 1U << xml.image;
}

BootView view_of_boot(const History& h, const NodeDefinitions& node) {
  const Xml xml = node.live;
  const bool is_related =
      lies_on(h, h.current.image, xml.image) || lies_on(h, xml.image, h.current.image);
  const bool ran_beside = (h.forked_images >> xml.image & 1U) != 0 && xml.edit >= h.forked_edit;
  // Of two edits that knew nothing of each other, either may apply. That excuses no old image.
  const bool is_rival = h.rival_edit != 0 && xml.edit >= h.rival_edit && h.left[xml.image] == 0;
  // Without records, the disks that a choice gave up look like those of a run that followed it.
  const bool has_last_writes = h.has_lost_records && h.host == NodeId::none &&
                               h.written[xml.image] > h.written[h.current.image];
  // The storage cannot show writes that an administrator gave up by a choice, even if a second
  // choice took that back. Two copies on one image are a fork: their changes have no order.
  return {.image_left = h.left[xml.image],
          .edit = xml.edit,
          .due_edit = h.due_edit,
          .saved = h.saved,
          .reachable = node.could_know,
          .storage_shows = is_related && xml.image != h.overruled_image &&
                           h.left[xml.image] <= node.decided &&
                           h.written[h.current.image] > h.written[xml.image],
          .is_forked = ran_beside || is_rival || has_last_writes ||
                       (h.doubled_images >> xml.image & 1U) != 0};
}

// A fork lasts until the nodes that have saved it hear of a later run.
std::uint32_t images_in_other_versions(const Scene& s, NodeId booter) {
  std::uint32_t images = 0;
  for (const NodeId n : s.node_list.without(s.answering).without(booter)) {
    for (const Xml xml : {s.on(n).own.version.xml, s.on(n).secret.version.xml}) {
      if (xml != s.on(booter).live) images |= 1U << xml.image;
    }
  }
  return images;
}

void judge_agents_boot(const Scene& s, NodeId n, BootDeeds& deeds) {
  History& h = s.history;
  const BootFinding finding = judge_boot(view_of_boot(h, s.on(n)));
  ++deeds.boots[static_cast<std::size_t>(finding)];
  if (finding == BootFinding::superseded) {
    deeds.domain = s.domain;
    deeds.node = n;
  }
  // The newer history still exists where this node could not see it.
  if (finding == BootFinding::unreachable) note_fork(h, h.current);
  make_current(s, s.on(n).live);
  arrive(h, n);
  h.is_news = h.is_vetoed = h.is_unconfirmed = h.has_lost_records = h.was_excused = false;
  h.rival_edit = h.overruled_image = 0;
  h.forked_images &= images_in_other_versions(s, n);
  h.doubled_images &= images_in_other_versions(s, n);
  if (h.forked_images == 0) h.forked_edit = 0;
}

// A reported edit may have been adopted as well.
bool lacks_edit(const Scene& s, Xml xml) {
  const auto has_later_edit = [&](const NodeDefinitions& other) {
    return other.has_edit && other.defined.edit > xml.edit;
  };
  return xml.edit < std::max(s.history.due_edit, s.history.reported_edit) ||
         std::ranges::any_of(s.nodes, has_later_edit);
}

void follow_definition(const Scene& s, NodeId n) {
  NodeDefinitions& node = s.on(n);
  if (!s.cell(n).defined) {
    node.defined = {};
    node.has_edit = false;
  } else if (node.defined == Xml{}) {
    // Who defines it manually has the right file.
    const Xml at_hand = node.live != Xml{} ? node.live : s.history.current;
    // It cannot be told from a later edit, which takes the earlier one back.
    const bool overrules = lacks_edit(s, at_hand);
    if (overrules && node.sent == Xml{} && node.live == Xml{}) note_fork(s.history, at_hand);
    node.defined = node.sent != Xml{} ? std::exchange(node.sent, {}) : at_hand;
  }
}

void follow_emulator(const Scene& s, NodeId n, BootDeeds& deeds) {
  NodeDefinitions& node = s.on(n);
  if (!fakes::active(s.cell(n))) {
    node.live = {};
  } else if (node.live == Xml{}) {
    node.live = node.defined != Xml{} ? node.defined : s.history.current;
    node.has_edit = false;
    if (!s.started_manually.contains(n)) return judge_agents_boot(s, n, deeds);
    if (n == s.history.host) arrive(s.history, n);
    if (lacks_edit(s, node.live)) note_fork(s.history, node.live);
    if (node.live.edit < s.history.last.edit) note_rival(s.history, s.history.last.edit);
  }
}

void follow_writes(const Scene& s, NodeId n) {
  History& h = s.history;
  const Xml xml = s.on(n).live;
  if (xml != h.current) {
    note_fork(h, xml);
  } else if (h.host == NodeId::none || !fakes::executing(s.cell(h.host))) {
    arrive(h, n);
  } else if (n != h.host) {
    h.doubled_images |= 1U << xml.image;
  }
  if (h.written[xml.image] != h.clock) h.written[xml.image] = ++h.clock;
}

const PackedVersion& newest_version(const Scene& s) {
  const PackedVersion* newest = &s.shared.version;
  for (const NodeDefinitions& node : s.nodes) {
    if (node.secret.version.number() > newest->number()) newest = &node.secret.version;
  }
  return *newest;
}

template <class Use>
void for_each_time(const Scene& s, Use&& use) {
  History& h = s.history;
  for (auto* time : {&h.clock, &h.arrived, &h.changed, &s.shared.version.stamp}) use(*time);
  for (std::size_t image = 1; image <= h.last.image; ++image) {
    use(h.written[image]);
    use(h.left[image]);
  }
  for (NodeDefinitions& node : s.nodes) {
    for (auto* time : {&node.own.version.stamp, &node.secret.version.stamp, &node.decided}) {
      use(*time);
    }
  }
  for_each_knowledge(s, [&](Knowledge& k) { use(k.as_of); });
}

}  // namespace

bool lies_on(const History& h, std::uint8_t image, std::uint8_t base) {
  for (std::uint8_t below = h.backing[image]; below != 0; below = h.backing[below]) {
    if (below == base) return true;
  }
  return false;
}

void note_rival(History& h, std::uint8_t edit) {
  h.rival_edit = h.rival_edit == 0 ? edit : std::min(h.rival_edit, edit);
}

void make_current(const Scene& s, Xml xml) {
  History& h = s.history;
  h.left[h.current.image] = h.changed = ++h.clock;
  h.left[xml.image] = 0;
  h.current = xml;
  h.due_edit = xml.edit;
  for_each_knowledge(s, [&](Knowledge& k) { k.edit = std::min<std::uint32_t>(k.edit, xml.edit); });
}

void note_change(const Scene& s, Xml xml) {
  History& h = s.history;
  const auto knows_host = [&](const VersionStore& store) { return store.told.as_of >= h.arrived; };
  bool is_known = true;
  for (const NodeId n : s.node_list) {
    is_known = is_known && knows_host(s.has_directory ? s.shared : s.on(n).secret);
  }
  // Only a person makes a transient guest, also on a node that the claim still names.
  const bool is_manual = s.started_manually.contains(s.self) || !s.cell(s.self).defined;
  // No save had found this run, so nobody can order its change.
  if (is_manual && !is_known) note_fork(h, h.current);
  make_current(s, xml);
  h.is_news = true;
}

void note_known(const Scene& s) {
  History& h = s.history;
  tell_stores(s, {h.changed, h.current.edit}, std::exchange(h.is_news, false));
}

void note_look(const Scene& s, NodeId n) {
  if (shows_the_guest(s, n)) note_known(s);
}

// An edit applies or is reported.
void note_removal(const Scene& s, NodeId n) {
  if (!std::exchange(s.on(n).has_edit, false)) return;
  const std::uint8_t edit = s.on(n).defined.edit;
  s.history.due_edit = std::max(s.history.due_edit, edit);
  s.history.saved.add({.edit = edit});
  // Without any record of the last run, nobody can tell that the edit will not apply.
  const bool is_hidden =
      s.history.has_lost_records || (s.reads_shared && !s.answering.contains(s.history.host));
  if (is_hidden && reachable_knowledge(s).as_of < s.history.arrived) return;
  tell_stores(s, {.edit = edit}, false);
}

void note_decision(const Scene& s) {
  History& h = s.history;
  NodeDefinitions& self = s.on(s.self);
  self.decided = h.changed;
  self.could_know = reachable_knowledge(s);
  if (shows_the_guest(s, h.host)) self.could_know.add({h.changed, h.current.edit});
  // A boot is a chance to write the notice that is owed.
  if (s.writes_shared && std::exchange(self.has_news, false)) s.shared.told.add(self.own.told);
  // From now on nobody can tell that the guest has not run since it was on its host.
  arrive(h, h.host);
}

// Until Finish the target keeps the definition that it had.
void follow_migration(const Scene& s, NodeId source, NodeId target, const fakes::Migration& m) {
  NodeDefinitions& there = s.on(target);
  if (s.cell(target).role == fakes::Role::target && there.live == Xml{}) {
    there.live = s.on(source).live;
    s.history.migrating = s.dump(source);
  }
  if (m.finish != fakes::Message::done || s.history.migrating == Xml{}) return;
  there.defined = std::exchange(s.history.migrating, {});
  there.has_edit = false;
}

void follow_cells(const Scene& s, BootDeeds& deeds) {
  if (!s.is_migrating) s.history.migrating = {};
  s.history.was_excused |= s.is_excused;
  for (const NodeId n : NodeSet::first(static_cast<unsigned>(s.nodes.size()))) {
    NodeDefinitions& node = s.on(n);
    follow_definition(s, n);
    follow_emulator(s, n, deeds);
    const Seen seen = classify(fakes::observe(s.cell(n)));
    if (seen == Seen::executing) follow_writes(s, n);
    // libvirt rewrites the domain's files.
    if (std::exchange(node.seen, seen) != seen) node.wakes_watcher = seen != Seen::absent;
    if (!s.up.contains(n)) node.is_announced = false;
    if (node.is_announced) s.history.is_unconfirmed = true;
  }
}

bool is_in_doubt(const Scene& s) {
  const History& h = s.history;
  if (h.is_unconfirmed || h.has_lost_records || (h.forked_images | h.doubled_images) != 0)
    return true;
  // A refusal is right then, and the agent cannot follow all that people do behind its back.
  if (h.was_excused && newest_version(s).xml.image != h.current.image) return true;
  // A node that had lost its records was away at the last boot.
  const auto is_rebuilt = [](const NodeDefinitions& node) {
    return std::ranges::any_of(
        std::array{node.own.version, node.secret.version},
        [](const PackedVersion& v) { return v.stamp == 1 && v.home != NodeId::none; });
  };
  if (std::ranges::any_of(s.nodes, is_rebuilt)) return true;
  // A version remembers only so many that it has superseded, and takes an older one for unknown.
  const auto is_full = [](const NodeDefinitions& n) {
    return n.secret.version.former.back() != Xml{};
  };
  const auto has_doubt = [](const NodeDefinitions& n) {
    return n.secret.version.phase == definitions::Phase::interrupted &&
           n.secret.version.former.back() == Xml{};
  };
  if (std::ranges::any_of(s.nodes, is_full) && std::ranges::any_of(s.nodes, has_doubt)) return true;
  Knowledge kept = s.has_directory ? s.shared.told : Knowledge{};
  const std::uint32_t last_change = *std::max_element(h.left.begin(), h.left.end());
  if (s.is_unconnected)
    return kept.as_of < last_change || s.shared.version.phase == definitions::Phase::changing;
  for (const NodeDefinitions& node : s.nodes) kept.add(node.secret.told);
  const bool is_kept = kept.as_of >= last_change;
  return !is_kept &&
         !(kept.as_of >= h.arrived && h.host != NodeId::none && s.dump(h.host) == h.current);
}

// 0, 1 and 2 have a meaning of their own.
void rank_times(const Scene& s) {
  std::array<std::uint32_t, 9 + 2 * History::most_images + std::size_t{6} * max_nodes> times{0, 1,
                                                                                             2};
  auto end = times.begin() + 3;
  for_each_time(s, [&](std::uint32_t time) {
    if (std::find(times.begin(), end, time) == end) *end++ = time;
  });
  std::sort(times.begin(), end);
  for_each_time(s, [&](std::uint32_t& time) {
    time = static_cast<std::uint32_t>(std::find(times.begin(), end, time) - times.begin());
  });
}

}  // namespace xvm::sim
