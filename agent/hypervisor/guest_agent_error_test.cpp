#include "agent/hypervisor/guest_agent_error.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds at_once{3};
constexpr milliseconds after_the_timeout{5'004};

TEST(AGuestAgent, IsSilentAfterATimeoutOfAnyLibvirt) {
  EXPECT_EQ(guest_agent_after(VIR_ERR_AGENT_UNRESPONSIVE, after_the_timeout), GuestAgent::silent);
  EXPECT_EQ(guest_agent_after(112, after_the_timeout), GuestAgent::silent);
}

TEST(AGuestAgent, IsAbsentWhenItWasStoppedOrNeverConfigured) {
  EXPECT_EQ(guest_agent_after(VIR_ERR_AGENT_UNRESPONSIVE, at_once), GuestAgent::absent);
  EXPECT_EQ(guest_agent_after(VIR_ERR_ARGUMENT_UNSUPPORTED, after_the_timeout), GuestAgent::absent);
}

TEST(AGuestAgent, AnswersWhenItRefusesTheCommand) {
  EXPECT_EQ(guest_agent_after(VIR_ERR_INTERNAL_ERROR, at_once), GuestAgent::answers);
  EXPECT_EQ(guest_agent_after(113, at_once), GuestAgent::answers);
}

}  // namespace
}  // namespace xvm::agent
