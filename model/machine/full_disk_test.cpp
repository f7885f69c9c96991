// A guest that its disk has paused keeps its memory when its node is drained (R10).

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <deque>
#include <optional>

namespace xvm {
namespace {

// Two nodes on storage that stays full.
struct FullDisk : testing::TestWithParam<Method> {
  static constexpr Observation stuck{
      .activity = Activity::paused, .pause = PauseReason::io_error, .defined = true};
  Setting setting{.method = GetParam(),
                  .engine = GetParam() == Method::stop ? Engine::gds : Engine::pacemaker,
                  .self = samples::self,
                  .nodes = NodeSet::first(2),
                  .failover = FailoverType::migrate_live,
                  .hand_over_to = samples::peer,
                  .resumes_first = true,
                  .migrates_on_io_error = true};
  Facts facts{.readable = true,
              .on_off = OnOffSwitch::enabled,
              .rg_state = RgState::pending_offline,
              .targets = TargetNodes::one,
              .target = samples::peer,
              .members = NodeSet::first(2),
              .status_ok = GetParam() != Method::stop};
  Claim claim{1, ClaimState::held, samples::self, NodeId::none, false};
  NodeId home = samples::self;
  Observation guest = stuck;
  int resumes = 0;
  Reason end = Reason::none;

  using Reply = std::optional<Event>;
  Reply answer(const ReadFacts&) { return FactsRead{facts}; }
  Reply answer(const ReadClaim&) { return ClaimRead{StoreOutcome::ok, claim}; }
  Reply answer(const LinkClaim& a) { return ClaimLinked{LinkOutcome::won, claim = a.next}; }
  Reply answer(const Observe& a) {
    return Observed{a.node, a.node == home ? guest : samples::absent};
  }
  static Reply answer(const Export& a) { return Exported{a.node, ExportOutcome::intact}; }
  static Reply answer(const CheckTarget& a) { return TargetChecked{a.target, {}}; }
  static Reply answer(const AwaitIdle& a) { return JobIdle{a.node, CallOutcome::ok}; }
  Reply answer(const StartMigration& a) {
    home = a.target;
    guest = {.activity = Activity::paused, .pause = PauseReason::user, .defined = true};
    return Migrated{CallOutcome::ok};
  }
  Reply answer(const Act& a) {
    if (a.verb != Verb::resume) return {};
    ++resumes;
    guest = stuck;
    return Acted{a.verb, a.node, CallOutcome::ok};
  }
  Reply answer(const Finish& a) {
    end = a.reason;
    return {};
  }
  template <class Other>
  Reply answer(const Other&) {
    return {};
  }

  void drain() {
    Machine machine = begin_method(setting);
    for (std::deque<Event> events{Begin{}}; !events.empty(); events.pop_front()) {
      Outbox out;
      step(machine, events.front(), out);
      for (const Action& action : out) {
        if (const Reply reply =
                std::visit([this](const auto& a) { return this->answer(a); }, action))
          events.push_back(*reply);
      }
    }
  }
};

TEST_P(FullDisk, TheGuestMigratesAndStaysPaused) {
  drain();
  EXPECT_EQ(end, Reason::migrated_away);
  EXPECT_EQ(resumes, 0);
  EXPECT_FALSE(claim.unsettled());
}

TEST_P(FullDisk, ItTriesItsDiskOnceWhereThatIsWanted) {
  setting.retries_io = true;
  drain();
  EXPECT_EQ(end, Reason::migrated_away);
  EXPECT_EQ(resumes, 1);
}

TEST_P(FullDisk, ADiskThatFillsDuringTheCopyFailsNoMigration) {
  guest = samples::running;
  facts.status_ok = true;
  drain();
  EXPECT_EQ(end, Reason::migrated_away);
  EXPECT_EQ(resumes, 1);
}

TEST_P(FullDisk, ATraceWithoutTheSettingShowsNoMigration) {
  setting.migrates_on_io_error = false;
  drain();
  EXPECT_EQ(home, samples::self);
}

INSTANTIATE_TEST_SUITE_P(BothEngines, FullDisk, testing::Values(Method::stop, Method::hand_over));

}  // namespace
}  // namespace xvm
