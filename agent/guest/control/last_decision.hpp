// What the last method of each kind decided, and which looks led there: for `xvm status` and `xvm
// explain`. One small file for each node and method (`decision.NODE.METHOD`), in the node's own
// folder of the resource and, for the administrators of the other nodes, in ADMIN. Each is replaced
// as a whole. Whatever goes wrong with them costs a method nothing but a line of debug. ADMIN is
// waited for a second at most.
//
//   leave_decision(options, prepared, decision_of(...), time);
//   for (const Decision& d : read_decisions("/var/lib/ha-xvm/web-rs")) ...    // the newest first
//
// A probe writes only when its verdict is not that of the probe before. Otherwise it touches its
// file: the record says since when the guest is well, the file's time when that was last seen.
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/method_recorder.hpp"
#include "model/machine/context.hpp"
#include "model/node/local_history.hpp"
#include "model/records/resource_records.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct Decision {
  std::string resource{};
  std::string node{};  // where the method ran
  Method method = Method::probe;
  Result result = Result::failed;
  Reason reason = Reason::none;
  std::string subject{};     // the node that the reason is about; empty: none
  std::uint32_t plugin = 0;  // what the plugin probe returned
  std::string refusal{};     // why the method was never begun; empty: it was
  std::string ended{};       // wall time as text; for people only
  std::uint64_t took_ms = 0;
  std::vector<std::string> story{};
  std::vector<records::OwedDebt> owed{};  // what this node still owes

  friend bool operator==(const Decision&, const Decision&) = default;
};

// What others said to a verdict stands in the last line of the story: older agents, which refuse a
// record with a new key, print it too.
void tell_because(std::vector<std::string>& story, const std::string& because);
std::string because_of(const Decision& decision);

// A migration that somebody cancelled. The agent's own abort names its cause first.
bool was_cancelled(const Decision& decision);

// The same verdict, whenever it was.
bool says_the_same(const Decision& a, const Decision& b);

// Also keeps the configuration that the method had (`configuration`), so that an administrator's
// program finds it where no cluster manager answers.
void leave_decision(const Options& options, const Prepared& prepared, Decision decision,
                    const CallTime& time, const std::optional<Move>& move = {});

// A method that was refused before it began. `silence`: because somebody gave no answer.
void leave_refusal(const Options& options, const Prepared& prepared, const std::string& why,
                   const CallTime& time, Reason silence = Reason::none);

struct KeptDecision {
  Decision decision;
  std::string seen{};  // when the same was last found; wall time as text
};

// Of the files in that folder, the newest first; those that cannot be understood are passed over.
std::vector<KeptDecision> read_decisions(const std::string& folder);

// Of those of the node that decided last.
node::LocalHistory history_of(std::vector<KeptDecision> decisions);

// Whether a monitor here has found the guest failed, or may have: a full disk records no verdict.
bool may_have_failed(const std::string& folder);

// Where the nodes share no folder: what this node decided, for others to ask its libvirt for.
void share_decisions(Hypervisor& own, const std::string& folder, const std::string& resource);
std::vector<KeptDecision> decisions_of(Hypervisor& there, const std::string& resource);

// Name of the file with the configuration that the last method here had.
inline constexpr auto kept_configuration = "configuration";

// What that file holds: the configuration, with what the cluster manager told beside it.
Config settings_to_keep(const Prepared& prepared);

}  // namespace xvm::agent

template <>
struct xvm::records::RecordKind<xvm::agent::Decision> {
  static constexpr Schema schema{"decision", 1, {}};
  static std::string fault_of(const agent::Decision&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::Decision> {
  using T = agent::Decision;
  static constexpr std::tuple fields{
      Field{"resource"sv, &T::resource}, Field{"node"sv, &T::node},
      Field{"method"sv, &T::method},     Field{"result"sv, &T::result},
      Field{"reason"sv, &T::reason},     Field{"subject"sv, &T::subject},
      Field{"plugin"sv, &T::plugin},     Field{"refusal"sv, &T::refusal},
      Field{"ended"sv, &T::ended},       Field{"took_ms"sv, &T::took_ms},
      Field{"story"sv, &T::story},       Field{"owed"sv, &T::owed}};
};

namespace xvm::agent {

// How often the methods of a resource ended on this node, and how: for monitoring (`xvm status
// --metrics`). One small file beside the decisions (`decision.tally`). A probe counts when its
// verdict changes. Numbers that are lost with the power, or with a file that cannot be understood,
// begin at zero again, as counters may; nothing here costs a method more than that.
//
//   add_to_tally("/var/lib/ha-xvm/web-rs", decision, move);
//   Tally t = read_tally("/var/lib/ha-xvm/web-rs");
struct MethodCount {
  Method method = Method::probe;
  Result result = Result::failed;
  Reason reason = Reason::none;  // none: refused before it began
  std::uint64_t times = 0;
  std::uint64_t took_ms = 0;  // all of them together
  friend bool operator==(const MethodCount&, const MethodCount&) = default;
};

// Of guests that left this node alive.
struct MoveCount {
  std::uint64_t times = 0;
  std::uint64_t took_ms = 0;
  std::uint64_t pauses = 0;  // of which the pause is known
  std::uint64_t paused_ms = 0;
  std::uint64_t last_took_ms = 0;
  std::optional<std::uint64_t> last_paused_ms{};
  friend bool operator==(const MoveCount&, const MoveCount&) = default;
};

struct Tally {
  std::vector<MethodCount> methods{};
  MoveCount moves{};
  friend bool operator==(const Tally&, const Tally&) = default;
};

Tally with(Tally tally, const Decision& ended, const std::optional<Move>& move);

Tally read_tally(const std::string& folder);
void add_to_tally(const std::string& folder, const Decision& ended,
                  const std::optional<Move>& move);

}  // namespace xvm::agent

template <>
struct xvm::records::RecordKind<xvm::agent::Tally> {
  static constexpr Schema schema{"tally", 1, {}};
  static std::string fault_of(const agent::Tally&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::MethodCount> {
  using T = agent::MethodCount;
  static constexpr std::tuple fields{Field{"method"sv, &T::method}, Field{"result"sv, &T::result},
                                     Field{"reason"sv, &T::reason}, Field{"times"sv, &T::times},
                                     Field{"took_ms"sv, &T::took_ms}};
};
template <>
struct xvm::json::Shape<xvm::agent::MoveCount> {
  using T = agent::MoveCount;
  static constexpr std::tuple fields{Field{"times"sv, &T::times},
                                     Field{"took_ms"sv, &T::took_ms},
                                     Field{"pauses"sv, &T::pauses},
                                     Field{"paused_ms"sv, &T::paused_ms},
                                     Field{"last_took_ms"sv, &T::last_took_ms},
                                     Field{"last_paused_ms"sv, &T::last_paused_ms}};
};
template <>
struct xvm::json::Shape<xvm::agent::Tally> {
  using T = agent::Tally;
  static constexpr std::tuple fields{Field{"methods"sv, &T::methods}, Field{"moves"sv, &T::moves}};
};
