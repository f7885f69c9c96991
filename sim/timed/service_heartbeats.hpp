// When the other services take one that is silent for absent, by model/jobs/presence.hpp: the
// counterpart of agent/cluster/controller/service_presence.cpp. They all decide that at once, and
// listen from the moment at which it falls silent.
//
//   heartbeats.follow(world);
//   if (heartbeats.is_missed(world, NodeId{1}, now_s)) ...
#pragma once

#include "model/jobs/presence.hpp"
#include "sim/world/cluster_pacemaker.hpp"

#include <optional>

namespace xvm::sim {

template <class W>
class ServiceHeartbeats {
 public:
  void follow(const W& w) {
    if constexpr (PacemakerWorld<W>) {
      for (unsigned n = 0; n < w.node_count; ++n) {
        if (heard_[n] && !(undecided_nodes(w).contains(node_at(n)) && has_jobs(w)))
          heard_[n].reset();
      }
    }
  }

  bool is_missed(const W& w, NodeId silent, std::int64_t now_s) {
    std::optional<jobs::Presence>& heard = heard_[index(silent)];
    if (!heard) heard.emplace();
    jobs::Presence::Heartbeats heartbeats;
    std::set<std::string> working;
    if constexpr (PacemakerWorld<W>) {
      for (const NodeId n : NodeSet::first(w.node_count)) {
        const bool beats = in_touch(w, n) && !undecided_nodes(w).contains(n);
        heartbeats[name_of(n)] = std::to_string(beats ? now_s / jobs::publish_every_s : 0);
        if (has_work_under_way(w, n)) working.insert(name_of(n));
      }
    }
    heard->note(heartbeats, working, now_s);
    return heard->of(name_of(silent)) == jobs::Service::absent;
  }

 private:
  static std::string name_of(NodeId n) { return std::to_string(index(n)); }

  static bool has_work_under_way(const W& w, NodeId n) {
    return w.jobs[index(n)].drain.is_under_way() ||
           std::ranges::any_of(w.controls, [n](const auto& control) {
             return NodeId{control.job.source} == n && jobs::needs_heartbeat(control.job);
           });
  }

  std::array<std::optional<jobs::Presence>, W::node_capacity> heard_{};
};

}  // namespace xvm::sim
