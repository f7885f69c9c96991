#include "agent/hypervisor/node_probe.hpp"

#include "agent/hypervisor/libvirt_connection.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

struct NodeProbeOnTheTestDriver : testing::Test {
  LibvirtConnection link{{"test:///default"}};
  ConnectionLease lease = link.open().lease;

  Shortfall shortfall(const HostNeed& need, const std::string& host = {}) const {
    const std::vector<UnmetNeed> unmet = NodeProbe(lease.get(), host).unmet({need});
    return unmet.empty() ? Shortfall::none : unmet.front().how;
  }
};

TEST_F(NodeProbeOnTheTestDriver, TellsMissingFromIncomplete) {
  using Kind = HostNeed::Kind;
  EXPECT_EQ(shortfall({Kind::network, "default"}), Shortfall::none);
  EXPECT_EQ(shortfall({Kind::network, "default", "office"}), Shortfall::incomplete);
  EXPECT_EQ(shortfall({Kind::network, "other"}), Shortfall::missing);
  EXPECT_EQ(shortfall({Kind::pool, "default-pool", "absent"}), Shortfall::incomplete);
  EXPECT_EQ(shortfall({Kind::numa_nodes, "0-1"}), Shortfall::none);
  EXPECT_EQ(shortfall({Kind::numa_nodes, "1-2"}), Shortfall::missing);
  EXPECT_EQ(shortfall({Kind::cpus, "900"}), Shortfall::missing);
  EXPECT_EQ(shortfall({Kind::cpus, "0,900"}), Shortfall::unknown);
  EXPECT_EQ(shortfall({Kind::file, "/proc/none", "/etc/passwd"}), Shortfall::none);
  EXPECT_EQ(shortfall({Kind::file, "/etc/passwd"}, "peer"), Shortfall::none);
}

TEST_F(NodeProbeOnTheTestDriver, WhatTheDriverCannotTellIsUnknown) {
  EXPECT_EQ(shortfall({HostNeed::Kind::filter, "clean-traffic"}), Shortfall::unknown);
  EXPECT_EQ(shortfall({.name = "/proc/none", .weight = HostNeed::Weight::doubtful}),
            Shortfall::unknown);
}

TEST_F(NodeProbeOnTheTestDriver, TellsAFailedListingFromAnEmptyOne) {
  NodeProbe answering(lease.get(), "");
  EXPECT_FALSE(answering.running().empty());
  EXPECT_FALSE(answering.has_incomplete_listing());
  NodeProbe failing(nullptr, "");
  EXPECT_TRUE(failing.running().empty());
  EXPECT_TRUE(failing.has_incomplete_listing());
}

TEST(NodeProbe, FindsTheHostInAUri) {
  EXPECT_EQ(host_of_uri("qemu+ssh://root@n2:22/system"), "n2");
  EXPECT_EQ(host_of_uri("qemu://[::1]:7/system"), "::1");
  EXPECT_EQ(host_of_uri("qemu:///system"), "");
}

}  // namespace
}  // namespace xvm::agent
