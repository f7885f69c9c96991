// When `xvm switch` may set its wish, a location constraint, and when that goes. Pacemaker reboots
// a guest whose constraints change in mid-migration. Each verdict follows from one look at the
// cluster, so `xvm attend` on any node finishes for a command that was killed.
//
//   judge_wish({.is_ours = true, .is_under_way = true}) == WishMove::wait
#pragma once

#include <cstdint>

namespace xvm::attendance {

struct SwitchView {
  bool is_under_way = false;  // an action runs or is planned, or a migration is half done
  bool is_there = false;      // on the target alone
  bool is_managed = true;
  bool target_is_member = true;
  bool target_takes_guests = true;  // neither in standby nor in maintenance, and not stopping
};

enum class SwitchMove : std::uint8_t { wait, is_there, unmanaged, offline, closed, wish };

constexpr SwitchMove judge_switch(const SwitchView& v) {
  if (v.is_there && !v.is_under_way) return SwitchMove::is_there;
  if (!v.is_managed) return SwitchMove::unmanaged;
  if (v.is_under_way) return SwitchMove::wait;
  if (!v.target_is_member) return SwitchMove::offline;
  return v.target_takes_guests ? SwitchMove::wish : SwitchMove::closed;
}

struct WishView {
  bool is_ours = false;  // not that of crm_resource --move
  bool is_quorate = true;
  bool is_under_way = false;
  bool is_there = false;
  bool would_go_back = false;  // without the wish
};

enum class WishMove : std::uint8_t {
  done,
  wait,
  remove,
  hand_over,  // it stays, as if an administrator had set it
};

constexpr WishMove judge_wish(const WishView& v) {
  if (!v.is_ours) return WishMove::done;
  if (!v.is_quorate || v.is_under_way) return WishMove::wait;
  return v.is_there && v.would_go_back ? WishMove::hand_over : WishMove::remove;
}

}  // namespace xvm::attendance
