#include "agent/hypervisor/libvirt_hypervisor.hpp"
#include "agent/hypervisor/testing/contract.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

struct SnapshotsOnTheTestDriver : ::testing::Test {
  TestDriverNode node;
  LibvirtHypervisor& hypervisor = node.hypervisor;

  void SetUp() override { ASSERT_EQ(node.define(), CallOutcome::ok); }
  void TearDown() override { hypervisor.forget_snapshots(node.key); }

  Snapshot snapshot(const std::string& name, const std::string& parent, bool is_current = false) {
    return {false, name,
            "<domainsnapshot><name>" + name + "</name><state>shutoff</state>" +
                (parent.empty() ? "" : "<parent><name>" + parent + "</name></parent>") +
                "<creationTime>1</creationTime>" + hypervisor.dump_definition(node.key).definition +
                "</domainsnapshot>",
            is_current};
  }
  Called redefine(const std::vector<Snapshot>& all) {
    return hypervisor.redefine_snapshots(node.key, all);
  }
  std::string names() {
    std::string text;
    for (const Snapshot& one : hypervisor.list_snapshots(node.key).all)
      text += one.name + (one.is_current ? "* " : " ");
    return text;
  }
};

TEST_F(SnapshotsOnTheTestDriver, ATreeSurvivesAnUndefine) {
  ASSERT_EQ(redefine({snapshot("z", ""), snapshot("b", "z", true), snapshot("c", "z"),
                      snapshot("a", "b")})
                .detail,
            "");
  EXPECT_EQ(names(), "z b* c a ");
  const ListedSnapshots before = hypervisor.list_snapshots(node.key);
  EXPECT_EQ(node.act(Verb::undefine), CallOutcome::refused);
  EXPECT_EQ(hypervisor.forget_snapshots(node.key).outcome, CallOutcome::ok);
  ASSERT_EQ(node.act(Verb::undefine), CallOutcome::ok);
  EXPECT_EQ(hypervisor.list_snapshots(node.key).outcome, CallOutcome::refused);
  ASSERT_EQ(node.define(), CallOutcome::ok);
  EXPECT_EQ(redefine(before.all).outcome, CallOutcome::ok);
  EXPECT_EQ(hypervisor.list_snapshots(node.key).all, before.all);
}

TEST_F(SnapshotsOnTheTestDriver, OneTakenMeanwhileStaysCurrent) {
  redefine({snapshot("new", "", true)});
  redefine({snapshot("old", "", true)});
  EXPECT_EQ(names(), "new* old ");
}

TEST_F(SnapshotsOnTheTestDriver, ADamagedOneIsNamedAndCostsNoOther) {
  const Called end = redefine({{false, "bad", "<"}, snapshot("good", "")});
  EXPECT_EQ(end.outcome, CallOutcome::refused);
  EXPECT_THAT(end.detail, ::testing::HasSubstr("cannot redefine snapshot 'bad'"));
  EXPECT_EQ(names(), "good ");
}

}  // namespace
}  // namespace xvm::agent
