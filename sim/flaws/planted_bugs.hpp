// The one table of planted bugs: what each does wrong, which rule forbids it, which engines claim
// to find it and by which invariant. CI proves every claim (planted_bugs_test.cpp);
// docs/developers/counterexamples.md is printed from it.
//
//   for (const PlantedBug& bug : planted_bugs()) fmt::print("{}: {}\n", bug.name, bug.mistake);
#pragma once

#include "model/text/command_line.hpp"
#include "sim/flaws/flaw.hpp"
#include "sim/program/simulator.hpp"
#include "sim/replay/player.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::sim {

// --- catching ------------------------------------------------------------------------------------

// Shows that an engine finds what is planted: seeds until the first that breaks an invariant in the
// expected way, a scenario that the shipped machine passes, every course of a small cluster, or
// walks of single methods against adversaries.
//
//   const Catch c = catch_by_seeds({.fault = "host-crash", .last = 50}, "S1-two-execute");
//   if (!c.is_caught) complain(c.repeat);

struct Catch {
  bool is_caught = false;
  bool is_complete = false;  // all that the engine can come to was visited
  std::string by;            // the invariant or expectation that was broken last
  std::string repeat;        // the words of xvm-flaws after --plant ...
  std::uint64_t events = 0;  // of all runs; of a search its transitions
  std::uint64_t states = 0;  // of a search
};

// Empty `trips`, here and below: anything counts.
Catch catch_by_seeds(const Campaign& campaign, std::string_view trips);

// `file` below the checkout.
Catch catch_by_scenario(const std::string& file, std::string_view trips);

// Each of the kinds of fault can strike once: "command,agent-kill".
struct Bounds {
  std::string_view faults{};
  unsigned most = 9;  // faults of all kinds together
  Engine engine = Engine::gds;
  unsigned nodes = 2;
  bool is_cold = false;       // begins when the nodes have just joined
  std::size_t megabytes = 8;  // about 100,000 states; then it is incomplete
  bool on_nodes = false;
  bool post_copy = false;
  friend constexpr bool operator==(const Bounds&, const Bounds&) = default;
};
Catch catch_by_search(const Bounds& bounds, std::string_view trips);

// The walks of model/machine/testing/walk.hpp from 0 to `last`.
Catch catch_by_walks(std::uint64_t last, std::string_view trips);

// --- planted bugs --------------------------------------------------------------------------------

// Seeds 1 to `last` of this cluster; one of them must trip it.
struct BySeeds {
  std::string_view trips{};  // the invariant; empty: this engine claims nothing
  Setup setup = Setup::gds;
  ClusterSize size{.nodes = 3, .domains = 1};
  std::string_view fault{};  // alone, as of xvm-sim run --fault; empty: swarms
  std::uint64_t last = 100;
};

// Every course of a small cluster within these bounds; the shipped machine breaks nothing there.
struct BySearch {
  std::string_view trips{};
  Bounds bounds{};
};

// One method at a time against adversaries: the rule of conduct that it breaks.
struct ByWalks {
  std::string_view trips{};
  std::uint64_t last = 20'000;
};

// Schedules that RapidCheck draws (proptests/planted_bugs_test.cpp).
struct ByProperties {
  std::string_view trips{};
  Engine engine = Engine::gds;
  std::span<const Fault> faults{};  // that can strike in each schedule, among others
};

// The shipped machine passes this file.
struct ByScenario {
  std::string_view trips{};  // the invariant, or the expectation that is not met
  std::string_view file{};   // below scenarios/
};

// What each engine claims to find; an empty `trips`: nothing.
struct Finds {
  BySeeds seeds{};
  ByScenario scenario{};
  BySearch search{};
  ByWalks walks{};
  ByProperties properties{};
};

struct PlantedBug {
  std::string_view name;  // for xvm-flaws --plant
  FlawSet flaws;
  std::string_view rule;     // that forbids it
  std::string_view mistake;  // "a machine that ..."
  Finds finds{};
  // What keeps it harmless in a whole cluster. Then walks alone find it, and a search over every
  // course within harmless_bounds() has to show that.
  std::string_view behind{};
};

std::span<const PlantedBug> planted_bugs();

// nullptr: there is none of that name.
const PlantedBug* find_bug(std::string_view name);

enum class Finder : std::uint8_t { seeds, scenario, search, walks, properties };
// What an engine claims to find.
struct Claimed {
  Finder engine;
  std::string_view trips;
};
std::vector<Claimed> claims_of(const PlantedBug& bug);

// Plants it, lets the engine look for it, and removes it. `scenarios`: their folder. Properties
// are not for this room to prove: proptests/planted_bugs_test.cpp.
Catch prove(const PlantedBug& bug, Finder engine, const std::string& scenarios);

// Where a bug that stands behind other rules breaks nothing in any course: is_complete, and nothing
// caught.
std::span<const Bounds> harmless_bounds();
Catch search_for(const PlantedBug& bug, const Bounds& bounds);

// --- counterexamples -----------------------------------------------------------------------------

// docs/developers/counterexamples.md: how the literal 2008 design goes wrong, as short stories with
// the timelines of a simulated cluster, and the table of all planted bugs. Plants flaws, and
// removes them again.
//
//   fmt::print("{}", counterexamples_page("scenarios"));

// A scenario's timeline in fixed columns: when, what the guest does on every node after the event,
// and the event.
//
//   ToldTimeline told(scenario);
//   perform(scenario, engine, seed, told.teller());
//   told.text();
//
//   seconds  n1       n2
//       0.0  runs     -        switch web to n2
class ToldTimeline {
 public:
  // Of the first domain.
  explicit ToldTimeline(const Scenario& scenario);

  Diary::Tell teller() {
    return [this](std::int64_t at_us, const std::string& line) { hear(at_us, line); };
  }
  void add(std::int64_t at_us, std::string_view what);
  const std::string& text() const { return text_; }
  // "n1 runs, n2 runs"; empty: it is active nowhere.
  std::string where() const;

 private:
  void hear(std::int64_t at_us, const std::string& line);
  void note_copy(const std::string& node, std::string_view what);

  const Scenario& scenario_;
  std::vector<std::string> doing_;  // of the guest, by node; "-": nothing
  std::int64_t began_us_ = -1;
  std::string text_;
};

struct Story {
  std::string_view title;
  std::string_view text;  // what the 2008 design says, what goes wrong, and what is done about it
  std::string_view file;  // below scenarios/
  std::string_view bug = "design-2008";
};
std::span<const Story> stories();

// A scenario under a machine with these flaws, up to where it fails.
struct Told {
  std::string text;   // the timeline in columns, and how it ended
  std::string kind;   // what failed, as Failure::kind; empty: nothing
  std::string where;  // the guest in the end: "it runs on n1"
};
Told told_by(FlawSet flaws, const std::string& file);

std::string counterexamples_page(const std::string& scenarios);

// --- flaws commands ------------------------------------------------------------------------------

// The commands that xvm-flaws has beside those of xvm-sim: list, check, story and page.
//
//   add_flaws_commands(app, exit_code);

// The commands that look for the engine that finds a planted bug soonest, and a single walk of a
// method against an adversary. Plants flaws, and removes them again.
//
//   add_hunt(app, exit_code);     // xvm-flaws hunt no-reread --by explorer
//   add_walk(app, exit_code);     // xvm-flaws --plant no-reread walk --last 17
void add_hunt(CLI::App& app, int& exit_code);
void add_walk(CLI::App& app, int& exit_code);

void add_flaws_commands(CLI::App& app, int& exit_code);

}  // namespace xvm::sim
