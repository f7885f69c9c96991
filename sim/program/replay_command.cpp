#include "sim/program/simulator.hpp"

#include "model/text/command_line.hpp"
#include "model/text/foreign_text.hpp"
#include "sim/replay/player.hpp"
#include "sim/replay/shrink.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/trace/retrace.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <memory>

namespace xvm::sim {

// --- shrink command ------------------------------------------------------------------------------

namespace {

struct ShrinkWords {
  std::string file;
  std::string output;
  std::uint64_t tries = ShrinkWays{}.most_tries;
};

int shrink_file(const ShrinkWords& words) {
  std::string trouble;
  const std::optional<Scenario> scenario = read_scenario(words.file, trouble);
  if (!scenario) {
    fmt::print(stderr, "{}\n", trouble);
    return 2;
  }
  const Shrunk least = shrink_shown(*scenario, words.tries);
  if (least.kind.empty()) {
    fmt::print(stderr, "{}: does not fail: there is nothing to shrink\n", words.file);
    return 2;
  }
  const std::string output = words.output.empty() ? words.file : words.output;
  trouble = write_scenario(output, least.scenario);
  if (!trouble.empty()) {
    fmt::print(stderr, "{}\n", trouble);
    return 2;
  }
  fmt::print("{}: {} of {} statements are left after {} tries; what still fails: {}\n", output,
             least.scenario.statements.size(), scenario->statements.size(), least.tries,
             least.kind);
  return 0;
}

}  // namespace

void add_shrink(CLI::App& app, int& exit_code) {
  const auto words = std::make_shared<ShrinkWords>();
  CLI::App* command = app.add_subcommand("shrink", "Make a failing scenario as small as it gets");
  command->add_option("FILE", words->file, "a scenario that fails")->required();
  command->add_option("-o,--output", words->output, "write to this file, not to FILE itself");
  command->add_option("--tries", words->tries, "at most so many candidates [4000]")
      ->check(CLI::PositiveNumber());
  command->callback([words, &exit_code] { exit_code = shrink_file(*words); });
}

// --- replay command ------------------------------------------------------------------------------

namespace {

namespace files = std::filesystem;

struct ReplayOptions {
  std::vector<std::string> paths;
  std::string engine;
  std::string seeds;
  bool rewrite = false;
  bool verbose = false;
};

struct ReplayTally {
  unsigned performed = 0;
  unsigned failed = 0;
  unsigned wrong = 0;  // files that cannot be understood
};

// A new timeline has the line ends of the file that it is written into.
std::string with_line_ends_of(const std::string& old, std::string next) {
  if (old.find("\r\n") == std::string::npos) return next;
  for (std::size_t at = timeline_offset(old); (at = next.find('\n', at)) != next.npos; ++at) {
    if (at == 0 || next[at - 1] != '\r') next.insert(at++, 1, '\r');
  }
  return next;
}

class Replay {
 public:
  explicit Replay(const ReplayOptions& options) : options_(options) {}

  int run() {
    if (!check_options()) return 2;
    for (const std::string& path : options_.paths) replay_path(path);
    if (tally_.performed + tally_.wrong == 0) {
      fmt::print(stderr, "no scenario (*.scn) is there\n");
      return 2;
    }
    if (options_.paths.size() > 1 || tally_.performed > 1) {
      fmt::print("{} performed, {} failed, {} files not understood\n", tally_.performed,
                 tally_.failed, tally_.wrong);
    }
    if (tally_.wrong != 0) return 2;
    return tally_.failed == 0 ? 0 : 1;
  }

 private:
  bool check_options() {
    if (!options_.engine.empty()) {
      engine_ = from_text<EngineWord>(options_.engine);
      if (!engine_) {
        fmt::print(stderr, "--engine: found '{}', expected gds, gds-80 or pacemaker\n",
                   options_.engine);
        return false;
      }
    }
    if (options_.seeds.empty()) return true;
    Campaign range;
    if (!parse_seeds(options_.seeds, range)) {
      fmt::print(stderr, "--seeds: found '{}', expected A..B with A <= B, for example 1..50\n",
                 options_.seeds);
      return false;
    }
    if (options_.rewrite) {
      fmt::print(stderr,
                 "--rewrite: a timeline is that of the file's own seed; leave --seeds out\n");
      return false;
    }
    seeds_ = {range.first, range.last};
    return true;
  }

  static void complain(std::FILE* where, const std::string& file, const Problem& problem) {
    std::fflush(stdout);
    fmt::print(where, "{}\n", text_of(file, problem));
  }

  void replay_path(const std::string& path) {
    std::error_code error;
    if (!files::is_directory(path, error)) return replay_file(path);
    std::vector<std::string> found;
    for (files::recursive_directory_iterator i(path, error), end; !error && i != end;
         i.increment(error)) {
      if (i->path().extension() == ".scn") found.push_back(i->path().string());
    }
    if (error) return refuse(path, error.message());
    std::sort(found.begin(), found.end());
    for (const std::string& file : found) replay_file(file);
  }

  // What control_xvm recorded, through the tables.
  void replay_trace(InputFile& file) {
    const RetraceReport report = retrace_file(file);
    fmt::print("{}", report.text);
    ++(report.exit_code == 2 ? tally_.wrong : tally_.performed);
    if (report.exit_code == 1) ++tally_.failed;
  }

  void refuse(const std::string& file, const std::string& why) {
    ++tally_.wrong;
    complain(stderr, file, {0, why});
  }
  void refuse(const InputFile& file) { refuse(file.name(), file.trouble()); }

  void replay_file(const std::string& file) {
    InputFile input(file, most_trace_bytes);
    if (input.has_trouble()) return refuse(input);
    if (input.holds_trace()) return replay_trace(input);
    const std::string text = input.text(longest_scenario);
    if (input.has_trouble()) return refuse(input);
    const Parsed parsed = parse(text);
    if (!parsed) {
      ++tally_.wrong;
      return complain(stderr, file, parsed.error());
    }
    replay(file, text, *parsed);
  }

  void replay(const std::string& file, const std::string& text, const Scenario& s) {
    std::vector<NewTimeline> timelines;
    bool well = true;
    for (const EngineWord engine : s.engines) {
      if (engine_ && engine != *engine_) continue;
      const auto [first, last] = seeds_.value_or(std::pair{s.seed, s.seed});
      for (std::uint64_t seed = first;; ++seed) {
        const std::optional<Performance> p = perform_once(file, s, engine, seed);
        well = well && p;
        if (p) timelines.push_back({engine, p->timeline});
        if (!p || seed == last) break;
      }
    }
    if (options_.rewrite && well && !timelines.empty()) rewrite(file, text, s, timelines);
  }

  // nullopt: it failed.
  std::optional<Performance> perform_once(const std::string& file, const Scenario& s,
                                          EngineWord engine, std::uint64_t seed) {
    ++tally_.performed;
    const Performance p = perform(s, engine, seed, teller());
    std::optional<Problem> problem = p.problem;
    const Timeline* expected = timeline_for(s, engine);
    const bool compares = !options_.rewrite && !seeds_;
    if (!problem && expected != nullptr && compares) problem = compare(*expected, p.timeline);
    const std::string under = s.engines.size() > 1 ? fmt::format(" [{}]", to_text(engine)) : "";
    const std::string by = seeds_ ? fmt::format(" seed {}", seed) : "";
    if (!problem) {
      if (!seeds_ || seed == seeds_->second) {
        fmt::print("ok  {}{}{}  ({} events, {} s simulated)\n", file, under, by, p.events,
                   p.simulated_us / 1'000'000);
        tell_passed_over(file, p);
      }
      return p;
    }
    ++tally_.failed;
    complain(stdout, file, *problem);
    tell_passed_over(file, p);
    fmt::print("    look closer: {} replay --verbose --engine {}{} {}\n", called_as(),
               to_text(engine), seeds_ ? fmt::format(" --seeds {}..{}", seed, seed) : "",
               text::shell_word(file));
    return std::nullopt;
  }

  static void tell_passed_over(const std::string& file, const Performance& p) {
    for (const Problem& deed : p.passed_over) {
      fmt::print("    passed over: {}\n", text_of(file, deed));
    }
  }

  Diary::Tell teller() const {
    if (!options_.verbose) return {};
    return [](std::int64_t at_us, const std::string& line) {
      fmt::print("{:>14.6f}  {}\n", static_cast<double>(at_us) / 1e6, line);
    };
  }

  void rewrite(const std::string& file, const std::string& text, const Scenario& s,
               const std::vector<NewTimeline>& timelines) {
    const std::string next = with_line_ends_of(text, rewritten(text, s, timelines));
    if (next == text) return;
    const std::error_code error = replace_file(file, next);
    if (!error) return fmt::print("    its timeline is rewritten\n");
    refuse(file, "its timeline cannot be written: " + error.message());
  }

  const ReplayOptions& options_;
  std::optional<EngineWord> engine_;
  std::optional<std::pair<std::uint64_t, std::uint64_t>> seeds_;
  ReplayTally tally_;
};

}  // namespace

void add_replay(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ReplayOptions>();
  CLI::App* replay =
      app.add_subcommand("replay", "Perform scenarios (docs/developers/scenarios.md)");
  replay
      ->add_option("FILE", options->paths,
                   "scenarios, folders with *.scn, or traces (NDJSON) of control_xvm")
      ->required();
  replay->add_option("--engine", options->engine, "under this cluster manager alone");
  replay->add_option("--seeds", options->seeds, "A..B: the same under other latencies");
  replay->add_flag("--rewrite", options->rewrite, "write the timeline of this run into the file");
  replay->add_flag("--verbose", options->verbose, "the events of the timeline as they come");
  replay->callback([options, &exit_code] { exit_code = Replay(*options).run(); });
}

}  // namespace xvm::sim
