// Performs the statements of a scenario on a cluster, in their order, and judges what comes of it:
// expectations, invariants after every event, and at the end L1 (docs/developers/scenarios.md).
//
//   Diary diary(scenario, cluster);
//   const Ending ending = Player(scenario, cluster, diary).play();
//   if (ending.problem) ...                                 // else all was as expected
#pragma once

#include "fakes/rgm/names.hpp"
#include "model/vocabulary/method.hpp"
#include "sim/replay/cluster.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/timed/options.hpp"
#include "sim/trace/recorder.hpp"

#include <array>
#include <functional>

namespace xvm::sim {

// --- truth ---------------------------------------------------------------------------------------

// Whether a condition is true on a cluster right now, and what is true instead.
//
//   Truth truth(scenario, cluster, diary);
//   if (!truth.holds(condition)) complain(truth.found(condition));

// An open request of a method.
struct CallAt {
  std::uint8_t domain;
  NodeId node;
  std::uint8_t probe;
  std::uint8_t slot;
};

class Truth {
 public:
  Truth(const Scenario& scenario, const Cluster& cluster, const Diary& diary)
      : scenario_(scenario), cluster_(cluster), diary_(diary) {}

  bool holds(const Condition& condition) const;
  bool holds(const Conditions& all) const;  // at the same moment
  // What is true instead, in the words of the language where it has some.
  std::string found(const Condition& condition) const;
  // Of the first condition that does not hold.
  std::string found(const Conditions& all) const;
  // The request that an `asks` or `did` among them speaks of.
  std::optional<CallAt> call_of(const Conditions& all) const;
  // What goes on; empty when all is quiet.
  std::string under_way() const;
  unsigned executing(unsigned domain) const;

 private:
  bool is_at(const Condition& c) const;
  bool is_node(const Condition& c) const;
  bool is_group(const Condition& c) const;
  bool is_claim(const Condition& c) const;
  bool is_memory(const Condition& c) const;
  bool is_method(const Condition& c) const;
  bool is_sequence(const Condition& c) const;
  bool occurred(const Condition& c, bool begins, bool anywhere) const;
  bool has_ended(const Condition& c, bool because) const;
  std::size_t times_run(const Condition& c, bool anywhere) const;
  std::optional<CallAt> find_call(const Condition& c) const;
  bool matches(const Condition& c, const CallAt& at) const;
  const Call& call(const CallAt& at) const {
    return cluster_.doing(at.domain, at.node, at.probe).calls[at.slot];
  }
  bool executes(unsigned domain, NodeId n) const;
  bool is_defined_only(unsigned domain, NodeId n) const;
  // Those that a sequence counts, of this domain or of all.
  std::vector<Begun> counted(const Condition& c) const;
  std::string places_text(unsigned domain) const;
  std::string groups_text(unsigned domain) const;
  std::string ends_text(const Condition& c) const;
  std::string sequence_text(const Condition& c) const;
  std::string node_text(NodeId n) const;
  const std::string& name(unsigned domain) const { return scenario_.domains[domain].name; }
  const std::string& name(NodeId n) const { return scenario_.nodes[index(n)]; }

  const Scenario& scenario_;
  const Cluster& cluster_;
  const Diary& diary_;
};

// --- acting --------------------------------------------------------------------------------------

// Deeds of scenarios as what happens on a cluster, and back.
//
//   const std::string wrong = act(scenario, cluster, deed);    // empty: it was done

// `call`: the request that the trigger spoke of, for "lose the call". What cannot happen there,
// because of the situation or because the cluster does not know it, is refused in words, and then
// nothing happens; else `begins` is called right before it.
std::string act(const Scenario& s, Cluster& cluster, const Deed& deed,
                const std::optional<CallAt>& call = {}, const std::function<void()>& begins = {});

// What administrators do about one domain when all is repaired: they undo what they ordered, and
// try again what gave up.
std::vector<Deed> countermands(const Cluster& cluster, DomainPlace domain);

// nullopt: the language has no words for it.
std::optional<Deed> deed_of(const Choice& choice, Engine engine = Engine::gds);

// --- player --------------------------------------------------------------------------------------

// In what way a performance falls short of its scenario.
enum class Shortfall : std::uint8_t {
  none,
  formation,    // no such cluster can be formed
  beginning,    // not every domain came to run before the first statement
  impossible,   // the deed of the problem's line cannot be done
  expectation,  // of the problem's line
  invariant,    // after an event
  rest,         // an invariant, when all was quiet at the end
  recovery,     // L1
};

struct Ending {
  std::optional<Problem> problem{};  // nullopt: all was as expected
  Shortfall shortfall = Shortfall::none;
  Verdict verdict{};  // the invariant that is broken, if one is
  // Why a domain is off that was expected to run, as far as anybody can say.
  NoRecovery why = NoRecovery::none;
  std::vector<Problem> passed_over{};  // the deeds of a storm that were impossible
};

class Player {
 public:
  Player(const Scenario& scenario, Cluster& cluster, Diary& diary)
      : scenario_(scenario), cluster_(cluster), diary_(diary), truth_(scenario, cluster, diary) {}

  Ending play();

 private:
  enum class Reached : std::uint8_t { what, time, failure };
  // From `line` on, after every event.
  struct Lasting {
    std::size_t line;
    const Expectation* expectation;
  };

  // Events until then, or until it is true, which is asked before the first one too.
  Reached go(std::int64_t end_us, const std::function<bool()>& until);
  bool pass(std::int64_t end_us);
  bool is_sound();
  bool fail(Shortfall shortfall, std::string what);
  bool fail(Shortfall shortfall, std::size_t line, std::string what);

  bool begin();
  bool all_run() const;
  bool perform(const Statement& statement);
  bool await(const Trigger& trigger);
  bool await(const Conditions& conditions, std::int64_t bound_us);
  bool expect(const Expectation& e);
  bool expect_lasting(const Lasting& lasting);
  bool do_deed(const Deed& deed);
  std::string try_deed(const Deed& deed);

  bool finish();
  bool settle();
  bool repair();
  bool undo_orders();
  bool judge_rest();
  bool judge_executes(unsigned domain);
  bool judge_recovery();
  bool judge_no_recovery(const Condition& c);
  bool is_lost_member(NodeId n) const;
  bool is_excused(const Condition& c);

  static constexpr std::int64_t hour_us = 3600 * second;

  const Scenario& scenario_;
  Cluster& cluster_;
  Diary& diary_;
  Truth truth_;
  std::int64_t began_us_ = 0;
  std::size_t line_ = 0;  // of the statement that is performed
  std::optional<CallAt> call_;
  std::vector<Lasting> lasting_;
  std::vector<const Statement*> left_;  // expect no recovery
  Ending ending_;
};

// --- perform -------------------------------------------------------------------------------------

// One performance of a scenario: under one cluster manager, with one seed, on a simulated cluster
// that is just large enough.
//
//   const Performance p = perform(scenario, EngineWord::gds, scenario.seed);
//   if (p.problem) complain(text_of(file, *p.problem));

// The cluster of a scenario as the simulator forms it.
//
//   const RunOptions options = options_for(scenario, EngineWord::gds, scenario.seed);

// What the words of options mean, in their order in the language: for forming a cluster of a
// scenario, and for writing a run down as one.
//
//   policy.failover = failover_types[option.number];

inline constexpr std::array failover_types{FailoverType::migrate_live, FailoverType::migrate,
                                           FailoverType::normal};
inline constexpr std::array failover_modes{
    fakes::rgm::FailoverMode::soft, fakes::rgm::FailoverMode::hard, fakes::rgm::FailoverMode::none,
    fakes::rgm::FailoverMode::restart_only, fakes::rgm::FailoverMode::log_only};

// No faults of its own, and nothing repairs itself.
RunOptions options_for(const Scenario& s, EngineWord engine, std::uint64_t seed);

// `cluster: target-nodes=no`
bool knows_target_nodes(const Scenario& s);

// Whether it runs as `xvm protect` sets a cluster up.
bool has_protected_setup(const Scenario& s, EngineWord engine);

// The timeline that a file expects against the one of a performance, and new timelines written into
// the text of a file, of which nothing else is touched.
//
//   if (const auto wrong = compare(*timeline_for(scenario, engine), performance.timeline)) ...

// nullptr: the file expects none.
const Timeline* timeline_for(const Scenario& scenario, EngineWord engine);

// The first line that differs.
std::optional<Problem> compare(const Timeline& expected, const std::vector<std::string>& found);

struct NewTimeline {
  EngineWord engine;
  std::vector<std::string> lines;
};

// The text with these timelines; those of other engines are kept.
std::string rewritten(std::string_view text, const Scenario& scenario,
                      const std::vector<NewTimeline>& timelines);

struct Performance : Ending {
  std::uint64_t events = 0;
  std::int64_t simulated_us = 0;
  std::vector<std::string> timeline;
  std::vector<std::string> aftermath;  // what followed until all had come to rest
};

// `tell` hears each line of the timeline as it comes, at microseconds of the virtual clock;
// `recording` gets every entry of the trace.
Performance perform(const Scenario& scenario, EngineWord engine, std::uint64_t seed,
                    const Diary::Tell& tell = {}, const Recording& recording = {});

}  // namespace xvm::sim
