// One performance of a scenario on a real cluster that stands and is empty. One at a time on a lab;
// blocks until it is over.
//
//   const Outcome outcome = play(place, at_real_pace(scenario), sim::EngineWord::gds, {});
//   if (outcome.problem) complain(text_of(file, *outcome.problem));
#pragma once

#include "ci/tests/replay/lab_node.hpp"
#include "sim/replay/cluster.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/scenario.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::lab {

// --- performance ---------------------------------------------------------------------------------

// What two performances of one scenario have in common whatever their latencies are: the order in
// which the methods of a domain began on each node, and how each ended.
//
//   const Told lab = told(timeline, aftermath);
//   for (const std::string& line : differences(lab, simulated)) print(line);
struct EndedMethod {
  std::string method;
  std::string outcome;  // empty: the file was over before it ended
};

// "n1 web" -> its steps. Probes are left out: how many there are is a matter of time.
using Order = std::map<std::string, std::vector<EndedMethod>>;

Order order_of(const std::vector<std::string>& timeline);

// When a file is over is a matter of latencies, too: what one of the two had done by then the other
// must have done when all had come to rest.
struct Told {
  Order by_the_end;
  Order at_rest;
};
Told told(const std::vector<std::string>& timeline, const std::vector<std::string>& aftermath);

// One line for each domain on a node that differs: both orders. What has not ended on one side
// agrees with any outcome on the other.
std::vector<std::string> differences(const Told& lab, const Told& simulated);

// The real cluster on which scenarios are performed one after the other: formed once for an engine
// and its nodes, and cleared in between, which is several times faster than a new one.
//
//   StandingCluster cluster(place);
//   const std::string wrong = cluster.make("gds", {"n1", "n2"});   // empty: it stands, and is
//   empty
class StandingCluster {
 public:
  explicit StandingCluster(LabPlace place) : place_(std::move(place)) {}

  std::string make(const std::string& engine, const std::vector<std::string>& nodes);
  void end();

 private:
  LabPlace place_;
  std::string stands_;  // what it was formed for; empty: there is none
};

struct Outcome {
  std::optional<sim::Problem> problem{};
  std::vector<sim::Problem> passed_over{};  // deeds of a storm
  std::vector<std::string> timeline{};
  std::vector<std::string> aftermath{};  // until all had come to rest
};

// `tell` hears each line of the timeline as it comes.
Outcome play(const LabPlace& place, const sim::Scenario& s, sim::EngineWord engine,
             const sim::Diary::Tell& tell);

// --- fitness -------------------------------------------------------------------------------------

// What a lab of real nodes can perform of a scenario. What it cannot is named, never left out; what
// it can is brought to the pace of real nodes.
//
//   if (const auto no = refusal(scenario, engine)) say(text_of(file, *no));  // "'admin silent'"
//   perform(at_real_pace(scenario));

// The first deed, condition or option that the lab has no means for.
std::optional<sim::Problem> refusal(const sim::Scenario& s, sim::EngineWord engine,
                                    Platform platform = Platform::qemu);

// Waits (`after`, `at`) and the timeouts of methods are a tenth of what the file says; their
// proportions stay. Bounds (`within`, `when`) are as long as in the file, and at least two minutes:
// a crowded machine is slow, not wrong. A node boots only after the others have noticed its death.
// Xen nodes are emulated machines, where a migration takes up to half a minute: timeouts are a
// third there, and bounds at least five minutes.
sim::Scenario at_real_pace(sim::Scenario s, Platform platform = Platform::qemu);

// Without the last nodes, if no line speaks of them; two always stay. An emulated machine costs a
// processor that the others need.
sim::Scenario without_spare_nodes(sim::Scenario s);

}  // namespace xvm::lab
