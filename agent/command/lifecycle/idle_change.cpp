#include "agent/command/lifecycle/idle_change.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"

#include <fmt/format.h>

#include <chrono>
#include <thread>

namespace xvm::agent {

Schedule read_cluster(LivePacemaker& cluster) {
  const std::string text = cluster.configuration();
  pugi::xml_document cib;
  if (!pacemaker::load_cib(cib, text)) return {.trouble = "cannot reach Pacemaker on this node"};
  if (!pacemaker::may_act(cib.child("cib"))) return {.trouble = "the cluster has no quorum"};
  return cluster.forecast(text);
}

std::string change_when_idle(LivePacemaker& cluster, const CibStep& step, int timeout_s,
                             const std::function<bool(const std::string& cib)>& is_done) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(timeout_s);
  int writes = 0;
  bool has_written = false;
  const auto plan = [&]() -> NextCib {
    has_written = false;
    if (cluster.is_told_to_end()) return {.refusal = "interrupted"};
    const Schedule now = read_cluster(cluster);
    if (!now.trouble.empty() || (is_done && is_done(now.cib))) return {.waits_for = now.trouble};
    if (!now.runnable().empty()) {
      return {.waits_for = fmt::format("Pacemaker is about to {}; try again when it is idle",
                                       now.describe_actions())};
    }
    NextCib next = step(now.cib, now);
    next.present = now.cib;
    has_written = !next.configuration.empty();
    return next;
  };
  // A slow plan still gets three writes.
  return cluster.change(plan, [&] {
    if (!(has_written && ++writes < 3) && std::chrono::steady_clock::now() >= until) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    return true;
  });
}

}  // namespace xvm::agent
