#include "agent/pacemaker/schedule_cache.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

class KeptSchedules : public testing::Test {
 protected:
  // Returns whether the scheduler ran.
  bool asks(int epoch, const std::string& meta, const std::string& status = {},
            ScheduleDetail detail = ScheduleDetail::actions) {
    const std::string cib = fmt::format(
        "<cib epoch='{}'><configuration><resources><primitive id='web'><meta_attributes>{}"
        "</meta_attributes></primitive></resources></configuration><status>{}</status></cib>",
        epoch, meta, status);
    bool has_run = false;
    (void)cache_.answer(cib, detail, [&] {
      has_run = true;
      return Schedule{.trouble = trouble_};
    });
    return has_run;
  }

  ScheduleCache cache_;
  std::string trouble_;
};

TEST_F(KeptSchedules, OutlastAJobsMarkButNoOtherChange) {
  EXPECT_TRUE(asks(1, ""));
  EXPECT_FALSE(asks(2, "<nvpair name='xvm-job' value='migrate queued n1 n2'/>"));
  EXPECT_TRUE(asks(3, "<nvpair name='target-role' value='Stopped'/>"));
  EXPECT_TRUE(asks(1, "", "<node_state join='down'/>"));
  EXPECT_TRUE(asks(1, "", "", ScheduleDetail::scores));
}

TEST_F(KeptSchedules, AreNoneThatTheTimeCanChange) {
  for (const char* status : {"<nvpair name='fail-count-web#start_0'/>", "<date_expression/>",
                             "<nvpair name='shutdown-lock-limit'/>"}) {
    EXPECT_TRUE(asks(1, "", status));
    EXPECT_TRUE(asks(1, "", status));
  }
}

TEST_F(KeptSchedules, AreNoFailures) {
  trouble_ = "crm_simulate: killed";
  EXPECT_TRUE(asks(1, ""));
  EXPECT_TRUE(asks(1, ""));
}

}  // namespace
}  // namespace xvm::agent
