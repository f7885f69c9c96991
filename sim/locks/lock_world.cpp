#include "sim/locks/lock_world.hpp"

#include "model/storage/lock_release.hpp"
#include "model/storage/power_off.hpp"

#include <algorithm>
#include <array>
#include <random>
#include <utility>

namespace xvm::sim {
namespace {

using storage::FencingEnd;
using storage::HostPresence;

constexpr const char* host = "n1";
constexpr const char* server = "nas";

storage::FenceDevice power_switch() { return {.agent = "fence_ipmilan"}; }

// Each reports success for a host that may run on.
storage::FenceDevice useless_device(std::uint64_t dice) {
  const std::vector<storage::FenceDevice> devices{
      {.agent = "fence_scsi", .leaves_running = true},
      {.agent = "fence_sbd"},
      {.agent = "fence_kdump"},
      {.agent = "fence_of_our_own"},
      {.agent = "fence_aws", .leaves_running = true},
      {.agent = "fence_ipmilan", .cycles = true},
      {.agent = "fence_virsh", .assumes_off = true},
      {.agent = "fence_apc", .reboot_action = "status"}};
  return devices[dice % devices.size()];
}

struct Attempt {
  storage::FencingAttempt record{host};
  bool cuts_power = false;
  bool has_acted = false;
  bool has_answered = false;
  bool is_synced = true;  // the survivor's fencer has it
};

class LockWorld {
 public:
  LockWorld(std::uint64_t seed, LockFlaw flaw)
      : random_(seed), flaw_(flaw), has_bad_clock_(seed % 2 == 0) {}

  LockRun run() {
    using Event = void (LockWorld::*)();
    using W = LockWorld;
    constexpr std::array<Event, 24> events{&W::boot,
                                           &W::boot,
                                           &W::join,
                                           &W::join,
                                           &W::publish,
                                           &W::publish,
                                           &W::look,
                                           &W::look,
                                           &W::look,
                                           &W::lose_power,
                                           &W::lose_contact,
                                           &W::leave,
                                           &W::begin_fencing,
                                           &W::act,
                                           &W::answer,
                                           &W::time_out,
                                           &W::confirm_by_hand,
                                           &W::change_devices,
                                           &W::deliver,
                                           &W::restart_survivor,
                                           &W::sync_history,
                                           &W::clean_history,
                                           &W::set_clock_back,
                                           &W::wait};
    // Each run leaves some kinds out, or they would cut every long story short.
    const std::uint64_t left_out = random_() & random_();
    for (int step = 0; step < 400; ++step) {
      pass(static_cast<std::int64_t>(random_() % 3));
      const std::size_t kind = random_() % events.size();
      if ((left_out >> kind) % 2 == 0) (this->*events.at(kind))();
    }
    fail_plainly();
    return run_;
  }

 private:
  void pass(std::int64_t s) {
    wall_s_ += s;
    uptime_s_ += s;
    // Only the records of finished fencings can be later still.
    if (Attempt* open = open_attempt(); open != nullptr && uptime_s_ >= synced_by_s_)
      open->is_synced = true;
  }
  void wait() {
    look();
    pass(30);
    look();
  }
  // With a late history too, nothing could tell an old record from a new one.
  void set_clock_back() { wall_s_ -= has_bad_clock_ ? 100 : 0; }

  void boot() {
    if (session_.empty()) session_ = std::to_string(++boots_);
  }
  void join() {
    if (!session_.empty() && presence_ == HostPresence::down) presence_ = HostPresence::member;
  }
  void publish() {
    if (presence_ == HostPresence::member && !session_.empty()) published_ = session_;
  }
  void lose_power() { session_.clear(); }
  void lose_contact() {
    if (presence_ == HostPresence::member) presence_ = HostPresence::uncertain;
    published_.clear();
  }
  // Its guests may well run on.
  void leave() {
    if (presence_ == HostPresence::member && !session_.empty()) go_down();
  }
  void go_down() {
    presence_ = HostPresence::down;
    published_.clear();
  }

  Attempt* open_attempt() {
    const auto open = std::ranges::find(attempts_, false, &Attempt::has_answered);
    return open == attempts_.end() ? nullptr : &*open;
  }
  void begin_fencing() {
    if (open_attempt() == nullptr) attempts_.push_back({.cuts_power = device_cuts_power_});
  }
  // A reboot switches the host on again, long before the device answers.
  void act() {
    Attempt* attempt = open_attempt();
    if (attempt == nullptr || std::exchange(attempt->has_acted, true)) return;
    if (attempt->cuts_power) session_.clear();
  }
  void answer() {
    Attempt* attempt = open_attempt();
    if (attempt == nullptr || !attempt->has_acted) return;
    attempt->has_answered = true;
    attempt->is_synced = true;
    attempt->record = {host, FencingEnd::by_device, wall_s_};
    go_down();
    pass(1);
  }
  void time_out() {
    if (Attempt* attempt = open_attempt(); attempt && attempt->record.end == FencingEnd::pending)
      attempt->record = {host, FencingEnd::failed, wall_s_};
  }
  void confirm_by_hand() {
    if (presence_ != HostPresence::uncertain) return;
    attempts_.push_back({.record = {host, FencingEnd::by_person, wall_s_}, .has_answered = true});
    go_down();
  }
  void clean_history() {
    std::erase_if(attempts_, [](const Attempt& a) { return a.record.end != FencingEnd::pending; });
  }
  // The service wakes for each change of the configuration.
  void change_devices() {
    if (open_attempt() != nullptr) return;
    const std::uint64_t dice = random_();
    device_cuts_power_ = dice % 4 != 0;
    device_ = device_cuts_power_ ? power_switch() : useless_device(dice / 4);
    look();
  }
  void restart_survivor() {
    release_ = {};
    synced_by_s_ = uptime_s_ + 20;
    for (Attempt& one : attempts_) one.is_synced = has_bad_clock_;
  }
  void sync_history() {
    for (Attempt& one : attempts_) one.is_synced = true;
  }

  std::vector<storage::FencingAttempt> history() const {
    std::vector<storage::FencingAttempt> seen;
    for (const Attempt& one : attempts_) {
      storage::FencingAttempt record = one.record;
      if (!one.is_synced ||
          (flaw_ == LockFlaw::pending_fencing_unseen && record.end == FencingEnd::pending) ||
          (flaw_ == LockFlaw::failed_fencing_unseen && record.end == FencingEnd::failed))
        continue;
      if (flaw_ == LockFlaw::person_counts_as_device && record.end == FencingEnd::by_person)
        record.end = FencingEnd::by_device;
      seen.push_back(record);
    }
    return seen;
  }
  void look() {
    storage::SeenHost seen{presence_, storage::confirms_power_off(device_, {}) ||
                                          flaw_ == LockFlaw::any_device_cuts_power};
    if (!published_.empty()) seen.sessions[server] = {published_};
    storage::LockSight sight{
        .hosts = {{host, seen}},
        .wall_s = flaw_ == LockFlaw::age_of_record_ignored ? 0 : wall_s_,
        .uptime_s = uptime_s_ * (flaw_ == LockFlaw::sync_not_awaited ? 30 : 1)};
    if (release_.needs_fencings(sight)) sight.fencings = history();
    for (const storage::Release& due : release_.look(sight)) {
      if (std::ranges::count(requests_, due) == 0) requests_.push_back(due);
    }
  }
  void deliver() {
    if (requests_.empty()) return;
    const auto request =
        requests_.begin() + static_cast<std::ptrdiff_t>(random_() % requests_.size());
    const bool hits = request->sessions.contains(session_) ||
                      (flaw_ == LockFlaw::whole_host_released && !session_.empty());
    run_.live_releases += hits ? 1 : 0;
    ++run_.releases;
    released_.insert(request->sessions.begin(), request->sessions.end());
    // Otherwise its answer is lost.
    if (random_() % 2 == 0) release_.confirm(*request);
    requests_.erase(request);
  }

  // Whatever has happened before, the usual failover must be fast again after a calm minute.
  void fail_plainly() {
    act();
    answer();
    device_cuts_power_ = true;
    device_ = power_switch();
    go_down();
    for (const auto step : {&LockWorld::boot, &LockWorld::join, &LockWorld::publish})
      (this->*step)();
    look();
    pass(61);
    look();
    const std::string lost = session_;
    for (const auto step :
         {&LockWorld::lose_power, &LockWorld::lose_contact, &LockWorld::look,
          &LockWorld::begin_fencing, &LockWorld::act, &LockWorld::answer, &LockWorld::look})
      (this->*step)();
    while (!requests_.empty()) deliver();
    run_.missed_releases += released_.contains(lost) ? 0 : 1;
  }

  std::mt19937_64 random_;
  const LockFlaw flaw_;
  const bool has_bad_clock_;
  std::int64_t wall_s_ = 1'000'000;
  std::int64_t uptime_s_ = 1;
  std::int64_t synced_by_s_ = 0;
  int boots_ = 0;
  std::string session_;  // of the host's present boot; empty: it is off
  std::string published_;
  HostPresence presence_ = HostPresence::down;
  bool device_cuts_power_ = true;
  storage::FenceDevice device_ = power_switch();
  std::vector<Attempt> attempts_;
  storage::LockRelease release_;
  std::vector<storage::Release> requests_;  // on their way to the server
  std::set<std::string> released_;
  LockRun run_;
};

}  // namespace

LockRun run_lock_world(std::uint64_t seed, LockFlaw flaw) { return LockWorld(seed, flaw).run(); }

}  // namespace xvm::sim
