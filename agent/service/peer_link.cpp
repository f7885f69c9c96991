#include "agent/service/peer_link.hpp"

#include "agent/cluster/node/history_exchange.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/system/files/wall_time.hpp"

#include <algorithm>
#include <atomic>
#include <future>
#include <mutex>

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

struct PeerLink::Connection {
  Connection(std::string peer, HistoryLog own) : uri(std::move(peer)), log(std::move(own)) {}

  Duty::Pause ping() {
    using namespace std::chrono_literals;
    constexpr Duty::Pause usual(SignsOfLife::ping_ms);
    const bool is_new = there == nullptr;
    if (is_new)
      there = std::make_shared<ConnectionLease>(LibvirtConnection({uri, {5, 3}}).open().lease);
    unsigned long version = 0;
    is_up = *there && virConnectGetLibVersion(there->get(), &version) == 0;
    if (!is_up) {
      there.reset();
      return retry = std::clamp(2 * retry, usual, Duty::Pause(20s));
    }
    retry = usual;
    {
      const std::scoped_lock lock(mutex);
      signs.note(unix_time_ms());
    }
    if (!exchange.valid() && (has_news.exchange(false) || is_new)) {
      exchange = std::async(std::launch::async,
                            [this, lease = there] { return exchange_history(log, lease->get()); });
    }
    // After a failure the other node's service asks when it starts.
    if (exchange.valid() && exchange.wait_for(500ms) == std::future_status::ready) exchange = {};
    return exchange.valid() ? 500ms : has_news ? 0ms : usual;
  }

  const std::string uri;
  const HistoryLog log;
  std::atomic<bool> has_news = true;
  std::atomic<bool> is_up = false;
  std::mutex mutex;  // for `signs`
  SignsOfLife signs;
  std::shared_ptr<ConnectionLease> there;
  Duty::Pause retry{0};
  std::future<bool> exchange;  // beside the pings: a node without a service takes long to tell
};

PeerLink::PeerLink(std::string uri, HistoryLog log)
    : uri_(std::move(uri)),
      connection_(std::make_shared<Connection>(uri_, std::move(log))),
      pinging_([connection = connection_] { return connection->ping(); }) {}

void PeerLink::send_history() {
  connection_->has_news = true;
  if (connection_->is_up) pinging_.wake();
}

SignsOfLife PeerLink::signs() const {
  const std::scoped_lock lock(connection_->mutex);
  return connection_->signs;
}

}  // namespace xvm::agent
