#include "agent/hypervisor/dirty_rate.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

bool is_sampled(int mib, const std::string& devices = "") {
  return may_sample_memory(fmt::format(
      "<domain><memory unit='KiB'>{}</memory><devices>{}</devices></domain>", mib * 1024, devices));
}

TEST(DirtyRate, IsNotSampledForATinyGuest) {
  EXPECT_FALSE(is_sampled(127));
  EXPECT_TRUE(is_sampled(128));
}

TEST(DirtyRate, IsNotSampledWhereMemoryMayBeUnplugged) {
  EXPECT_TRUE(is_sampled(4'096, "<memory model='dimm'/>"));
  EXPECT_FALSE(is_sampled(4'096, "<memory model='dimm'/><memory model='virtio-mem'/>"));
  EXPECT_FALSE(may_sample_memory("<domain"));
}

}  // namespace
}  // namespace xvm::agent
