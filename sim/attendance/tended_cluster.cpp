#include "sim/attendance/tended_cluster.hpp"

#include <utility>

namespace xvm::sim::attendance {
namespace {

constexpr std::size_t the_command = 2;

// --- Pacemaker -----------------------------------------------------------------------------------

std::uint8_t other_than(std::uint8_t node) { return node == 0 ? 1 : 0; }

bool takes_guests(const State& s, std::uint8_t node) {
  return s.down != node && !(node == 0 && s.in_standby);
}

std::uint8_t chosen_node(const State& s, bool with_wish) {
  std::uint8_t best = s.prefers_home ? 0 : s.node;
  if (with_wish && s.wish != Wish::none) best = 1;
  if (!takes_guests(s, best)) best = other_than(best);
  return takes_guests(s, best) && !s.is_disabled ? best : no_node;
}

bool in_migration(const State& s) {
  return s.phase == Phase::migrates || s.phase == Phase::half_way;
}

Place place_of(const State& s) {
  if (s.phase == Phase::lost) return Place::lost;
  if (s.phase == Phase::left) return Place::left;
  return s.phase == Phase::stopped || s.phase == Phase::unprobed ? Place::nowhere : Place::member;
}

bool is_busy(const State& s) { return s.phase == Phase::migrates || s.phase == Phase::unprobed; }

bool would_act(const State& s) {
  if (s.phase == Phase::stopped) return chosen_node(s, true) != no_node;
  return s.phase != Phase::runs || chosen_node(s, true) != s.node;
}

bool is_under_way(const State& s) {
  return is_busy(s) || s.phase == Phase::half_way || (s.hold == Hold::none && would_act(s));
}

bool is_there(const State& s) {
  return s.node == 1 && (s.phase == Phase::runs || s.phase == Phase::failed);
}

// A refresh finds the guest where it runs.
void refresh(State& s) {
  if (s.phase == Phase::half_way) s.node = other_than(s.node);
  s.phase = Phase::unprobed;
  s.has_migrated = false;
}

class Stepper {
 public:
  Stepper(const State& state, const Decisions& decisions) : s_(state), d_(decisions) {}

  std::vector<Step> all() {
    pacemaker();
    for (const std::uint8_t node : {std::uint8_t{0}, std::uint8_t{1}}) {
      if (s_.down != node) attend(node);
    }
    command();
    if (s_.deeds_left > 0) {
      people();
      misfortune();
    }
    return std::move(steps_);
  }

 private:
  template <class Change>
  void add(const char* name, bool is_certain, const Change& change) {
    State n = s_;
    change(n);
    const bool is_reconfigured = n.hold != s_.hold || n.wish != s_.wish ||
                                 n.in_standby != s_.in_standby || n.is_disabled != s_.is_disabled;
    for (Write& write : n.writes) {
      if (is_reconfigured && d_.writes_are_conditional && write < Write::adopt) {
        write = Write::none;
      }
    }
    if (n != s_) steps_.push_back({name, n, is_certain});
  }
  template <class Change>
  void deed(const char* name, const Change& change) {
    add(name, false, [&](State& n) {
      --n.deeds_left;
      change(n);
    });
  }

  void pacemaker() {
    const std::uint8_t chosen = chosen_node(s_, true);
    const auto go = [&](const char* name, Phase to) {
      add(name, true, [&](State& n) { n.phase = to; });
    };
    if (s_.phase == Phase::migrates) go("migrate_to succeeds", Phase::half_way);
    if (s_.phase == Phase::unprobed) go("probe", Phase::runs);
    if (s_.phase == Phase::lost) go("fence", Phase::stopped);
    if (s_.hold != Hold::none) return;
    if (s_.phase == Phase::runs && chosen == no_node) go("stop", Phase::stopped);
    if (s_.phase == Phase::runs && chosen == other_than(s_.node)) go("migrate_to", Phase::migrates);
    add("act", true, [&](State& n) {
      if (n.phase == Phase::failed) n.harm = Harm::rebooted;
      if (n.phase == Phase::left && !n.is_off_there) n.harm = Harm::running_guest_fenced;
      if (n.phase == Phase::left) n.phase = Phase::stopped;
    });
    // An administrator's change in mid-migration costs a reboot, too: that is not our doing.
    if (s_.phase == Phase::half_way) {
      add("migrate_from", true, [](State& n) {
        n.phase = Phase::runs;
        n.node = other_than(n.node);
        n.has_migrated = true;
        n.was_found = false;
      });
    }
    if (s_.phase == Phase::stopped && chosen != no_node) {
      add("start", true, [&](State& n) {
        n.phase = Phase::runs;
        n.node = chosen;
        n.was_found = false;
      });
    }
  }

  // --- xvm ---------------------------------------------------------------------------------------

  // False: it is done.
  bool tend_hold(State& n, std::size_t who, HoldPurpose purpose) const {
    const Seen there = n.is_off_there ? Seen::defined : Seen::executing;
    const HoldMove move = d_.hold({.hold = n.hold,
                                   .purpose = purpose,
                                   .place = place_of(n),
                                   .is_busy = is_busy(n),
                                   .has_traces = n.phase != Phase::runs || n.has_migrated,
                                   .would_move = would_act(n),
                                   .there = n.is_silent ? Seen::unknown : there,
                                   .is_overdue = true});
    if (move == HoldMove::refresh) {
      if (n.phase == Phase::migrates) n.harm = Harm::rebooted;
      refresh(n);
    }
    if (move == HoldMove::forget_node) n.phase = Phase::stopped;
    if (move == HoldMove::release) n.writes[who] = Write::release;
    if (move == HoldMove::make_stay) n.writes[who] = Write::make_stay;
    return move != HoldMove::done;
  }

  bool tend_wish(State& n, std::size_t who) const {
    const WishMove move = d_.wish({.is_ours = n.wish == Wish::ours,
                                   .is_under_way = is_under_way(n),
                                   .is_there = is_there(n),
                                   .would_go_back = chosen_node(n, false) == 0});
    if (move == WishMove::remove) n.writes[who] = Write::remove_wish;
    if (move == WishMove::hand_over) n.writes[who] = Write::hand_over;
    return move != WishMove::done;
  }

  void write(State& n, std::size_t who) const {
    switch (std::exchange(n.writes[who], Write::none)) {
      case Write::none: break;
      case Write::release:
        if (n.hold == Hold::foreign) n.harm = Harm::foreign_hold_removed;
        n.hold = Hold::none;
        break;
      case Write::make_stay:
        if (n.hold == Hold::foreign) n.harm = Harm::foreign_hold_removed;
        n.hold = Hold::stay;
        break;
      case Write::remove_wish:
        if (n.wish == Wish::foreign) n.harm = Harm::foreign_wish_removed;
        if (n.wish == Wish::ours && in_migration(n)) n.harm = Harm::wish_changed_in_migration;
        n.wish = Wish::none;
        break;
      case Write::hand_over: n.wish = Wish::foreign; break;
      case Write::tend: tend_hold(n, who, HoldPurpose::attend); break;
      case Write::rescue:
        tend_hold(n, who, HoldPurpose::rescue);
        if (n.writes[who] == Write::release && place_of(n) == Place::member) {
          n.harm = Harm::released_early;
        }
        break;
      case Write::adopt:
        if (n.phase == Phase::stopped && d_.adoption(Verb::create)) {
          n.harm = Harm::booted_by_adoption;
        }
        n.was_found = false;
    }
  }

  void attend(std::uint8_t node) {
    if (s_.writes[node] != Write::none) {
      return add("attend writes", true, [&](State& n) { write(n, node); });
    }
    const bool is_active = place_of(s_) != Place::nowhere;
    const bool is_on_both = in_migration(s_);
    const GuestView view{.place = place_of(s_),
                         .is_here = is_active && (s_.node == node || is_on_both),
                         .is_elsewhere = is_active && (s_.node != node || is_on_both),
                         .is_managed = s_.hold == Hold::none,
                         .is_pending = s_.phase == Phase::migrates,
                         .hold = s_.hold,
                         .has_wish = s_.wish == Wish::ours,
                         .was_found = s_.was_found && s_.node == node};
    GuestMemory memory;
    for (const std::int64_t now_s : {1, 1'000}) {
      const Errand errand = d_.errand(view, memory, now_s);
      add("attend looks", true, [&](State& n) {
        if (errand == Errand::tend_hold) n.writes[node] = Write::tend;
        if (errand == Errand::rescue) n.writes[node] = Write::rescue;
        if (errand == Errand::tend_wish) tend_wish(n, node);
        if (errand == Errand::adopt) n.writes[node] = Write::adopt;
      });
    }
  }

  void go_on(State& n) const {
    if (n.writes[the_command] != Write::none) return write(n, the_command);
    switch (n.command) {
      case Command::none: break;
      case Command::switches:
        if (!tend_wish(n, the_command)) n.command = Command::none;
        break;
      case Command::holds:
        if (n.hold == Hold::none) n.hold = Hold::retry;
        n.command = Command::aborts;
        break;
      case Command::aborts:
        n.command = n.phase == Phase::migrates ? Command::clears : Command::lets_move;
        if (n.phase == Phase::migrates && n.hold != Hold::none) n.phase = Phase::failed;
        break;
      case Command::clears:
        if (n.node == 0) n.wish = Wish::none;
        n.command = Command::cancels;
        break;
      case Command::cancels:
        if (!tend_hold(n, the_command, HoldPurpose::cancel)) n.command = Command::none;
        break;
      case Command::lets_move:
        if (!tend_hold(n, the_command, HoldPurpose::let_move)) n.command = Command::none;
    }
  }

  void command() {
    add("the command goes on", false, [&](State& n) { go_on(n); });
    add("the command is killed", false, [](State& n) {
      n.command = Command::none;
      n.writes[the_command] = Write::none;
    });
  }

  // --- people and misfortune ---------------------------------------------------------------------

  void people() {
    const SwitchMove begin = d_.begin({.is_under_way = is_under_way(s_),
                                       .is_there = is_there(s_),
                                       .is_managed = s_.hold == Hold::none,
                                       .target_is_member = s_.down != 1});
    if (s_.command == Command::none && begin == SwitchMove::wish) {
      deed("xvm switch", [](State& n) {
        if (in_migration(n)) n.harm = Harm::wish_changed_in_migration;
        n.wish = Wish::ours;
        n.command = Command::switches;
      });
    }
    if (s_.command == Command::none && s_.phase == Phase::migrates) {
      deed("xvm switch --cancel", [](State& n) { n.command = Command::holds; });
    }
    deed("unmanage", [](State& n) { n.hold = Hold::foreign; });
    // As the manual says: not before a refresh, and not on a node that left.
    if (s_.phase == Phase::runs || s_.phase == Phase::stopped) {
      deed("manage", [](State& n) { n.hold = Hold::none; });
    }
    deed("crm_resource --move", [](State& n) { n.wish = Wish::foreign; });
    deed("standby", [](State& n) { n.in_standby = !n.in_standby; });
    deed("disable", [](State& n) { n.is_disabled = !n.is_disabled; });
  }

  void misfortune() {
    if (s_.phase == Phase::migrates) {
      deed("no other node could boot it", [](State& n) {
        if (n.hold == Hold::none) n.hold = Hold::retry;
        n.phase = Phase::failed;
      });
    }
    if (s_.phase == Phase::left) {
      deed("its host shuts it down", [](State& n) { n.is_off_there = true; });
      deed("its host is off", [](State& n) { n.is_off_there = n.is_silent = true; });
    }
    if (s_.down != no_node || place_of(s_) != Place::member) return;
    const auto lose = [](State& n, Phase phase) {
      n.down = n.node;
      n.writes[n.node] = Write::none;
      n.phase = phase;
    };
    deed("its node dies", [&](State& n) { lose(n, Phase::lost); });
    // As if xvm leave --holds had not run; not between a look and its write.
    if (s_.hold != Hold::none && s_.writes == decltype(s_.writes){} && !in_migration(s_)) {
      deed("Pacemaker stops on its node", [&](State& n) { lose(n, Phase::left); });
    }
  }

  const State& s_;
  const Decisions& d_;
  std::vector<Step> steps_;
};

}  // namespace

std::vector<Step> steps_from(const State& state, const Decisions& decisions) {
  return Stepper(state, decisions).all();
}

bool is_settled(const State& s) {
  if (s.hold == Hold::foreign) return true;
  if (s.phase == Phase::left) return !s.is_off_there;
  if (s.wish == Wish::ours) return false;
  if (s.hold == Hold::stay) return s.phase == Phase::runs && would_act(s);
  return s.hold == Hold::none && !would_act(s);
}

}  // namespace xvm::sim::attendance
