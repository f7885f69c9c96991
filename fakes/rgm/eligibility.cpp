#include "fakes/rgm/step.hpp"

namespace xvm::fakes::rgm {

// --- configure -----------------------------------------------------------------------------------

namespace {

using Set = std::uint64_t;
constexpr Set one(GroupId g) { return Set{1} << index(g); }

bool is_strong(Affinity a) { return a != Affinity::weak_positive && a != Affinity::weak_negative; }

Set strong_targets(const GroupConfig& c) {
  Set targets = 0;
  for (unsigned i = 0; i < c.affinity_count; ++i) {
    if (is_strong(c.affinities[i].kind)) targets |= one(c.affinities[i].target);
  }
  return targets;
}

// Is `g` among what its own strong affinities lead to, when it has the new configuration?
bool circular(const View& v, GroupId g, const GroupConfig& c) {
  Set reached = strong_targets(c);
  for (Set before = 0; before != reached;) {
    before = reached;
    for (unsigned i = 0; i < v.group_capacity; ++i) {
      const GroupId other = static_cast<GroupId>(i);
      if (other != g && (reached & one(other)) != 0) {
        reached |= strong_targets(v.group(other).config);
      }
    }
  }
  return (reached & one(g)) != 0;
}

ConfigError check_nodes(const View& v, const GroupConfig& c) {
  if (c.node_count == 0 || c.node_count > max_nodes) return ConfigError::empty_node_list;
  for (unsigned i = 0; i < c.node_count; ++i) {
    if (!v.has(c.node_list[i])) return ConfigError::unknown_node;
    if (rank(c, c.node_list[i]) != i) return ConfigError::node_twice;
  }
  return ConfigError::none;
}

ConfigError check_affinities(const View& v, GroupId g, const GroupConfig& c) {
  if (c.affinity_count > max_affinities) return ConfigError::unknown_affinity_target;
  for (unsigned i = 0; i < c.affinity_count; ++i) {
    const GroupId target = c.affinities[i].target;
    if (target == g) return ConfigError::affinity_to_itself;
    if (!v.has(target)) return ConfigError::unknown_affinity_target;
  }
  return circular(v, g, c) ? ConfigError::circular_affinities : ConfigError::none;
}

ConfigError check_numbers(const GroupConfig& c) {
  if (c.retry_count > 10) return ConfigError::retry_count_above_10;
  for (const std::uint16_t duration_s :
       {c.retry_interval_s, c.thorough_probe_interval_s, c.start_timeout_s, c.stop_timeout_s,
        c.probe_timeout_s, c.boot_timeout_s, c.validate_timeout_s, c.pingpong_interval_s}) {
    if (duration_s == 0) return ConfigError::duration_of_0_s;
  }
  return ConfigError::none;
}

bool somebody_leans_on(const View& v, GroupId g) {
  for (unsigned i = 0; i < v.group_capacity; ++i) {
    const GroupConfig& c = v.groups[i].config;
    for (unsigned a = 0; c.exists && a < c.affinity_count; ++a) {
      if (c.affinities[a].target == g) return true;
    }
  }
  return false;
}

bool busy(const View& v, GroupId g) {
  const Group& group = v.group(g);
  return v.has(g) &&
         (group.phase != Phase::idle || group.check != Check::none || !group.validating.empty());
}

ConfigError remove(const View& v, GroupId g) {
  if (v.group(g).master != NodeId::none) return ConfigError::group_busy;
  if (somebody_leans_on(v, g)) return ConfigError::unknown_affinity_target;
  v.group(g) = Group{};
  v.group(g).config.exists = false;
  return ConfigError::none;
}

}  // namespace

ConfigError configure_view(View view, GroupId g, const GroupConfig& config) {
  if (index(g) >= view.group_capacity) return ConfigError::no_such_position;
  if (busy(view, g)) return ConfigError::group_busy;
  if (!config.exists) return remove(view, g);
  for (const ConfigError e :
       {check_nodes(view, config), check_affinities(view, g, config), check_numbers(config)}) {
    if (e != ConfigError::none) return e;
  }
  if (!view.has(g)) view.group(g) = Group{};
  view.group(g).config = config;
  return ConfigError::none;
}

// --- eligibility ---------------------------------------------------------------------------------

namespace {

template <class F>
bool any_group(const View& v, F&& test) {
  for (unsigned i = 0; i < v.group_capacity; ++i) {
    const GroupId g = static_cast<GroupId>(i);
    if (v.has(g) && test(g)) return true;
  }
  return false;
}

bool is_strong_positive(Affinity a) {
  return a == Affinity::strong_positive || a == Affinity::strong_positive_delegating;
}

// Weak affinities kept at the node, minus those broken there.
int weak_score(const View& v, GroupId g, NodeId node) {
  const GroupConfig& c = v.group(g).config;
  int score = 0;
  for (unsigned i = 0; i < c.affinity_count; ++i) {
    const AffinityTo& a = c.affinities[i];
    if (!claims_node(v, a.target, node)) continue;
    if (a.kind == Affinity::weak_positive) ++score;
    if (a.kind == Affinity::weak_negative) --score;
  }
  return score;
}

bool strong_ones_allow(const View& v, GroupId g, NodeId node) {
  const GroupConfig& c = v.group(g).config;
  for (unsigned i = 0; i < c.affinity_count; ++i) {
    const AffinityTo& a = c.affinities[i];
    if (is_strong_positive(a.kind) && !keeps_company(v, a.target, node)) return false;
    if (a.kind == Affinity::strong_negative && claims_node(v, a.target, node)) return false;
  }
  return true;
}

}  // namespace

unsigned rank(const GroupConfig& config, NodeId node) {
  for (unsigned i = 0; i < config.node_count; ++i) {
    if (config.node_list[i] == node) return i;
  }
  return not_in_list;
}

bool node_takes_groups(const View& v, NodeId node) {
  return v.has(node) && v.node(node).state == NodeState::up && !v.node(node).rebooting;
}

bool declares(const View& v, GroupId g, Affinity kind, GroupId target) {
  const GroupConfig& c = v.group(g).config;
  for (unsigned i = 0; i < c.affinity_count; ++i) {
    if (c.affinities[i].target == target && c.affinities[i].kind == kind) return true;
  }
  return false;
}

bool declares_strong_positive(const View& v, GroupId g, GroupId target) {
  return declares(v, g, Affinity::strong_positive, target) ||
         declares(v, g, Affinity::strong_positive_delegating, target);
}

bool keeps_company(const View& v, GroupId g, NodeId node) {
  const Group& group = v.group(g);
  if (group.cause == Cause::restart) return group.master == node || group.heading == node;
  if (group.master != node) return false;
  return v.cell(g, node).rg != RgState::pending_offline || group.phase == Phase::evicting;
}

bool claims_node(const View& v, GroupId g, NodeId node) {
  return v.group(g).master == node || v.group(g).heading == node;
}

bool presses(const View& v, GroupId g, NodeId node) {
  const Group& group = v.group(g);
  if (group.master == node) return true;
  return group.heading == node &&
         (group.phase == Phase::evicting || group.phase == Phase::making_room);
}

bool must_make_room(const View& v, GroupId g, NodeId node) {
  return any_group(v, [&](GroupId other) {
    return v.group(other).master == node && declares(v, other, Affinity::strong_negative, g);
  });
}

bool affinities_allow(const View& v, GroupId g, NodeId node) {
  const bool hangs = any_group(v, [&](GroupId other) {
    return v.cell(other, node).rg == RgState::error_stop_failed &&
           declares(v, other, Affinity::strong_negative, g);
  });
  return !hangs && strong_ones_allow(v, g, node);
}

bool may_run(const View& v, GroupId g, NodeId node) {
  return rank(v.group(g).config, node) != not_in_list && node_takes_groups(v, node) &&
         affinities_allow(v, g, node);
}

bool eligible(const View& v, GroupId g, NodeId node) {
  return may_run(v, g, node) && !v.node(node).evacuated && !v.cell(g, node).pingpong;
}

// An administrator's wish and a restart in place overrule ping-pong and evacuation.
bool heading_holds(const View& v, GroupId g) {
  const Group& group = v.group(g);
  switch (group.cause) {
    case Cause::switch_to:
    case Cause::restart: return may_run(v, g, group.heading);
    default: return eligible(v, g, group.heading);
  }
}

NodeId best_node(const View& v, GroupId g, NodeSet among) {
  const GroupConfig& c = v.group(g).config;
  NodeId best = NodeId::none;
  int best_score = 0;
  for (unsigned i = 0; i < c.node_count; ++i) {
    const NodeId node = c.node_list[i];
    if (!among.contains(node) || !eligible(v, g, node)) continue;
    const int score = weak_score(v, g, node);
    if (best != NodeId::none && score <= best_score) continue;
    best = node;
    best_score = score;
  }
  return best;
}

}  // namespace xvm::fakes::rgm
