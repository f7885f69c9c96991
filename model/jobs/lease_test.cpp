#include "model/jobs/lease.hpp"

#include <gtest/gtest.h>

namespace xvm::jobs {
namespace {

constexpr Finish absent{Result::not_running, Reason::absent_here, NodeId::none};

Result reported(const MonitorView& view, Result found = Result::not_running) {
  return report_of(view, {found, Reason::absent_here, NodeId::none}).result;
}

MonitorView after_arrival() { return {{Lease::migration}, Copy::at_target, Seen::absent}; }

TEST(MonitorDuringJob, ToleratesAGuestThatHasLeftOnlyUnderALeaseOfThisBoot) {
  MonitorView view = after_arrival();
  EXPECT_EQ(reported(view), Result::success);
  view.lease.is_of_this_boot = false;
  EXPECT_EQ(reported(view), Result::not_running);
  view.lease = {};
  EXPECT_EQ(reported(view), Result::not_running);
}

TEST(MonitorDuringJob, LooksAgainWhenTheLeaseOrItsMethodEndsOrAReportIsDue) {
  constexpr LeaseRecord then{.kind = Lease::migration, .is_working = true};
  EXPECT_FALSE(monitor_looks_again(then, then));
  EXPECT_TRUE(monitor_looks_again(then, {}));
  EXPECT_TRUE(monitor_looks_again(then, {.kind = Lease::migration}));
  LeaseRecord now = then;
  now.report_age_s = target_report_s;
  EXPECT_TRUE(monitor_looks_again(then, now));
  constexpr LeaseRecord stopped{.kind = Lease::shutdown, .report_age_s = target_report_s};
  EXPECT_FALSE(monitor_looks_again(stopped, stopped));
  now = stopped;
  now.age_s = lease_s + 1;
  EXPECT_TRUE(monitor_looks_again(stopped, now));
}

TEST(MonitorDuringJob, AProbeReportsTheGuestOnceItsReservationHasExpired) {
  MonitorView view{
      .here = Seen::executing, .is_probe = true, .job = JobState::migrating, .is_target = true};
  EXPECT_EQ(reported(view, Result::success), Result::not_running);
  view.has_expired_reservation = true;
  EXPECT_EQ(reported(view, Result::success), Result::success);
  view.here = Seen::incomplete;
  EXPECT_EQ(reported(view, Result::success), Result::not_running);
}

TEST(MonitorDuringJob, ReportsAGuestThatFailsOnTheSource) {
  EXPECT_EQ(reported({{Lease::migration}, Copy::at_source, Seen::dead}, Result::unhealthy),
            Result::unhealthy);
  EXPECT_EQ(reported({{Lease::migration}, Copy::unsettled, Seen::executing}, Result::plugin),
            Result::plugin);
}

TEST(MonitorDuringJob, FailsOnlyIfTheTargetSaysThatTheGuestHasEnded) {
  MonitorView view = after_arrival();
  for (const Seen there : {Seen::absent, Seen::defined, Seen::dead}) {
    view.lease.target = target_report(there);
    EXPECT_EQ(reported(view), Result::not_running) << to_text(there);
  }
  for (const Seen there : {Seen::executing, Seen::unknown, Seen::paused, Seen::incomplete}) {
    view.lease.target = target_report(there);
    EXPECT_EQ(reported(view), Result::success) << to_text(there);
  }
}

TEST(MonitorDuringJob, AsksTheTargetWhenItsReportIsOldAndTheGuestCannotBeHere) {
  MonitorView view = after_arrival();
  EXPECT_FALSE(needs_target_report(view));
  view.lease.report_age_s = target_report_s;
  EXPECT_TRUE(needs_target_report(view));
  view.copy = Copy::unsettled;
  EXPECT_TRUE(needs_target_report(view));
  view.here = Seen::paused;
  EXPECT_FALSE(needs_target_report(view));
}

TEST(MonitorDuringJob, GoesByTheCibOnceTheLeaseHasExpired) {
  MonitorView view = after_arrival();
  EXPECT_FALSE(needs_job(view, absent));
  view.lease.age_s = lease_s + 1;
  EXPECT_TRUE(needs_job(view, absent));
  EXPECT_EQ(reported(view), Result::success) << "the CIB does not answer";
  view.job = JobState::moving;
  EXPECT_EQ(reported(view), Result::success);
  for (const JobState job : {JobState::done, JobState::queued, JobState::shutting_down}) {
    view.job = job;
    EXPECT_EQ(reported(view), Result::not_running) << to_text(job);
  }
}

TEST(ProbesDuringJob, FindAGuestThatHasArrivedOnExactlyOneNode) {
  for (const JobState job : {JobState::migrating, JobState::moving, JobState::probing}) {
    const Result source = reported({{Lease::migration}, Copy::at_target, Seen::absent, true, job});
    const Result target =
        reported({{}, Copy::at_source, Seen::executing, true, job, true}, Result::success);
    EXPECT_NE(source, target) << to_text(job);
    EXPECT_EQ(source == Result::success, job == JobState::migrating) << to_text(job);
  }
}

TEST(ProbesDuringJob, DoNotTakeAnUnreadableCibForNoJob) {
  EXPECT_EQ(reported({{Lease::migration}, Copy::at_target, Seen::absent, true}), Result::success);
  EXPECT_EQ(reported({{}, Copy::at_source, Seen::incomplete, true}, Result::degraded),
            Result::not_running);
  EXPECT_EQ(reported({{}, Copy::at_source, Seen::executing, true}, Result::success),
            Result::success);
}

}  // namespace
}  // namespace xvm::jobs
