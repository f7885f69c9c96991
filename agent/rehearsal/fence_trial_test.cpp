#include "agent/rehearsal/fence_trial.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

TEST(StatusRequest, NamesThePlugAsPacemakerDoesAndNoOtherAction) {
  const std::string takes_plug = "<r><parameter name='port'/><parameter name='plug'/></r>";
  EXPECT_EQ(status_request({{"pcmk_host_map", "n2:7; N1=3,4"},
                            {"action", "off"},
                            {"ip", "pdu"},
                            {"x", "\naction=off"}},
                           takes_plug, "n1"),
            "ip=pdu\nnodename=n1\nplug=3,4\naction=status\n");
  EXPECT_EQ(status_request({{"plug", "9"}}, takes_plug, "n1"),
            "nodename=n1\nplug=9\naction=status\n");
  EXPECT_EQ(status_request({{"pcmk_host_argument", "none"}}, takes_plug, "n1"),
            "nodename=n1\naction=status\n");
}

}  // namespace
}  // namespace xvm::agent
