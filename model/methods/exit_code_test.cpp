#include "model/vocabulary/method.hpp"

#include <gtest/gtest.h>

namespace xvm {
namespace {

TEST(OcfExitCode, IsSuccessForWhatIsWellOrOnlyDegraded) {
  EXPECT_EQ(ocf_exit_code(Result::success, 0), 0);
  EXPECT_EQ(ocf_exit_code(Result::degraded, 0), 0);
}

TEST(OcfExitCode, TellsWhatDoesNotRunFromWhatFailed) {
  EXPECT_EQ(ocf_exit_code(Result::not_running, 0), 7);
  EXPECT_EQ(ocf_exit_code(Result::failed, 0), 1);
  EXPECT_EQ(ocf_exit_code(Result::unhealthy, 0), 1);
}

TEST(OcfExitCode, KnowsNoSeverityOfAPlugin) {
  EXPECT_EQ(ocf_exit_code(Result::plugin, 0), 0);
  EXPECT_EQ(ocf_exit_code(Result::plugin, 7), 1);
  EXPECT_EQ(ocf_exit_code(Result::plugin, 201), 1);
}

}  // namespace

}  // namespace xvm
