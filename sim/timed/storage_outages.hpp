// When the watcher takes hanging storage for lost on its node alone: the counterpart of
// agent/guest/storage/store_watch.cpp. Each verdict is held against the time that other nodes have
// really had the storage (S17).
//
//   outages.follow(world, domain);        // after every change of that guest
//   const Timing timing = outages.look(at, now_us);
#pragma once

#include "model/storage/outage.hpp"
#include "sim/timed/options.hpp"
#include "sim/world/judge.hpp"
#include "sim/world/landing.hpp"
#include "sim/world/node_health.hpp"

namespace xvm::sim {

template <class W>
class StorageOutages {
 public:
  // A watcher forgets an outage when it ends, or when the watcher does.
  void follow(W& w, unsigned domain) {
    auto& d = w.domains[domain];
    for (const NodeId n : d.node_list) {
      if (hangs_in_kernel(d, n) && d.definitions.nodes[index(n)].has_watcher) continue;
      hangs_[domain][index(n)] = {};
      d.places[index(n)].is_storage_lost = false;
    }
  }

  // Leaves the verdict with that place.
  Timing look(const At<W>& at, std::int64_t now_us) {
    // TCP waits so long between two tries, so a client may come back that much after the others.
    constexpr std::int64_t longest_retry_us = 120 * second;
    Hang& hang = hangs_[at.domain][index(at.node)];
    const bool is_read_elsewhere = spares_another(at, Reason::storage_unavailable);
    if (hang.patience_end_us == 0) hang.patience_end_us = now_us + storage::hung_after_ms * ms;
    if (!is_read_elsewhere) hang.patience_end_us = now_us + longest_retry_us;
    storage::note_elsewhere(hang.outage, is_read_elsewhere, now_us / ms);
    const bool is_lost = storage::is_local(hang.outage, now_us / ms);
    at.place().is_storage_lost = is_lost;
    return is_lost && now_us < hang.patience_end_us ? Timing::given_up_early : Timing::kept;
  }

 private:
  struct Hang {
    storage::Outage outage{};
    std::int64_t patience_end_us = 0;  // of the judge
  };

  std::array<std::array<Hang, W::node_capacity>, W::domain_capacity> hangs_{};
};

}  // namespace xvm::sim
