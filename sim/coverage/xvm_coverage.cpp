// xvm-coverage: which rows of the tables, endings of methods, faults and excuses a campaign
// reached, engine by engine.
//
//   xvm-coverage scenarios/                 the matrix, then what was never reached
//   xvm-coverage --seeds 5000 scenarios/
//
// Exit: 0 all is reached but what sim/coverage/matrix.cpp explains, 1 something is not, 2
// usage.
#include "model/text/command_line.hpp"
#include "sim/coverage/coverage.hpp"
#include "sim/explore/exploration.hpp"
#include "sim/replay/player.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/timed/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>

namespace xvm::sim {

// --- campaigns -----------------------------------------------------------------------------------

namespace {

namespace files = std::filesystem;

constexpr ClusterSize size{.nodes = 3, .domains = 3};

// Every third run has one kind of fault alone, each in its turn: swarms hide the rare ones.
RunOptions options_of(Engine engine, std::uint64_t seed) {
  const auto fault = static_cast<Fault>(seed / 3 % fault_kinds);
  const RunOptions o = seed % 3 == 0 ? draw_one_fault(seed, fault, size) : draw_options(seed, size);
  if (engine == Engine::gds) return with_setup(o, Setup::gds);
  return with_setup(o, seed % 2 == 0 ? Setup::protect : Setup::varied);
}

template <class Sums, class Counts>
void add_to(Sums& sums, const Counts& counts) {
  for (std::size_t i = 0; i < sums.size(); ++i) sums[i] += counts[i];
}

void add_to(Sometimes& sums, const RunResult& r) {
  sums.overtaken_acts += r.overtaken_acts;
  sums.excused_overlaps += r.excused_overlaps;
  sums.committed += r.migrated;
  for (const std::uint32_t failed : r.failed) sums.failed_methods += failed;
  for (const std::uint32_t alone : r.left_alone) sums.left_alone += alone;
}

Column run_seeds(Engine engine, std::uint64_t seeds) {
  Column column{.name = engine == Engine::gds ? "seeds, RGM" : "seeds, Pacemaker"};
  count_into(&column.reached);
  with_world(engine, size, [&]<class W>(CapacityOf<W>) {
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      const RunResult r = std::make_unique<Course<W>>(options_of(engine, seed))->go();
      ++column.runs;
      column.events += r.events;
      add_to(column.faults, r.struck);
      add_to(column.sometimes, r);
    }
  });
  count_into(nullptr);
  return column;
}

std::uint64_t search(Column& column, explore::Exploration e, std::initializer_list<Fault> faults) {
  for (const Fault fault : faults) e.faults[static_cast<std::size_t>(fault)] = 1;
  e.any_faults = static_cast<std::uint8_t>(faults.size());
  const explore::Explored found = explore::explore(e);
  ++column.runs;
  column.events += found.tally.transitions;
  return found.tally.transitions;
}

// What two nodes can do with each kind of fault, and with an order of an administrator beside some
// of them: all of it, or as much as fits. A fault struck if there is more to visit than without it.
Column run_searches(Engine engine) {
  Column column{.name = engine == Engine::gds ? "search, RGM" : "search, Pacemaker"};
  count_into(&column.reached);
  explore::Exploration e{.formation = alike({.nodes = 2, .domains = 1}),
                         .limits = {.memory_bytes = 8u << 20}};
  e.formation.engine = engine;
  const std::uint64_t quiet = search(column, e, {});
  for (std::size_t f = 0; f < fault_kinds; ++f) {
    column.faults[f] = search(column, e, {static_cast<Fault>(f)}) - quiet;
  }
  if (engine == Engine::gds) {
    for (const Fault fault : {Fault::agent_kill, Fault::lost_call, Fault::guest_crash,
                              Fault::admin_gone, Fault::daemon_kill}) {
      search(column, e, {Fault::command, fault});
    }
  }
  count_into(nullptr);
  return column;
}

std::vector<std::string> scenarios_below(const std::string& folder, std::string& problem) {
  std::vector<std::string> found;
  std::error_code error;
  for (files::recursive_directory_iterator i(folder, error), end; !error && i != end;
       i.increment(error)) {
    if (i->path().extension() == ".scn") found.push_back(i->path().string());
  }
  if (error) problem = folder + ": " + error.message();
  std::sort(found.begin(), found.end());
  return found;
}

Column run_scenarios(const std::string& folder, std::string& problem) {
  Column column{.name = "scenarios"};
  count_into(&column.reached);
  for (const std::string& file : scenarios_below(folder, problem)) {
    std::ifstream stream(file, std::ios::binary);
    const Parsed parsed = parse(std::string{std::istreambuf_iterator<char>(stream), {}});
    if (!parsed) {
      problem = text_of(file, parsed.error());
      break;
    }
    for (const EngineWord engine : parsed->engines) {
      column.events += perform(*parsed, engine, parsed->seed).events;
      ++column.runs;
    }
  }
  count_into(nullptr);
  return column;
}

}  // namespace

std::vector<Column> run_campaigns(const CoverageOptions& options, std::string& problem) {
  std::vector<Column> columns;
  columns.push_back(run_seeds(Engine::gds, options.seeds));
  columns.push_back(run_seeds(Engine::pacemaker, options.seeds));
  columns.push_back(run_searches(Engine::gds));
  columns.push_back(run_searches(Engine::pacemaker));
  if (!options.scenarios.empty()) columns.push_back(run_scenarios(options.scenarios, problem));
  return columns;
}

}  // namespace xvm::sim

// --- xvm coverage --------------------------------------------------------------------------------

namespace {

namespace CLI = xvm::CLI;

int run(int argc, char** argv) {
  CLI::App app{"What simulated clusters reached of the tables."};
  app.set_version_flag("xvm-coverage (ha-xvm) " XVM_VERSION);
  app.failure_message([](const std::string& what) {
    return "xvm-coverage: " + what + " (see xvm-coverage --help)\n";
  });
  xvm::sim::CoverageOptions options;
  bool is_brief = false;
  app.add_option("--seeds", options.seeds, "of each cluster manager [1200]")
      ->check(CLI::PositiveNumber());
  app.add_option("FOLDER", options.scenarios, "of scenarios")->required();
  app.add_flag("--brief", is_brief, "only what is not as it should be");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? 0 : 2;
  }
  std::string problem;
  const auto columns = xvm::sim::run_campaigns(options, problem);
  if (!problem.empty()) {
    fmt::print(stderr, "xvm-coverage: {}\n", problem);
    return 2;
  }
  if (!is_brief) fmt::print("{}", xvm::sim::matrix_text(columns));
  const auto facts = xvm::sim::facts_of(columns);
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const auto& c = columns[i];
    const auto reached = std::count_if(facts.begin(), facts.end(),
                                       [i](const auto& fact) { return fact.counts[i] != 0; });
    fmt::print("{}: {} runs, {} events, {} facts\n", c.name, c.runs, c.events, reached);
  }
  const auto found = xvm::sim::complaints(facts, xvm::sim::unreachable());
  for (const std::string& complaint : found) fmt::print("{}\n", complaint);
  fmt::print("{} facts, {} explained, {} complaints\n", facts.size(),
             xvm::sim::unreachable().size(), found.size());
  return found.empty() ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) {
  try {
    return run(argc, argv);
  } catch (const std::exception& e) {
    fmt::print(stderr, "xvm-coverage: {}\n", e.what());
    return 2;
  }
}
