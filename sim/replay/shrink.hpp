// Makes a failing scenario as small as it gets: fewer statements (ddmin), domains and nodes,
// options left out, rounder times, plainer deeds. A candidate is accepted only when it fails in the
// same way. Deterministic: the same scenario ends in the same one.
//
//   const Shrunk least = shrink(scenario, failure_of);
//   least.kind                        // what still fails; empty: the scenario does not fail
#pragma once

#include "sim/replay/player.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/timed/run.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace xvm::sim {

// --- shrink --------------------------------------------------------------------------------------

// In what way a scenario fails, in words that stay the same while it is made smaller: the
// invariant, L1, or the expectation that was not met; no times, no line numbers.
//
//   failure_of(scenario).kind == "S1: two nodes execute the domain"
struct Failure {
  static constexpr std::size_t nowhere = std::numeric_limits<std::size_t>::max();

  std::string kind;  // empty: nothing failed
  // The statement that could not be performed, because of what is left out: nothing is proven.
  std::size_t impossible = nowhere;
  std::int64_t at_us = 0;  // of the virtual clock
  std::uint64_t events = 0;
};

// A domain that does not run for another reason than before is another failure: else a shrinker
// would leave the order that turns it off, and nothing else.
std::string because(const std::string& expectation, NoRecovery why);

// Under the first of its engines.
Failure failure_of(const Scenario& scenario);

// Delta debugging (Zeller and Hildebrandt): a list is made shorter and shorter as long as what it
// shows stays, until no single item can be left out. The order of the tries is fixed.
//
//   const std::vector<int> least = ddmin(all, [](std::vector<int>& some) { return shows(some); });
//
// `fails` may change the list that it is given (drop what makes no sense without what was left
// out); a change that failed is kept.
template <class T>
std::vector<T> without_part(const std::vector<T>& items, std::size_t begin, std::size_t end) {
  std::vector<T> rest;
  rest.reserve(items.size() - (end - begin));
  rest.insert(rest.end(), items.begin(), items.begin() + static_cast<std::ptrdiff_t>(begin));
  rest.insert(rest.end(), items.begin() + static_cast<std::ptrdiff_t>(end), items.end());
  return rest;
}

// The list is known to fail.
template <class T, class Fails>
std::vector<T> ddmin(std::vector<T> items, Fails&& fails) {
  std::size_t parts = 2;
  while (!items.empty()) {
    parts = std::min(parts, items.size());
    const std::size_t size = (items.size() + parts - 1) / parts;
    bool shorter = false;
    // The last part first: what comes after the failure is of no use to it.
    for (std::size_t end = items.size(); end > 0; end -= std::min(end, size)) {
      std::vector<T> rest = without_part(items, end - std::min(end, size), end);
      if (!fails(rest)) continue;
      items = std::move(rest);
      shorter = true;
      break;
    }
    if (shorter) {
      parts = std::max<std::size_t>(parts - 1, 2);
    } else if (size == 1) {
      break;
    } else {
      parts *= 2;
    }
  }
  return items;
}

// Scenarios that are simpler than a given one, each by one thing; whether they still fail is for
// others to see.
//
//   without_node(scenario, 2);          // and without what names it
//   rounder_times(scenario, 4);         // of statement 4: whole minutes first

// Whatever names it goes with it. A scenario keeps one domain and one node at least: then it is
// returned as it was.
Scenario without_domain(const Scenario& s, DomainPlace domain);
Scenario without_node(const Scenario& s, NodeId node);

// One option of a domain (place < domains.size()), of all groups, or of the cluster.
struct OptionPlace {
  std::size_t place = 0;
  std::size_t index = 0;
  friend constexpr bool operator==(const OptionPlace&, const OptionPlace&) = default;
};
std::vector<OptionPlace> options_of(const Scenario& s);
// With these options of s alone.
Scenario with_options(const Scenario& s, const std::vector<OptionPlace>& kept);

// Usual latencies: each header key that says otherwise, left out.
std::vector<Scenario> usual_headers(const Scenario& s);

// The statement at a rounder time, the roundest first, never before the one in front of it.
std::vector<Scenario> rounder_times(const Scenario& s, std::size_t statement);

// The deed in words that a real cluster has: a call without its number and the like.
std::vector<Scenario> plainer_deeds(const Scenario& s, std::size_t statement);

struct Shrinking {
  std::uint64_t tries = 0;
  std::size_t statements = 0;
  std::size_t nodes = 0;
  std::size_t domains = 0;
};

struct ShrinkWays {
  std::uint64_t most_tries = 4000;
  std::function<void(const Shrinking&)> tell{};  // after every try; may be empty
};

struct Shrunk {
  Scenario scenario;
  std::string kind;
  std::uint64_t tries = 0;
};

using FailureJudge = std::function<Failure(const Scenario&)>;

Shrunk shrink(const Scenario& scenario, const FailureJudge& judge, const ShrinkWays& ways = {});

// --- failure file --------------------------------------------------------------------------------

// What a failing run leaves behind: a scenario file, shrunk, that fails in the same way. While it
// is shrunk, a terminal shows how far it is.
//
//   fmt::print("{}", save_failure(options, watch.done(), result, "failures"));

// A seeded run as a scenario that anybody can read, replay and shrink: its seed and all that was
// drawn from it in the header, then every fault, repair and command with its moment. Latencies come
// from dice of their own, so that the scenario is the same run, event by event.
//
//   const SavedRun saved = save_run(options, watch.done(), result);
//   failure_of(saved.scenario).kind == saved.kind

// Looks on while a seeded run goes and keeps what did not come from the cluster itself: faults,
// repairs and commands, each with its moment. It must not outlive the run.
//
//   DeedWatch<World33> watch;
//   course.watch(&watch);  course.go();
//   saved_run(options, watch.done());
struct Done {
  std::int64_t at_us = 0;
  Choice choice{};
};

// Whatever the machines, the guests and the cluster manager do by themselves is none.
constexpr bool is_deed(const Choice& c) {
  if (is_repair(c)) return true;
  switch (c.kind) {
    case Kind::lose:
    case Kind::agent_killed:
    case Kind::data_cut:
    case Kind::command:
    case Kind::by_hand:
    case Kind::hand_migrate:
    case Kind::behaviour:
    case Kind::plugin:
    case Kind::name_taken:
    case Kind::obstacle:
    case Kind::hindrance:
    case Kind::outpaces:
    case Kind::backup_begins:
    case Kind::vitality:
    case Kind::resumes_fail:
    case Kind::storage_outage:
    case Kind::restart_demanded:
    case Kind::change:
    case Kind::announced_change:
    case Kind::kill_watcher:
    case Kind::state_lost:
    case Kind::claim_torn:
    case Kind::claim_rolled_back:
    case Kind::declare_dead:
    case Kind::fencing_fails:
    case Kind::crash_host:
    case Kind::freeze_host:
    case Kind::kill_daemon:
    case Kind::freeze_daemon:
    case Kind::cut:
    case Kind::isolate:
    case Kind::admin:
    case Kind::admin_lost_here:
    case Kind::admin_stale:
    case Kind::admin_emptied:
    case Kind::xvm_migrate:
    case Kind::xvm_cancel:
    case Kind::xvm_restart:
    case Kind::job_command:
    case Kind::reconfigure:
    case Kind::uplink_down:
    case Kind::forecast_fails:
    case Kind::memory_taken:
    case Kind::autostart:
    case Kind::kill_command:
    case Kind::kill_service:
    case Kind::stop_pacemaker:
    case Kind::kill_corosync:
    case Kind::respawn: return true;
    case Kind::life: {
      const auto ask = static_cast<fakes::Ask>(c.detail);
      return ask != fakes::Ask::boot_done && ask != fakes::Ask::guest_obeys &&
             ask != fakes::Ask::teardown_done;
    }
    default: return false;
  }
}

template <class W>
class DeedWatch final : public RunWatch<W> {
 public:
  void before(std::int64_t at_us, const Choice& choice, const W& world) override {
    if (choice.kind == Kind::give_up) gave_up_us_ = at_us;
    if (!is_deed(choice)) return;
    may_split_a_moment_ = may_split_a_moment_ || at_us == gave_up_us_;
    if (is_repeated(choice, world)) {
      ++repeated_;
    } else {
      done_.push_back({at_us, choice});
    }
  }
  void after(std::int64_t, const Choice&, const W&, const Deeds&, const Verdict&) override {}
  void stepped(const SteppedRun&) override {}

  const std::vector<Done>& done() const { return done_; }
  // Events that changed nothing, and are not kept.
  std::uint64_t repeated() const { return repeated_; }
  // Something was done in the moment in which a call was given up. Calls that were begun together
  // are given up together, and a scenario has no word for what is done in between: there it is
  // last.
  bool may_split_a_moment() const { return may_split_a_moment_; }

 private:
  // It is so already: the fault struck nothing.
  static bool is_repeated(const Choice& c, const W& world) {
    return c.kind == Kind::admin_lost_here && world.no_admin.contains(c.node);
  }

  std::vector<Done> done_;
  std::uint64_t repeated_ = 0;
  std::int64_t gave_up_us_ = -1;
  bool may_split_a_moment_ = false;
};

struct SavedRun {
  Scenario scenario;
  std::string kind;          // what fails, as in a Failure
  std::size_t unspoken = 0;  // deeds for which the language has no words: they are left out
};

// The header alone.
Scenario header_of(const RunOptions& options);

SavedRun save_run(const RunOptions& options, const std::vector<Done>& done, const RunResult& r);

// Scenarios in files: read with errors of one line, written old or new, never half.
//
//   std::string trouble;
//   const auto scenario = read_scenario("a.scn", trouble);   // nullopt: "a.scn:7: found ..."
//   trouble = write_scenario("failures/seed-17.scn", *scenario);
std::optional<Scenario> read_scenario(const std::string& path, std::string& trouble);

// Makes the folder when there is none. Empty: it is written; else why not, in one line.
std::string write_scenario(const std::string& path, const Scenario& scenario);

// Shrinks with a line of progress; the description of what is left says of how much.
Shrunk shrink_shown(const Scenario& scenario, std::uint64_t most_tries);

// Writes FOLDER/seed-17-3x3.scn; says where it is, in a line or two.
std::string save_failure(const RunOptions& options, const std::vector<Done>& done,
                         const RunResult& result, const std::string& folder);
// The same for a run that was drawn in another way: to this file.
std::string save_failure(const SavedRun& saved, const std::string& path);

}  // namespace xvm::sim
