// The heartbeat of the guests on the virtual clock: the counterpart of
// agent/guest/control/heartbeat.cpp. Each verdict is held against what the guest really does (S17,
// L6).
//
//   pulses.follow(world, domain, now_us);        // after every change of that guest
//   const Timing timing = pulses.ask(at, now_us);
#pragma once

#include "model/node/heartbeat.hpp"
#include "sim/timed/options.hpp"
#include "sim/world/judge.hpp"

#include <optional>

namespace xvm::sim {

// Why the monitor does not fail for a guest that stays hung (L6).
enum class HangExcuse : std::uint8_t {
  never_answered,  // its agent, since the guest started on this node or arrived: it may have none
  libvirt_silent,
  storage_hangs,  // a guest that waits for its disk looks the same
};
using HangExcuses = std::array<std::uint32_t, enum_count<HangExcuse>>;

template <class W>
class GuestPulses {
 public:
  explicit GuestPulses(HangExcuses& excused) : excused_(excused) {}

  void follow(const W& w, unsigned domain, std::int64_t now_us) {
    for (unsigned n = 0; n < w.node_count; ++n) {
      LockUp& lock_up = pulses_[domain][n].lock_up;
      if (!fakes::is_locked_up(w.domains[domain].places[n].cell)) {
        lock_up = {};
      } else if (lock_up.since_us == 0) {
        lock_up.since_us = now_us;
      }
    }
  }

  // By the last monitor, at the beginning of a stop.
  void recall(const At<W>& at, std::int64_t now_us) {
    at.place().notes.is_lifeless =
        is_lifeless(pulse_of(at).stored, stamp_at(now_us), at.d().policy.heartbeat_s);
  }

  // Leaves the verdict in the notes of that node.
  Timing ask(const At<W>& at, std::int64_t now_us) {
    Notes& notes = at.place().notes;
    notes.is_lifeless = false;
    if (at.place().hindrance == Reason::storage_unavailable ||
        !at.w.hosts[index(at.node)].answers()) {
      const bool answers = at.w.hosts[index(at.node)].answers();
      if (is_hung(at, now_us))
        excuse(at, answers ? HangExcuse::storage_hangs : HangExcuse::libvirt_silent);
      return Timing::kept;
    }
    Pulse& pulse = pulse_of(at);
    const std::int64_t worked_us = pulse.lock_up.since_us == 0 ? now_us : pulse.lock_up.since_us;
    const node::Heartbeat beat{reply_of(at.place().cell), static_cast<std::uint64_t>(worked_us)};
    const records::Stamp now = stamp_at(now_us);
    const node::HeartbeatNote note =
        note_heartbeat(pulse.stored, records::Stamp{.at_ms = notes.starts}, beat, now);
    if (needs_saving(note, pulse.stored, beat.reply)) pulse.stored = note;
    notes.is_lifeless = is_lifeless(note, now, at.d().policy.heartbeat_s);
    return judge(at, beat.reply, now_us);
  }

  // Whatever the agent has found.
  bool is_hung(const At<W>& at, std::int64_t now_us) {
    const std::int64_t since_us = pulse_of(at).lock_up.since_us;
    return since_us != 0 && now_us - since_us >= at.d().policy.heartbeat_s * second - ms;
  }

 private:
  struct LockUp {
    std::int64_t since_us = 0;  // 0: there is none
    unsigned looks = 0;         // that have met it, in a row
    std::int64_t second_look_us = 0;
    bool is_excused = false;
  };
  struct Pulse {
    node::HeartbeatNote stored{};
    LockUp lock_up{};
    std::optional<std::uint8_t> answered_in{};  // which start on this node
  };

  Pulse& pulse_of(const At<W>& at) { return pulses_[at.domain][index(at.node)]; }

  void excuse(const At<W>& at, HangExcuse why) {
    if (!std::exchange(pulse_of(at).lock_up.is_excused, true))
      ++excused_[static_cast<std::size_t>(why)];
  }

  static records::Stamp stamp_at(std::int64_t now_us) {
    return {.at_ms = static_cast<std::uint64_t>(now_us / ms)};
  }
  static node::AgentReply reply_of(const fakes::DomainCell& cell) {
    if (!fakes::executing(cell) || cell.guest.boot < fakes::Boot::ready)
      return node::AgentReply::absent;
    return cell.guest.boot == fakes::Boot::ready ? node::AgentReply::answers
                                                 : node::AgentReply::silent;
  }

  // Two looks are needed to see that a guest does nothing.
  Timing judge(const At<W>& at, node::AgentReply reply, std::int64_t now_us) {
    constexpr unsigned most_looks = 5;
    Pulse& pulse = pulse_of(at);
    LockUp& lock_up = pulse.lock_up;
    const Notes& notes = at.place().notes;
    if (reply == node::AgentReply::answers) pulse.answered_in = notes.starts;
    const bool meets_it = reply == node::AgentReply::silent && lock_up.since_us != 0;
    lock_up.looks = meets_it ? lock_up.looks + 1 : 0;
    if (lock_up.looks == 2) lock_up.second_look_us = now_us;
    if (notes.is_lifeless) return is_hung(at, now_us) ? Timing::kept : Timing::taken_for_hung;
    const bool is_overdue =
        lock_up.looks >= most_looks &&
        now_us - lock_up.second_look_us > at.d().policy.heartbeat_s * second + ms;
    if (is_overdue && pulse.answered_in == notes.starts) return Timing::hidden_hang;
    if (is_overdue) excuse(at, HangExcuse::never_answered);
    return Timing::kept;
  }

  HangExcuses& excused_;
  std::array<std::array<Pulse, W::node_capacity>, W::domain_capacity> pulses_{};
};

}  // namespace xvm::sim
