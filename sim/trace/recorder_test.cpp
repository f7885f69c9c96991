#include "sim/trace/recorder.hpp"
#include "fakes/rgm/event.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>

namespace xvm::sim {

// --- facts ---------------------------------------------------------------------------------------

// --- causes --------------------------------------------------------------------------------------

// What comes from outside has a fact of its own; what the run does by itself has none.

namespace {

const Names names{{"n1", "n2"}, {"web"}};

std::string told(const Choice& choice) {
  const auto cause = cause_of(choice, names);
  if (!cause) return "nothing";
  std::string text = cause->fact.name + " " + cause->node + " " + cause->domain;
  for (const auto& [name, value] : cause->fact.fields) text += " " + name + "=" + value;
  return text;
}

constexpr std::uint8_t everywhere = Choice::no_domain;

TEST(Cause, OfAFaultNamesTheNode) {
  EXPECT_EQ(told({Kind::crash_host, everywhere, NodeId{1}, 0, 0, 0, 0, 0}),
            "fault n2  what=crash-host");
}

TEST(Cause, OfACutNamesBothEnds) {
  EXPECT_EQ(told({Kind::cut, everywhere, NodeId{0}, 0, 1, 0, 0, 0}), "fault n1  to=n2 what=cut");
}

TEST(Cause, OfACommandIsItsVerbAndTheClusterHears) {
  const auto verb = static_cast<std::uint8_t>(rgm::Verb::switch_to);
  EXPECT_EQ(told({Kind::command, 0, NodeId{1}, 0, 0, verb, 0, 0}),
            "command  web to=n2 what=switch");
}

TEST(Cause, OfAGuestsDeathIsAFaultAndOfItsBootNothing) {
  const auto crashes = static_cast<std::uint8_t>(fakes::Ask::guest_crashes);
  const auto boots = static_cast<std::uint8_t>(fakes::Ask::boot_done);
  EXPECT_EQ(told({Kind::life, 0, NodeId{0}, 0, 0, crashes, 0, 0}),
            "fault n1 web what=guest-crashes");
  EXPECT_EQ(told({Kind::life, 0, NodeId{0}, 0, 0, boots, 0, 0}), "nothing");
}

TEST(Cause, OfARepairIsCalledSo) {
  EXPECT_EQ(told({Kind::boot_host, everywhere, NodeId{0}, 0, 0, 0, 0, 0}),
            "repair n1  what=boot-host");
}

TEST(Cause, OfTheRunsOwnProgressIsNone) {
  for (const Kind kind : {Kind::begin, Kind::land, Kind::deliver, Kind::expire, Kind::turn}) {
    EXPECT_EQ(told({kind, 0, NodeId{0}, 0, 0, 0, 0, 0}), "nothing") << to_text(kind);
  }
}

}  // namespace

// --- facts ---------------------------------------------------------------------------------------

// What differs between two sightings is told, once, with the names of nodes and domains.

namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::Field;
using testing::IsEmpty;
using testing::Pair;

using Fields = std::map<std::string, std::string>;

class TwoSightings : public testing::Test {
 protected:
  static Sighting quiet() {
    Sighting s;
    s.hosts.resize(2);
    s.domains.resize(1);
    s.domains[0].places.resize(2);
    return s;
  }
  std::vector<PlacedFact> facts() const { return facts_between(before, after, names); }
  static PlacedFact fact(const char* node, const char* domain, const char* name, Fields fields) {
    return {node, domain, {name, std::move(fields)}};
  }

  Names names{{"n1", "n2"}, {"web"}};
  Sighting before = quiet();
  Sighting after = quiet();
};

TEST_F(TwoSightings, OfTheSameTellNothing) { EXPECT_THAT(facts(), IsEmpty()); }

TEST_F(TwoSightings, TellThatAHostIsDown) {
  after.hosts[1].up = false;
  EXPECT_THAT(facts(), ElementsAre(fact("n2", "", "host", {{"state", "down"}})));
}

TEST_F(TwoSightings, TellThatADaemonIsFrozen) {
  after.hosts[0].daemon = fakes::Daemon::frozen;
  EXPECT_THAT(facts(), ElementsAre(fact("n1", "", "daemon", {{"state", "frozen"}})));
}

TEST_F(TwoSightings, TellWhichDirectionIsCutAndThatItIsWholeAgain) {
  after.hosts[0].cut = NodeSet::of(NodeId{1});
  EXPECT_THAT(facts(), ElementsAre(fact("n1", "", "network", {{"to", "n2"}, {"state", "cut"}})));
  std::swap(before, after);
  EXPECT_THAT(facts(), ElementsAre(fact("n1", "", "network", {{"to", "n2"}, {"state", "whole"}})));
}

TEST_F(TwoSightings, TellThatOneNodeLostAdminApartFromWhatAdminIsForAll) {
  after.hosts[0].has_admin = false;
  after.admin = Admin::read_only;
  EXPECT_THAT(facts(), ElementsAre(fact("", "", "admin", {{"state", "read-only"}}),
                                   fact("n1", "", "admin", {{"state", "lost"}})));
}

TEST_F(TwoSightings, TellTheStateOfAGuest) {
  after.domains[0].places[1].copy = {Activity::paused, PauseReason::user, OffReason::none, true};
  after.domains[0].places[1].memory = {3, 7};
  ASSERT_EQ(facts().size(), 1u);
  EXPECT_EQ(facts()[0].node, "n2");
  EXPECT_EQ(facts()[0].fact.name, "domain");
  EXPECT_THAT(facts()[0].fact.fields, Contains(Pair("seen", "paused")));
  EXPECT_THAT(facts()[0].fact.fields, Contains(Pair("memory", "3.7")));
}

TEST_F(TwoSightings, TellANewClaimWithItsEpochAndNames) {
  after.domains[0].claim = moving(held(Claim{}, NodeId{0}), NodeId{0}, NodeId{1});
  EXPECT_THAT(facts(), ElementsAre(fact("", "web", "claim",
                                        {{"epoch", "2"},
                                         {"state", "moving"},
                                         {"owner", "n1"},
                                         {"other", "n2"},
                                         {"resume_owed", "no"}})));
}

TEST_F(TwoSightings, TellTheEndOfAMigrationWithWhereItLed) {
  before.domains[0].journey = {NodeId{0}, NodeId{1}, fakes::Phase::confirm, fakes::Message::done,
                               true};
  ASSERT_EQ(facts().size(), 1u);
  EXPECT_THAT(facts()[0].fact.fields, Contains(Pair("phase", "ended")));
  EXPECT_THAT(facts()[0].fact.fields, Contains(Pair("target", "n2")));
}

struct EndOfMethod {
  RunSight before;
  RunSight after;
  const char* word;
};
class MethodFact : public TwoSightings, public testing::WithParamInterface<EndOfMethod> {};

TEST_P(MethodFact, SaysHowFarItIs) {
  before.domains[0].places[0].runs[0] = GetParam().before;
  after.domains[0].places[0].runs[0] = GetParam().after;
  ASSERT_EQ(facts().size(), 1u);
  EXPECT_THAT(facts()[0].fact.fields, Contains(Pair("state", GetParam().word)));
  EXPECT_THAT(facts()[0].fact.fields, Contains(Pair("method", "stop")));
}

constexpr RunSight run(Life life, bool killed = false) {
  return {life, to_text(rgm::Method::stop), 0, killed};
}
INSTANTIATE_TEST_SUITE_P(
    Record, MethodFact,
    testing::Values(EndOfMethod{{}, run(Life::launched), "launched"},
                    EndOfMethod{run(Life::launched), run(Life::running), "begun"},
                    EndOfMethod{run(Life::running), run(Life::ended), "ended"},
                    EndOfMethod{run(Life::running), run(Life::ended, true), "killed"},
                    EndOfMethod{run(Life::ended), {}, "reported"},
                    EndOfMethod{run(Life::running), {}, "lost"}));

TEST_F(TwoSightings, OfTheBeginTellEverything) {
  const auto all = facts_of(before, names);
  for (const char* name :
       {"admin", "host", "daemon", "member", "claim", "export", "domain", "group"}) {
    EXPECT_THAT(all, Contains(Field(&PlacedFact::fact, Field(&trace::Fact::name, name))));
  }
}

TEST(Names, AreNumberedFromOne) {
  EXPECT_THAT(numbered_names(2, 1).nodes, ElementsAre("n1", "n2"));
  EXPECT_THAT(numbered_names(2, 1).domains, ElementsAre("d1"));
}

}  // namespace

// --- recorder ------------------------------------------------------------------------------------

// A run is the same whether it is recorded or not, and its trace tells what happened in it.

namespace {

using trace::Entry;
using trace::Fact;

// A quiet cluster of two nodes whose domain is switched to the other one after five minutes.
class RecordedRun : public testing::Test {
 protected:
  RecordedRun() {
    RunOptions o = draw_quiet(1, {2, 1});
    o.formation = alike({2, 1}, {});
    run_ = std::make_unique<Course<World33>>(o);
    recorder_.begin(run_->world());
    run_->watch(&recorder_);
    pass(300);
    switched_us_ = run_->now_us();
    run_->happen(
        {Kind::command, 0, NodeId{1}, 0, 0, static_cast<std::uint8_t>(rgm::Verb::switch_to), 0, 0});
    pass(300);
  }
  void pass(std::int64_t seconds) {
    const std::int64_t end_us = run_->now_us() + seconds * second;
    while (run_->advance(end_us)) {
    }
  }
  void do_behind_their_back(fakes::Ask ask) {
    ask_node(run_->world(), run_->world().domains[0], NodeId{0}, ask);
    run_->happen({Kind::vanish, 0, NodeId{0}, 0, 0, 0, 0, 0});
  }
  std::ptrdiff_t count(const char* fact, const char* field, const char* value) const {
    return std::count_if(entries_.begin(), entries_.end(), [&](const Entry& e) {
      const auto* f = std::get_if<Fact>(&e.payload);
      if (f == nullptr || f->name != fact) return false;
      const auto found = f->fields.find(field);
      return found != f->fields.end() && found->second == value;
    });
  }

  std::int64_t switched_us_ = 0;
  std::vector<Entry> entries_;
  Recorder<World33> recorder_{
      numbered_names(2, 1), {}, [this](const Entry& e) { entries_.push_back(e); }};
  std::unique_ptr<Course<World33>> run_;
};

TEST_F(RecordedRun, BeginsWithAHeaderAndTheCluster) {
  EXPECT_TRUE(std::holds_alternative<trace::Header>(entries_.at(0).payload));
  EXPECT_EQ(std::get<Fact>(entries_.at(1).payload).fields.at("nodes"), "n1 n2");
}

TEST_F(RecordedRun, CountsItsEntriesAndNeverGoesBackInTime) {
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    EXPECT_EQ(entries_[i].sequence, i);
    EXPECT_GE(entries_[i].at_us, entries_[i == 0 ? 0 : i - 1].at_us);
  }
}

TEST_F(RecordedRun, HasTheMomentOfEachChoice) {
  const auto switched = std::find_if(entries_.begin(), entries_.end(), [](const Entry& e) {
    const auto* f = std::get_if<Fact>(&e.payload);
    return f != nullptr && f->name == "command";
  });
  ASSERT_NE(switched, entries_.end());
  EXPECT_EQ(static_cast<std::int64_t>(switched->at_us), switched_us_);
}

TEST_F(RecordedRun, TellsTheSwitchTheMigrationAndItsClaims) {
  EXPECT_EQ(count("command", "what", "switch"), 1);
  EXPECT_EQ(count("migration", "phase", "perform"), 1);
  EXPECT_EQ(count("migration", "phase", "ended"), 1);
  EXPECT_EQ(count("claim", "state", "moving"), 1);
  EXPECT_GE(count("domain", "seen", "incomplete"), 1);
}

TEST_F(RecordedRun, TellsAViolationWhenItHappensAndTheResultAtTheEnd) {
  do_behind_their_back(fakes::Ask::define);
  do_behind_their_back(fakes::Ask::create);
  recorder_.end("S1");
  EXPECT_EQ(count("violation", "invariant", "S1-two-execute"), 1);
  EXPECT_EQ(count("run-over", "result", "S1"), 1);
}

// Every recorded step is what the tables do: the trace can be fed through them again.
TEST_F(RecordedRun, HoldsTheStepsThatTheTablesMake) {
  std::map<std::string, Machine> machines;
  std::size_t steps = 0;
  for (const Entry& e : entries_) {
    const std::string key = e.node + (e.method == Method::probe ? "/probe" : "");
    if (const auto* call = std::get_if<trace::MethodCall>(&e.payload)) {
      machines[key] = begin_method(call->setting);
    }
    const auto* step = std::get_if<trace::Step>(&e.payload);
    if (step == nullptr) continue;
    Outbox out;
    ASSERT_EQ(trace::place_of(machines.at(key)), step->before);
    xvm::step(machines.at(key), step->event, out);
    ASSERT_EQ(std::vector<Action>(out.begin(), out.end()), step->actions);
    ASSERT_EQ(trace::place_of(machines.at(key)), step->after);
    ++steps;
  }
  EXPECT_GT(steps, 50u);
}

TEST(Recorder, ChangesNothingInTheRun) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const auto plain = std::make_unique<Course<World33>>(draw_options(seed, {2, 1}));
    const auto watched = std::make_unique<Course<World33>>(draw_options(seed, {2, 1}));
    Recorder<World33> recorder(numbered_names(2, 1), {}, [](const Entry&) {});
    recorder.begin(watched->world());
    watched->watch(&recorder);
    EXPECT_EQ(plain->go().hash, watched->go().hash) << seed;
  }
}

}  // namespace

}  // namespace xvm::sim
