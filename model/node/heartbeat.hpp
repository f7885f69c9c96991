// Whether a guest that executes is alive inside (HEARTBEAT), and whether one that was started is
// ready (WAIT_FOR_PLUGIN). A guest that is too busy to answer works. Only one whose agent has
// answered since its start can be found dead.
//
//   note = note_heartbeat(note, started, {AgentReply::silent, deeds}, now);
//   if (is_lifeless(note, now, 60)) ...
#pragma once

#include "model/records/resource_records.hpp"
#include "model/vocabulary/method.hpp"

#include <cstdint>
#include <optional>

namespace xvm::node {

// Of the agent in the guest.
enum class AgentReply : std::uint8_t { absent, silent, answers };

struct Heartbeat {
  AgentReply reply = AgentReply::absent;
  std::uint64_t deeds = 0;  // requests to disks, and packets sent
};

// What one look leaves for the next.
struct HeartbeatNote {
  std::optional<records::Stamp> started{};  // of this life of the guest
  bool has_answered = false;
  std::uint64_t deeds = 0;
  std::optional<records::Stamp> silent_since{};  // no answer and no deed from then on
  std::uint32_t silent_looks = 0;
  friend bool operator==(const HeartbeatNote&, const HeartbeatNote&) = default;
};

HeartbeatNote note_heartbeat(HeartbeatNote note, const std::optional<records::Stamp>& started,
                             const Heartbeat& beat, const records::Stamp& now);

// The disk is not written to for every answer, so the stored count of deeds may be an old one.
inline bool needs_saving(HeartbeatNote note, const HeartbeatNote& stored, AgentReply reply) {
  if (reply != AgentReply::silent) note.deeds = stored.deeds;
  return note != stored;
}

// Several looks must have found it so: the first after a long pause proves nothing.
inline bool is_lifeless(const HeartbeatNote& note, const records::Stamp& now,
                        std::uint32_t heartbeat_s) {
  constexpr std::uint32_t least_silent_looks = 3;
  return note.has_answered && note.silent_since && note.silent_looks >= least_silent_looks &&
         records::grace_is_over(*note.silent_since, now, std::uint64_t{heartbeat_s} * 1'000);
}

// The graceful phase of a guest that the monitor has found lifeless, if it still is at the end of
// it. libvirt waits 5 s for the silent agent before it presses the power button. A guest that then
// writes or sends anything is alive, and gets the whole phase.
inline constexpr std::int64_t lifeless_graceful_ms = 10'000;

enum class Readiness : std::uint8_t { ready, not_yet, lost };

// By the end of a probe: only the plugin's 0 says ready.
constexpr Readiness judge_readiness(Result result, Reason reason) {
  if (result == Result::not_running || result == Result::unhealthy) return Readiness::lost;
  return result == Result::success && reason == Reason::plugin_said ? Readiness::ready
                                                                    : Readiness::not_yet;
}

}  // namespace xvm::node
