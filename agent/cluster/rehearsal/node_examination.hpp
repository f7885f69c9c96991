// What `xvm check` asks a node's service: what only that node can find out, and the results of its
// rehearsals, which it keeps in its state directory.
#pragma once

#include "agent/cluster/rehearsal/host_limits.hpp"
#include "agent/cluster/rehearsal/tls_facts.hpp"
#include "agent/cluster/rehearsal/trial.hpp"
#include "agent/hypervisor/node_probe.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

inline constexpr const char* check_topic = "check";

struct ExaminedGuest {
  std::string resource{};
  std::string name{};
  std::string uuid{};
  std::vector<std::string> directories{};  // that the agent writes to
  std::vector<std::string> boot_files{};
};

struct NodeQuestion {
  std::string uri{};  // of that node's own libvirt
  std::vector<HostNeed> needs{};
  std::optional<RehearsalOrder> rehearsal{};
  std::vector<std::string> open_images{};  // that the guests of that node write to
  std::vector<ExaminedGuest> guests{};
  std::vector<HostNeed> compared{};           // by their fingerprints
  std::string node{};                         // its name
  std::vector<std::string> foreign_images{};  // that the guests of other nodes write to
  std::vector<std::string> servers{};         // that guests cannot do without
};

struct NodeFacts {
  std::vector<UnmetNeed> needs{};  // one for each that was asked
  std::vector<Trial> trials{};
  HostLimits limits{};
  TlsFacts tls{};  // not by examine_node()
};

// Whether another node could not ask for it through libvirt, or not as well.
bool is_better_asked_there(const HostNeed& need);

// By the timeouts of its trials.
std::int64_t longest_answer_ms(const NodeQuestion& question);

// Blocks as long as libvirt and the storage do.
NodeFacts examine_node(const NodeQuestion& question, const std::string& state_folder);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::HostNeed> {
  using T = agent::HostNeed;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"kind"sv, &T::kind},
                                     Field{"name"sv, &T::name},
                                     Field{"detail"sv, &T::detail},
                                     Field{"element"sv, &T::element},
                                     Field{"written"sv, &T::is_written},
                                     Field{"own_user"sv, &T::has_own_user},
                                     Field{"gets_a_file"sv, &T::gets_a_file}};
};
template <>
struct xvm::json::Shape<xvm::agent::UnmetNeed> {
  using T = agent::UnmetNeed;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{Field{"how"sv, &T::how}, Field{"text"sv, &T::text},
                                     Field{"cure"sv, &T::local_cure}};
};
template <>
struct xvm::json::Shape<xvm::agent::ExaminedGuest> {
  using T = agent::ExaminedGuest;
  static constexpr std::tuple fields{
      Field{"resource"sv, &T::resource}, Field{"name"sv, &T::name}, Field{"uuid"sv, &T::uuid},
      Field{"directories"sv, &T::directories}, Field{"boot_files"sv, &T::boot_files}};
};
template <>
struct xvm::json::Shape<xvm::agent::NodeQuestion> {
  using T = agent::NodeQuestion;
  static constexpr std::tuple fields{Field{"uri"sv, &T::uri},
                                     Field{"needs"sv, &T::needs},
                                     Field{"rehearsal"sv, &T::rehearsal},
                                     Field{"open_images"sv, &T::open_images},
                                     Field{"guests"sv, &T::guests},
                                     Field{"compared"sv, &T::compared},
                                     Field{"node"sv, &T::node},
                                     Field{"foreign_images"sv, &T::foreign_images},
                                     Field{"servers"sv, &T::servers}};
};
template <>
struct xvm::json::Shape<xvm::agent::NodeFacts> {
  using T = agent::NodeFacts;
  static constexpr std::tuple fields{Field{"needs"sv, &T::needs}, Field{"trials"sv, &T::trials},
                                     Field{"limits"sv, &T::limits}, LaterField{"tls"sv, &T::tls}};
};
