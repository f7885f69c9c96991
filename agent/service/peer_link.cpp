#include "agent/service/peer_link.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/service/history_exchange.hpp"
#include "agent/store/wall_time.hpp"

#include <algorithm>
#include <condition_variable>
#include <future>
#include <mutex>
#include <thread>

namespace xvm::agent {

void SignsOfLife::note(std::uint64_t now_ms) {
  if (silence_ms(now_ms) > 0) {
    gap_from_ms = last_ms;
    gap_to_ms = now_ms;
  }
  last_ms = now_ms;
}

std::uint64_t SignsOfLife::silence_ms(std::uint64_t now_ms) const {
  return last_ms != 0 && now_ms > last_ms + 2 * ping_ms ? now_ms - last_ms : 0;
}

std::uint64_t SignsOfLife::death_before(std::uint64_t fenced_ms) const {
  const std::uint64_t until_ms = fenced_ms + 1'000;
  const bool is_back = gap_from_ms <= until_ms && fenced_ms <= gap_to_ms;
  const std::uint64_t alive_ms = is_back ? gap_from_ms : last_ms;
  return alive_ms == 0 || alive_ms > until_ms ? 0 : std::min(alive_ms + ping_ms / 2, until_ms);
}

struct PeerLink::Shared {
  std::mutex mutex;
  std::condition_variable bell;
  bool has_news = true;
  bool is_over = false;
  SignsOfLife signs;
};

PeerLink::PeerLink(std::string uri, HistoryLog log)
    : uri_(std::move(uri)), shared_(std::make_shared<Shared>()) {
  std::thread(run, shared_, uri_, std::move(log)).detach();
}

PeerLink::~PeerLink() {
  const std::scoped_lock lock(shared_->mutex);
  shared_->is_over = true;
}

void PeerLink::send_history() {
  const std::scoped_lock lock(shared_->mutex);
  shared_->has_news = true;
  shared_->bell.notify_one();
}

SignsOfLife PeerLink::signs() const {
  const std::scoped_lock lock(shared_->mutex);
  return shared_->signs;
}

void PeerLink::run(const std::shared_ptr<Shared>& shared, const std::string& uri,
                   const HistoryLog& log) {
  using namespace std::chrono_literals;
  constexpr std::chrono::milliseconds ping(SignsOfLife::ping_ms);
  std::shared_ptr<ConnectionLease> there;
  std::future<bool> exchange;  // beside the pings: a node without a service takes long to tell
  for (auto pause = 0ms;;) {
    std::unique_lock lock(shared->mutex);
    shared->bell.wait_for(lock, pause,
                          [&] { return shared->has_news && there && !exchange.valid(); });
    if (shared->is_over) return;
    const bool has_news = !exchange.valid() && std::exchange(shared->has_news, false);
    lock.unlock();
    const bool is_new = there == nullptr;
    if (is_new)
      there = std::make_shared<ConnectionLease>(LibvirtConnection({uri, {5, 3}}).open().lease);
    unsigned long version = 0;
    if (!*there || virConnectGetLibVersion(there->get(), &version) != 0) {
      there.reset();
      pause = std::clamp(2 * pause, ping, std::chrono::milliseconds(20s));
      continue;
    }
    lock.lock();
    shared->signs.note(unix_time_ms());
    lock.unlock();
    if (!exchange.valid() && (has_news || is_new)) {
      exchange = std::async(std::launch::async,
                            [&log, there] { return exchange_history(log, there->get()); });
    }
    // After a failure the other node's service asks when it starts.
    if (exchange.valid() && exchange.wait_for(500ms) == std::future_status::ready) exchange = {};
    pause = exchange.valid() ? 500ms : ping;
  }
}

}  // namespace xvm::agent
