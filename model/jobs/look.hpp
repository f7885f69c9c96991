// One run of decide(), as its rules for holds, retries, sweeps and leftovers share it.
#pragma once

#include "model/jobs/controller.hpp"
#include "model/jobs/hold_edit.hpp"

namespace xvm::jobs {

// An adoption, a sweep or a probe waits while a node has so many calls. Each reads the whole CIB,
// and dozens at once keep pacemaker-based from answering anybody.
inline constexpr std::size_t most_calls = 4;

struct Look {
  Look(const Snapshot& snapshot, Host& of, Decision& result)
      : s(snapshot),
        host(of),
        decision(result),
        holds(snapshot, of.leave ? of.self : no_node),
        calls(static_cast<std::size_t>(
            std::ranges::count(of.guests, true, &LocalGuest::is_calling))) {}

  // Otherwise the next look is due then.
  bool is_due(std::int64_t at_s);
  // Each edit rests on forecasts of the snapshot, so a decision has only one.
  bool has_edited() const { return decision.next != s.configuration; }
  // This is a service, on a member where Pacemaker is not stopping or about to.
  bool supervises() const;

  const Snapshot& s;
  Host& host;
  Decision& decision;
  HoldEdit holds;
  std::size_t calls;  // that run, or that this look begins
};

// One guest's part of a look.
struct GuestLook {
  GuestLook(Look& whole, Resource guest);

  bool is_here() const { return has(state.nodes, look.host.self); }
  bool is_elsewhere() const { return (state.nodes & ~only(look.host.self)) != 0; }
  bool is_disabled() const { return settings.role != TargetRole::started; }
  // A drain may leave a job behind for days.
  bool has_job() const { return settings.job.exists() && !settings.job.is_left_behind(); }
  // Each other node gets one attempt at once.
  bool has_untried_node() const {
    return s.member_count() > 2 && memory.attempts + 1U < s.member_count();
  }
  // Differs with whatever may change the verdict on a hold. Never 0.
  std::uint64_t circumstances() const;
  // Of the last call, if that was this observation and is still of use.
  bool has_observed(Call how) const;
  void call(Call what);

  Look& look;
  const Snapshot& s;
  Resource r;
  std::int64_t now_s;
  const ResourceState& state;
  const ResourceSettings& settings;
  LocalGuest& local;
  GuestMemory& memory;
  GuestStep& step;
};

}  // namespace xvm::jobs
