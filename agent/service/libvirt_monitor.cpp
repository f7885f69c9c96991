#include "agent/service/libvirt_monitor.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/deadline.hpp"
#include "model/node/health.hpp"

#include <algorithm>
#include <array>
#include <mutex>
#include <span>

namespace xvm::agent {
namespace {

constexpr std::int64_t round_every_s = 5;
constexpr std::int64_t ask_emulator_every_s = 20;
// Each keeps one of libvirt's 20 workers, and storage that hangs can freeze all guests at once.
constexpr int most_open_questions = 4;

// False: libvirt gave up waiting for somebody else's question to that emulator.
bool ask_emulator(LibvirtConnection& libvirt, const std::string& uuid) {
  ConnectionLease own = libvirt.open().lease;
  const DomainHandle domain(own ? virDomainLookupByUUIDString(own.get(), uuid.c_str()) : nullptr);
  virDomainIOThreadInfoPtr* threads = nullptr;
  const int count =
      domain ? virDomainGetIOThreadInfo(domain.get(), &threads, VIR_DOMAIN_AFFECT_LIVE) : -1;
  if (count < 0) {
    const LibvirtError error = take_error();
    if (error.is_transport()) own.forget();
    return error.code != VIR_ERR_OPERATION_TIMEOUT;
  }
  const std::unique_ptr<virDomainIOThreadInfoPtr, FreeWith<std::free>> list(threads);
  std::ranges::for_each(std::span(threads, static_cast<std::size_t>(count)),
                        virDomainIOThreadInfoFree);
  return true;
}

}  // namespace

class LibvirtMonitor::Rounds {
 public:
  Rounds(const std::string& uri, OnWatchdog on_watchdog)
      : libvirt_(LibvirtAddress{uri}), on_watchdog_(std::move(on_watchdog)) {
    silence_libvirt();
    start_event_loop();
  }

  void run_one() {
    if (!ping()) return;
    // Each question about a domain waits for its lock, and the pings must go on.
    if (looking_.valid()) (void)answer_by(looking_, std::chrono::steady_clock::now());
    if (looking_.valid()) return;
    looking_ = in_background([this, connection = own_] {
      look_at_emulators(connection->get());
      return true;
    });
  }

  LibvirtHealth health(std::set<std::string> uuids) {
    const std::scoped_lock lock(mutex_);
    uuids_ = std::move(uuids);
    std::erase_if(frozen_since_s_, [this](const auto& one) { return !uuids_.contains(one.first); });
    // While this process or its host stood still, nobody has asked.
    const std::int64_t gap_s = uptime_s() - std::exchange(looked_s_, uptime_s());
    if (gap_s >= 2 * round_every_s)
      answered_s_ = std::min(looked_s_, answered_s_ + gap_s - round_every_s);
    LibvirtHealth health;
    if (uptime_s() - answered_s_ >= node::unresponsive_after_s + round_every_s)
      health.error = error_.empty() ? "it hangs" : error_;
    else if (!asked_uuid_.empty() && uptime_s() - asked_s_ >= node::longest_domain_lock_s)
      health.error = "it keeps the domain " + asked_uuid_ + " locked";
    for (const auto& [uuid, since_s] : frozen_since_s_) health.frozen[uuid] = uptime_s() - since_s;
    return health;
  }

 private:
  struct AskedEmulator {
    std::int64_t answered_s = uptime_s();
    std::future<bool> question{};
  };

  static int on_event(virConnectPtr /*connection*/, virDomainPtr domain, int action, void* self) {
    // In the order of virDomainEventWatchdogAction.
    constexpr std::array actions{"none",     "pause", "reset",     "poweroff",
                                 "shutdown", "dump",  "inject-nmi"};
    std::array<char, VIR_UUID_STRING_BUFLEN> uuid{};
    const auto i = static_cast<std::size_t>(action);
    if (virDomainGetUUIDString(domain, uuid.data()) == 0)
      static_cast<Rounds*>(self)->on_watchdog_(uuid.data(),
                                               i < actions.size() ? actions.at(i) : "");
    return 0;
  }

  std::string connect() {
    LibvirtConnection::Opened opened = libvirt_.open();
    if (!opened.lease) return opened.error.message;
    opened.lease.forget();
    own_ = std::make_shared<const ConnectionLease>(std::move(opened.lease));
    events_ = virConnectDomainEventRegisterAny(own_->get(), nullptr, VIR_DOMAIN_EVENT_ID_WATCHDOG,
                                               VIR_DOMAIN_EVENT_CALLBACK(on_event), this, nullptr);
    return {};
  }

  // A domain that does not exist takes the driver's list, but no domain's lock. Counting them would
  // wait for each lock in turn, and keep libvirt from adding any domain meanwhile.
  bool ping() {
    std::string error = own_ ? "" : connect();
    constexpr std::array<unsigned char, VIR_UUID_BUFLEN> nobody{};
    if (own_ && !DomainHandle(virDomainLookupByUUID(own_->get(), nobody.data()))) {
      if (LibvirtError failure = take_error(); failure.code != VIR_ERR_NO_DOMAIN) {
        error = std::move(failure.message);
        (void)virConnectDomainEventDeregisterAny(own_->get(), events_);
        own_ = {};
      }
    }
    const std::scoped_lock lock(mutex_);
    error_ = std::move(error);
    if (own_) answered_s_ = uptime_s();
    return static_cast<bool>(own_);
  }

  void look_at_emulators(virConnectPtr connection) {
    std::unique_lock lock(mutex_);
    const std::set<std::string> uuids = uuids_;
    std::erase_if(emulators_, [&](const auto& one) { return !uuids.contains(one.first); });
    for (const std::string& uuid : uuids) {
      asked_uuid_ = uuid;
      asked_s_ = uptime_s();
      lock.unlock();
      const bool is_frozen = is_qemu(libvirt_.address().uri) && look_at(connection, uuid);
      lock.lock();
      if (!is_frozen) frozen_since_s_.erase(uuid);
      if (is_frozen) frozen_since_s_[uuid] = emulators_[uuid].answered_s + ask_emulator_every_s / 2;
    }
    asked_uuid_.clear();
  }

  // Returns whether it is frozen. One that writes a snapshot or a dump is only busy.
  bool look_at(virConnectPtr connection, const std::string& uuid) {
    AskedEmulator& emulator = emulators_[uuid];
    if (uptime_s() - emulator.answered_s < ask_emulator_every_s) return false;
    auto until = std::chrono::steady_clock::now();
    if (!emulator.question.valid() && open_questions_ < most_open_questions) {
      ++open_questions_;
      emulator.question = in_background([this, uuid] {
        const bool has_answered = ask_emulator(libvirt_, uuid);
        --open_questions_;
        return has_answered;
      });
      until += std::chrono::milliseconds(100);
    }
    if (emulator.question.valid() && answer_by(emulator.question, until).value_or(false)) {
      emulator.answered_s = uptime_s();
      return false;
    }
    const DomainHandle domain(virDomainLookupByUUIDString(connection, uuid.c_str()));
    virDomainControlInfo control{};
    return domain && virDomainGetControlInfo(domain.get(), &control, 0) == 0 &&
           control.state == VIR_DOMAIN_CONTROL_OCCUPIED &&
           control.stateTime >= (node::unresponsive_after_s - round_every_s) * 1'000;
  }

  LibvirtConnection libvirt_;
  const OnWatchdog on_watchdog_;
  std::shared_ptr<const ConnectionLease> own_;
  int events_ = -1;
  std::future<bool> looking_;
  std::map<std::string, AskedEmulator> emulators_;  // for look_at_emulators(), of which one runs
  std::atomic<int> open_questions_ = 0;

  std::mutex mutex_;  // for what follows
  std::set<std::string> uuids_;
  std::map<std::string, std::int64_t> frozen_since_s_;
  std::int64_t answered_s_ = uptime_s();
  std::int64_t looked_s_ = uptime_s();
  std::string error_;
  std::string asked_uuid_;  // libvirt has not answered about it yet
  std::int64_t asked_s_ = 0;
};

LibvirtMonitor::LibvirtMonitor(const std::string& uri, OnWatchdog on_watchdog)
    : rounds_(std::make_shared<Rounds>(uri, std::move(on_watchdog))), asking_([rounds = rounds_] {
        rounds->run_one();
        return std::chrono::seconds(round_every_s);
      }) {}

LibvirtHealth LibvirtMonitor::look(std::set<std::string> uuids) {
  return rounds_->health(std::move(uuids));
}

}  // namespace xvm::agent
