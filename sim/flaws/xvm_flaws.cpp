// xvm-flaws: xvm-sim with planted bugs, to see that the checks can fail and how it looks when a
// rule is missing. The commands are those of xvm-sim, but that the machine makes the planted
// mistakes.
//
//   xvm-flaws list
//   xvm-flaws check no-reread                     every claimed engine must find it
//   xvm-flaws story no-peer-check                 how it goes wrong, in columns
//   xvm-flaws --plant no-reread run --seeds 1..100
//   xvm-flaws --plant design-2008 report scenarios/migration/finish-reply-lost.scn -o double.html
//
// Exit: as xvm-sim; check: 0 every claim holds, 1 one does not, 2 usage.
#include "model/machine/testing/walk.hpp"
#include "sim/flaws/planted_bugs.hpp"
#include "sim/program/simulator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <memory>

namespace xvm::sim {

// --- hunt commands -------------------------------------------------------------------------------

namespace {

struct HuntWords {
  std::vector<std::string> names;
  std::vector<std::string> by{"walks", "explorer", "seeds"};
  std::uint64_t seeds = 50;
  std::size_t megabytes = 8;
};

void show(const std::string& name, const Catch& c) {
  if (!c.is_caught) return;
  fmt::print("{:<24} {:<28} {}  ({} events)\n", name, c.by, c.repeat, c.events);
  std::fflush(stdout);
}

void hunt_by_walks(const std::string& name) {
  for (std::size_t i = 0; i < enum_count<ConductRule>; ++i) {
    show(name, catch_by_walks(20'000, to_text(static_cast<ConductRule>(i))));
  }
}

// What the shipped machine breaks as well is not the bug's doing.
void hunt_within(const std::string& name, const Bounds& bounds) {
  const Catch c = catch_by_search(bounds, "");
  if (!c.is_caught) return;
  plant({});
  const bool shipped_breaks_it = catch_by_search(bounds, "").is_caught;
  plant(find_bug(name)->flaws);
  if (!shipped_breaks_it) show(name, c);
}

// Every fault alone, then an order of an administrator and a fault.
void hunt_by_explorer(const std::string& name, std::size_t megabytes) {
  for (const Engine engine : {Engine::gds, Engine::pacemaker}) {
    hunt_within(name, {.engine = engine, .megabytes = megabytes});
    for (const std::string first : {"", "command,"}) {
      for (std::size_t f = 0; f < fault_count; ++f) {
        const std::string faults = first + std::string(to_text(static_cast<Fault>(f)));
        hunt_within(name, {.faults = faults, .engine = engine, .megabytes = megabytes});
      }
    }
  }
}

// Each kind of fault alone, under both cluster managers.
void hunt_by_seeds(const std::string& name, std::uint64_t last) {
  for (const Setup setup : {Setup::protect, Setup::gds, Setup::pacemaker}) {
    for (const std::string& fault : fault_words()) {
      Campaign campaign;
      campaign.last = last;
      campaign.size = {.nodes = 3, .domains = 1};
      campaign.setup = setup;
      campaign.fault = fault;
      show(name, catch_by_seeds(campaign, ""));
    }
  }
}

void hunt(const HuntWords& words) {
  for (const std::string& name : words.names) {
    plant(find_bug(name)->flaws);
    for (const std::string& by : words.by) {
      if (by == "walks") hunt_by_walks(name);
      if (by == "explorer") hunt_by_explorer(name, words.megabytes);
      if (by == "seeds") hunt_by_seeds(name, words.seeds);
    }
  }
  plant({});
}

}  // namespace

void add_hunt(CLI::App& app, int&) {
  const auto words = std::make_shared<HuntWords>();
  CLI::App* command = app.add_subcommand("hunt", "Which engine brings one out soonest, and how");
  command->add_option("BUG", words->names, "their names")->required()->check([](const auto& name) {
    return find_bug(name) != nullptr ? std::string() : "'" + name + "' is no planted bug";
  });
  command->add_option("--by", words->by, "walks, explorer, seeds [all of them]")
      ->delimiter(',')
      ->check(CLI::IsMember({"walks", "explorer", "seeds"}));
  command->add_option("--seeds", words->seeds, "of each kind of fault [50]");
  command->add_option("--memory-mb", words->megabytes, "of each search [8]");
  command->callback([words] { hunt(*words); });
}

void add_walk(CLI::App& app, int& exit_code) {
  const auto last = std::make_shared<std::uint64_t>(20'000);
  CLI::App* command = app.add_subcommand(
      "walk", "Methods alone, each against an adversary that answers whatever it likes");
  command->add_option("--last", *last, "walks 0 to this one [20000]");
  command->callback([last, &exit_code] {
    const Catch c = catch_by_walks(*last, "");
    fmt::print("{}: {}, {} events\n", c.is_caught ? "FAILED" : "ok",
               c.is_caught ? c.by + ": " + c.repeat : "every walk ends and breaks no rule",
               c.events);
    exit_code = c.is_caught ? 1 : 0;
  });
}

// --- flaws commands ------------------------------------------------------------------------------

namespace {

struct FlawsWords {
  std::vector<std::string> names;
  std::string name;
  std::string folder = "scenarios";
  std::string output = "-";
};

std::string check_name(const std::string& name) {
  return find_bug(name) != nullptr ? std::string()
                                   : "'" + name + "' is no planted bug: see xvm-flaws list";
}

int list() {
  for (const PlantedBug& bug : planted_bugs()) {
    fmt::print("{:<24} {:<8} {}\n", bug.name, bug.rule, bug.mistake);
  }
  return 0;
}

bool tell(const PlantedBug& bug, std::string_view trips, const Catch& c) {
  fmt::print("{}  {:<24} {:<28} xvm-flaws --plant {} {}\n", c.is_caught ? "ok    " : "MISSED",
             bug.name, c.by.empty() ? "nothing" : c.by, bug.name, c.repeat);
  if (!c.is_caught) fmt::print("        it should have tripped {}\n", trips);
  return c.is_caught;
}

int check(const FlawsWords& words) {
  unsigned missed = 0;
  unsigned claims = 0;
  for (const PlantedBug& bug : planted_bugs()) {
    const auto& asked = words.names;
    if (!asked.empty() && std::find(asked.begin(), asked.end(), bug.name) == asked.end()) continue;
    for (const Claimed& claim : claims_of(bug)) {
      if (claim.engine == Finder::properties) continue;
      ++claims;
      if (!tell(bug, claim.trips, prove(bug, claim.engine, words.folder))) ++missed;
    }
  }
  fmt::print("{} claims, {} missed\n", claims, missed);
  return missed == 0 ? 0 : 1;
}

void plant_named(const std::vector<std::string>& names) {
  FlawSet all;
  for (const std::string& name : names) all = all.with(find_bug(name)->flaws);
  plant(all);
  call_as(fmt::format("xvm-flaws --plant {}", fmt::join(names, ",")));
}

}  // namespace

void add_flaws_commands(CLI::App& app, int& exit_code) {
  app.add_option_function("--plant", plant_named, "names from the list, with commas between")
      ->delimiter(',')
      ->check(check_name);
  const auto words = std::make_shared<FlawsWords>();
  const auto folder_of = [&](CLI::App* command) {
    command->add_option("--scenarios", words->folder, "where they are [scenarios]");
    return command;
  };
  app.add_subcommand("list", "What can be planted")->callback([&exit_code] { exit_code = list(); });

  CLI::App* checks = folder_of(app.add_subcommand("check", "Prove that each is found"));
  checks->add_option("BUG", words->names, "these alone")->check(check_name);
  checks->callback([words, &exit_code] { exit_code = check(*words); });

  add_hunt(app, exit_code);
  add_walk(app, exit_code);

  CLI::App* story = folder_of(app.add_subcommand("story", "How one goes wrong, in columns"));
  story->add_option("BUG", words->name, "its name")->check(check_name)->required();
  story->callback([words, &exit_code] {
    const PlantedBug& bug = *find_bug(words->name);
    if (bug.finds.scenario.file.empty()) {
      fmt::print(stderr, "xvm-flaws: no scenario shows {}; try check {}\n", bug.name, bug.name);
      exit_code = 2;
      return;
    }
    fmt::print("{}",
               told_by(bug.flaws, words->folder + "/" + std::string(bug.finds.scenario.file)).text);
  });

  CLI::App* page =
      folder_of(app.add_subcommand("page", "Write docs/developers/counterexamples.md"));
  page->add_option("-o,--output", words->output, "a file [- is standard output]");
  page->callback([words, &exit_code] {
    exit_code = write_whole(words->output, counterexamples_page(words->folder)) ? 0 : 2;
  });
}

}  // namespace xvm::sim

// --- xvm flaws -----------------------------------------------------------------------------------

int main(int argc, char** argv) {
  return xvm::sim::run_simulator(
      {"xvm-flaws", "xvm-sim with planted bugs.", xvm::sim::add_flaws_commands}, argc, argv);
}
