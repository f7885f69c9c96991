// What `xvm leave --holds` does before Pacemaker stops on its node. Pacemaker leaves an unmanaged
// resource active there, and fences the node once that resource is managed again.
//
//   task_before_leave({.hold = Hold::retry, .is_here = true}) == Task::release_hold
#pragma once

#include "model/node/task.hpp"

namespace xvm::node {

struct HeldResource {
  Hold hold = Hold::none;
  // What a held guest needs may have started here since the last revision of the holds.
  bool is_held_after_revision = false;
  bool is_here = false;
  bool is_nowhere = false;  // as in the middle of its refresh
};

constexpr Task task_before_leave(const HeldResource& r) {
  if (is_ours(r.hold) && r.is_nowhere) return Task::rescue;
  return is_ours(r.hold) && r.is_here ? Task::release_hold : Task::none;
}

// Whether the command looks again, until its timeout.
constexpr bool delays_leave(const HeldResource& r) {
  const bool is_dependency = r.hold == Hold::dependency || r.is_held_after_revision;
  return (is_dependency && r.is_here) || task_before_leave(r) == Task::rescue;
}

}  // namespace xvm::node
