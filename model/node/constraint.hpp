// When `xvm migrate` may set its location constraint, and when that is removed. Pacemaker reboots
// a guest whose constraints change in mid-migration. Each verdict follows from one look at the
// cluster, so the service on any node finishes for a command that was killed.
//
//   judge_constraint({.is_ours = true, .is_under_way = true}) == ConstraintMove::wait
#pragma once

#include <cstdint>

namespace xvm::node {

// cli-prefer
enum class Constraint : std::uint8_t {
  none,
  ours,       // of `xvm migrate`
  temporary,  // ours too, and removed even if the guest then moves
  foreign,
};

constexpr bool is_ours(Constraint c) { return c == Constraint::ours || c == Constraint::temporary; }

struct MigrateView {
  bool is_under_way = false;  // an action runs or is planned, or a migration is half done
  bool is_there = false;      // on the target alone
  bool is_managed = true;     // or held by us
  bool target_is_member = true;
  bool target_takes_guests = true;  // neither in standby nor in maintenance, and not stopping
};

enum class MigrateMove : std::uint8_t { wait, is_there, unmanaged, offline, closed, constrain };

constexpr MigrateMove judge_migrate(const MigrateView& v) {
  if (v.is_there && !v.is_under_way) return MigrateMove::is_there;
  if (!v.is_managed) return MigrateMove::unmanaged;
  if (v.is_under_way) return MigrateMove::wait;
  if (!v.target_is_member) return MigrateMove::offline;
  return v.target_takes_guests ? MigrateMove::constrain : MigrateMove::closed;
}

struct ConstraintView {
  bool is_ours = false;  // not that of crm_resource --move
  bool is_quorate = true;
  bool is_under_way = false;
  bool is_there = false;
  bool would_go_back = false;  // without the constraint
};

enum class ConstraintMove : std::uint8_t {
  done,
  wait,
  remove,
  keep,  // it stays, as if an administrator had set it
};

constexpr ConstraintMove judge_constraint(const ConstraintView& v) {
  if (!v.is_ours) return ConstraintMove::done;
  if (!v.is_quorate || v.is_under_way) return ConstraintMove::wait;
  return v.is_there && v.would_go_back ? ConstraintMove::keep : ConstraintMove::remove;
}

}  // namespace xvm::node
