// The program around the commands of xvm-sim: usage, mistakes, exit codes. xvm-flaws is the same
// program with a few words more (sim/flaws).
//
//   int main(int argc, char** argv) { return run_simulator({"xvm-sim", "..."}, argc, argv); }
#pragma once

#include "model/text/command_line.hpp"
#include "sim/explore/exploration.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/timed/options.hpp"
#include "sim/timed/run.hpp"
#include "sim/trace/recorder.hpp"
#include "sim/view/timeline.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace xvm::sim {

// --- simulator -----------------------------------------------------------------------------------

struct Simulator {
  std::string name;
  std::string about;
  std::function<void(CLI::App&, int& exit_code)> add_own_words{};
};

// The exit code.
int run_simulator(const Simulator& program, int argc, char** argv);

// How a command that repeats something begins: the name, and whatever else must be said first.
const std::string& called_as();
void call_as(std::string words);

// --- run command ---------------------------------------------------------------------------------

// The words of `xvm-sim run`.
//
//   add_run(app, exit_code);

// What many runs did, added up: the same seeds give the same text, byte by byte.
//
//   Totals totals;
//   totals.add(result);
//   fmt::print("{}", text_of(totals));
struct Totals {
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
  std::uint64_t hash = 0;  // of every event of every run, and its moment
  std::uint64_t overtaken_acts = 0;
  std::uint64_t excused_overlaps = 0;
  std::array<std::uint64_t, enum_count<BootFinding>> boots{};
  std::array<std::uint64_t, enum_count<RebootCause>> reboots{};
  RecoveryWaits recovery_waits{};
  std::array<std::uint64_t, enum_count<OutageExcuse>> hidden_outages{};
  std::array<std::uint64_t, enum_count<HangExcuse>> hidden_hangs{};
  std::array<std::uint64_t, enum_count<ShutdownExcuse>> unasked{};
  std::array<std::uint64_t, enum_count<LapseExcuse>> lapses{};
  std::array<std::uint64_t, enum_count<HoldExcuse>> hold_harms{};
  std::uint64_t killed_refusals = 0;
  std::uint64_t migrations = 0;
  std::array<std::uint64_t, enum_count<Method>> ended{};
  std::array<std::uint64_t, enum_count<Method>> failed{};
  std::array<std::uint64_t, fault_kinds> struck{};
  std::array<std::uint64_t, enum_count<NoRecovery>> left_alone{};
  std::array<std::uint64_t, enum_count<NoRecovery>> unrecovered{};

  void add(const RunResult& result);
};

std::string text_of(const Totals& totals);

// The line that shows how a campaign goes: runs and events a second, and how much faster than life
// it is. On a terminal it is written anew every second, elsewhere only once, at the end.
//
//   Progress progress;
//   progress.add(run->go());
//   progress.finish();
class Progress {
 public:
  Progress();

  void add(const RunResult& result);
  double seconds() const;
  void finish();  // the last line

 private:
  void show(const char* begin, const char* end) const;

  using Clock = std::chrono::steady_clock;
  Clock::time_point began_ = Clock::now();
  Clock::time_point shown_ = began_;
  bool on_terminal_;
  std::uint64_t runs_ = 0;
  std::uint64_t events_ = 0;
  double simulated_s_ = 0;
};

// Many seeds, one after the other, and the command that repeats a failure. It stops at the first
// seed that fails, or goes on and names the first seed of each kind of failure.
//
//   return run_campaign({.first = 1, .last = 1000});     // the exit code
struct Campaign {
  std::uint64_t first = 1;
  std::uint64_t last = 100;
  ClusterSize size{};
  std::optional<Setup> setup{};   // none: usual_setup() of each seed
  double seconds = 0;             // of real time; 0: no limit
  std::string fault;              // a kind of fault, "none", or empty: swarms
  bool goes_on = false;           // after a failure
  bool tells_events = false;      // the last events of each run
  std::string save = "failures";  // folder of the shrunk scenarios of runs that fail
  EntrySink trace{};              // of every entry of each run; empty: nobody looks on
};

// "A..B" into first and last; false when it is no such range.
bool parse_seeds(const std::string& text, Campaign& campaign);

// Everything that a seed of the campaign draws.
RunOptions options_for(const Campaign& campaign, std::uint64_t seed);

// Calls use(course) with a run of those options, in the smallest world that fits.
template <class Use>
auto with_course(const RunOptions& options, Use&& use) {
  const Formation& f = options.formation;
  return with_world(f.engine, size_of(f), [&]<class W>(CapacityOf<W>) {
    return use(*std::make_unique<Course<W>>(options));
  });
}

// The options of xvm-sim run that repeat a seed, after --seed N.
std::string repeat_words(const Campaign& campaign);

// What --fault accepts.
std::vector<std::string> fault_words();

// 0: all held; 1: one did not.
int run_campaign(const Campaign& campaign);

void add_run(CLI::App& app, int& exit_code);

// --- explore command -----------------------------------------------------------------------------

// Xvm-sim explore: visits every course of a small cluster within stated bounds.
//
//   add_explore(app, exit_code);

// A violation that the search found as a scenario that `xvm-sim replay` performs. The search orders
// events at will, a scenario has latencies: those are looked for under which the same thing breaks,
// and then the scenario is shrunk.
//
//   fmt::print("{}", save_scenario(exploration, found, "xvm-sim explore ...", "failures/a.scn"));

// What came of it, for people.
std::string save_scenario(const explore::Exploration& e, const explore::Explored& found,
                          const std::string& repeat, const std::string& path);

void add_explore(CLI::App& app, int& exit_code);

// --- replay command ------------------------------------------------------------------------------

// Xvm-sim replay FILE...: performs scenarios and says of each whether all was as expected.
//
//   add_replay(app, exit_code);      // 0 fine, 1 a scenario failed, 2 a file or option is wrong

// `xvm-sim shrink FILE`: the smallest scenario that fails in the same way.
//
//   add_shrink(app, exit_code);
void add_shrink(CLI::App& app, int& exit_code);

void add_replay(CLI::App& app, int& exit_code);

// --- world text ----------------------------------------------------------------------------------

// A world, a choice and a result in words, for people who look into a failure. Nodes are n1, n2,
// ..., domains d1, d2, ..., as in views and saved scenarios.
//
//   fmt::print("{}", domain_text(run.world(), 0));

// `engine` says what the words of the cluster manager mean.
std::string line_of(const Happened& happened, Engine engine = Engine::gds);
std::string what_failed(const RunResult& result);
// The same without domains and nodes.
std::string what_kind(const RunResult& result);

inline std::string node_text(NodeId n) {
  return n == NodeId::none ? std::string("-") : fmt::format("n{}", index(n) + 1);
}

inline std::string domain_name(unsigned domain) {
  return domain == Choice::no_domain ? std::string("-") : fmt::format("d{}", domain + 1);
}

inline std::string claim_text(const Claim& c) {
  return fmt::format("{} {} {} other {}{}", c.epoch, to_text(c.state), node_text(c.owner),
                     node_text(c.other), c.resume_owed ? " resume-owed" : "");
}

template <RgmWorld W>
std::string group_text(const W& w, unsigned domain) {
  const rgm::Group& g = w.rgm.groups[domain];
  return fmt::format("group phase {} cause {} master {} heading {}{}{}{}{}",
                     static_cast<unsigned>(g.phase), to_text(g.cause), node_text(g.master),
                     node_text(g.heading), g.wanted ? "" : " not-wanted",
                     g.enabled ? "" : " disabled", g.monitored ? "" : " not-monitored",
                     g.quiescing ? " quiescing" : "");
}
template <PacemakerWorld W>
std::string group_text(const W& w, unsigned domain) {
  const pacemaker::Resource& r = w.pacemaker.resources[domain];
  const pacemaker::Side& side = w.pacemaker.parts[0];
  return fmt::format("resource preferred {} bans {:#x}{} hold {}; dc {}{}{}",
                     node_text(r.preferred), r.bans.bits(), r.enabled ? "" : " disabled",
                     to_text(hold_of(w, domain)), node_text(side.dc), side.busy ? " busy" : "",
                     side.quorate ? "" : " no quorum");
}

template <RgmWorld W>
std::string cell_text(const W& w, unsigned domain, unsigned n) {
  const rgm::Cell& cell = w.rgm.cells[domain][n];
  return fmt::format("{} {} {}{}", to_text(cell.rg), to_text(cell.resource), to_text(cell.running),
                     cell.pingpong ? " pingpong" : "");
}
template <PacemakerWorld W>
std::string cell_text(const W& w, unsigned domain, unsigned n) {
  const pacemaker::Cell& cell = w.pacemaker.cells[domain][n];
  const pacemaker::Node& node = w.pacemaker.nodes[n];
  constexpr std::array roles{"unknown", "stopped", "started"};
  return fmt::format("{} {}{}{}{}{}", roles[static_cast<std::size_t>(cell.role)],
                     to_text(cell.running), cell.start_failed ? " start-failed" : "",
                     node.unclean ? " UNCLEAN" : "", node.silent ? " silent" : "",
                     node.standby ? " standby" : "");
}

// What the cluster manager, the claim and every node say of a domain.
template <class W>
std::string domain_text(const W& w, unsigned domain) {
  const auto& d = w.domains[domain];
  std::string text = fmt::format("{}: claim {}; {}\n", domain_name(domain), claim_text(d.newest),
                                 group_text(w, domain));
  for (unsigned n = 0; n < w.node_count; ++n) {
    const auto& place = d.places[n];
    text += fmt::format("  {}: {} {} memory {}.{}{}; {}; host {} daemon {} member {}\n",
                        node_text(node_at(n)), to_text(place.cell.activity),
                        place.cell.defined ? "defined" : "-", place.cell.guest.memory.incarnation,
                        place.cell.guest.memory.executed, place.cell.job ? " job" : "",
                        cell_text(w, domain, n), w.hosts[n].up ? "up" : "down",
                        to_text(w.hosts[n].daemon), is_member(w, node_at(n)));
  }
  return text;
}

// --- view commands -------------------------------------------------------------------------------

// The words of `xvm-sim report`: a run as one HTML file.
//
//   add_report(app, exit_code);      // 0 written, 2 nothing to read or no place to write

// A seeded run whose every step and fact goes to a trace, for xvm-sim run --trace, report and
// diagram.
//
//   const RunResult r = run_traced(*course, about_seed(campaign, 17), sink);

// What the trace says of the run, with the command that repeats it.
AboutRun about_seed(const Campaign& campaign, const RunOptions& options);

template <class W>
RunResult run_traced(Course<W>& course, const AboutRun& about, const EntrySink& sink) {
  const W& world = course.world();
  Recorder<W> recorder(numbered_names(world.node_count, world.domain_count), about, sink);
  recorder.begin(world);
  course.watch(&recorder);
  const RunResult r = course.go();
  course.watch(nullptr);
  recorder.end(r.ok() ? "" : what_failed(r));
  return r;
}

// The campaign's first seed, without a word on the terminal.
RunResult trace_first_seed(const Campaign& campaign, const EntrySink& sink);

// What report and diagram look at: traces, or a scenario or a seed that is run for them.
//
//   ViewSource source;  source.add_to(*command);
//   const auto timeline = source.load();           // nullopt: it said why on standard error
class ViewSource {
 public:
  // FILE..., --engine, --seed, --nodes, --domains, --fault.
  void add_to(CLI::App& command);
  std::optional<view::Timeline> load() const;

 private:
  std::optional<std::vector<trace::Entry>> load_entries() const;
  std::optional<std::vector<trace::Entry>> read_files() const;
  std::optional<std::vector<trace::Entry>> perform_scenario(InputFile& file) const;

  std::vector<std::string> files_;
  std::string engine_;
  std::optional<std::uint64_t> seed_;
  Campaign campaign_{};
};

// The file is old or new, never half. "-" is standard output. False: it said why.
bool write_whole(const std::string& path, const std::string& text);

// The words of `xvm-sim diagram`: a run as columns of text, Mermaid or Chrome trace.
//
//   add_diagram(app, exit_code);      // 0 written, 2 nothing to read or no place to write
void add_diagram(CLI::App& app, int& exit_code);

void add_report(CLI::App& app, int& exit_code);

}  // namespace xvm::sim
