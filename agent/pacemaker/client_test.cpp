#include "agent/pacemaker/client.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

std::string attempt(const char* target, int second, const char* status, const char* by = "n3") {
  return fmt::format(
      "<fence_event action='reboot' target='{}' completed='2020-01-01 00:00:0{}Z' status='{}' "
      "delegate='{}'/>",
      target, second, status, by);
}

TEST(FailedFencings, CountUntilADeviceHasSucceeded) {
  const std::string events = attempt("n1", 2, "success") + attempt("n1", 1, "failed") +
                             attempt("n2", 5, "success", "a human") + attempt("n2", 4, "failed") +
                             attempt("n2", 3, "success");
  EXPECT_THAT(read_failed_fencings("<r>" + events + "</r>"), testing::ElementsAre("n2"));
}

TEST(FullMembership, IsLeftToCrmMonUnlessEachNodeIsAPlainMember) {
  const auto with = [](const std::string& second) {
    return read_full_membership(
        "<a><node_state uname='n1' join='member' expected='member' in_ccm='true' crmd='online'/>"
        "<node_state uname='n2' " +
        second + "/></a>");
  };
  EXPECT_EQ(with("join='member' expected='member' in_ccm='17' crmd='18'")
                .value_or(CrmStatus{})
                .member_count(),
            2U);
  for (const char* other : {"join='member' expected='down' in_ccm='true' crmd='online'",
                            "join='member' expected='member' in_ccm='false' crmd='online'",
                            "join='member' expected='member' in_ccm='17' crmd='0'",
                            "join='pending' expected='member' in_ccm='17' crmd='18'",
                            "remote_node='true' in_ccm='true'"})
    EXPECT_FALSE(with(other)) << other;
  EXPECT_FALSE(read_full_membership(""));
}

TEST(CrmTools, AreNamedWhenTheyDoNotRun) {
  EXPECT_THAT(CrmClient{"/nonexistent"}.try_tools(), testing::HasSubstr("attrd_updater"));
}

}  // namespace
}  // namespace xvm::agent
