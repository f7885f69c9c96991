#include "agent/guest/control/examiner.hpp"

#include "agent/guest/driver/testing/jobs.hpp"
#include "agent/guest/storage/storage_report.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;

constexpr Finish paused{Result::degraded, Reason::healthy_paused, n1};
constexpr Examine after_error{.waits_for_disk = true};

struct FailedDisk : ResourceTest {
  Examiner examiner(OnIoError policy, node::Care care = node::Care::managed) {
    resource->config.on_io_error = policy;
    return {{.resource = resource, .names = names, .state = state, .errors = {}},
            [this](const std::string&, bool) { return here; },
            CallTime(30'000),
            care};
  }
  void report_hang(bool is_local) const {
    write_storage_report(state->folder().base(),
                         {{{"web-rs", Reason::storage_unavailable, "/a", "/a hangs", is_local}}});
  }
};

TEST_F(FailedDisk, IsNotTriedWhileAnAdministratorMayRepairIt) {
  Examiner unmanaged = examiner(OnIoError::resume, node::Care::unmanaged);
  EXPECT_FALSE(unmanaged.examine(after_error).may_resume);
  EXPECT_THAT(unmanaged.explain(paused), HasSubstr("not resumed: it is unmanaged"));
  EXPECT_FALSE(examiner(OnIoError::resume, node::Care::silent).examine(after_error).may_resume);
  EXPECT_TRUE(examiner(OnIoError::resume).examine(after_error).may_resume);
}

TEST_F(FailedDisk, IsNotTriedWhileAnotherMethodRuns) {
  const MethodLock stop = take_method_lock(local, Method::stop, CallTime(30'000));
  ASSERT_TRUE(stop.lock.held());
  EXPECT_FALSE(examiner(OnIoError::resume).examine(after_error).may_resume);
}

TEST_F(FailedDisk, IsToldEvenIfNothingIsDone) {
  Examiner leaving = examiner(OnIoError::leave);
  EXPECT_EQ(leaving.examine(after_error), Examined{});
  EXPECT_THAT(leaving.explain(paused), HasSubstr("I/O error"));
}

TEST_F(FailedDisk, RemembersAnOutageForAllUntilOneResume) {
  report_hang(false);
  EXPECT_EQ(examiner(OnIoError::restart).examine(after_error).reach, storage::Reach::lost);
  write_storage_report(state->folder().base(), {});
  {
    Examiner resuming = examiner(OnIoError::restart);
    EXPECT_TRUE(resuming.examine(after_error).has_waited);
    resuming.note_resume();
    EXPECT_THAT(resuming.explain(paused), HasSubstr("the error persists"));
  }
  EXPECT_FALSE(examiner(OnIoError::restart).examine(after_error).has_waited);
}

TEST_F(FailedDisk, OfARunningGuestIsTakenFromTheWatchersReport) {
  EXPECT_CALL(*here, observe).Times(0);
  EXPECT_EQ(examiner(OnIoError::move).examine({}).trouble, Reason::none);
  report_hang(true);
  Examiner moving = examiner(OnIoError::move);
  EXPECT_EQ(moving.examine({}),
            (Examined{.trouble = Reason::storage_unavailable, .reach = storage::Reach::lost_here}));
  EXPECT_EQ(moving.explain({Result::plugin, Reason::storage_unavailable, n1, wants_another_node}),
            "/a hangs; failing over to another node");
}

}  // namespace
}  // namespace xvm::agent
