#include "model/jobs/lease.hpp"

#include <gtest/gtest.h>

namespace xvm::jobs {
namespace {

Result reported(const MonitorView& view, Result found) {
  return report_of(view, {found, Reason::absent_here, NodeId::none}).result;
}

TEST(MonitorDuringJob, ToleratesAGuestThatHasLeftOnlyUnderALease) {
  MonitorView view{Lease::migration, Copy::at_target, Seen::absent};
  EXPECT_EQ(reported(view, Result::not_running), Result::success);
  view.lease = Lease::none;
  EXPECT_EQ(reported(view, Result::not_running), Result::not_running);
}

TEST(MonitorDuringJob, ReportsAGuestThatFailsOnTheSource) {
  EXPECT_EQ(reported({Lease::migration, Copy::at_source, Seen::dead}, Result::unhealthy),
            Result::unhealthy);
  EXPECT_EQ(reported({Lease::migration, Copy::unsettled, Seen::executing}, Result::plugin),
            Result::plugin);
}

TEST(ProbesDuringJob, FindAGuestThatHasArrivedOnExactlyOneNode) {
  for (const JobState job : {JobState::migrating, JobState::moving, JobState::probing}) {
    const Result source =
        reported({Lease::migration, Copy::at_target, Seen::absent, true, job}, Result::not_running);
    const Result target =
        reported({Lease::none, Copy::at_source, Seen::executing, true, job, true}, Result::success);
    EXPECT_NE(source, target) << to_text(job);
    EXPECT_EQ(source == Result::success, job == JobState::migrating) << to_text(job);
  }
}

}  // namespace
}  // namespace xvm::jobs
