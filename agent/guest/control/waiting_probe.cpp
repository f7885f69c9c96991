#include "agent/guest/control/waiting_probe.hpp"

#include "agent/guest/control/job_lease.hpp"
#include "agent/guest/driver/driver.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/watch.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "model/records/record_text.hpp"
#include "model/settings/recommended_settings.hpp"

#include <fcntl.h>
#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <thread>
#include <utility>

namespace xvm::agent {

namespace {

std::string path_of(const LocalFolder& folder) { return folder.path() + "/last-monitor"; }

}  // namespace

// GLib groups timers of whole seconds, and fires them up to a quarter of a second early. A busy
// node is late; who comes much later than that was ordered anew.
bool follows(const MonitorTurn& now, const MonitorTurn& last) {
  constexpr std::uint64_t early_ms = 300;
  const std::uint64_t late_ms = 1'500 + last.interval_ms / 10;
  const bool same = now.caller == last.caller && now.interval_ms == last.interval_ms &&
                    now.at.boot == last.at.boot && now.at.at_ms >= last.at.at_ms;
  if (!same || last.interval_ms == 0) return same;
  const std::uint64_t pause_ms = now.at.at_ms - last.at.at_ms;
  return pause_ms + early_ms >= last.interval_ms && pause_ms <= last.interval_ms + late_ms;
}

std::optional<MonitorTurn> take_turn(const LocalFolder& folder) {
  if (!folder.is_there()) return std::nullopt;
  const std::string path = path_of(folder);
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!file.valid()) return std::nullopt;
  char text[2048];
  const ssize_t size = ::read(file.get(), text, sizeof text);
  // A note that stays would belie the next monitor.
  if (::unlink(path.c_str()) != 0 || size <= 0) return std::nullopt;
  const auto turn =
      records::parse_record<MonitorTurn>(std::string_view(text, static_cast<std::size_t>(size)));
  return turn ? std::optional(*turn) : std::nullopt;
}

// Half a note is none: no cause to sync the disk for every monitor of every guest.
void leave_turn(const LocalFolder& folder, const MonitorTurn& turn) {
  const auto text = records::print_record(turn);
  if (!text) return;
  constexpr int how = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW;
  const Descriptor file(::open(path_of(folder).c_str(), how, 0600));
  if (file.valid()) static_cast<void>(!::write(file.get(), text->data(), text->size()));
}

namespace {

using std::chrono::milliseconds;

bool is_under_lease(const CallResult& r) { return r.finish.reason == Reason::method_running; }

bool is_well(const CallResult& r) {
  return r.errors.empty() && r.resource &&
         (r.finish.result == Result::success || r.finish.result == Result::degraded);
}

// Why a guest is well is no news: with a plugin, without it, or while it boots.
bool says_the_same(const Finish& now, Result result, Reason reason) {
  return now.result == result && (result == Result::success || now.reason == reason);
}

Ears ears_for(const Resource& resource, bool executes) {
  const auto listener = std::make_shared<Listener>(resource.uri, resource.key, executes);
  return [listener](Clock::time_point until) { return listener->hear(until); };
}

Ears ears_for_lease(const Options& o) {
  const JobLease lease({o.state_folder, o.resource});
  return [lease, then = lease.record()](Clock::time_point until) mutable {
    while (Clock::now() < until) {
      std::this_thread::sleep_until(std::min(until, Clock::now() + std::chrono::seconds(1)));
      const jobs::LeaseRecord now = lease.record();
      if (jobs::monitor_looks_again(std::exchange(then, now), now)) return true;
    }
    return false;
  };
}

class Waiting {
 public:
  Waiting(const Options& options, const MonitorCall& call, const Probe& probe, CallResult last)
      : options_(options),
        call_(call),
        probe_(probe),
        last_(std::move(last)),
        plan_(plan_wait(call, last_.resource->config)) {}

  CallResult run(const MakeEars& make_ears) {
    Ears ears = is_under_lease(last_)
                    ? ears_for_lease(options_)
                    : make_ears(*last_.resource, last_.finish.result == Result::success);
    ::malloc_trim(0);  // hundreds may wait on one node
    for (std::int64_t next_ms = next_look_ms(); next_ms > gone_ms(); next_ms = next_look_ms()) {
      const bool heard = ears(at_ms(std::min(next_ms, plan_.end_ms)));
      if (!heard && gone_ms() < next_ms) break;
      CallResult now = look_again();
      const bool same =
          is_well(now) && says_the_same(now.finish, last_.finish.result, last_.finish.reason);
      const bool was_under_lease = is_under_lease(last_);
      last_ = std::move(now);
      if (!same || (was_under_lease && !is_under_lease(last_))) break;
      if (!was_under_lease && is_under_lease(last_)) ears = ears_for_lease(options_);
    }
    return std::move(last_);
  }

 private:
  std::int64_t gone_ms() const {
    return std::chrono::duration_cast<milliseconds>(Clock::now() - call_.began).count();
  }
  Clock::time_point at_ms(std::int64_t ms) const { return call_.began + milliseconds(ms); }
  bool leaves_room(std::int64_t look_ms) const {
    return plan_.plugin_ms == 0 || look_ms + plan_.plugin_ms <= call_.budget_ms;
  }
  // When to look by itself; not after now: the wait is over.
  std::int64_t next_look_ms() const {
    const std::int64_t now_ms = gone_ms();
    const std::int64_t next_ms = now_ms + plan_.look_every_ms;
    if (now_ms >= plan_.end_ms) return now_ms;
    if (leaves_room(next_ms)) return next_ms;
    // The plugin could not end in time. The next monitor runs it, sooner if it comes sooner.
    return plan_.polls ? now_ms : call_.budget_ms;
  }

  CallResult look_again() const {
    constexpr std::int64_t to_exit_ms = 300;
    Options again = options_;
    const std::int64_t left_ms =
        std::max<std::int64_t>(call_.budget_ms - gone_ms() - to_exit_ms, 1'000);
    if (again.budget_ms) again.budget_ms = left_ms;
    again.probe_timeout_s = std::max<std::int64_t>(left_ms / 1'000, 1);
    again.without_plugin = !leaves_room(gone_ms());
    return probe_(again);
  }

  const Options& options_;
  const MonitorCall& call_;
  const Probe& probe_;
  CallResult last_;
  const WaitPlan plan_;
};

}  // namespace

MonitorCall this_call(std::int64_t budget_ms) {
  MonitorCall call{.budget_ms = budget_ms};
  call.turn.at = stamp_now();
  const auto self = identify(::getpid());
  if (!self) return call;
  const auto ticks_per_s = static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK));
  const std::uint64_t born_ms = self->start_ticks * 1'000 / ticks_per_s;
  if (born_ms < call.turn.at.at_ms) call.began -= milliseconds(call.turn.at.at_ms - born_ms);
  return call;
}

WaitPlan plan_wait(const MonitorCall& call, const Config& config) {
  constexpr std::int64_t after_plugin_ms = 5'000;
  const auto interval_ms = static_cast<std::int64_t>(call.turn.interval_ms);
  WaitPlan plan;
  plan.polls = settings::is_polling_interval(interval_ms);
  plan.look_every_ms = settings::look_every_ms(interval_ms);
  // What happens last must be looked at, too.
  plan.end_ms = call.budget_ms - std::clamp<std::int64_t>(call.budget_ms / 5, 2'000, 10'000);
  if (!config.plugin_probe.empty()) {
    plan.plugin_ms = std::int64_t{config.plugin_timeout_s} * 1'000 + after_plugin_ms;
  }
  return plan;
}

CallResult probe_and_wait(const Options& options, const MonitorCall& call, const Probe& probe,
                          const MakeEars& make_ears) {
  ::mallopt(M_ARENA_MAX, 1);  // no thread of a probe is worth memory of its own
  const LocalFolder folder(options.state_folder, options.resource);
  const std::optional<MonitorTurn> last = take_turn(folder);
  CallResult result = probe(options);
  const bool goes_on = is_well(result) && result.resource->config.wait_for_events && last &&
                       follows(call.turn, *last) &&
                       says_the_same(result.finish, last->result, last->reason);
  if (goes_on) {
    result = Waiting(options, call, probe, std::move(result))
                 .run(make_ears ? make_ears : MakeEars(ears_for));
  }
  MonitorTurn turn = call.turn;
  turn.at = stamp_now();
  turn.result = result.finish.result;
  turn.reason = result.finish.reason;
  if (is_well(result) && result.resource->config.wait_for_events) leave_turn(folder, turn);
  return result;
}

}  // namespace xvm::agent
