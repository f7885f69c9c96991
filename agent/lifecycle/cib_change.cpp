#include "agent/lifecycle/cib_change.hpp"

#include "agent/crm/cib_values.hpp"
#include "agent/pacemaker/cib_edit.hpp"

#include <fmt/format.h>

#include <chrono>
#include <thread>

namespace xvm::agent {

ClusterState read_cluster(LivePacemaker& cluster) {
  ClusterState state{.cib = cluster.configuration()};
  pugi::xml_document cib;
  if (!pacemaker::load_cib(cib, state.cib)) {
    state.now.trouble = "cannot reach Pacemaker on this node";
  } else if (!pacemaker::may_act(cib.child("cib"))) {
    state.now.trouble = "the cluster has no quorum";
  } else {
    state.now = cluster.forecast(state.cib);
  }
  return state;
}

std::string change_cib(LivePacemaker& cluster, const CibStep& step, int patience_s) {
  using namespace std::chrono_literals;
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(patience_s);
  for (int writes = 0;; std::this_thread::sleep_for(500ms)) {
    if (cluster.is_told_to_end()) return "interrupted";
    const auto [cib, now] = read_cluster(cluster);
    std::string trouble = now.trouble;
    if (trouble.empty() && !now.deeds.empty()) {
      trouble = fmt::format("Pacemaker is about to {}; try again when it is idle",
                            describe_actions(now.deeds));
    }
    if (trouble.empty()) {
      const NextCib next = step(cib, now);
      if (next.configuration.empty() || !next.refusal.empty()) return next.refusal;
      trouble = cluster.commit(cib, next.configuration);
      if (trouble.empty()) return {};
      if (++writes < 3) continue;
    }
    if (std::chrono::steady_clock::now() >= until) return trouble;
  }
}

std::string describe_actions(const std::map<std::string, std::string>& actions) {
  std::string words;
  for (const auto& [subject, action] : actions) {
    words += fmt::format("{}{} {}", words.empty() ? "" : ", ", action, subject);
  }
  return words;
}

}  // namespace xvm::agent
