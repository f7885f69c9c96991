// Which nodes have a service that runs jobs, and so who leads a job (controller.hpp). Each service
// has a heartbeat: a value that it changes now and then while any node has work under way. No clock
// is compared between nodes.
#pragma once

#include "model/jobs/snapshot.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace xvm::jobs {

inline constexpr std::int64_t publish_every_s = 8;
// The heartbeat of a service that was stopped.
inline constexpr std::string_view stopped_service = "off";

// Whether its source has work under way. A job that only keeps its guest in place needs no leader.
constexpr bool needs_heartbeat(const Job& job) {
  if (job.goal == Goal::reconnect) return job.exists() && job.state != JobState::moving;
  return job.exists() && (!job.may_linger() || job.is_ahead());
}

class Presence {
 public:
  using Heartbeats = std::map<std::string, std::string>;  // by node

  // `working`: the nodes that have work under way.
  void note(const Heartbeats& heartbeats, const std::set<std::string>& working,
            std::int64_t now_s) {
    now_s_ = now_s;
    Heartbeats before = std::exchange(heartbeats_, heartbeats);
    std::erase_if(alive_, [&](const auto& one) { return !working.contains(one.first); });
    // While Corosync waits for a node that has died, nobody is heard. That time does not count.
    const auto is_new = [&](const auto& one) { return before[one.first] != one.second; };
    if (std::ranges::any_of(heartbeats, is_new))
      heard_s_ += std::min(now_s - std::exchange(news_s_, now_s), publish_every_s + 2);
    for (const auto& one : heartbeats) {
      if (one.second != stopped_service && (!working.contains(one.first) || is_new(one)))
        alive_[one.first] = {now_s, heard_s_};
    }
  }

  Service of(const std::string& node) const {
    const auto last = alive_.find(node);
    if (last == alive_.end()) return Service::absent;
    const std::int64_t limit_s =
        heartbeat_of(node) == stopped_service ? longest_silence_s : longest_stall_s;
    const bool is_recent = now_s_ - last->second.now_s < limit_s &&
                           heard_s_ - last->second.heard_s < longest_silence_s;
    return is_recent ? Service::running : Service::absent;
  }

  // False at once when the node has left the cluster.
  bool is_published(const std::string& node) const {
    return !heartbeat_of(node).empty() && heartbeat_of(node) != stopped_service;
  }

 private:
  // Longer than a restart of the service, and shorter than a lease.
  static constexpr std::int64_t longest_silence_s = 30;
  // ... if no other service is heard either.
  static constexpr std::int64_t longest_stall_s = 150;

  // By both clocks.
  struct Moment {
    std::int64_t now_s = 0;
    std::int64_t heard_s = 0;
  };

  std::string_view heartbeat_of(const std::string& node) const {
    const auto found = heartbeats_.find(node);
    return found == heartbeats_.end() ? std::string_view{} : found->second;
  }

  Heartbeats heartbeats_;
  std::map<std::string, Moment> alive_;  // when each service last showed that it is
  std::int64_t now_s_ = 0;
  std::int64_t news_s_ = 0;   // when any heartbeat last changed
  std::int64_t heard_s_ = 0;  // a clock that runs only while heartbeats change
};

}  // namespace xvm::jobs
