#include "sim/program/simulator.hpp"

#include "model/trace/trace.hpp"
#include "sim/replay/shrink.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <charconv>
#include <fstream>
#include <limits>
#include <map>
#include <memory>
#include <random>

namespace xvm::sim {

// --- totals --------------------------------------------------------------------------------------

namespace {

template <class Sums, class Counts>
void add_to(Sums& sums, const Counts& counts) {
  for (std::size_t i = 0; i < sums.size(); ++i) sums[i] += counts[i];
}

// "title: word 3 other-word 1", or nothing when there were none.
template <class E, class Counts>
std::string counts_text(const char* title, const Counts& counts) {
  std::string text;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    if (counts[i] != 0) text += fmt::format(" {} {}", to_text(static_cast<E>(i)), counts[i]);
  }
  return text.empty() ? text : fmt::format("{}:{}\n", title, text);
}

}  // namespace

void Totals::add(const RunResult& r) {
  ++runs;
  events += r.events;
  hash = hash * 0x9e3779b97f4a7c15u + r.hash;
  overtaken_acts += r.overtaken_acts;
  excused_overlaps += r.excused_overlaps;
  migrations += r.migrations;
  recovery_waits.add(r.recovery_waits);
  killed_refusals += r.killed_refusals;
  add_to(boots, r.boots);
  add_to(reboots, r.reboots);
  add_to(hidden_outages, r.hidden_outages);
  add_to(hidden_hangs, r.hidden_hangs);
  add_to(unasked, r.unasked);
  add_to(lapses, r.lapses);
  add_to(hold_harms, r.hold_harms);
  add_to(ended, r.ended);
  add_to(failed, r.failed);
  add_to(struck, r.struck);
  add_to(left_alone, r.left_alone);
  add_to(unrecovered, r.unrecovered);
}

std::string text_of(const Totals& t) {
  std::string text = fmt::format(
      "{} runs, {} events (hash {:016x}), {} migrations begun, {} acts overtaken between reading "
      "and act, {} overlaps made by hand or false fencing\n",
      t.runs, t.events, t.hash, t.migrations, t.overtaken_acts, t.excused_overlaps);
  text += "methods ended (failed):";
  for (std::size_t i = 0; i < t.ended.size(); ++i) {
    if (t.ended[i] == 0) continue;
    text += fmt::format(" {} {} ({})", to_text(static_cast<Method>(i)), t.ended[i], t.failed[i]);
  }
  text += "\n";
  text += counts_text<Fault>("faults", t.struck);
  text += counts_text<BootFinding>("boots, current or with their excuse (S10)", t.boots);
  text += counts_text<RebootCause>("guests stopped while healthy, by cause (S11)", t.reboots);
  text += counts_text<OutageExcuse>("outages that a monitor hid, by cause (L5)", t.hidden_outages);
  text += counts_text<HangExcuse>("hangs that a monitor hid, by cause (L6)", t.hidden_hangs);
  text += counts_text<ShutdownExcuse>("guests killed with their host, by cause (S16)", t.unasked);
  text += counts_text<LapseExcuse>("guests left held or unwatched, by cause (L2)", t.lapses);
  text += counts_text<HoldExcuse>("lost dependencies and loops, by cause (S13, L3)", t.hold_harms);
  text += counts_text<NoRecovery>("executed nowhere when left alone, because", t.left_alone);
  text += counts_text<NoRecovery>("executes nowhere in the end, because", t.unrecovered);
  if (t.killed_refusals != 0) {
    text += fmt::format("refusals killed between their writes: {}\n", t.killed_refusals);
  }
  if (const RecoveryWaits& waits = t.recovery_waits; waits.count != 0) {
    text += fmt::format(
        "recoveries that waited behind work on other guests: {}, mean {} s, longest {} s\n",
        waits.count, waits.total_us / static_cast<std::int64_t>(waits.count) / second,
        waits.longest_us / second);
  }
  return text;
}

// --- progress ------------------------------------------------------------------------------------

Progress::Progress() : on_terminal_(::isatty(STDERR_FILENO) == 1) {}

double Progress::seconds() const {
  return std::chrono::duration<double>(Clock::now() - began_).count();
}

void Progress::add(const RunResult& r) {
  ++runs_;
  events_ += r.events;
  simulated_s_ += static_cast<double>(r.simulated_us) / 1e6;
  if (!on_terminal_ || Clock::now() - shown_ < std::chrono::seconds(1)) return;
  shown_ = Clock::now();
  show("\r", "");
}

void Progress::finish() { show(on_terminal_ ? "\r" : "", "\n"); }

void Progress::show(const char* begin, const char* end) const {
  const double real_s = std::max(seconds(), 1e-6);
  fmt::print(stderr, "{}{} runs, {:.0f} runs/s, {:.2f} M events/s, {:.0f} : 1 simulated to real{}",
             begin, runs_, static_cast<double>(runs_) / real_s,
             static_cast<double>(events_) / real_s / 1e6, simulated_s_ / real_s, end);
}

// --- campaign ------------------------------------------------------------------------------------

namespace {

Fault fault_called(const std::string& word) {
  std::size_t i = 0;
  while (to_text(static_cast<Fault>(i)) != word) ++i;
  return static_cast<Fault>(i);
}

void show_failure(const Campaign& c, const RunOptions& options, const RunResult& r) {
  fmt::print("FAILED: {}, after {:.3f} s\n  seed {}: {}\n  repeat: {} run --seed {} {} --events\n",
             what_failed(r), static_cast<double>(r.simulated_us) / 1e6, options.seed,
             text_of(options), called_as(), options.seed, repeat_words(c));
}

// The same run once more, with somebody who writes down what is done to the cluster.
template <class W>
std::string save_again(const Campaign& c, const RunOptions& options) {
  const auto course = std::make_unique<Course<W>>(options);
  DeedWatch<W> watch;
  course->watch(&watch);
  const RunResult r = course->go();
  return save_failure(options, watch.done(), r, c.save);
}

struct Runner {
  const Campaign& c;
  Progress progress{};
  Totals totals{};
  std::map<std::string, std::uint64_t> failures{};

  // False: nothing further is to be run.
  bool run(std::uint64_t seed) {
    const RunOptions options = options_for(c, seed);
    return with_course(options, [&](auto& course) { return run(course, options); });
  }
  template <class W>
  bool run(Course<W>& course, const RunOptions& options) {
    const RunResult r = c.trace ? run_traced(course, about_seed(c, options), c.trace) : course.go();
    totals.add(r);
    progress.add(r);
    if (c.tells_events) {
      for (std::size_t i = 0; i < course.count(); ++i)
        fmt::print("{}\n", line_of(course.at(i), W::engine));
    }
    if (!r.ok() && !note_failure(course, options, r)) return false;
    return c.seconds <= 0 || progress.seconds() < c.seconds;
  }
  template <class W>
  bool note_failure(const Course<W>& course, const RunOptions& options, const RunResult& r) {
    const auto [kind, is_new] = failures.try_emplace(what_kind(r), 0);
    ++kind->second;
    if (is_new) {
      show_failure(c, options, r);
      fmt::print("{}", save_again<W>(c, options));
    } else {
      fmt::print("also seed {}: {}\n", options.seed, kind->first);
    }
    (void)std::fflush(stdout);  // a campaign takes minutes, and its log is read meanwhile
    if (c.goes_on) return true;
    for (unsigned d = 0; d < options.formation.domains.size(); ++d) {
      fmt::print("{}", domain_text(course.world(), d));
    }
    return false;
  }
  int finish() {
    progress.finish();
    fmt::print("{}", text_of(totals));
    for (const auto& [kind, count] : failures) fmt::print("{} times: {}\n", count, kind);
    return failures.empty() ? 0 : 1;
  }
};

}  // namespace

bool parse_seeds(const std::string& text, Campaign& c) {
  const auto dots = text.find("..");
  if (dots == std::string::npos) return false;
  const auto number = [](const std::string& digits, std::uint64_t& value) {
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return error == std::errc() && end == digits.data() + digits.size();
  };
  return number(text.substr(0, dots), c.first) && number(text.substr(dots + 2), c.last) &&
         c.first <= c.last;
}

RunOptions options_for(const Campaign& c, std::uint64_t seed) {
  const RunOptions o = c.fault.empty()     ? draw_options(seed, c.size)
                       : c.fault == "none" ? draw_quiet(seed, c.size)
                                           : draw_one_fault(seed, fault_called(c.fault), c.size);
  return with_setup(o, c.setup.value_or(usual_setup(seed)));
}

std::string repeat_words(const Campaign& c) {
  return fmt::format("--nodes {} --domains {}{}{}", c.size.nodes, c.size.domains,
                     c.setup ? " " + words_for(*c.setup) : "",
                     c.fault.empty() ? "" : " --fault " + c.fault);
}

std::vector<std::string> fault_words() {
  std::vector<std::string> words{"none"};
  for (std::size_t i = 0; i < fault_kinds; ++i) words.emplace_back(to_text(static_cast<Fault>(i)));
  return words;
}

int run_campaign(const Campaign& c) {
  Runner runner{c};
  std::uint64_t seed = c.first;
  while (runner.run(seed) && seed != c.last) ++seed;
  return runner.finish();
}

// --- run command ---------------------------------------------------------------------------------

namespace {

struct RunWords {
  Campaign campaign{};
  std::string trace;
  std::string seeds;
  std::string setup;
  std::uint64_t seed = 0;
};

std::string check_seeds(const std::string& text) {
  Campaign trial;
  if (parse_seeds(text, trial)) return {};
  return "'" + text + "' is not A..B with A <= B, for example 1..1000";
}

// Seeds that nobody looked at before, most likely: a campaign that always draws the same ones finds
// nothing new.
void draw_seeds(Campaign& c) {
  constexpr std::uint64_t usual = 100;
  std::random_device device;
  c.first = std::uniform_int_distribution<std::uint64_t>(10'000'000, 9'999'999'999)(device);
  c.last = c.seconds > 0 ? std::numeric_limits<std::uint64_t>::max() : c.first + usual - 1;
  fmt::print("seeds from {} on\n", c.first);
}

int run_to_file(Campaign campaign, const std::string& path) {
  std::ofstream file(path, std::ios::binary);
  trace::Writer writer(file);
  campaign.trace = [&writer](const trace::Entry& e) { writer.write(e); };
  const int exit_code = file ? run_campaign(campaign) : 2;
  if (file.flush() && writer.lost() == 0) return exit_code;
  fmt::print(stderr, "xvm-sim: --trace: {} cannot be written\n", path);
  return 2;
}

}  // namespace

void add_run(CLI::App& app, int& exit_code) {
  const auto words = std::make_shared<RunWords>();
  Campaign& c = words->campaign;
  CLI::App* run = app.add_subcommand("run", "Run seeded clusters on a virtual clock");
  auto* many = run->add_option("--seeds", words->seeds, "A..B, both included [100 new ones]");
  many->check(check_seeds);
  auto* one = run->add_option("--seed", words->seed, "this one alone");
  many->excludes(one);
  run->add_option("--nodes", c.size.nodes, "1 to 16 [3]")->check(CLI::Range(1, 16));
  run->add_option("--domains", c.size.domains, "1 to 64 [3]")->check(CLI::Range(1, 64));
  auto* engine = run->add_option("--engine", words->setup, "gds, or pacemaker without the service");
  engine->check(CLI::IsMember({"gds", "pacemaker"}));
  run->add_option("--setup", words->setup,
                  "protect: what xvm protect sets up; typical: the cluster of ci/lab up --typical, "
                  "whatever the size; varied: other settings [half of the seeds "
                  "protect, a quarter varied, a quarter gds]")
      ->check(CLI::IsMember({"protect", "varied", "typical", "jobs", "health", "placement"}))
      ->excludes(engine);
  run->add_option("--time", c.seconds,
                  "stop after so many seconds of real time; new seeds unless they are given")
      ->check(CLI::PositiveNumber());
  run->add_option("--fault", c.fault, "this kind of fault alone (and switches), or none")
      ->check(CLI::IsMember(fault_words()));
  run->add_flag("--events", c.tells_events, "show the last events of each run");
  run->add_option("--trace", words->trace, "write every step and fact of the seed to this file")
      ->needs(one);
  run->add_option("--save", c.save, "folder for the shrunk scenario of a failure [failures]");
  run->add_flag("--go-on", c.goes_on, "do not stop at a failure: count each kind of them");
  run->callback([words, one, many, &exit_code] {
    Campaign campaign = words->campaign;
    campaign.setup = from_text<Setup>(words->setup);
    if (*one) {
      campaign.first = campaign.last = words->seed;
    } else if (*many) {
      parse_seeds(words->seeds, campaign);
    } else {
      draw_seeds(campaign);
    }
    exit_code = words->trace.empty() ? run_campaign(campaign)
                                     : run_to_file(std::move(campaign), words->trace);
  });
}

}  // namespace xvm::sim
