// lab_replay: performs scenarios on real nodes and compares them with the simulator. `ci/lab
// replay` calls it:
//   lab_replay --lab FOLDER --ci FOLDER --programs FOLDER [--engine gds] [--xen] FILE...
// Exit: 0 all as expected, 1 a scenario failed, 2 a file cannot be understood, 4 none of the files
// can be done here.
//
// `ci/lab do` has it do one deed to the cluster that runs there:
//   lab_replay --lab FOLDER --ci FOLDER --programs FOLDER --do freeze n2
#include "agent/system/config/config_file.hpp"
#include "ci/tests/replay/lab_cluster.hpp"
#include "ci/tests/replay/performance.hpp"
#include "model/text/command_line.hpp"
#include "sim/replay/player.hpp"
#include "sim/scenario/parse.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

namespace {

using namespace xvm;
using lab::LabPlace;

// A file under one cluster manager.
struct Performance {
  std::string file;
  sim::Scenario scenario;
  sim::EngineWord engine;
};

// Whether the stop or the copy was first is a matter of latencies, and real nodes have their own:
// the simulator must know the order under some of them. Else: how it differs from the file's run.
// Not of a storm, of which no two performances are alike.
std::vector<std::string> compared(const Performance& p, const lab::Outcome& outcome) {
  constexpr std::uint64_t latencies = 100;
  const lab::Told seen = lab::told(outcome.timeline, outcome.aftermath);
  std::vector<std::string> first;
  for (std::uint64_t i = 0; i < latencies; ++i) {
    const auto run = sim::perform(p.scenario, p.engine, p.scenario.seed + i);
    const auto differences = lab::differences(seen, lab::told(run.timeline, run.aftermath));
    if (differences.empty()) return {};
    if (i == 0) first = differences;
  }
  return first;
}

class Replay {
 public:
  explicit Replay(const LabPlace& place) : place_(place), cluster_(place) {}
  std::optional<sim::EngineWord> only;
  bool verbose = false;
  bool only_lists = false;

  int run(const std::vector<std::string>& files) {
    for (const std::string& file : files) read(file);
    // Those of one kind of cluster follow each other: it is formed once.
    std::stable_sort(plan_.begin(), plan_.end(), [](const Performance& a, const Performance& b) {
      return std::pair(a.engine, a.scenario.nodes.size()) <
             std::pair(b.engine, b.scenario.nodes.size());
    });
    for (const Performance& p : plan_) {
      if (only_lists) {
        fmt::print("{} {}\n", to_text(p.engine), p.file);
      } else {
        perform(p);
      }
    }
    cluster_.end();
    if (files.size() > 1) {
      fmt::print("{} performed, {} failed, {} refused, {} files not understood\n", plan_.size(),
                 failed_, refused_, wrong_);
    }
    if (wrong_ != 0) return 2;
    if (failed_ != 0) return 1;
    return plan_.empty() ? 4 : 0;
  }

 private:
  void read(const std::string& file) {
    std::ifstream stream(file, std::ios::binary);
    const std::string text{std::istreambuf_iterator<char>(stream), {}};
    const sim::Parsed parsed = sim::parse(text);
    if (!stream || !parsed) {
      ++wrong_;
      const sim::Problem no_file{0, "found no readable file, expected a scenario"};
      return say(file, stream ? parsed.error() : no_file);
    }
    for (const sim::EngineWord engine : parsed->engines) {
      if (only && *only != engine) continue;
      if (const auto no = lab::refusal(*parsed, engine, place_.platform)) {
        ++refused_;
        say(file, *no);
      } else if (place_.is_xen()) {
        plan_.push_back({file, lab::without_spare_nodes(*parsed), engine});
      } else {
        plan_.push_back({file, *parsed, engine});
      }
    }
  }

  void perform(const Performance& p) {
    const auto began = std::chrono::steady_clock::now();
    const std::string no_lab = cluster_.make(std::string(to_text(p.engine)), p.scenario.nodes);
    lab::Outcome outcome;
    if (no_lab.empty()) {
      outcome =
          lab::play(place_, lab::at_real_pace(p.scenario, place_.platform), p.engine, teller());
    } else {
      outcome.problem = sim::Problem{0, "no lab: " + no_lab};
    }
    report(p, outcome, std::chrono::steady_clock::now() - began);
  }

  void report(const Performance& p, const lab::Outcome& outcome,
              std::chrono::steady_clock::duration took) {
    std::vector<std::string> differences;
    if (!p.scenario.storm) differences = compared(p, outcome);
    const bool failed = outcome.problem || !differences.empty();
    const double seconds = std::chrono::duration<double>(took).count();
    fmt::print("{:<6} {:<9} {:5.1f} s  {}\n", failed ? "FAILED" : "ok", to_text(p.engine), seconds,
               p.file);
    for (const sim::Problem& deed : outcome.passed_over) say(p.file, deed, "    passed over: ");
    if (failed) {
      ++failed_;
      if (outcome.problem) say(p.file, *outcome.problem);
      for (const std::string& line : differences) fmt::print("    differs at {}\n", line);
      for (const std::string& line : outcome.timeline) fmt::print("    {}\n", line);
      const std::string command =
          place_.is_xen() ? "ci/xen-lab replay --verbose"
                          : fmt::format("ci/lab replay --verbose --engine {}", to_text(p.engine));
      fmt::print("    repeat it: {} {}\n", command, p.file);
    }
    std::fflush(stdout);
  }

  sim::Diary::Tell teller() const {
    if (!verbose) return {};
    return [](std::int64_t at_us, const std::string& line) {
      fmt::print("{:>12.3f}  {}\n", static_cast<double>(at_us) / 1e6, line);
      std::fflush(stdout);
    };
  }

  static void say(const std::string& file, const sim::Problem& problem,
                  std::string_view before = "") {
    fmt::print("{}{}\n", before, text_of(file, problem));
    std::fflush(stdout);
  }

  LabPlace place_;
  lab::StandingCluster cluster_;
  std::vector<Performance> plan_;
  unsigned failed_ = 0;
  unsigned refused_ = 0;
  unsigned wrong_ = 0;
};

// --- one deed ------------------------------------------------------------------------------------

std::string names_in(const std::string& folder, const std::string& ending) {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    const std::string name = entry.path().filename().string();
    if (name.ends_with(ending)) names.insert(name.substr(0, name.size() - ending.size()));
  }
  return fmt::format("{}", fmt::join(names, " "));
}

// The cluster that runs in the lab, as a scenario with this one deed.
std::string as_scenario(const LabPlace& place, const std::string& deed) {
  std::string engine;
  std::ifstream(place.cluster() + "/engine") >> engine;
  std::string text = fmt::format("name: x\ndescription: x\norigin: x\nengine: {}\nnodes: {}\n",
                                 engine, names_in(place.folder + "/nodes", ""));
  std::istringstream guests(names_in(place.cluster() + "/guests", ".xml"));
  for (std::string guest; guests >> guest;) text += "domain: " + guest + "\n";
  return text + "\n" + deed + "\n";
}

// "undo freeze n2" is "thaw n2".
int do_one(const LabPlace& place, std::string words) {
  const bool undoes = words.starts_with("undo ");
  if (undoes) words.erase(0, 5);
  const auto refuse = [&](int code, const std::string& why) {
    fmt::print(stderr, "ci/lab do: {}\n", why);
    return code;
  };
  const sim::Parsed parsed = sim::parse(as_scenario(place, words));
  if (!parsed) return refuse(2, parsed.error().what);
  const sim::Scenario& s = *parsed;
  sim::Deed deed = std::get<sim::Deed>(s.statements.front().what);
  if (undoes) deed.word = row_of(deed.word).undo;
  if (deed.word == sim::DeedWord::nothing) return refuse(1, "nothing is to be done for that");
  sim::Scenario one = s;
  one.statements.front().what = deed;
  if (const auto no = lab::refusal(one, s.engines.front(), place.platform)) {
    return refuse(2, no->what);
  }
  const auto manager = s.engines.front() == sim::EngineWord::pacemaker
                           ? lab::pacemaker(place, s)
                           : lab::resource_group_manager(place, s);
  lab::LabCluster cluster(place, s, *manager);
  cluster.recall_faults();
  const std::string wrong = act(s, cluster, deed, std::nullopt);
  if (!wrong.empty() || !cluster.trouble().empty()) {
    return refuse(1, wrong.empty() ? cluster.trouble() : wrong);
  }
  fmt::print("{}\n", print(s, deed));
  std::fflush(nullptr);
  _exit(0);  // what an administrator typed goes on by itself
}

}  // namespace

int main(int argc, char** argv) {
  LabPlace place;
  std::vector<std::string> files;
  std::string engine;
  bool verbose = false;
  bool list = false;
  bool xen = false;
  bool does_one = false;
  CLI::App app("Performs scenarios on real nodes", "lab_replay");
  app.add_option("--lab", place.folder, "folder of the lab")->required();
  app.add_option("--ci", place.ci, "where ci/node and ci/lab are")->required();
  app.add_option("--programs", place.programs, "build/release/bin")->required();
  app.add_option("--engine", engine, "gds or pacemaker alone");
  app.add_flag("--list", list, "say what can be performed, and why the rest cannot");
  app.add_flag("--xen", xen, "on nodes under Xen: ci/xen-lab replay");
  app.add_flag("--verbose", verbose, "the events of the timeline as they come");
  app.add_flag("--do", does_one, "the other words are a deed for the cluster that runs there");
  app.add_option("FILE", files, "scenarios")->required();
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e);
  }
  if (xen) place.platform = lab::Platform::xen;
  if (does_one) return do_one(place, fmt::format("{}", fmt::join(files, " ")));
  Replay replay(place);
  replay.only = from_text<sim::EngineWord>(engine);
  replay.verbose = verbose;
  replay.only_lists = list;
  if (engine.empty() || replay.only) return replay.run(files);
  fmt::print(stderr, "--engine '{}': use gds or pacemaker\n", engine);
  return 2;
}
