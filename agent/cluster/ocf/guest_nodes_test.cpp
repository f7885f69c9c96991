#include "agent/cluster/ocf/guest_nodes.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {

namespace {

TEST(PeerAddress, IsTheSameHypervisorUnderTheNodesName) {
  EXPECT_EQ(peer_address("qemu:///system"), "qemu://%n/system");
  EXPECT_EQ(peer_address("qemu+unix:///system"), "qemu://%n/system");
  EXPECT_EQ(peer_address("xen:///system"), "xen://%n/system");
  EXPECT_EQ(peer_address("xl:///"), "xl+ssh://root@%n/");
}

TEST(PeerAddress, IsNoneWhereOthersCannotBeReached) {
  EXPECT_EQ(peer_address("test:///default"), "");
  EXPECT_EQ(peer_address("nonsense"), "");
}

}  // namespace

// Which nodes a guest has: every cluster here is larger, or other, than a rack of hypervisors.

namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;

std::string node(const std::string& name, const std::string& more = "type='member'",
                 bool online = true) {
  return fmt::format("<node name='{}' online='{}' unclean='false' pending='false' {}/>", name,
                     online, more);
}

// As crm_mon prints it; what the agent does not read is left out.
CrmStatus status_of(const std::string& nodes, const std::string& history = "") {
  const std::string xml = fmt::format(
      "<pacemaker-result><nodes>{}</nodes><resources/><node_history>{}</node_history>"
      "</pacemaker-result>",
      nodes, history);
  return read_crm_status(xml).value_or(CrmStatus{});
}

std::string probed(const std::string& node, int rc) {
  return fmt::format(
      "<node name='{}'><resource_history id='vm1'><operation_history task='probe' rc='{}'/>"
      "</resource_history></node>",
      node, rc);
}

std::vector<std::string> names_in(const CrmStatus& status, const std::string& self = "n1") {
  return choose_nodes({self, {}, {}, "vm1"}, status, {}).names;
}

TEST(GuestNodes, AreNoSystemsInsideGuestsAndBundles) {
  std::string nodes = node("n1") + node("n2") + node("far", "type='remote'");
  for (int i = 0; i < 200; ++i) {
    nodes += node(fmt::format("vm{}-os", i), fmt::format("type='remote' id_as_resource='vm{}'", i));
  }
  nodes += node("web-0", "type='remote' id_as_resource='web-podman-0'");
  EXPECT_THAT(names_in(status_of(nodes)), ElementsAre("n1", "n2", "far"));
}

TEST(GuestNodes, AreNotThoseThatOnlyVote) {
  const std::string nodes = node("n1") + node("n2") + node("quorum") + node("ping", "type='ping'");
  const std::string history = probed("n1", 7) + probed("n2", 0) + probed("quorum", 5);
  EXPECT_THAT(names_in(status_of(nodes, history)), ElementsAre("n1", "n2"));
}

TEST(GuestNodes, HoldTheNodeThatAsksWhereverItIs) {
  const std::string nodes = node("n1") + node("n2") + node("quorum");
  const GuestNodes found =
      choose_nodes({"quorum", {}, {}, "vm1"}, status_of(nodes, probed("quorum", 5)), {});
  EXPECT_THAT(found.names, ElementsAre("n1", "n2", "quorum"));
  EXPECT_EQ(found.self, "quorum");
}

TEST(GuestNodes, OfALargeClusterAreThoseThatMatter) {
  std::string nodes;
  for (int i = 1; i <= 32; ++i) nodes += node(fmt::format("n{}", i), "type='member'", i > 12);
  const CrmStatus status = status_of(nodes);
  const GuestNodes found = choose_nodes({"n30", {}, {"n30", "n31"}}, status, {});
  EXPECT_THAT(found.names, SizeIs(max_nodes));
  EXPECT_THAT(found.names, Contains("n30"));
  EXPECT_THAT(found.names, Contains("n31"));
  EXPECT_THAT(found.names, Not(Contains("n1"))) << "it is proven dead";
  EXPECT_THAT(found.without_place, SizeIs(20 - max_nodes));
  EXPECT_THAT(names_in(status_of(nodes.substr(0, nodes.find("<node name='n17'")))),
              SizeIs(max_nodes));
}

TEST(GuestNodes, AreTheConfiguredOnesWhereThereAreSuch) {
  const CrmStatus status = status_of(node("n1") + node("n2") + node("n3"));
  EXPECT_THAT(choose_nodes({"N2", {"n1", "n2.example.org"}, {}}, status, {}).self,
              "n2.example.org");
  EXPECT_THAT(choose_nodes({"n3", {"n1", "n2"}, {}}, status, {}).names,
              ElementsAre("n1", "n2", "n3"));
}

TEST(GuestNodes, AreThoseThatWereToldLastWhereNobodyAnswers) {
  EXPECT_THAT(choose_nodes({"n1", {}, {}}, {}, {"n1", "n2"}).names, ElementsAre("n1", "n2"));
  EXPECT_THAT(choose_nodes({"n1", {}, {}}, {}, {}).names, ElementsAre("n1"));
}

}  // namespace

}  // namespace xvm::agent::pacemaker
