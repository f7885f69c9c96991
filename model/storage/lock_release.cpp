#include "model/storage/lock_release.hpp"

#include <algorithm>

namespace xvm::storage {
namespace {

// An administrator may have cleaned the fencing history up.
constexpr std::int64_t note_again_s = 60;
// The history has a fencing by the time that the CIB has, unless the fencer is slow to answer.
constexpr std::int64_t await_record_s = 20;

std::vector<FencingAttempt> attempts_on(const std::string& host, std::vector<FencingAttempt> all) {
  std::erase_if(all, [&](const FencingAttempt& one) { return one.target != host; });
  return all;
}

}  // namespace

bool LockRelease::needs_note(const std::string& name, const SeenHost& host,
                             std::int64_t uptime_s) const {
  const auto since = member_since_s_.find(name);
  if (host.presence != HostPresence::member || host.sessions.empty() ||
      since == member_since_s_.end() || uptime_s < since->second + fencer_sync_s)
    return false;
  const auto note = notes_.find(name);
  return note == notes_.end() || note->second.sessions != host.sessions ||
         note->second.down_since_s || uptime_s >= note->second.uptime_s + note_again_s;
}

bool LockRelease::needs_fencings(const LockSight& sight) const {
  return std::ranges::any_of(sight.hosts, [&](const auto& one) {
    return needs_note(one.first, one.second, sight.uptime_s) ||
           (one.second.presence == HostPresence::down && notes_.contains(one.first));
  });
}

bool LockRelease::has_lost_power(const Note& note, std::vector<FencingAttempt> attempts) {
  for (const FencingAttempt& old : note.earlier) {
    const auto found = std::ranges::find(attempts, old);
    // A device that answers after its timeout turns a failure into a success, which looks new.
    if (found == attempts.end() && old.end == FencingEnd::failed) return false;
    if (found != attempts.end()) attempts.erase(found);
  }
  // A node that has just joined gets the older records late.
  std::erase_if(attempts, [&](const FencingAttempt& one) { return one.completed_s < note.wall_s; });
  const auto has = [&](FencingEnd end) {
    return std::ranges::count(attempts, end, &FencingAttempt::end) > 0;
  };
  return note.cuts_power && has(FencingEnd::by_device) && !has(FencingEnd::by_person);
}

std::vector<Release> LockRelease::look(const LockSight& sight) {
  std::erase_if(notes_, [&](const auto& note) { return !sight.hosts.contains(note.first); });
  std::erase_if(member_since_s_, [&](const auto& one) {
    const auto host = sight.hosts.find(one.first);
    return host == sight.hosts.end() || host->second.presence != HostPresence::member;
  });
  for (const auto& [name, host] : sight.hosts) {
    if (host.presence == HostPresence::member) member_since_s_.try_emplace(name, sight.uptime_s);
    const std::vector<FencingAttempt> attempts =
        sight.fencings ? attempts_on(name, *sight.fencings) : std::vector<FencingAttempt>();
    // A fencing that is under way may have ended the boot before this one.
    if (sight.fencings && needs_note(name, host, sight.uptime_s) &&
        std::ranges::count(attempts, FencingEnd::pending, &FencingAttempt::end) == 0)
      notes_[name] = {host.sessions, attempts, true, sight.wall_s, sight.uptime_s};
    const auto found = notes_.find(name);
    if (found == notes_.end()) continue;
    Note& note = found->second;
    note.cuts_power &= host.fencing_cuts_power;
    if (host.presence == HostPresence::down && !note.down_since_s)
      note.down_since_s = sight.uptime_s;
    if (host.presence == HostPresence::down && has_lost_power(note, attempts)) {
      for (const auto& [store, ids] : note.sessions)
        due_.push_back({{name, store, ids}, sight.uptime_s + release_for_s});
      notes_.erase(found);
    } else if (note.down_since_s && sight.uptime_s >= *note.down_since_s + await_record_s) {
      if (sight.fencings && attempts != note.earlier) kept_.push_back(name);
      notes_.erase(found);
    }
  }
  std::erase_if(due_, [&](const Due& one) { return sight.uptime_s >= one.until_s; });
  std::vector<Release> releases(due_.size());
  std::ranges::transform(due_, releases.begin(), &Due::release);
  return releases;
}

void LockRelease::confirm(const Release& done) {
  std::erase_if(due_, [&](const Due& one) { return one.release == done; });
}

bool LockRelease::is_urgent() const {
  return !due_.empty() || std::ranges::any_of(notes_, [](const auto& note) {
    return note.second.down_since_s.has_value();
  });
}

}  // namespace xvm::storage
