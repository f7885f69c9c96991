#include "agent/control/disk_fault.hpp"

#include "agent/control/method_lock.hpp"
#include "agent/driver/testing/jobs.hpp"
#include "agent/storage/storage_report.hpp"
#include "agent/store/admin_folder.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {

namespace {

using samples::running;
using testing::_;
using testing::HasSubstr;
using testing::Return;

constexpr Observation by_disk{
    .activity = Activity::paused, .pause = PauseReason::io_error, .defined = true};
constexpr Observation by_hand{
    .activity = Activity::paused, .pause = PauseReason::user, .defined = true};
constexpr Finish paused{Result::degraded, Reason::healthy_paused, n1};

struct FailedDisk : ResourceTest {
  FailedDisk() {
    ON_CALL(*here, observe).WillByDefault(Return(Looked{by_disk, {}}));
    ON_CALL(*here, act).WillByDefault(Return(done));
    claim(held(Claim{}, n1));
  }
  void claim(const Claim& next) const {
    const ClaimStore claims(*admin, names, {.resource = "web-rs", .uuid = our_uuid, .self = "n1"});
    ASSERT_EQ(claims.link(next, "now").linked.outcome, LinkOutcome::won);
  }
  std::optional<DiskVerdict> judge(OnIoError policy, const Finish& found = paused) {
    resource->config.on_io_error = policy;
    const Prepared p{.resource = resource, .names = names, .state = state, .errors = {}};
    return judge_disk_fault(
        p, found, [this](const std::string&, bool) { return here; }, CallTime(30'000), care);
  }
  Finish end(OnIoError policy) {
    const auto verdict = judge(policy);
    return verdict ? verdict->finish : Finish{Result::failed, Reason::none, n2};
  }

  node::Care care = node::Care::managed;
};

TEST_F(FailedDisk, IsNotTriedWhileAnAdministratorMayRepairIt) {
  EXPECT_CALL(*here, act).Times(0);
  care = node::Care::unmanaged;
  EXPECT_THAT(judge(OnIoError::resume)->because, HasSubstr("not resumed: it is unmanaged"));
  care = node::Care::silent;
  EXPECT_EQ(end(OnIoError::resume), paused);
}

TEST_F(FailedDisk, IsToldAndLeftAsItIs) {
  EXPECT_CALL(*here, act).Times(0);
  EXPECT_EQ(end(OnIoError::leave), paused);
  EXPECT_THAT(judge(OnIoError::leave)->because, HasSubstr("I/O error"));
}

TEST_F(FailedDisk, RestartsOrMovesTheGuestWhereThatIsWanted) {
  EXPECT_CALL(*here, act).Times(0);
  EXPECT_EQ(end(OnIoError::restart).result, Result::unhealthy);
  EXPECT_EQ(end(OnIoError::move), (Finish{Result::plugin, Reason::healthy_paused, n1, 201}));
}

TEST_F(FailedDisk, RestartsNothingWhileNoNodeReadsTheStorage) {
  write_storage_report(state->folder().base(),
                       {{{"web-rs", Reason::storage_unavailable, "/a", "/a hangs", false}}});
  EXPECT_EQ(end(OnIoError::restart), paused);
  EXPECT_EQ(end(OnIoError::move), paused);
}

TEST_F(FailedDisk, IsTriedOnceAfterAnOutageForAllBeforeTheGuestIsRebooted) {
  write_storage_report(state->folder().base(),
                       {{{"web-rs", Reason::storage_unavailable, "/a", "/a hangs", false}}});
  EXPECT_EQ(end(OnIoError::restart), paused);
  write_storage_report(state->folder().base(), {});
  EXPECT_CALL(*here, act(Verb::resume, _)).WillOnce(Return(done));
  EXPECT_THAT(judge(OnIoError::restart)->because, HasSubstr("the error persists"));
  EXPECT_EQ(end(OnIoError::restart).result, Result::unhealthy);
}

TEST_F(FailedDisk, IsNotMeantWhereSomebodyPausedTheGuest) {
  ON_CALL(*here, observe).WillByDefault(Return(Looked{by_hand, {}}));
  EXPECT_CALL(*here, act).Times(0);
  for (const OnIoError policy :
       {OnIoError::leave, OnIoError::resume, OnIoError::restart, OnIoError::move}) {
    EXPECT_FALSE(judge(policy));
  }
}

TEST_F(FailedDisk, CostsAWellGuestNothing) {
  EXPECT_CALL(*here, observe).Times(0);
  EXPECT_FALSE(judge(OnIoError::restart, {Result::success, Reason::healthy, n1}));
}

TEST_F(FailedDisk, LetsTheGuestGoOnWhenItAnswersAgain) {
  EXPECT_CALL(*here, act(Verb::resume, _)).WillOnce(Return(done));
  EXPECT_CALL(*here, observe)
      .WillOnce(Return(Looked{by_disk, {}}))
      .WillOnce(Return(Looked{by_disk, {}}))
      .WillRepeatedly(Return(Looked{running, {}}));
  EXPECT_EQ(end(OnIoError::resume), (Finish{Result::success, Reason::healthy, n1}));
  EXPECT_TRUE(state->read().calls.empty());
}

TEST_F(FailedDisk, LeavesTheGuestPausedWhileItFails) {
  EXPECT_CALL(*here, act(Verb::resume, _)).WillOnce(Return(done));
  EXPECT_EQ(end(OnIoError::resume), paused);
}

// A paused copy may be half of a migration, or another node's by now.
TEST_F(FailedDisk, ResumesNothingThatIsNotOursAlone) {
  EXPECT_CALL(*here, act).Times(0);
  const Claim first = held(Claim{}, n1);
  claim(moving(first, n1, n2));
  EXPECT_EQ(end(OnIoError::resume), paused);
  claim(held(moving(first, n1, n2), n2));
  EXPECT_EQ(end(OnIoError::resume), paused);
  lose_admin();
  EXPECT_EQ(end(OnIoError::resume), paused);
}

TEST_F(FailedDisk, ResumesNothingWhileAnotherMethodRuns) {
  EXPECT_CALL(*here, act).Times(0);
  const MethodLock stop = take_method_lock(local, Method::stop, CallTime(30'000));
  ASSERT_TRUE(stop.lock.held());
  EXPECT_EQ(end(OnIoError::resume), paused);
}

}  // namespace

}  // namespace xvm::agent
