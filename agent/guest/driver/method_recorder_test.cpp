#include "agent/guest/driver/method_recorder.hpp"
#include "agent/guest/driver/log.hpp"
#include "model/text/testing/utf8.hpp"
#include "model/trace/trace.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

namespace xvm::agent {

namespace {

using samples::off;
using samples::running;

constexpr NodeId n1{0};
constexpr NodeId n2{1};
constexpr Observation paused{
    .activity = Activity::paused, .pause = PauseReason::migration, .defined = true};

Outbox copy_begins() {
  Outbox out;
  out.push(StartMigration{n1, n2, true});
  return out;
}

TEST(MoveTimes, CountThePauseFromTheSourceToTheTarget) {
  MoveTimes times;
  times.feed(1'000'000, Observed{n1, paused}, {});  // before: somebody else's business
  times.feed(2'000'000, Begin{}, copy_begins());
  times.feed(3'000'000, Observed{n1, running}, {});
  times.feed(4'000'000, Observed{n1, paused}, {});
  times.feed(4'100'000, Observed{n1, paused}, {});
  times.feed(4'200'000, Acted{Verb::resume, n2, CallOutcome::refused}, {});
  EXPECT_EQ(times.move(), std::nullopt);
  times.feed(4'250'000, Acted{Verb::resume, n2, CallOutcome::ok}, {});
  EXPECT_EQ(times.move(), (Move{.took_ms = 2'250, .paused_ms = 250}));
}

TEST(MoveTimes, KnowNoMoveWhereTheGuestRunsOnAtItsSource) {
  MoveTimes times;
  times.feed(0, Begin{}, copy_begins());
  times.feed(1, Observed{n1, paused}, {});
  times.feed(2, Acted{Verb::resume, n1, CallOutcome::ok}, {});
  EXPECT_EQ(times.move(), std::nullopt);
}

TEST(MoveTimes, KnowNoPauseThatNobodySawBegin) {
  MoveTimes times;
  times.feed(0, Begin{}, copy_begins());
  times.feed(5'000, Acted{Verb::resume, n2, CallOutcome::ok}, {});
  EXPECT_EQ(times.move(), (Move{.took_ms = 5}));
}

std::string power_cut_of(const Observation& last_seen, bool was_asked, CallOutcome destroy) {
  PowerCut cut;
  Outbox request;
  if (was_asked) request.push(SendShutdown{n1});
  cut.feed(1'000'000, Observed{n1, running}, request);
  cut.feed(2'000'000, Observed{n1, last_seen}, {});
  cut.feed(21'000'000, Acted{Verb::destroy, n1, destroy}, {});
  return cut.why();
}

TEST(PowerCut, IsTheDestroyOfAGuestThatWasAskedInVain) {
  EXPECT_EQ(power_cut_of(running, true, CallOutcome::ok), "it had not shut down after 20 s");
  EXPECT_NE(power_cut_of(running, true, CallOutcome::unknown), "");
  EXPECT_EQ(power_cut_of(running, true, CallOutcome::refused), "");
  EXPECT_EQ(power_cut_of({Activity::crashed}, true, CallOutcome::ok), "");
  EXPECT_EQ(power_cut_of(paused, false, CallOutcome::ok), "") << "what a migration has left";
}

std::string because(const Refusals& refusals, Reason reason, NodeId node = n1) {
  return refusals.behind({Result::failed, reason, node});
}

TEST(Refusals, TellTheSentenceOfWhoRefused) {
  Refusals refusals;
  refusals.note(Acted{Verb::create, n1, CallOutcome::refused},
                "libvirt 1/10: internal error: Failed to get \"write\" lock");
  EXPECT_EQ(because(refusals, Reason::not_executing),
            "libvirt 1/10: internal error: Failed to get \"write\" lock");
  EXPECT_EQ(because(refusals, Reason::admin_unreadable), "");
}

TEST(Refusals, AreToldOfTheNodeThatTheVerdictIsAbout) {
  Refusals refusals;
  refusals.note(Observed{n1, {}}, "libvirt 38/7: Connection refused");
  refusals.note(Observed{n2, {}}, "no answer in 10 s");
  EXPECT_EQ(because(refusals, Reason::self_unknown, n1), "libvirt 38/7: Connection refused");
  EXPECT_EQ(because(refusals, Reason::peer_not_proven, n2), "no answer in 10 s");
}

TEST(Refusals, EndWithAnAnswer) {
  Refusals refusals;
  refusals.note(ClaimRead{StoreOutcome::unreadable, {}}, "No such file or directory");
  refusals.note(ClaimRead{StoreOutcome::ok, {}}, "");
  EXPECT_EQ(because(refusals, Reason::admin_unreadable), "");
}

TEST(Refusals, ANodeThatIsNoMemberMaySayThatItHasACopy) {
  Refusals refusals;
  refusals.note(Observed{n2, {.activity = Activity::running, .defined = true}}, "");
  EXPECT_EQ(because(refusals, Reason::peer_not_proven, n2), "it reports that the guest is running");
}

TEST(Refusals, OfAnUnsettledMoveTheLastOneCounts) {
  Refusals refusals;
  refusals.note(Observed{n2, {}}, "early");
  refusals.note(JobIdle{n1, CallOutcome::refused}, "a job runs");
  EXPECT_EQ(because(refusals, Reason::unsettled), "a job runs");
  refusals.note(Observed{n2, {}}, "late");
  EXPECT_EQ(because(refusals, Reason::unsettled), "late");
}

TEST(Refusals, OfADebtAreNotWhereTheGuestRuns) {
  Refusals refusals;
  refusals.note(Acted{Verb::undefine, n1, CallOutcome::refused}, "it has 2 snapshots");
  refusals.note(Observed{n2, {.activity = Activity::running, .defined = true}}, "");
  EXPECT_EQ(because(refusals, Reason::debts_left), "it has 2 snapshots");
}

TEST(Refusals, AreOneLineOfText) {
  Refusals refusals;
  refusals.note(ClaimRead{StoreOutcome::unreadable, {}}, "a\n\x1b[31mb");
  EXPECT_EQ(because(refusals, Reason::admin_unreadable), "a\\n\\x1b[31mb");
}

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

class MethodRecorderTest : public testing::Test {
 protected:
  MethodRecorderTest() {
    writer.write({.resource = "web-rs", .payload = trace::Header{.program = "test"}});
  }

  void begin(Method method) {
    const Setting setting{.method = method, .self = n1, .nodes = NodeSet::of(n1)};
    machine = begin_method(setting);
    recorder.begun(setting);
    feed(Begin{});
  }
  Taken feed(const Event& event) {
    Outbox out;
    const Machine before = machine;
    const Taken taken = step(machine, event, out);
    recorder.stepped(++at_us, before, event, taken, out, machine);
    return taken;
  }
  template <class Deed>
  std::string logged(Deed deed) {
    testing::internal::CaptureStderr();
    deed();
    log.flush();
    return testing::internal::GetCapturedStderr();
  }
  std::vector<trace::Entry> read_back() {
    std::istringstream in(text.str());
    trace::Reader reader(in);
    std::vector<trace::Entry> entries;
    for (;;) {
      trace::ReadResult next = reader.next();
      if (std::holds_alternative<trace::EndOfTrace>(next)) return entries;
      const auto* error = std::get_if<trace::ReadError>(&next);
      EXPECT_EQ(error, nullptr) << error->text();
      if (error == nullptr) entries.push_back(std::get<trace::Entry>(next));
    }
  }

  Log log{{.tag = "SC[xvm,web-rg,web-rs,probe]", .debug = true, .to_syslog = false}};
  std::ostringstream text;
  trace::Writer writer{text};
  MethodRecorder recorder{log, {"n1"}, {"n1", "web", "web-rs"}, &writer};
  Machine machine = begin_method({});
  std::int64_t at_us = 0;
};

TEST_F(MethodRecorderTest, AVerdictIsASentenceAndTheStatesAreDebug) {
  begin(Method::probe);
  EXPECT_EQ(logged([&] {
              feed(Observed{n1, running});
            }),
            "SC[xvm,web-rg,web-rs,probe] debug: n1: running -> success: healthy (n1) "
            "[probe.Observing to over]\n"
            "SC[xvm,web-rg,web-rs,probe] info: success: healthy (n1) - the guest is running\n");
}

TEST_F(MethodRecorderTest, AFailedValidationIsAnErrorWithItsCause) {
  begin(Method::validate);
  const Inspected found{Subject::domain, FindingSet{}.with(Finding::domain_malformed)};
  recorder.answered(found, "invalid domain XML at line 5");
  const std::string lines = logged([&] {
    feed(Inspected{Subject::host, {}});
    feed(found);
    feed(Inspected{Subject::admin, {}});
    feed(Inspected{Subject::policy, {}});
  });
  EXPECT_THAT(lines, AllOf(HasSubstr("error: failed: invalid-domain"),
                           HasSubstr("the guest: invalid domain XML at line 5\n"),
                           Not(HasSubstr("info: "))));
}

TEST_F(MethodRecorderTest, AQuestionIsADebugLine) {
  EXPECT_THAT(logged([&] { begin(Method::probe); }),
              HasSubstr("debug: begin -> observe n1 [probe.Idle to probe.Observing]"));
}

TEST_F(MethodRecorderTest, AnAnswerThatNobodyAskedForIsAnError) {
  begin(Method::probe);
  Taken taken{};
  EXPECT_THAT(logged([&] { taken = feed(Migrated{CallOutcome::ok}); }),
              AllOf(HasSubstr("error: internal error, unexpected event"), HasSubstr("migration")));
  EXPECT_EQ(taken, Taken::impossible);
}

TEST_F(MethodRecorderTest, WhatWasGivenUpIsAWarningThatItMayYetHappen) {
  EXPECT_THAT(logged([&] { recorder.gave_up("destroy n1", 30'000); }),
              AllOf(HasSubstr("warning: destroy n1"), HasSubstr("30000 ms"),
                    HasSubstr("may still complete")));
}

TEST_F(MethodRecorderTest, WhatACallSaidIsAnInfoLine) {
  EXPECT_THAT(logged([&] { recorder.detail("export from n1", "disk full"); }),
              HasSubstr("info: export from n1: disk full\n"));
}

TEST_F(MethodRecorderTest, WhatACallSaysAgainIsAnInfoLineOnlyOnce) {
  const std::string lines = logged([&] {
    for (int i = 0; i < 3; ++i) recorder.detail("observe n1", "connection refused");
    recorder.detail("observe n1", "no such domain");
  });
  EXPECT_THAT(lines, HasSubstr("info: observe n1: connection refused\n"));
  EXPECT_THAT(lines, HasSubstr("info: observe n1: no such domain\n"));
  EXPECT_EQ(lines.find("info: observe n1: connection"),
            lines.rfind("info: observe n1: connection"));
}

TEST_F(MethodRecorderTest, ALateAnswerIsAWarningWithWhatItSaid) {
  EXPECT_THAT(logged([&] {
                recorder.late(7, "observe n1", {Observed{n1, off}});
              }),
              AllOf(HasSubstr("warning: observe n1"), HasSubstr("n1: shut off")));
}

TEST_F(MethodRecorderTest, ALateAnswerIsTracedWithTheOutcomeThatItBrought) {
  logged([&] {
    recorder.late(7, "destroy n1", {Acted{Verb::destroy, n1, CallOutcome::refused}});
    recorder.late(8, "observe n1", {Observed{n1, off}, "at last"});
  });
  const auto entries = read_back();
  ASSERT_EQ(entries.size(), 3u);
  EXPECT_EQ(entries[1].payload, trace::Payload(trace::Late{"destroy n1", CallOutcome::refused,
                                                           "destroy on n1: refused"}));
  EXPECT_EQ(std::get<trace::Late>(entries[2].payload).text, "at last");
}

TEST_F(MethodRecorderTest, TheTraceIsReadBackUpToItsFinish) {
  logged([&] {
    begin(Method::probe);
    feed(Observed{n1, off});
  });
  const auto entries = read_back();
  ASSERT_EQ(entries.size(), 4u);  // header, call, two steps
  EXPECT_TRUE(std::holds_alternative<trace::MethodCall>(entries[1].payload));
  const auto& last = std::get<trace::Step>(entries[3].payload);
  EXPECT_EQ(last.event, Event(Observed{n1, off}));
  ASSERT_EQ(last.actions.size(), 1u);
  EXPECT_EQ(std::get<Finish>(last.actions[0]).result, Result::not_running);
  EXPECT_EQ(last.after, "over");
}

TEST_F(MethodRecorderTest, EveryTraceLineSaysWhoseItIsAndCounts) {
  logged([&] {
    begin(Method::probe);
    feed(Observed{n1, off});
  });
  const auto entries = read_back();
  for (std::size_t i = 1; i < entries.size(); ++i) {
    EXPECT_EQ(entries[i].sequence, i);
    EXPECT_EQ(entries[i].node + "/" + entries[i].domain + "/" + entries[i].resource,
              "n1/web/web-rs");
    EXPECT_EQ(entries[i].method, Method::probe);
  }
}

TEST_F(MethodRecorderTest, WithoutATraceTheLogGoesOn) {
  MethodRecorder blind{log, {"n1"}, {}, nullptr};
  EXPECT_NE(logged([&] { blind.late(7, "observe n1", {Observed{n1, off}}); }), "");
}

// What QEMU says has its reason at the end, after the whole option that it did not like.
TEST(MethodStory, KeepsTheReasonAndCutsNoLetter) {
  const std::string reason = R"(Failed to get "write" lock)";
  for (std::size_t length = 500; length < 520; ++length) {
    std::string path;
    while (path.size() < length) path += "Виртуальные машины/";
    MethodStory story;
    story.tell("create A: " + std::string(length % 2, 'x') + path + path + ": " + reason + "\n");
    const std::string line = story.lines().at(0);
    EXPECT_LE(line.size(), MethodStory::longest);
    EXPECT_TRUE(text::is_utf8(line));
    EXPECT_THAT(line, AllOf(StartsWith("create A: "), HasSubstr(reason)));
  }
}

std::string written(const LogSettings& settings) {
  testing::internal::CaptureStderr();
  Log log(settings);
  log.debug("a question");
  log.info("a decision");
  log.error("a fault");
  log.flush();
  return testing::internal::GetCapturedStderr();
}

TEST(Log, TagsEachLineAndSaysHowGraveItIs) {
  EXPECT_EQ(written({.tag = "SC[xvm,g,r,m]", .to_syslog = false}),
            "SC[xvm,g,r,m] info: a decision\nSC[xvm,g,r,m] error: a fault\n");
}

TEST(Log, ShowsQuestionsWithDebugOnly) {
  EXPECT_THAT(written({.tag = "t", .debug = true, .to_syslog = false}),
              StartsWith("t debug: a question\n"));
}

TEST(Log, IsSilentOnStandardErrorWhenItIsTold) {
  EXPECT_THAT(written({.tag = "t", .to_syslog = false, .to_stderr = false}), IsEmpty());
}

TEST(Log, GivesEveryTextOneLineAndNoPowerOverTheTerminal) {
  testing::internal::CaptureStderr();
  Log log({.tag = "t", .to_syslog = false});
  log.info("no disk:\n\x1b[2J/srv/B\xfcro.img");
  log.flush();
  EXPECT_EQ(testing::internal::GetCapturedStderr(),
            "t info: no disk:\\n\\x1b[2J/srv/B\\xfcro.img\n");
}

TEST(Log, TakesPercentSignsAndBracesAsTheyAre) {
  testing::internal::CaptureStderr();
  Log log({.tag = "SC[100%d,{}]", .to_syslog = false});
  log.info("50 %v {0} %n");
  log.flush();
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "SC[100%d,{}] info: 50 %v {0} %n\n");
}

}  // namespace

}  // namespace xvm::agent
