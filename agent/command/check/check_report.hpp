// The answer of `xvm check`, as plain data.
#pragma once

#include "agent/guest/history/downtime_parts.hpp"
#include "model/text/json.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// The gravest first.
enum class Severity : std::uint8_t {
  data_loss,  // the guest would start, on the wrong data
  error,      // it would not start
  unknown,    // nobody can tell whether it would
  warning,    // it would, but something is at risk
  note,       // does not affect a failover
  advice,     // the same; printed on request
};

struct CheckFinding {
  Severity severity = Severity::error;
  std::string resource{};  // empty: it concerns all guests
  std::string node{};      // empty: it concerns all nodes
  std::string text{};
  std::string cure{};  // for a shell on the node that checks; empty: `text` says what to do
  bool bars_migration = false;       // from where it runs to that node
  bool is_only_of_failover = false;  // a migration would work; not in the JSON
  friend bool operator==(const CheckFinding&, const CheckFinding&) = default;
};

enum class Readiness : std::uint8_t { runs, ready, blocked, unknown, excluded };

struct NodeReadiness {
  std::string node{};
  Readiness state = Readiness::unknown;
};

enum class Recovery : std::uint8_t { yes, no, unknown, stopped, disabled };

enum class DowntimePart : std::uint8_t { detection, fencing, storage, start };

// If the guest's host loses its power.
struct DowntimeEstimate {
  std::uint64_t total_ms = 0;
  DowntimeParts parts{};
  DowntimePart largest = DowntimePart::detection;
  std::string remedy{};  // for that part, with its risk
};

struct GuestOutlook {
  std::string resource{};
  std::string guest{};
  std::string runs_on{};
  Recovery recovers = Recovery::unknown;
  std::string recovers_on{};
  std::optional<bool> migrates_live{};  // none: it does not run, or nobody knows
  std::vector<NodeReadiness> nodes{};
  std::optional<DowntimeEstimate> downtime{};  // none: it does not recover, or nobody knows
};

struct UnprotectedGuest {
  std::string guest{};
  std::string node{};
};

struct CheckReport {
  std::string asked_on{};
  std::vector<std::string> nodes{};
  std::vector<GuestOutlook> guests{};
  std::vector<UnprotectedGuest> unprotected{};
  std::vector<CheckFinding> findings{};      // the gravest first
  bool has_asked_services = false;           // otherwise permissions are known on `asked_on` alone
  std::string rehearsed{};                   // when the oldest result was found; wall time as text
  std::vector<std::string> not_rehearsed{};  // resources, as they are defined now
  std::string fencing{};                     // "on", "off" or "no-device"; empty: not known
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::CheckFinding> {
  using T = agent::CheckFinding;
  static constexpr bool is_part = true;
  static constexpr std::tuple fields{
      Field{"severity"sv, &T::severity}, Field{"resource"sv, &T::resource},
      Field{"node"sv, &T::node},         Field{"text"sv, &T::text},
      Field{"fix"sv, &T::cure},          Field{"bars_migration"sv, &T::bars_migration}};
};
template <>
struct xvm::json::Shape<xvm::agent::NodeReadiness> {
  using T = agent::NodeReadiness;
  static constexpr std::tuple fields{Field{"node"sv, &T::node}, Field{"state"sv, &T::state}};
};
template <>
struct xvm::json::Shape<xvm::agent::DowntimeEstimate> {
  using T = agent::DowntimeEstimate;
  static constexpr std::tuple fields{Field{"total_ms"sv, &T::total_ms}, Field{"parts"sv, &T::parts},
                                     Field{"largest"sv, &T::largest},
                                     Field{"remedy"sv, &T::remedy}};
};
template <>
struct xvm::json::Shape<xvm::agent::GuestOutlook> {
  using T = agent::GuestOutlook;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource},
                                     Field{"guest"sv, &T::guest},
                                     Field{"runs_on"sv, &T::runs_on},
                                     Field{"recovers"sv, &T::recovers},
                                     Field{"recovers_on"sv, &T::recovers_on},
                                     Field{"migrates_live"sv, &T::migrates_live},
                                     Field{"nodes"sv, &T::nodes},
                                     Field{"downtime"sv, &T::downtime}};
};
template <>
struct xvm::json::Shape<xvm::agent::UnprotectedGuest> {
  using T = agent::UnprotectedGuest;
  static constexpr std::tuple fields{Field{"guest"sv, &T::guest}, Field{"node"sv, &T::node}};
};
template <>
struct xvm::json::Shape<xvm::agent::CheckReport> {
  using T = agent::CheckReport;
  static constexpr std::tuple fields{
      Field{"asked_on"sv, &T::asked_on},   Field{"nodes"sv, &T::nodes},
      Field{"guests"sv, &T::guests},       Field{"unprotected"sv, &T::unprotected},
      Field{"findings"sv, &T::findings},   Field{"asked_services"sv, &T::has_asked_services},
      Field{"rehearsed"sv, &T::rehearsed}, Field{"not_rehearsed"sv, &T::not_rehearsed},
      Field{"fencing"sv, &T::fencing}};
};
