#include "fakes/pacemaker/dependencies.hpp"
#include "fakes/pacemaker/step.hpp"

#include <algorithm>

namespace xvm::fakes::pacemaker {

// --- scores --------------------------------------------------------------------------------------

// Scores of one resource, and how wishes of others are merged into them (Pacemaker Explained,
// "Colocation Properties"; order and rounding as Pacemaker 2.1.5 does it).

namespace {

// A small factor must not swallow a wish.
Score attenuated(Score score, float factor) {
  const float exact = factor * static_cast<float>(score);
  const auto rounded = static_cast<Score>(exact < 0 ? exact - 0.5f : exact + 0.5f);
  if (rounded != 0 || score == 0) return rounded;
  return factor > 0 ? 1 : (factor < 0 ? -1 : 0);
}

// An unmanaged address wants to stay at all costs, and so draws its guest to it.
void add_wish_of_address(const Assignment& a, const Resource& guest, Scores& scores, Score wish) {
  if (guest.address_managed || !a.available.contains(guest.address)) return;
  Scores work = scores;
  work[xvm::index(guest.address)] = add_scores(wish, work[xvm::index(guest.address)]);
  if (any_available(a, work)) scores = work;
}

struct Need {
  std::int32_t memory = 0;
  std::int32_t movable = 0;

  Need with(const ResourceConfig& c) const {
    return {memory + c.memory, movable + (c.is_movable ? c.memory : 0)};
  }
};

struct Merge {
  const Machine& m;
  Assignment& a;

  Score wish_for(ResourceId other, NodeId n) const {
    const Score score = a.scores[index(other)][xvm::index(n)];
    return a.available.contains(n) && score > -infinity ? score : -infinity;
  }
  void add_one(ResourceId other, Scores& scores, float factor) const {
    for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
      const Score score = wish_for(other, node_at(i));
      if (factor < 0 && score < 0) continue;  // no wish to be where the other cannot be
      scores[i] = add_scores(attenuated(score, factor), scores[i]);
    }
  }
  // `others` = those that `other` wants to be with; else those that want to be with it.
  void of_others(ResourceId other, Scores& scores, float factor, bool with_others) const {
    for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
      const ResourceId dependent = resource_at(i);
      if (!m.v.has(dependent)) continue;
      if (with_others != (dependent == other)) continue;
      const ResourceConfig& c = m.v.config(dependent);
      for (unsigned k = 0; k < c.colocation_count; ++k) {
        const Colocation& x = c.colocations[k];
        if (!with_others && x.with != other) continue;
        const ResourceId next = with_others ? x.with : dependent;
        const float sign = factor < 0 ? -1.0f : 1.0f;  // a chain does not grow weaker
        add(next, scores, sign * static_cast<float>(x.score) / static_cast<float>(infinity),
            with_others, false);
      }
    }
    if (with_others) return;
    add_wish_of_address(a, m.v.resource(other), scores, factor < 0 ? -infinity : infinity);
  }
  void add(ResourceId other, Scores& scores, float factor, bool with_others, bool first) const {
    if (!m.v.has(other) || a.merging[index(other)]) return;
    a.merging[index(other)] = true;
    Scores work = scores;
    if (!first) add_one(other, work, factor);
    if (any_available(a, work)) {
      of_others(other, work, factor, with_others);
      scores = work;
    } else if (first) {
      scores = work;
    }
    a.merging[index(other)] = false;
  }
};

}  // namespace

Scores own_scores(const Machine& m, const Assignment& a, ResourceId r) {
  const Resource& resource = m.v.resource(r);
  const Status& s = a.status[index(r)];
  Scores scores{};
  for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
    const NodeId n = node_at(i);
    Score score = add_scores(resource.config.location[i], resource.fallback == n ? 1 : 0);
    if (resource.preferred == n || resource.job_target == n) score = add_scores(score, infinity);
    if ((resource.bans | resource.job_bans | resource.health_bans).contains(n)) score = -infinity;
    if (!resource.managed) {
      if (s.active.contains(n)) score = add_scores(score, infinity);
    } else if (s.active == NodeSet::of(n)) {
      score = add_scores(score, resource.config.stickiness);
    }
    if (is_banned_by_failures(m.v.cell(r, n), m.v.config(r))) score = -infinity;
    if (a.has_dependencies && m.v.cell(r, n).stop.result == Result::failed) score = -infinity;
    scores[i] = score;
  }
  return scores;
}

bool any_available(const Assignment& a, const Scores& scores) {
  for (const NodeId n : a.available) {
    if (scores[xvm::index(n)] >= 0) return true;
  }
  return false;
}

void add_wishes(const Machine& m, Assignment& a, ResourceId other, Scores& scores, float factor,
                bool with_others) {
  const Merge merge{m, a};
  merge.add(other, scores, factor, with_others, /*first=*/with_others);
}

// --- assignment ----------------------------------------------------------------------------------

// Where every resource shall run: one resource after the other takes its best node.

namespace {

struct Assigner {
  const Machine& m;
  Assignment& a;
  bool quorate;

  bool by_capacity() const { return m.v.cluster->placement != PlacementStrategy::by_count; }
  Scores& scores(ResourceId r) const { return a.scores[index(r)]; }
  Score score(ResourceId r, NodeId n) const { return a.scores[index(r)][xvm::index(n)]; }
  std::int32_t memory(NodeId n) const { return a.memory_left[xvm::index(n)]; }

  Score effective(ResourceId r, NodeId n) const {
    if (!a.available.contains(n)) return -infinity;
    return r == ResourceId::none ? 0 : score(r, n);
  }
  // Is x better than y for r? Without r: as good nodes as such.
  bool before(ResourceId r, NodeId x, NodeId y, NodeId current) const {
    if (effective(r, x) != effective(r, y)) return effective(r, x) > effective(r, y);
    if (m.v.cluster->placement == PlacementStrategy::minimal) return x < y;
    const bool balanced = m.v.cluster->placement == PlacementStrategy::balanced;
    if (balanced && memory(x) != memory(y)) return memory(x) > memory(y);
    const auto count = [this](NodeId n) { return a.count[xvm::index(n)]; };
    if (count(x) != count(y)) return count(x) < count(y);
    if (x == current || y == current) return x == current;
    return x < y;
  }
  NodeId best_of_all(ResourceId r, NodeId current) const {
    NodeId best = node_at(0);
    for (unsigned i = 1; i < m.v.cluster->node_count; ++i) {
      if (before(r, node_at(i), best, current)) best = node_at(i);
    }
    return best;
  }

  // Those that must be where r is need their memory there too.
  Need need_with_company(ResourceId r) const {
    Need sum = Need{}.with(m.v.config(r));
    for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
      const ResourceId other = resource_at(i);
      if (!a.assigned[i] && is_company(r, other)) sum = sum.with(m.v.config(other));
    }
    return sum;
  }
  bool is_company(ResourceId r, ResourceId other) const {
    if (!m.v.has(other) || other == r) return false;
    return must_be_with(other, r) || must_be_with(r, other);
  }
  bool must_be_with(ResourceId dependent, ResourceId primary) const {
    const ResourceConfig& c = m.v.config(dependent);
    for (unsigned k = 0; k < c.colocation_count; ++k) {
      if (c.colocations[k].with == primary && c.colocations[k].score >= infinity) return true;
    }
    return false;
  }
  bool fits(NodeId n, Need need) const {
    return (need.memory == 0 || need.memory <= memory(n)) &&
           (need.movable == 0 || need.movable <= a.movable_left[xvm::index(n)]);
  }
  // Bans nodes without room for all of the company; if none has, those without room for r.
  void ban_full_nodes(ResourceId r) const {
    if (!by_capacity()) return;
    const Need together = need_with_company(r);
    bool any = false;
    for (const NodeId n : a.available) any = any || (score(r, n) >= 0 && fits(n, together));
    const Need need = any ? together : Need{}.with(m.v.config(r));
    for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
      if (!fits(node_at(i), need)) scores(r)[i] = -infinity;
    }
  }

  void take(ResourceId r, NodeId n) const {
    a.assigned[index(r)] = true;
    a.chosen[index(r)] = n;
    if (n == NodeId::none) return;
    ++a.count[xvm::index(n)];
    const Need need = Need{}.with(m.v.config(r));
    a.memory_left[xvm::index(n)] -= need.memory;
    a.movable_left[xvm::index(n)] -= need.movable;
  }
  bool allowed(ResourceId r, NodeId n) const {
    return n != NodeId::none && a.available.contains(n) && score(r, n) >= 0;
  }
  void take_best(ResourceId r) const {
    ban_full_nodes(r);
    const NodeId current = current_node(a.status[index(r)], a.clean);
    const NodeId best = best_of_all(r, current);
    NodeId chosen = best;
    if (score(r, best) > 0 && a.available.contains(best) && allowed(r, current) &&
        score(r, current) == score(r, best)) {
      chosen = current;  // as good as any: it stays
    }
    take(r, allowed(r, chosen) ? chosen : NodeId::none);
  }

  void be_with(ResourceId r, const Colocation& x) const {
    if (!m.v.has(x.with)) return;
    const Scores before_it = scores(r);
    assign(x.with);
    if (!a.assigned[index(x.with)]) return;  // a circle
    Scores work = scores(r);
    const NodeId there = a.chosen[index(x.with)];
    if (there == NodeId::none && x.score < 0) return;
    for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
      if (there == NodeId::none) {
        work[i] = add_scores(-x.score, work[i]);
      } else if (node_at(i) == there) {
        if (x.score < infinity) work[i] = add_scores(x.score, work[i]);
      } else if (x.score >= infinity) {
        work[i] = -infinity;
      }
    }
    const bool mandatory = x.score >= infinity || x.score <= -infinity;
    if (mandatory || any_available(a, work)) scores(r) = work;
    if (!mandatory && x.score < 0 && !any_available(a, scores(r))) scores(r) = before_it;
  }
  void be_with_storage(ResourceId r) const {
    for (const NodeId n : NodeSet::first(m.v.cluster->node_count).without(a.storage)) {
      scores(r)[xvm::index(n)] = -infinity;
    }
  }
  // Which of two constraints counts first: that to or of the more important resource.
  void colocations(ResourceId r) const {
    const ResourceConfig& c = m.v.config(r);
    if (c.needs_storage) be_with_storage(r);
    std::uint8_t done = 0;
    for (unsigned round = 0; round < c.colocation_count; ++round) {
      unsigned next = max_colocations;
      for (unsigned k = 0; k < c.colocation_count; ++k) {
        if ((done >> k & 1) == 0 && (next == max_colocations || sooner(c, k, next))) next = k;
      }
      done = static_cast<std::uint8_t>(done | (1u << next));
      be_with(r, c.colocations[next]);
    }
    wishes_of_dependents(r);
    add_wish_of_address(a, m.v.resource(r), scores(r), infinity);
  }
  bool sooner(const ResourceConfig& c, unsigned k, unsigned than) const {
    return more_important(c.colocations[k].with, c.colocations[than].with);
  }
  bool more_important(ResourceId x, ResourceId y) const {
    const Score px = m.v.has(x) ? m.v.config(x).priority : 0;
    const Score py = m.v.has(y) ? m.v.config(y).priority : 0;
    return px != py ? px > py : x < y;
  }
  void wishes_of_dependents(ResourceId r) const {
    std::uint64_t done = 0;
    for (;;) {
      ResourceId next = ResourceId::none;
      const Colocation* wish = nullptr;
      for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
        const ResourceId d = resource_at(i);
        if (!m.v.has(d) || (done >> i & 1) != 0) continue;
        const Colocation* x = wish_of(d, r);
        if (x == nullptr || (next != ResourceId::none && !more_important(d, next))) continue;
        next = d;
        wish = x;
      }
      if (next == ResourceId::none) return;
      done |= std::uint64_t{1} << index(next);
      add_wishes(m, a, next, scores(r),
                 static_cast<float>(wish->score) / static_cast<float>(infinity));
    }
  }
  const Colocation* wish_of(ResourceId dependent, ResourceId primary) const {
    const ResourceConfig& c = m.v.config(dependent);
    for (unsigned k = 0; k < c.colocation_count; ++k) {
      if (c.colocations[k].with == primary) return &c.colocations[k];
    }
    return nullptr;
  }

  void assign(ResourceId r) const {
    if (a.assigned[index(r)] || a.under_way[index(r)]) return;
    a.under_way[index(r)] = true;
    colocations(r);
    a.under_way[index(r)] = false;
    const Resource& resource = m.v.resource(r);
    const Status& s = a.status[index(r)];
    const NoQuorumPolicy policy = m.v.cluster->no_quorum_policy;
    if (!resource.managed || s.blocked) return take(r, current_node(s, a.clean));
    const bool stop = !resource.enabled || (!quorate && policy == NoQuorumPolicy::stop);
    const bool frozen = !quorate && policy == NoQuorumPolicy::freeze && s.active.empty();
    if (stop || frozen) return take(r, NodeId::none);
    take_best(r);
  }

  bool goes_first(ResourceId x, ResourceId y) const {
    const Score px = m.v.config(x).priority, py = m.v.config(y).priority;
    if (px != py) return px > py;
    if (!by_capacity()) return false;
    return compare_wishes(x, y) < 0;
  }
  // -1: x is placed before y: it wants more to stay, or to be on the better nodes.
  int compare_wishes(ResourceId x, ResourceId y) const {
    Scores sx = scores(x), sy = scores(y);
    add_wishes(m, a, x, sx, 1.0f, /*with_others=*/true);
    add_wishes(m, a, y, sy, 1.0f, /*with_others=*/true);
    const auto at_home = [this](ResourceId r, const Scores& s) {
      const NodeId n = current_node(a.status[index(r)], a.clean);
      return n == NodeId::none ? -infinity : s[xvm::index(n)];
    };
    if (at_home(x, sx) != at_home(y, sy)) return at_home(x, sx) > at_home(y, sy) ? -1 : 1;
    NodeSet rest = NodeSet::first(m.v.cluster->node_count);
    while (!rest.empty()) {
      NodeId best = NodeId::none;
      for (const NodeId n : rest) {
        if (best == NodeId::none || before(ResourceId::none, n, best, NodeId::none)) best = n;
      }
      rest = rest.without(best);
      const Score wx = sx[xvm::index(best)], wy = sy[xvm::index(best)];
      if (wx != wy) return wx > wy ? -1 : 1;
    }
    return 0;
  }
  // A stable insertion sort: the order of the CIB decides between equals.
  unsigned sort(std::array<ResourceId, max_resources>& order) const {
    unsigned size = 0;
    for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
      if (!m.v.has(resource_at(i))) continue;
      unsigned at = size++;
      for (; at > 0 && goes_first(resource_at(i), order[at - 1]); --at) order[at] = order[at - 1];
      order[at] = resource_at(i);
    }
    return size;
  }
};

// The scheduler reads one node's history after the other, and notes the target of a migration
// before its source.
NodeId listed_first(const Machine& m, ResourceId r, const Status& s) {
  for (const NodeId n : s.active) {
    const Cell& cell = m.v.cell(r, n);
    const bool is_source =
        cell.migrate_to.order > std::max(cell.start.order, cell.migrate_from.order);
    return is_source && s.active.contains(cell.migrate_to.peer) ? cell.migrate_to.peer : n;
  }
  return NodeId::none;
}

}  // namespace

void assign_all(const Machine& m, unsigned side, Assignment& a) {
  const NodeSet online = online_members(m, side);
  a.clean = online.without(nodes_to_fence(m, side));
  for (const NodeId n : a.clean) {
    if (!m.v.node(n).standby && !m.v.node(n).shuts_down) a.available = a.available.with(n);
  }
  a.chosen.fill(NodeId::none);
  a.has_dependencies = has_dependencies(m);
  if (a.has_dependencies && has_storage(m)) {
    a.storage = m.v.storage->managed ? a.available : m.v.storage->started;
    for (const NodeId n : a.storage) ++a.count[xvm::index(n)];
  }
  for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
    a.memory_left[i] = m.v.node(node_at(i)).memory;
    a.movable_left[i] = m.v.node(node_at(i)).movable_memory;
  }
  for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
    const ResourceId r = resource_at(i);
    if (!m.v.has(r)) continue;
    a.status[i] = a.has_dependencies ? status_in(m.v, side, r) : assess(m, side, r);
    if (a.has_dependencies) a.status[i].listed_first = listed_first(m, r, a.status[i]);
    a.scores[i] = own_scores(m, a, r);
  }
  // With dependencies it matters that the scheduler places all and only then forbids the starts.
  const bool quorate = a.has_dependencies || m.v.parts[side].quorate ||
                       m.v.cluster->no_quorum_policy == NoQuorumPolicy::ignore;
  const Assigner assigner{m, a, quorate};
  std::array<ResourceId, max_resources> order{};
  const unsigned size = assigner.sort(order);
  for (unsigned i = 0; i < size; ++i) assigner.assign(order[i]);
}

}  // namespace xvm::fakes::pacemaker
