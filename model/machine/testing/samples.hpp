// Representative values of every event and of the claims and observations inside them, for the
// enumeration tests, the adversary and the benchmarks. These build vectors; not for the hot path.
//
//   for (const Observed& e : samples::events<Observed>()) ...
#pragma once

#include "model/machine/context.hpp"
#include "model/vocabulary/method.hpp"

#include <ostream>
#include <string_view>
#include <vector>

namespace xvm::samples {

inline constexpr NodeId self{0};
inline constexpr NodeId peer{1};
inline constexpr NodeId third{2};
inline constexpr Claim first_claim{1, ClaimState::held, self, NodeId::none, false};

// One observation for every class of Seen, with and without a definition where both exist.
std::vector<Observation> observations();

// Every state of a claim, seen from `self`, at the given epoch.
std::vector<Claim> claims(std::uint32_t epoch);

// Every value, or one of every class of values, of an event type.
template <class EventType>
std::vector<EventType> events();

template <>
std::vector<Begin> events<Begin>();
template <>
std::vector<FactsRead> events<FactsRead>();
template <>
std::vector<ProcessMonitorSilenced> events<ProcessMonitorSilenced>();
template <>
std::vector<ClaimRead> events<ClaimRead>();
template <>
std::vector<ClaimLinked> events<ClaimLinked>();
template <>
std::vector<Exported> events<Exported>();
template <>
std::vector<Quarantined> events<Quarantined>();
template <>
std::vector<Observed> events<Observed>();
template <>
std::vector<Witnessed> events<Witnessed>();
template <>
std::vector<Defined> events<Defined>();
template <>
std::vector<ShutdownSent> events<ShutdownSent>();
template <>
std::vector<Acted> events<Acted>();
template <>
std::vector<Migrated> events<Migrated>();
template <>
std::vector<JobAborted> events<JobAborted>();
template <>
std::vector<JobIdle> events<JobIdle>();
template <>
std::vector<TargetChecked> events<TargetChecked>();
template <>
std::vector<ElsewhereTold> events<ElsewhereTold>();
template <>
std::vector<StopRefused> events<StopRefused>();
template <>
std::vector<PluginReturned> events<PluginReturned>();
template <>
std::vector<Examined> events<Examined>();
template <>
std::vector<Inspected> events<Inspected>();
template <>
std::vector<Expired> events<Expired>();

}  // namespace xvm::samples

namespace xvm {

// Test support. Whole method lives, written down as the events that an undisturbed world would
// send: for the benchmark and for the test that a step allocates nothing. Builds vectors; not for
// the hot path.
//
//   for (const Life& life : lives()) {
//     Machine m = begin_method(life.setting);
//     for (const Event& e : life.events) step(m, e, out);   // the last one finishes the method
//   }
struct Life {
  std::string_view name;
  Setting setting;
  std::vector<Event> events;
};

// For the names of parametrised tests.
inline void PrintTo(const Life& life, std::ostream* out) { *out << life.name; }

// One undisturbed life for each method, a stop that migrates and a stop that has to destroy.
std::vector<Life> lives();

}  // namespace xvm
