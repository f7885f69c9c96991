// The command line of control_xvm, as GDS calls it and as a person would: control_xvm -R RESOURCE
// -G GROUP [--config FILE] validate|start|stop|probe|boot Used before any thread is made.
#pragma once

#include "agent/system/config/config.hpp"
#include "model/jobs/lease.hpp"
#include "model/machine/step.hpp"
#include "model/text/foreign_text.hpp"
#include "model/vocabulary/method.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// A guest that the cluster runs by another agent, and the file that defines it.
struct OtherGuest {
  std::string resource;
  std::string file;
};

class Cluster;

struct Options {
  std::string resource;
  std::string group;
  std::string type;                        // of the resource; empty: a stop asks the cluster for it
  std::string config;                      // never empty after read_options()
  std::string etc = "/opt/SUNWscxvm/etc";  // holds debug and config (2008 design, sections 10, 12)
  std::string cluster_commands = "/usr/cluster/bin";  // scha_*, pmfadm; absent: no cluster
  std::string state_folder = "/var/lib/ha-xvm";
  std::string node;                   // this node's name in NODELIST; empty: the host name
  std::vector<std::string> joined{};  // nodes that NODELIST does not have yet
  std::string trace;                  // NDJSON file; empty: in the state folder, when debug is on
  std::optional<std::int64_t> start_timeout_s;  // none: the cluster is asked (method_budget.hpp)
  std::optional<std::int64_t> stop_timeout_s;   // none: the same
  std::int64_t probe_timeout_s = 30;
  bool through_sunw_gds = false;  // R11: only 80 % of Stop_timeout are ours, whatever the type
  bool debug = false;
  bool quiet = false;           // no log on standard error
  bool only_warnings = false;   // ... and with this its warnings alone
  bool without_plugin = false;  // a probe that has no time for it
  Method method = Method::probe;
  // What a cluster manager tells by other ways than this command line (agent/cluster/ocf).
  std::shared_ptr<const Cluster> cluster{};  // none: `find_cluster` tells, or nobody calls
  std::shared_ptr<const Cluster> (*find_cluster)(const Options&) = nullptr;
  std::optional<Config> settings{};           // instead of the file `config`
  std::optional<std::int64_t> budget_ms{};    // of the method; none: the cluster is asked
  std::optional<std::int64_t> graceful_ms{};  // none: 70 % of the budget (R11)
  std::string migrate_target{};               // hand-over: a name of the node list
  bool first_look = false;   // of a probe: no repeated one, but whether the domain is here at all
  bool was_absent = false;   // see Setting
  bool adopts = false;       // start: by a person or a service, of a guest that runs
  bool may_refuse = false;   // stop: see Setting
  bool has_no_name = false;  // validate: the resource is not made yet, `resource` is no name
  bool is_job = false;       // the service calls, ahead of Pacemaker
  // Of a probe: fills in what the CIB says of the guest's job, if it answers.
  std::function<void(jobs::MonitorView&)> ask_job{};
};

// Prints help to standard output and one line about a mistake to standard error; then there is an
// exit code instead: 0 after --help, else 2.
Checked<Options, int> read_options(int argc, char** argv);

}  // namespace xvm::agent
