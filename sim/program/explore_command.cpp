#include "sim/program/simulator.hpp"

#include "sim/explore/exploration.hpp"
#include "sim/replay/shrink.hpp"
#include "sim/view/timeline.hpp"
#include "sim/view/views.hpp"
#include "sim/world/protected_setup.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <numeric>

namespace xvm::sim {

// --- explored scenario ---------------------------------------------------------------------------

namespace {

constexpr std::uint64_t most_seeds = 300;

// As sim/replay/shrink.hpp says it.
std::string kind_of(const RunResult& r) {
  if (r.verdict) return std::string(name_of(r.verdict));
  return r.unfit == Unfit::stands_still ? "expect all is quiet" : "L1: a domain does not come back";
}

}  // namespace

std::string save_scenario(const explore::Exploration& e, const explore::Explored& found,
                          const std::string& repeat, const std::string& path) {
  RunOptions options;
  options.formation = e.formation;
  SavedRun saved{header_of(options), kind_of(found.failure), 0};
  Scenario& s = saved.scenario;
  s.name = "explored: " + saved.kind;
  s.description = fmt::format("A shortest way of {} events to it.", found.path.size());
  s.origin = repeat;
  s.cold = e.cold;
  s.statements = explore::tell(e, found.path);
  for (s.seed = 1; s.seed <= most_seeds; ++s.seed) {
    if (failure_of(s).kind == saved.kind) return save_failure(saved, path);
  }
  return fmt::format("no scenario: under {} latencies its events come in another order\n",
                     most_seeds);
}

// --- explore command -----------------------------------------------------------------------------

namespace {

using explore::Exploration;
using explore::Explored;
using explore::Outcome;
using explore::Tally;

struct ExploreWords {
  ClusterSize size{.nodes = 2, .domains = 1};
  std::string engine = "protect";  // or another Setup
  std::vector<std::string> faults;
  unsigned any_faults = 0;
  bool apart = false;
  bool voter = false;
  bool on_nodes = false;
  bool claim_first = false;
  bool admin_wait = false;
  bool post_copy = false;
  bool cold = false;
  bool every_order = false;
  bool repairs_between = false;
  bool quick_copies = false;
  bool quick_tools = false;
  bool each_pair = false;
  unsigned threads = 1;
  std::size_t skip_pairs = 0;
  std::size_t memory_mb = 2048;
  std::uint64_t states = 0;
  double seconds = 0;
  std::string save = "failures";
  std::string follow;
};

// "host-crash=2", "host-crash", "all=1" or "definitions=1". False: no such fault or number.
bool take_faults(const std::string& word, std::array<std::uint8_t, fault_count>& faults) {
  const std::size_t equals = word.find('=');
  const std::string kind = word.substr(0, equals);
  const std::string number = equals == std::string::npos ? "1" : word.substr(equals + 1);
  if (number.size() != 1 || number[0] < '0' || number[0] > '9') return false;
  const auto count = static_cast<std::uint8_t>(number[0] - '0');
  if (kind == "all") {
    std::fill_n(faults.begin(), first_definition_fault, count);
    std::fill(faults.begin() + first_service_fault, faults.end(), count);
    return true;
  }
  if (kind == "definitions") {
    std::fill(faults.begin() + first_definition_fault, faults.begin() + definition_faults_end,
              count);
    return true;
  }
  for (std::size_t f = 0; f < fault_count; ++f) {
    if (to_text(static_cast<Fault>(f)) != kind) continue;
    faults[f] = count;
    return true;
  }
  return false;
}

std::string check_fault(const std::string& word) {
  std::array<std::uint8_t, fault_count> unused{};
  if (take_faults(word, unused)) return {};
  return "'" + word + "' is not KIND=COUNT with a kind of fault (or all) and 0 to 9";
}

Formation formation_of(const ExploreWords& words) {
  Formation f = alike(words.size);
  f.engine = words.engine == "gds" ? Engine::gds : Engine::pacemaker;
  if (words.engine == "protect") protect(f);
  if (words.apart && f.domains.size() == 2) {
    f.domains[1].group.affinity_count = 1;
    f.domains[1].group.affinities[0] = {rgm::Affinity::strong_negative, rgm::GroupId{0}};
  }
  if (words.voter) let_last_node_vote(f);
  if (words.on_nodes) f.pacemaker.cluster.claims = pacemaker::Claims::nodes;
  for (DomainForm& d : f.domains) {
    d.policy.resumes_first = !words.claim_first;
    d.policy.waits_for_admin = words.admin_wait;
    d.policy.post_copy = words.post_copy;
  }
  return f;
}

Exploration exploration_of(const ExploreWords& words) {
  Exploration e{.formation = formation_of(words), .cold = words.cold};
  for (const std::string& word : words.faults) take_faults(word, e.faults);
  if (!e.formation.pacemaker.has_service)
    std::fill(e.faults.begin() + first_service_fault, e.faults.end(), 0);
  const unsigned all = std::accumulate(e.faults.begin(), e.faults.end(), 0u);
  const unsigned any = words.any_faults == 0 ? all : std::min(words.any_faults, all);
  e.any_faults = static_cast<std::uint8_t>(std::min(any, 255u));
  e.reduced = !words.every_order;
  if (words.repairs_between) e.repairs = explore::Repairs::between;
  if (words.quick_copies) e.copies = explore::Copies::quick;
  if (words.quick_tools) e.tools = explore::Tools::quick;
  e.limits.memory_bytes = words.memory_mb << 20;
  if (words.seconds > 0) e.limits.seconds = words.seconds;
  if (words.states > 0) e.limits.states = words.states;
  return e;
}

std::string repeat_words(const ExploreWords& words) {
  return fmt::format(
      "{} explore --nodes {} --domains {} {}{}{}{}{}{}{}{}{}{}{}{}{}{}", called_as(),
      words.size.nodes, words.size.domains,
      words_for(from_text<Setup>(words.engine).value_or(Setup::protect)),
      words.faults.empty() ? "" : " --faults ", fmt::join(words.faults, ","),
      words.any_faults == 0 ? std::string() : fmt::format(" --any-faults {}", words.any_faults),
      words.apart ? " --apart" : "", words.voter ? " --voter" : "", words.cold ? " --cold" : "",
      words.on_nodes ? " --on-nodes" : "", words.claim_first ? " --claim-first" : "",
      words.post_copy ? " --post-copy" : "", words.admin_wait ? " --admin-wait" : "",
      words.repairs_between ? " --repairs-between" : "",
      words.quick_copies ? " --quick-copies" : "", words.quick_tools ? " --quick-tools" : "");
}

std::string text_of(const Tally& t) {
  const double seconds = std::max(t.seconds, 1e-6);
  const auto states = static_cast<double>(t.states);
  return fmt::format("{} states, {} transitions, depth {}, frontier {}, {:.0f} states/s, {:.0f} MB",
                     t.states, t.transitions, t.depth, t.frontier(), states / seconds,
                     static_cast<double>(t.bytes) / 1e6);
}

void print_bounds(const Exploration& e, const ExploreWords& words) {
  fmt::print("bounds: {} nodes{}, {} domains{}, {}, from {}; at most {} faults", words.size.nodes,
             words.voter ? ", one of which only votes" : "", words.size.domains,
             words.apart ? " that stay apart" : "", words.engine,
             e.cold ? "nodes that have just joined" : "every domain running", e.any_faults);
  const char* before = " of: ";
  for (std::size_t f = 0; f < fault_count; ++f) {
    if (e.faults[f] == 0) continue;
    fmt::print("{}{} {}", before, e.faults[f], to_text(static_cast<Fault>(f)));
    before = ", ";
  }
  fmt::print("\n");
}

// The report of a way that ends badly, and the way itself, event by event.
void save_path(const ExploreWords& words, const Exploration& e, const Explored& found) {
  std::vector<trace::Entry> entries;
  AboutRun about;
  about.version = XVM_VERSION;
  about.name = what_failed(found.failure);
  about.engine = to_text(e.formation.engine);
  about.repeat = repeat_words(words);
  explore::follow(e, found.path,
                  {about, [&](const trace::Entry& entry) { entries.push_back(entry); }});
  std::filesystem::create_directories(words.save);
  const std::string name = fmt::format("{}/explored-{}x{}-{}", words.save, words.size.nodes,
                                       words.size.domains, words.engine);
  std::string text = fmt::format("# {}: {}\n# {} --follow {}.path\n", what_failed(found.failure),
                                 "a shortest way there, an event a line", about.repeat, name);
  std::int64_t at_us = 0;
  for (const Choice& choice : found.path) {
    at_us += 1'000'000;
    text += fmt::format("{}  # {}\n", explore::line_of(choice),
                        line_of({at_us, choice}, e.formation.engine));
  }
  if (!write_whole(name + ".path", text)) return;
  if (!write_whole(name + ".html", view::page_of(view::timeline_of(std::move(entries))))) return;
  fmt::print("saved: {0}.path, {0}.html\nrepeat: {1} --follow {0}.path\n", name, about.repeat);
  std::fflush(stdout);
  fmt::print("{}", save_scenario(e, found, about.repeat, name + ".scn"));
}

int search(const ExploreWords& words) {
  const Exploration e = exploration_of(words);
  print_bounds(e, words);
  std::fflush(stdout);
  const bool on_terminal = ::isatty(STDERR_FILENO) == 1;
  const Explored found = explore::explore(e, [&](const Tally& now) {
    if (on_terminal) fmt::print(stderr, "\r{}\x1b[K", text_of(now));
  });
  if (on_terminal) fmt::print(stderr, "\r\x1b[K");
  const auto states = static_cast<double>(found.tally.states);
  fmt::print("{}\n{:.1f} bytes a state all in, {:.1f} s\n", text_of(found.tally),
             static_cast<double>(found.tally.bytes) / states, found.tally.seconds);
  if (found.strays > 0) {
    fmt::print(
        "in {} states a stray copy waits beside the guest (docs/developers/verification.md)\n",
        found.strays);
  }
  switch (found.outcome) {
    case Outcome::complete:
      fmt::print(
          "complete: every reachable state was visited, nothing is broken; from each the cluster "
          "can "
          "come to rest, in {} ways\n",
          found.ends);
      return 0;
    case Outcome::incomplete:
      fmt::print(
          "INCOMPLETE: a limit of memory or time came first; nothing is known of the rest\n");
      return 3;
    case Outcome::violated: break;
  }
  fmt::print("VIOLATED: {}, after {} events\n", what_failed(found.failure), found.path.size());
  save_path(words, e, found);
  return 1;
}

std::string text_of(const Explored& found) {
  std::string verdict = "complete";
  if (found.outcome == Outcome::incomplete) verdict = "INCOMPLETE";
  if (found.outcome == Outcome::violated) verdict = "VIOLATED: " + what_kind(found.failure);
  const std::string strays =
      found.strays == 0 ? std::string() : fmt::format(", strays in {}", found.strays);
  return fmt::format("{}, {} states, {} transitions{}", verdict, found.tally.states,
                     found.tally.transitions, strays);
}

// "host-crash + agent-kill: complete, 116 states, 318 transitions"
std::string text_of(const explore::ExploredPair& pair) {
  const std::string smaller =
      pair.smaller ? "; with repairs between methods " + text_of(*pair.smaller) : std::string();
  return fmt::format("{} + {}: {}{}", to_text(pair.one), to_text(pair.other), text_of(pair.found),
                     smaller);
}

int search_pairs(const ExploreWords& words) {
  const Exploration e = exploration_of(words);
  std::array<std::uint64_t, 3> outcomes{};
  Tally all;
  explore::explore_pairs(e, {words.threads, words.skip_pairs},
                         [&](const explore::ExploredPair& pair) {
                           const Explored& last = pair.smaller ? *pair.smaller : pair.found;
                           ++outcomes[static_cast<std::size_t>(last.outcome)];
                           all.states += pair.found.tally.states;
                           all.transitions += pair.found.tally.transitions;
                           fmt::print("{}\n", text_of(pair));
                           std::fflush(stdout);
                         });
  const auto [complete, violated, incomplete] = outcomes;
  fmt::print("{} states, {} transitions\n{} pairs complete, {} violated, {} incomplete\n",
             all.states, all.transitions, complete, violated, incomplete);
  if (violated != 0) return 1;
  return incomplete == 0 ? 0 : 3;
}

int follow(const ExploreWords& words) {
  const auto path = explore::read_path(words.follow);
  if (!path) {
    fmt::print(stderr, "xvm-sim: --follow: {}: not a path that xvm-sim explore saved\n",
               words.follow);
    return 2;
  }
  const Exploration e = exploration_of(words);
  const RunResult r = explore::follow(e, *path, {{}, [](const trace::Entry&) {}});
  std::int64_t at_us = 0;
  for (const Choice& choice : *path) {
    fmt::print("{}\n", line_of({at_us += 1'000'000, choice}, e.formation.engine));
  }
  fmt::print("{}\n",
             r.ok() ? "nothing is broken on the way or in the end" : "VIOLATED: " + what_failed(r));
  return r.ok() ? 0 : 1;
}

}  // namespace

void add_explore(CLI::App& app, int& exit_code) {
  const auto words = std::make_shared<ExploreWords>();
  CLI::App* command = app.add_subcommand(
      "explore",
      "Visit every course of a small cluster within bounds. Exit: 0 complete and nothing broken, 1 "
      "violated, 2 wrong use, 3 incomplete");
  command->add_option("--nodes", words->size.nodes, "1 to 3 [2]")->check(CLI::Range(1, 3));
  command->add_option("--domains", words->size.domains, "1 or 2 [1]")->check(CLI::Range(1, 2));
  command->add_option("--engine", words->engine, "gds, or pacemaker without the service")
      ->check(CLI::IsMember({"gds", "pacemaker"}));
  command->add_option("--setup", words->engine, "protect: what xvm protect sets up [protect]")
      ->check(CLI::IsMember({"protect"}))
      ->excludes("--engine");
  command
      ->add_option("--faults", words->faults,
                   "KIND=COUNT,...: how many of each kind can strike; definitions=1 is one of each "
                   "kind from edit to state-lost, all=1 one of every other kind")
      ->delimiter(',')
      ->check(check_fault);
  command->add_option("--any-faults", words->any_faults, "at most so many of all kinds together")
      ->check(CLI::Range(1, 9));
  command->add_flag("--apart", words->apart, "two domains never run on the same node");
  command->add_flag("--voter", words->voter, "the last node only votes: it runs no guest");
  command->add_flag("--on-nodes,--no-folder", words->on_nodes,
                    "claims are node attributes: they need no quorum, and go with their nodes");
  command->add_flag("--admin-wait", words->admin_wait, "GDS: a start waits for a silent ADMIN");
  command->add_flag("--claim-first", words->claim_first, "as with MIGRATE_RESUME_FIRST=no");
  command->add_flag("--post-copy", words->post_copy, "as with MIGRATE_POST_COPY=yes");
  command->add_flag("--cold", words->cold,
                    "begin when the nodes have just joined, not when every domain runs");
  command->add_flag("--every-order", words->every_order,
                    "visit every order of steps that do not touch each other, too");
  command->add_flag("--repairs-between", words->repairs_between,
                    "repairs, fencing and joining wait while methods ask and are answered");
  command->add_flag("--quick-copies", words->quick_copies,
                    "a migration that can go on does not reach its timeout");
  command->add_flag(
      "--quick-tools", words->quick_tools,
      "Pacemaker's tools answer at once, and a lost node is fenced before it rejoins");
  command->add_flag("--each-pair", words->each_pair,
                    "every pair of the --faults, each in a search of its own; a line for each");
  command->add_option("--threads", words->threads, "searches at a time, with --each-pair [1]")
      ->check(CLI::Range(1, 64));
  command->add_option("--skip-pairs", words->skip_pairs,
                      "leave out so many of the first ones: they were searched before [0]");
  command->add_option("--states", words->states, "stop at so many: the same ones each time")
      ->check(CLI::PositiveNumber());
  command
      ->add_option("--memory-mb", words->memory_mb,
                   "the search stops there; the last check may take as much again [2048]")
      ->check(CLI::Range(16, 1 << 20));
  command->add_option("--time-s", words->seconds, "stop after so many seconds of real time")
      ->check(CLI::PositiveNumber());
  command->add_option("--save", words->save, "folder for the way to a violation [failures]");
  command->add_option("--follow", words->follow, "go a saved way again, with the same bounds");
  command->callback([words, &exit_code] {
    if (words->on_nodes && words->engine == "gds") {
      fmt::print(stderr, "xvm-sim: --on-nodes needs --engine pacemaker\n");
      exit_code = 2;
    } else if (words->each_pair) {
      exit_code = search_pairs(*words);
    } else {
      exit_code = words->follow.empty() ? search(*words) : follow(*words);
    }
  });
}

}  // namespace xvm::sim
