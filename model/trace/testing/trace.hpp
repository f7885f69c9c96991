// Representative values of every event and action, for tests that enumerate.
//
//   for (const Event& event : json::samples<Event>()) ...
#pragma once

#include "model/text/testing/samples.hpp"
#include "model/trace/shapes.hpp"
#include "model/trace/trace.hpp"

#include <variant>
#include <vector>

namespace xvm::trace {

// One entry of each kind with unlike values in every field, for tests.
//
//   for (const Entry& entry : sample_entries()) ...

inline std::vector<Entry> sample_entries() {
  const Setting setting{.method = Method::stop,
                        .engine = Engine::pacemaker,
                        .self = NodeId{1},
                        .nodes = NodeSet::first(3),
                        .failover = FailoverType::migrate_live,
                        .last_seen = Claim{4, ClaimState::held, NodeId{1}, NodeId{0}, true}};
  const Step step{Observed{NodeId{2}, {.activity = Activity::running, .defined = true}},
                  {ArmTimer{Timer::graceful}, SendShutdown{NodeId{2}}},
                  "Looking",
                  "Graceful"};
  return {
      {.payload = Header{.program = "xvm", .version = "0.1.0", .engine = "gds", .started = "now"}},
      {.at_us = 1,
       .sequence = 1,
       .node = "n1",
       .method = Method::stop,
       .payload = MethodCall{setting}},
      {.at_us = 2, .sequence = 2, .node = "n1", .domain = "web", .resource = "rs", .payload = step},
      {.at_us = 3, .sequence = 3, .payload = Note{Level::warning, "peer \"n2\" is silent\n"}},
      {.at_us = 4, .sequence = 4, .payload = Late{"destroy n2", CallOutcome::ok, "was queued"}},
      {.at_us = UINT64_MAX,
       .sequence = UINT64_MAX,
       .payload = Fact{"node-crashed", {{"node", "n2"}, {"why", "power"}}}},
  };
}

}  // namespace xvm::trace

namespace xvm::json {
template <>
struct Samples<NodeId> {
  static std::vector<NodeId> all() { return {NodeId{0}, NodeId{15}, NodeId::none, NodeId{1}}; }
};
template <>
struct Samples<NodeSet> {
  static std::vector<NodeSet> all() {
    return {NodeSet{}, NodeSet{1}, NodeSet{0x8001}, NodeSet::first(16), NodeSet{0x10}};
  }
};
template <>
struct Samples<TargetReport> {
  static std::vector<TargetReport> all() {
    std::vector<TargetReport> values{TargetReport{}};
    for (TargetFault fault : samples<TargetFault>()) {
      values.push_back(TargetReport{}.with(fault));
      values.push_back(values[values.size() - 2].with(fault));
    }
    return values;
  }
};
template <>
struct Samples<FindingSet> {
  static std::vector<FindingSet> all() {
    FindingSet gathered;
    std::vector<FindingSet> values{gathered};
    for (Finding finding : samples<Finding>()) {
      values.push_back(FindingSet{}.with(finding));
      values.push_back(gathered = gathered.with(finding));
    }
    return values;
  }
};

template <class... T>
struct Samples<std::variant<T...>> {
  static std::vector<std::variant<T...>> all() {
    std::vector<std::variant<T...>> values;
    const auto add = [&](const auto& alternatives) {
      for (const auto& value : alternatives) values.emplace_back(value);
    };
    (add(samples<T>()), ...);
    return values;
  }
};
}  // namespace xvm::json
