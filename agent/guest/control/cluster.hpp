// The cluster manager that calls the agent: Open HA Cluster (agent/cluster/gds), Pacemaker
// (agent/cluster/ocf), or nobody. All that a method asks of it goes through
// here. Main thread; the facts that it makes are read on workers.
//
//   const auto cluster = cluster_of(options);
//   tools.facts = cluster->facts(prepared, say, 10'000);
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/status_report.hpp"
#include "agent/guest/driver/job.hpp"
#include "model/text/foreign_text.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace xvm::agent {

using Say = std::function<void(const std::string&)>;

std::string host_name();

// Whether systemd stops everything, for a reboot or for good. Blocks for seconds at most.
bool host_goes_down(const std::string& systemctl);

// What is written here holds when nobody calls: the agent knows its configuration only.
class Cluster {
 public:
  virtual ~Cluster() = default;

  // Whose rules the tables go by.
  virtual Engine engine() const { return Engine::gds; }
  // The program that it calls, in traces.
  virtual std::string_view program() const { return "control_xvm"; }
  // As its other agents tag their lines.
  virtual std::string log_tag(const Options& o) const;

  virtual MethodBudget budget(const Options& o) const;

  // The nodes of the resource, for a configuration that names none; empty: not known either. Or one
  // line: why they are not told.
  virtual Checked<std::vector<std::string>, std::string> node_list(const CallTime&) const {
    return std::vector<std::string>();
  }
  // What it calls this node: the host may call itself otherwise.
  virtual std::string own_name(const CallTime&) const { return host_name(); }
  // Nodes that may run the guest and had no place in the list.
  virtual std::vector<std::string> other_nodes() const { return {}; }

  // Whether it answers that it has no resource of that name.
  virtual bool is_no_resource(const std::string&) const { return false; }
  // Whether it stops a resource that is no longer configured.
  virtual bool is_deleted(const std::string&) const { return false; }
  // Whether it is known to have been without that resource after `unix_s`.
  virtual bool was_deleted_since(const std::string&, std::int64_t /*unix_s*/,
                                 bool /*was_member*/) const {
    return false;
  }
  // DOMAIN of another resource than that of `o`; empty: not known.
  virtual std::string domain_of(const std::string& resource, const Options& o) const;
  virtual std::vector<OtherGuest> other_guests() const { return {}; }

  // All questions together end before `call_bound_ms` does, so that what was told counts although
  // one command hangs.
  virtual std::shared_ptr<ClusterFacts> facts(const Prepared& prepared, const Say& say,
                                              std::int64_t call_bound_ms) const;

  // Whether it learns by a probe that a start has failed, and not by the start's exit code.
  virtual bool probes_starts() const { return true; }
  // Beside the resource an administrator reads how its last probe, or a start or stop that failed,
  // has ended.
  virtual void show_end(const Prepared&, const StatusReport&, const Say&, const CallTime&) const {}
};

// Who called: Options::cluster, or whom Options::find_cluster finds, or nobody.
std::shared_ptr<const Cluster> cluster_of(const Options& options);

}  // namespace xvm::agent
