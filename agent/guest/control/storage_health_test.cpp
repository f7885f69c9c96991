#include "agent/guest/control/storage_health.hpp"
#include "agent/guest/driver/testing/jobs.hpp"

namespace xvm::agent {
namespace {

struct ReportedStorage : ResourceTest {
  Prepared with(OnIoError policy, Reason reason, bool is_local) {
    resource->config.on_io_error = policy;
    write_storage_report(state->folder().base(),
                         {{{"web-rs", reason, "/a", "/a hangs", is_local}}});
    return {.resource = resource, .names = names, .state = state, .errors = {}};
  }
};

TEST_F(ReportedStorage, IsOnlyReportedByDefault) {
  const Prepared p = with(OnIoError::leave, Reason::storage_unavailable, true);
  EXPECT_EQ(storage_troubles(p).size(), 1U);
  EXPECT_FALSE(has_lost_storage(p));
}

TEST_F(ReportedStorage, TellsWhetherAnotherNodeReadsIt) {
  const Prepared everywhere = with(OnIoError::move, Reason::storage_unavailable, false);
  EXPECT_EQ(reach_of_storage(everywhere, here, CallTime(30'000)), storage::Reach::lost);
  const Prepared local = with(OnIoError::move, Reason::storage_unavailable, true);
  EXPECT_EQ(reach_of_storage(local, here, CallTime(30'000)), storage::Reach::lost_here);
}

}  // namespace
}  // namespace xvm::agent
