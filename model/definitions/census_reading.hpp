// Small questions to a census, which the ruling and the search for an heir both ask.
#pragma once

#include "model/definitions/ruling.hpp"

namespace xvm::definitions {

// A version's home may have left the node list.
inline Found found_on(const Census& c, NodeId n) {
  return n == NodeId::none ? Found{} : c.found[index(n)];
}

inline NodeSet nodes_where(const Census& c, Seen seen) {
  NodeSet nodes;
  for (const NodeId n : c.nodes) {
    if (found_on(c, n).seen == seen) nodes = nodes.with(n);
  }
  return nodes;
}

inline NodeId silent_peer(const Census& c) {
  for (const NodeId n : c.nodes.without(c.self)) {
    if (!c.kept[index(n)].answered) return n;
  }
  return NodeId::none;
}

inline bool is_superseded(const Version& v, const Mark& m) {
  return v.supersedes_text(m) || v.supersedes_disks(m);
}

inline bool is_new(const Version& v, const Mark& m) { return m != v.mark && !is_superseded(v, m); }

// A boot has linked a claim of its own by now.
inline bool may_have_run(const Census& c) {
  return c.claim.epoch > (c.claim.held_by(c.self) ? 1U : 0U);
}

// A newer version may exist, which would silently outrank an edit that is adopted now.
inline bool is_blind(const Census& c, const Version& v) {
  if (c.has_directory && !c.directory.answered) return true;
  if (c.occasion == Occasion::boot || silent_peer(c) == NodeId::none) return false;
  return v.number < c.notice.number || (!v.exists() && may_have_run(c) && c.node == c.self);
}

}  // namespace xvm::definitions
