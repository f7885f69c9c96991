#include "agent/guest/control/cluster.hpp"

#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>

namespace xvm::agent {

std::string host_name() {
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? std::string(name.data()) : "localhost";
}

// systemctl asks PID 1 itself: it answers also while D-Bus ends.
bool host_goes_down(const std::string& systemctl) {
  const CommandRun run = run_command({.program = systemctl, .words = {"is-system-running"}});
  return run.output.rfind("stopping", 0) == 0;
}

std::string Cluster::log_tag(const Options& o) const {
  return fmt::format("SC[xvm,{},{},{}]", o.group, o.resource, to_text(o.method));
}

// xvm_config.RESOURCE beside our own.
std::string Cluster::domain_of(const std::string& resource, const Options& o) const {
  if (!o.config.ends_with("." + o.resource)) return {};
  return load(o.config.substr(0, o.config.size() - o.resource.size()) + resource)
      .config.domain.text;
}

MethodBudget Cluster::budget(const Options& o) const { return judge_budget(o, false, {}, {}); }

std::shared_ptr<ClusterFacts> Cluster::facts(const Prepared& prepared, const Say&,
                                             std::int64_t) const {
  return std::make_shared<StandaloneFacts>(*prepared.resource);
}

std::shared_ptr<const Cluster> cluster_of(const Options& o) {
  if (o.cluster) return o.cluster;
  const auto found = o.find_cluster != nullptr ? o.find_cluster(o) : nullptr;
  return found ? found : std::make_shared<Cluster>();
}

}  // namespace xvm::agent
