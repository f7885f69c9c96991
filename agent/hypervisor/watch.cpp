#include "agent/hypervisor/watch.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"

#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/libvirt_observe.hpp"

#include <poll.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

namespace xvm::agent {

namespace {

using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

// libvirt says why an emulator ended once it has cleaned up behind it.
constexpr auto patience_with_libvirt = 500ms;

int milliseconds_until(Clock::time_point until) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now());
  return static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, 3'600'000));
}

// Which of the two can be read first; -1 for one that is not there. Neither: the time is over.
enum class First { none, bell, emulator };
First wait_for(int bell, int emulator, Clock::time_point until) {
  for (;;) {
    pollfd waits[2] = {{bell, POLLIN, 0}, {emulator, POLLIN, 0}};
    const int ready = ::poll(waits, 2, milliseconds_until(until));
    if (ready > 0) return waits[0].revents != 0 ? First::bell : First::emulator;
    if (ready == 0 ? Clock::now() >= until : errno != EINTR) return First::none;
  }
}

}  // namespace

// The watch's thread may ring it when the listener is gone.
struct Listener::Bell {
  Descriptor wire{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};

  void ring() const { static_cast<void>(::eventfd_write(wire.get(), 1)); }
  void silence() const {
    eventfd_t rung = 0;
    static_cast<void>(::eventfd_read(wire.get(), &rung));
  }
};

Listener::Listener(const std::string& uri, DomainKey key, bool executes)
    : uri_(uri), key_(std::move(key)), bell_(std::make_shared<Bell>()) {
  if (uri_.starts_with("xl:")) return;
  // A local socket tells of its daemon's end. Whom the daemon's standstill concerns is asked by the
  // next look, with a bound.
  WatchOrder order{.address = {uri_, {.interval_s = -1}}, .key = key_, .audit_interval = 1h};
  order.retry_pause = 2s;
  watch_ = std::make_unique<Watch>(std::move(order), [bell = bell_, executes](const News& news) {
    const bool is_known = (classify(news.looked.seen) == Seen::executing) == executes;
    if (news.cause == Cause::lost || (news.cause == Cause::connected && is_known)) return;
    bell->ring();
  });
  follow_emulator();
}

Listener::~Listener() = default;

void Listener::follow_emulator() {
  if (emulator_.valid()) return;
  const auto found = find_emulator(key_, qemu_pid_folder(uri_));
  if (found) emulator_ = Descriptor(watch_emulator(*found));
}

bool Listener::hear(Clock::time_point until) {
  follow_emulator();
  if (emulator_.valid()) mourns_ = false;
  // Whoever looked meanwhile was told that the guest runs: libvirt does not know yet.
  if (mourns_) until = std::min(until, Clock::now() + patience_with_libvirt);
  const First first = wait_for(bell_->wire.get(), emulator_.get(), until);
  if (first == First::emulator) {
    emulator_ = {};
    mourns_ = true;
    wait_for(bell_->wire.get(), -1, Clock::now() + patience_with_libvirt);
  }
  bell_->silence();
  return first != First::none || mourns_;
}

struct Watch::State {
  State(WatchOrder wanted, Sink to) : order(std::move(wanted)), sink(std::move(to)) {}

  const WatchOrder order;

  std::mutex mutex;  // guards the three flags; libvirt's threads take it for an instant
  std::condition_variable changed;
  bool stopped = false;
  bool event = false;
  bool closed = false;

  std::mutex sink_mutex;  // held while the sink runs
  bool deaf = false;
  const Sink sink;
  std::optional<Observation> told;  // the watch's thread only

  void raise(bool State::*flag) {
    const std::scoped_lock lock(mutex);
    this->*flag = true;
    changed.notify_all();
  }

  void tell(Cause cause, Looked looked) {
    if (told == looked.seen) return;
    const std::scoped_lock lock(sink_mutex);
    if (deaf) return;
    told = looked.seen;
    sink({cause, std::move(looked)});
  }

  // What ended the wait; nothing when the watch is stopped.
  std::optional<Cause> wait() {
    std::unique_lock lock(mutex);
    changed.wait_for(lock, order.audit_interval, [this] { return stopped || event || closed; });
    if (stopped) return std::nullopt;
    if (closed) return Cause::lost;
    return std::exchange(event, false) ? Cause::event : Cause::audit;
  }

  // False when the watch is stopped.
  bool pause() {
    std::unique_lock lock(mutex);
    changed.wait_for(lock, order.retry_pause, [this] { return stopped; });
    event = closed = false;
    return !stopped;
  }
};

// One connection, from its first look until it breaks. libvirt frees what it was given only when it
// has stopped calling, so each registration owns a share of the state.
class Watch::Round {
 public:
  explicit Round(std::shared_ptr<State> state)
      : state_(std::move(state)), connection_(state_->order.address) {}
  Round(const Round&) = delete;
  Round& operator=(const Round&) = delete;
  ~Round() {
    if (events_ >= 0) virConnectDomainEventDeregisterAny(lease_.get(), events_);
    if (hears_close_) virConnectUnregisterCloseCallback(lease_.get(), on_close);
  }

  // Nothing when the watch is stopped, else why the round is over.
  std::optional<std::string> run() {
    LibvirtConnection::Opened opened = connection_.open();
    if (!opened.lease) return opened.error.text();
    lease_ = std::move(opened.lease);
    if (!subscribe()) return take_error().text();
    for (Cause cause = Cause::connected;;) {
      const Look now = look(lease_.get(), state_->order.key, state_->order.address.is_xen());
      if (now.seen.activity == Activity::unknown) return now.error.text();
      state_->tell(cause, {now.seen, {}});
      const std::optional<Cause> next = state_->wait();
      if (!next) return std::nullopt;
      if (*next == Cause::lost || virConnectIsAlive(lease_.get()) != 1) return "connection closed";
      cause = *next;
    }
  }

 private:
  using Share = std::shared_ptr<State>;
  static void drop(void* share) { delete static_cast<Share*>(share); }
  static State& state_of(void* share) { return **static_cast<Share*>(share); }

  static void on_close(virConnectPtr, int, void* share) { state_of(share).raise(&State::closed); }

  static int on_event(virConnectPtr, virDomainPtr domain, int, int, void* share) {
    char uuid[VIR_UUID_STRING_BUFLEN] = "";
    State& state = state_of(share);
    const bool is_ours = virDomainGetUUIDString(domain, uuid) == 0 && state.order.key.uuid == uuid;
    if (is_ours) state.raise(&State::event);
    return 0;
  }

  // Before the first look: what happens in between is then an event, not a gap. The test driver
  // says yes to a close callback, and then forgets it together with the share.
  bool subscribe() {
    if (state_->order.address.uri.rfind("test:", 0) != 0) {
      auto* closing = new Share(state_);
      hears_close_ = virConnectRegisterCloseCallback(lease_.get(), on_close, closing, drop) == 0;
      if (!hears_close_) drop(closing);
    }
    // Of a domain that is there the daemon then tells nothing but its own events.
    const std::string& uuid = state_->order.key.uuid;
    const DomainHandle domain(virDomainLookupByUUIDString(lease_.get(), uuid.c_str()));
    auto* listening = new Share(state_);
    events_ =
        virConnectDomainEventRegisterAny(lease_.get(), domain.get(), VIR_DOMAIN_EVENT_ID_LIFECYCLE,
                                         VIR_DOMAIN_EVENT_CALLBACK(on_event), listening, drop);
    if (events_ < 0) drop(listening);
    return events_ >= 0;
  }

  Share state_;
  LibvirtConnection connection_;
  ConnectionLease lease_;
  int events_ = -1;
  bool hears_close_ = false;
};

Watch::Watch(WatchOrder order, Sink sink) {
  KeepAlive& keep_alive = order.address.keep_alive;
  if (keep_alive.interval_s == 0) keep_alive = {.interval_s = 5, .count = 3};
  state_ = std::make_shared<State>(std::move(order), std::move(sink));
  std::thread([state = state_] { watch_until_stopped(state); }).detach();
}

void Watch::watch_until_stopped(const std::shared_ptr<State>& state) {
  start_event_loop();  // before the first connection
  do {
    const std::optional<std::string> over = Round(state).run();
    if (!over) return;
    state->tell(Cause::lost, {{}, *over});
  } while (state->pause());
}

void Watch::stop() {
  {
    const std::scoped_lock lock(state_->sink_mutex);
    state_->deaf = true;
  }
  state_->raise(&State::stopped);
}

}  // namespace xvm::agent
