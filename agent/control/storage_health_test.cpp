#include "agent/control/storage_health.hpp"
#include "agent/driver/testing/jobs.hpp"

namespace xvm::agent {
namespace {

struct ReportedStorage : ResourceTest {
  Prepared with(OnIoError policy, Reason reason, bool is_local) {
    resource->config.on_io_error = policy;
    write_storage_report(state->folder().base(),
                         {{{"web-rs", reason, "/a", "/a hangs", is_local}}});
    return {.resource = resource, .names = names, .state = state, .errors = {}};
  }
  static Finish end(const Prepared& p) {
    const Finish healthy{Result::success, Reason::healthy, n1};
    return judge_storage(p, healthy).value_or(DiskVerdict{healthy, {}}).finish;
  }
};

TEST_F(ReportedStorage, IsOnlyReportedByDefault) {
  const Prepared p = with(OnIoError::leave, Reason::storage_unavailable, true);
  EXPECT_EQ(end(p), (Finish{Result::degraded, Reason::storage_unavailable, n1}));
  EXPECT_FALSE(has_lost_storage(p));
  EXPECT_FALSE(judge_storage(p, {Result::not_running, Reason::shut_off, n1}));
}

TEST_F(ReportedStorage, MovesAGuestOnlyToANodeThatReadsIt) {
  const Prepared everywhere = with(OnIoError::move, Reason::storage_unavailable, false);
  EXPECT_EQ(end(everywhere).result, Result::degraded);
  EXPECT_EQ(reach_of_storage(everywhere, here, CallTime(30'000)), storage::Reach::lost);
  const Prepared local = with(OnIoError::move, Reason::storage_unavailable, true);
  EXPECT_EQ(end(local), (Finish{Result::plugin, Reason::storage_unavailable, n1, 201}));
  EXPECT_EQ(reach_of_storage(local, here, CallTime(30'000)), storage::Reach::lost_here);
  EXPECT_EQ(end(with(OnIoError::move, Reason::mirror_degraded, false)).result, Result::degraded);
}

}  // namespace
}  // namespace xvm::agent
