// What xvm knows of a guest: as a value, in words for people, and as metrics.
#pragma once

#include "agent/config/config.hpp"
#include "agent/control/last_decision.hpp"
#include "agent/control/options.hpp"
#include "agent/driver/driver.hpp"
#include "agent/storage/storage_report.hpp"
#include "agent/store/wall_time.hpp"
#include "model/records/claim_record.hpp"
#include "model/trace/vocabulary_json.hpp"
#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

#include <cstddef>
#include <cstdint>
#include <istream>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace xvm::agent {

// --- cluster sight -------------------------------------------------------------------------------

// Which nodes are up and where a resource is online, says the cluster manager: the Resource Group
// Manager by its scha_* commands, Pacemaker by crm_mon. look_at_cluster() blocks for `bound_ms` at
// most; PacemakerCluster is constant data.
//
//   CrmMon crm_mon(1'800);   // one for all resources: it is asked once
//   ClusterSight c = look_at_cluster(resource, "/usr/cluster/bin", 1'800, crm_mon);
//   c.manager.empty()        // no cluster manager answers: nobody knows

// Which resources this node knows and where their configuration is, so that an administrator need
// not type it: the files of /opt/SUNWscxvm/util, and what the last method of a resource left in its
// node-local folder (the only place under Pacemaker). Blocks as long as the local disk does;
// `complete` also up to 2 s for the cluster, where no file names the resource's group.
//
//   for (const std::string& name : known_resources(state_folder)) ...      // "db-rs", "web-rs"
//   complete(options);                      // config, group and node that were not given

// Sorted. `base`: where configuration files are, with the resource's name behind a dot.
std::vector<std::string> known_resources(const std::string& state_folder,
                                         const std::string& base = config_base);

// Fills in what is empty: the configuration file, the group, this node's name. Returns what is
// wrong, or nothing.
std::string complete(Options& options, const std::string& base = config_base);

// Whether its disks may appear on a node only when the guest is about to start there.
bool may_get_storage_from_pacemaker(const std::string& resource);

// What people told the cluster to do with the resource.
enum class Order : std::uint8_t { serve, disabled, unmanaged, deleted };

struct ClusterSight {
  std::string manager{};                      // "Pacemaker", "Resource Group Manager"; empty: none
  std::vector<std::optional<bool>> member{};  // by position in the node list
  std::vector<std::optional<bool>> online{};
  Order order = Order::serve;
};

// All that crm_mon tells of nodes and resources, read once for any number of them.
class PacemakerCluster {
 public:
  PacemakerCluster() = default;  // no cluster answers
  explicit PacemakerCluster(std::string_view crm_mon_xml);

  ClusterSight sight_of(const Resource& resource) const;

 private:
  struct Configured {
    Order order = Order::serve;
    std::vector<std::string> active_on{};
  };
  std::vector<std::pair<std::string, bool>> members_{};  // all nodes, and whether they are up
  std::unordered_map<std::string, Configured> resources_{};
};

// It is asked when the first resource wants to know.
class CrmMon {
 public:
  explicit CrmMon(std::uint32_t bound_ms, std::string program = "/usr/sbin/crm_mon")
      : bound_ms_(bound_ms), program_(std::move(program)) {}
  const PacemakerCluster& cluster();
  const std::string& text();  // XML

 private:
  void ask();

  std::uint32_t bound_ms_;
  std::string program_;
  std::once_flag asked_;
  std::string text_;
  PacemakerCluster cluster_;
};

ClusterSight look_at_cluster(const Resource& resource, const std::string& commands,
                             std::uint32_t bound_ms, CrmMon& crm_mon);

// --- situation -----------------------------------------------------------------------------------

// All that can be found out about one resource within two seconds, as plain data: what each node's
// hypervisor says, who has the claim, what is exported and owed, what the last methods decided.
// `xvm status` prints it, as text and as JSON. What nobody told stands there as unknown, with the
// reason.
//
//   for (const Situation& s : survey(resources, 2'000)) std::fputs(to_text(s, now).c_str(),
//   stdout);

struct NodeSituation {
  std::string node{};
  Observation seen{};     // of the guest
  std::string trouble{};  // why the guest's state is unknown there
  Witness emulator =
      Witness::unknown;          // this node only: the process, when the hypervisor is silent
  std::optional<bool> member{};  // says the cluster manager; none: it does not tell
  std::optional<bool> online{};  // it believes the resource online there
  std::vector<KeptDecision> decisions{};  // the last of each method, the newest first
  std::vector<std::string> lacks{};       // why the guest could not run there
  bool is_asked = true;                   // false: peer_uri=none, and that is as it should be
  std::vector<StorageTrouble> storage{};  // of the guest there, or of a start that waits
};

struct ClaimSituation {
  std::string trouble{};  // why nobody knows; `claim` is then what this node saw last
  records::NamedClaim claim{};
  std::string writer{};
  std::string written{};
};

struct ExportSituation {
  std::string trouble{};  // why there is none, or why it is not the newest
  bool intact = false;
  std::string writer{};
  std::string written{};
  // Without ADMIN, while it runs: the other nodes that have its definition. None: none answers.
  std::optional<std::uint32_t> peers{};
};

struct OwedByNode {
  std::string by{};
  Debt debt = Debt::undefine;
  std::string node{};  // where it is to be done
  std::uint32_t epoch = 0;
};

struct Situation {
  std::string resource{};
  std::string group{};
  std::string domain{};
  std::string asked_on{};  // this node
  std::string cluster{};   // "Pacemaker", "Resource Group Manager"; empty: none answers
  std::string running{};   // the method that runs here now
  Order order = Order::serve;
  std::string new_owner{};  // the resource that the guest belongs to now, where that is another
  std::vector<NodeSituation> nodes{};
  ClaimSituation claim{};
  ExportSituation exported{};
  std::vector<OwedByNode> owed{};
  std::string copy{};                  // how far the migration is that runs now; empty: none does
  std::string unlocked{};              // why a second copy could write to its disks as well
  std::vector<std::string> remarks{};  // what somebody should look at; the gravest first
  std::vector<std::string> errors{};   // the configuration is wrong: nothing else is known
  std::string uuid{};                  // of the guest; empty: not known
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::KeptDecision> {
  using T = agent::KeptDecision;
  static constexpr std::tuple fields{Field{"decision"sv, &T::decision}, Field{"seen"sv, &T::seen}};
};
template <>
struct xvm::json::Shape<xvm::agent::NodeSituation> {
  using T = agent::NodeSituation;
  static constexpr std::tuple fields{
      Field{"node"sv, &T::node},           Field{"guest"sv, &T::seen},
      Field{"trouble"sv, &T::trouble},     Field{"emulator"sv, &T::emulator},
      Field{"member"sv, &T::member},       Field{"online"sv, &T::online},
      Field{"decisions"sv, &T::decisions}, Field{"lacks"sv, &T::lacks},
      Field{"asked"sv, &T::is_asked},      Field{"storage"sv, &T::storage}};
};
template <>
struct xvm::json::Shape<xvm::agent::ClaimSituation> {
  using T = agent::ClaimSituation;
  static constexpr std::tuple fields{Field{"trouble"sv, &T::trouble}, Field{"claim"sv, &T::claim},
                                     Field{"writer"sv, &T::writer},
                                     Field{"written"sv, &T::written}};
};
template <>
struct xvm::json::Shape<xvm::agent::ExportSituation> {
  using T = agent::ExportSituation;
  static constexpr std::tuple fields{Field{"trouble"sv, &T::trouble}, Field{"intact"sv, &T::intact},
                                     Field{"writer"sv, &T::writer}, Field{"written"sv, &T::written},
                                     Field{"peers"sv, &T::peers}};
};
template <>
struct xvm::json::Shape<xvm::agent::OwedByNode> {
  using T = agent::OwedByNode;
  static constexpr std::tuple fields{Field{"by"sv, &T::by}, Field{"debt"sv, &T::debt},
                                     Field{"node"sv, &T::node}, Field{"epoch"sv, &T::epoch}};
};
template <>
struct xvm::json::Shape<xvm::agent::Situation> {
  using T = agent::Situation;
  static constexpr std::tuple fields{
      Field{"resource"sv, &T::resource}, Field{"group"sv, &T::group},
      Field{"domain"sv, &T::domain},     Field{"asked_on"sv, &T::asked_on},
      Field{"cluster"sv, &T::cluster},   Field{"running_method"sv, &T::running},
      Field{"nodes"sv, &T::nodes},       Field{"claim"sv, &T::claim},
      Field{"export"sv, &T::exported},   Field{"owed"sv, &T::owed},
      Field{"remarks"sv, &T::remarks},   Field{"errors"sv, &T::errors},
      Field{"order"sv, &T::order},       Field{"copy"sv, &T::copy},
      Field{"unlocked"sv, &T::unlocked}, Field{"new_owner"sv, &T::new_owner},
      Field{"uuid"sv, &T::uuid}};
};

namespace xvm::agent {

// What each reason means and what to do about it, for people who read it at night. The manual
// (docs/manual/messages.md) has the same words, and a test holds them together.
//
//   words_of(Reason::shut_off).means == "shut down from inside or by hand"

// Where the package puts the manual.
inline constexpr std::string_view manual_folder = "/usr/share/doc/sunwscxvm/manual";

struct ReasonWords {
  std::string_view means;
  std::string_view remedy;
  std::string_view under_pacemaker = {};  // where that is another one

  std::string_view remedy_under(bool pacemaker) const {
    return pacemaker && !under_pacemaker.empty() ? under_pacemaker : remedy;
  }
  // "see repairs": and where that page is.
  std::string remedy_in_full(bool pacemaker) const;
};

const ReasonWords& words_of(Reason reason);

// The last decision on the node, which must have one. A cluster manager follows a failed start with
// a stop: while the guest is wanted and off, the start counts.
const Decision& last_that_counts(const Situation& situation, const NodeSituation& node);

// --- situation text ------------------------------------------------------------------------------

// A Situation for people: where the guest runs at one look, a line for each node, and what somebody
// should do. `explain` tells one decision in full. `now` is wall time as the records have it, from
// which ages are counted.
//
//   std::fputs(to_text(situation, wall_time_text()).c_str(), stdout);

std::string to_text(const Situation& situation, std::string_view now);

// What holds for the whole node, said once: nothing would keep a second copy from the disks.
std::string disk_warnings(const std::vector<Situation>& all);

// Why the last method did what it did: the newest one that changed something or complained, of
// `method` alone when it is given; then one line for each other.
std::string explain(const Situation& situation, std::optional<Method> method, std::string_view now);

// "2 min ago", "3 days ago"; the time itself when it cannot be read, or lies ahead.
std::string age_of(std::string_view then, std::string_view now);

// `xvm trace`: what the methods of a resource recorded on this node while debug was on, as lines
// for people: when, what was seen, what followed, where in the tables.
//
//   std::ifstream file("/var/lib/ha-xvm/web-rs/trace.ndjson");
//   std::fputs(last_calls(file, {"n1", "n2"}, 1).c_str(), stdout);

// The last `count` method calls; empty: the trace holds none.
std::string last_calls(std::istream& trace, const std::vector<std::string>& nodes,
                       std::size_t count);

// --- metrics -------------------------------------------------------------------------------------

// What is known of the resources as metrics in the text format of Prometheus, for the textfile
// collector of node_exporter. What is counted is what the methods of this node did; the rest is
// what this node sees of all nodes. Moments are told as such: an age is time() minus them.
// to_metrics is pure; write_metrics blocks as long as the disk does.
//
//   std::string text = to_metrics({{situation, tally}}, std::time(nullptr));
//   if (auto trouble = write_metrics("/var/lib/node/ha-xvm.prom", text); !trouble.empty()) ...

struct Measured {
  Situation situation;
  Tally tally{};  // of this node
};

std::string to_metrics(const std::vector<Measured>& all, std::int64_t now_s);

// The file is the old or the new one, never half, and the collector's user can read it. Returns
// what went wrong.
std::string write_metrics(const std::string& path, const std::string& text);

}  // namespace xvm::agent
