#include "agent/command/status/metrics.hpp"

#include "agent/cluster/survey/situation.hpp"

#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/command/status/metric.hpp"
#include "agent/command/status/situation_text.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/text/foreign_text.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <initializer_list>

namespace xvm::agent {
namespace {

using prometheus::Label;
using prometheus::Labels;
using prometheus::Metric;

double seconds(std::uint64_t ms) { return static_cast<double>(ms) / 1000; }

std::string_view state_of(const Observation& seen) {
  switch (classify(seen)) {
    case Seen::unknown: return "unknown";
    case Seen::absent:
    case Seen::defined: return "off";
    case Seen::executing: return "running";
    case Seen::paused: return "paused";
    case Seen::incomplete: return "migrating";
    case Seen::dead: return "crashed";
  }
  return "unknown";
}

std::string of_guests(const std::vector<Measured>& all) {
  Metric state("xvm_guest_state", "gauge",
               "1 for the guest's state on the node: running, paused, migrating, "
               "crashed, off or unknown.");
  Metric copies("xvm_guest_copies", "gauge",
                "Number of nodes that run the guest; more than 1 is a split brain.");
  Metric wanted("xvm_guest_wanted", "gauge",
                "1 when the cluster should run the guest; 0 when it is disabled, unmanaged or "
                "deleted.");
  Metric remarks("xvm_guest_remarks", "gauge",
                 "Number of problems that xvm status reports, including configuration errors.");
  for (const Measured& m : all) {
    const Situation& s = m.situation;
    const Label resource{"resource", s.resource};
    remarks.add({resource}, s.findings.size() + s.errors.size());
    if (!s.errors.empty()) continue;
    for (const NodeSituation& n : s.nodes) {
      if (!n.is_asked) continue;  // it tells of itself
      const bool is_paused = n.seen.activity == Activity::paused;
      state.add({resource,
                 {"node", n.node},
                 {"state", state_of(n.seen)},
                 {"reason", is_paused ? to_text(n.seen.pause) : ""}},
                1);
    }
    copies.add({resource}, std::count_if(s.nodes.begin(), s.nodes.end(), [](const auto& n) {
                 return classify(n.seen) == Seen::executing;
               }));
    wanted.add({resource}, s.order == Order::serve ? 1 : 0);
  }
  return state.text() + copies.text() + wanted.text() + remarks.text();
}

std::string of_storage(const std::vector<Measured>& all) {
  Metric trouble("xvm_storage_trouble", "gauge",
                 "1 for a disk that hangs or fails, a degraded mirror, or what a start waits for.");
  for (const Measured& m : all) {
    for (const NodeSituation& n : m.situation.nodes) {
      for (const StorageTrouble& t : n.storage) {
        trouble.add({{"resource", m.situation.resource},
                     {"node", n.node},
                     {"reason", to_text(t.reason)},
                     {"path", t.path}},
                    1);
      }
    }
  }
  return trouble.text();
}

std::string of_health(const std::vector<Measured>& all) {
  Metric metric("xvm_node_fault", "gauge",
                "1 for a fault of a member: uplink, hypervisor, storage, state-directory, "
                "emulator or service.");
  std::set<std::pair<std::string, node::NodeFault>> faults;
  for (const Measured& m : all) {
    for (const NodeSituation& n : m.situation.nodes) {
      for (const ReportedFault& one : n.faults) faults.emplace(n.node, one.fault);
    }
  }
  for (const auto& [name, fault] : faults)
    metric.add({{"node", name}, {"fault", xvm::to_text(fault)}}, 1);
  return metric.text();
}

std::string of_records(const std::vector<Measured>& all) {
  Metric claim("xvm_claim_info", "gauge",
               "1 for the claim: its state (held, moving, released, condemned or none) and owner.");
  Metric epoch("xvm_claim_epoch", "gauge", "Number of the newest claim.");
  Metric settled("xvm_claim_settled", "gauge",
                 "0 while a migration is in progress or was interrupted.");
  Metric exported("xvm_export_timestamp_seconds", "gauge",
                  "When the guest's definition was last saved; without it the guest cannot fail "
                  "over.");
  Metric peers("xvm_export_peers", "gauge",
               "Without ADMIN: reachable nodes that also have the running guest's definition.");
  Metric owed("xvm_debts", "gauge", "Pending cleanups of stale instances and definitions.");
  for (const Measured& m : all) {
    const Situation& s = m.situation;
    if (!s.errors.empty()) continue;
    const Label resource{"resource", s.resource};
    const records::NamedClaim& c = s.claim.claim;
    // What this node saw last is no longer the newest.
    if (s.claim.trouble.empty()) {
      claim.add({resource,
                 {"state", to_text(c.state)},
                 {"owner", c.owner.value_or("")},
                 {"other", c.other.value_or("")}},
                1);
      epoch.add({resource}, c.epoch);
      settled.add({resource}, is_migration(c.state) || c.resume_owed ? 0 : 1);
    }
    const auto when = unix_time_of(s.exported.written);
    if (s.exported.intact && when) exported.add({resource}, *when);
    if (s.exported.peers) peers.add({resource}, *s.exported.peers);
    owed.add({resource}, s.owed.size());
  }
  return claim.text() + epoch.text() + settled.text() + exported.text() + peers.text() +
         owed.text();
}

std::string of_methods(const std::vector<Measured>& all) {
  Metric ended("xvm_methods_total", "counter",
               "Actions completed on this node; a monitor counts when its result changes.");
  Metric took("xvm_method_seconds_total", "counter", "Total duration of the actions on this node.");
  Metric move("xvm_move_seconds", "summary", "Duration of live migrations from this node.");
  Metric pause("xvm_move_pause_seconds", "summary", "Downtime of live migrations from this node.");
  Metric last("xvm_last_move_seconds", "gauge",
              "Duration of the last live migration from this node.");
  Metric last_pause("xvm_last_move_pause_seconds", "gauge",
                    "Downtime of the last live migration from this node.");
  for (const Measured& m : all) {
    const Label resource{"resource", m.situation.resource};
    for (const MethodCount& c : m.tally.methods) {
      const Labels labels{resource,
                          {"method", to_text(c.method)},
                          {"result", to_text(c.result)},
                          {"reason", to_text(c.reason)}};
      ended.add(labels, c.times);
      took.add(labels, seconds(c.took_ms));
    }
    const MoveCount& moves = m.tally.moves;
    if (moves.times == 0) continue;
    move.add({resource}, seconds(moves.took_ms), "_sum");
    move.add({resource}, moves.times, "_count");
    pause.add({resource}, seconds(moves.paused_ms), "_sum");
    pause.add({resource}, moves.pauses, "_count");
    last.add({resource}, seconds(moves.last_took_ms));
    if (moves.last_paused_ms) last_pause.add({resource}, seconds(*moves.last_paused_ms));
  }
  return ended.text() + took.text() + move.text() + pause.text() + last.text() + last_pause.text();
}

bool is_failure(const MethodCount& c) {
  return c.result == Result::failed || c.result == Result::unhealthy;
}

// With zeros: of a series that begins at 1 Prometheus sees no increase.
std::string of_failures(const std::vector<Measured>& all) {
  constexpr std::array methods{Method::start, Method::stop, Method::probe, Method::hand_over,
                               Method::take_over};
  Metric of_method("xvm_failures_total", "counter", "Actions that failed on this node.");
  Metric of_reason("xvm_failures_by_reason_total", "counter",
                   "Failed actions of all resources by reason; none: refused before they began.");
  std::array<std::uint64_t, enum_count<Reason>> reasons{};
  for (const Measured& m : all) {
    for (const Method method : methods) {
      std::uint64_t times = 0;
      for (const MethodCount& c : m.tally.methods) {
        if (c.method != method || !is_failure(c)) continue;
        times += c.times;
        reasons.at(static_cast<std::size_t>(c.reason)) += c.times;
      }
      of_method.add({{"resource", m.situation.resource}, {"method", to_text(method)}}, times);
    }
  }
  for (std::size_t i = 0; i < reasons.size(); ++i) {
    of_reason.add({{"reason", to_text(static_cast<Reason>(i))}}, reasons[i]);
  }
  return of_method.text() + of_reason.text();
}

std::string of_node(const std::vector<Measured>& all, std::int64_t now_s) {
  Metric locked("xvm_disks_locked", "gauge",
                "0 when no disk locking on this node keeps a guest from running twice.");
  Metric cluster("xvm_cluster_answers", "gauge", "1 when a cluster manager answers on this node.");
  Metric made("xvm_metrics_timestamp_seconds", "gauge", "When these metrics were collected.");
  const auto none_is = [&](const auto& is_so) {
    return std::none_of(all.begin(), all.end(), [&](const Measured& m) {
      return m.situation.errors.empty() && is_so(m.situation);
    });
  };
  made.add({}, now_s);
  if (all.empty()) return made.text();
  locked.add({}, none_is([](const Situation& s) { return !s.unlocked.empty(); }) ? 1 : 0);
  cluster.add({}, none_is([](const Situation& s) { return !s.cluster.empty(); }) ? 0 : 1);
  return locked.text() + cluster.text() + made.text();
}

std::string failure(std::string_view deed, const std::string& path) {
  return fmt::format("--output: cannot {} {}: {}", deed, path, std::strerror(errno));
}

}  // namespace

std::string to_metrics(const std::vector<Measured>& all, std::int64_t now_s) {
  return of_guests(all) + of_storage(all) + of_health(all) + of_records(all) + of_methods(all) +
         of_failures(all) + of_node(all, now_s);
}

std::string to_metrics(const Problems& problems) {
  Metric metric("xvm_problem", "gauge", "1 for each problem that xvm status --problems lists.");
  std::set<std::tuple<ProblemType, std::string, std::string>> series;
  for (const ClusterProblem& one : problems) {
    if (!series.emplace(one.type, one.resource, one.node).second) continue;
    metric.add({{"problem", xvm::to_text(one.type)},
                {"severity", xvm::to_text(one.severity)},
                {"resource", one.resource},
                {"node", one.node}},
               1);
  }
  return metric.text();
}

std::string write_metrics(const std::string& path, const std::string& text) {
  constexpr mode_t for_everybody = 0644;
  // The collector reads what ends in .prom.
  const std::string temporary = fmt::format("{}.{}", path, ::getpid());
  (void)::unlink(temporary.c_str());
  Descriptor file(::open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid()) return failure("create", temporary);
  std::string trouble;
  std::string_view left = text;
  while (!left.empty() && trouble.empty()) {
    const ssize_t written = ::write(file.get(), left.data(), left.size());
    if (written >= 0) left.remove_prefix(static_cast<std::size_t>(written));
    if (written < 0 && errno != EINTR) trouble = failure("write", temporary);
  }
  if (trouble.empty() && ::fchmod(file.get(), for_everybody) != 0) {
    trouble = failure("set the permissions of", temporary);
  }
  if (const int error = file.close(); error != 0 && trouble.empty()) {
    errno = error;
    trouble = failure("write", temporary);
  }
  if (trouble.empty() && std::rename(temporary.c_str(), path.c_str()) != 0) {
    trouble = failure("replace", path);
  }
  if (!trouble.empty()) (void)::unlink(temporary.c_str());
  return trouble;
}

}  // namespace xvm::agent
