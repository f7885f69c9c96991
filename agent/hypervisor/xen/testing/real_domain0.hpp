// For tests only: this real Domain-0 with one guest, as xl, as virsh and as the agent see it.
//
//   start();  EXPECT_EQ(xl(), "-b----");  EXPECT_EQ(virsh(), "running (booted)");
#pragma once

#include <gmock/gmock.h>

#include <sstream>

#include "agent/hypervisor/xen/testing/contract.hpp"
#include "model/vocabulary/testing/observation.hpp"

namespace xvm::agent {

using samples::absent;
using samples::paused;
using samples::running;

inline constexpr Observation crashed{.activity = Activity::crashed, .defined = true};
constexpr Observation off(OffReason why) {
  return {.activity = Activity::inactive, .off = why, .defined = true};
}

template <class Condition>
bool soon_true(Condition condition) {
  return comes_true(condition, between_looks);
}

struct OnDomain0 : ::testing::Test {
  void SetUp() override {
    if (const std::string why = Domain0::unavailable(); !why.empty()) GTEST_SKIP() << why;
    node = std::make_unique<Domain0LibvirtNode>();
  }
  void start() {
    ASSERT_EQ(node->define(), CallOutcome::ok) << node->detail;
    ASSERT_EQ(node->act(Verb::create), CallOutcome::ok) << node->detail;
  }
  // It has begun to wait for events, so its kernel runs.
  void boot() {
    start();
    EXPECT_TRUE(soon_true([this] { return xl() == "-b----"; }));
  }
  Observation seen() { return node->observe(); }

  // The state column, here or on another node; "gone" when the guest is not listed.
  std::string xl(const std::string& host = "") const {
    std::istringstream lines(Domain0::type(on(host) + "xl list"));
    for (std::string line; std::getline(lines, line);) {
      std::string name, id, memory, processors, state;
      std::istringstream(line) >> name >> id >> memory >> processors >> state;
      if (name == node->key.name) return state;
    }
    return "gone";
  }
  std::string virsh(const std::string& host = "") const {
    std::string state =
        Domain0::type(on(host) + "virsh domstate --reason " + node->key.name + " 2>&1", true);
    return state.erase(state.find_last_not_of('\n') + 1);
  }
  static std::string on(const std::string& host) {
    return host.empty() ? std::string() : "ssh " + host + " ";
  }

  std::unique_ptr<Domain0LibvirtNode> node;
};

}  // namespace xvm::agent
