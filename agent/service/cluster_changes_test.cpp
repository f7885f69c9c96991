#include "agent/service/cluster_changes.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

std::vector<EventType> types_of(const std::vector<HistoryRecord>& records) {
  std::vector<EventType> types;
  types.reserve(records.size());
  for (const HistoryRecord& r : records) types.push_back(r.type);
  return types;
}

TEST(Fencing, IsNotedAgainByANodeThatHadContactForLonger) {
  const HistoryRecord cut_off{
      .type = EventType::fenced, .at_ms = 30'000, .subject = "n2", .since_ms = 10'000};
  HistoryRecord in_contact = cut_off;
  in_contact.since_ms = 29'000;
  EXPECT_TRUE(is_new_fencing(cut_off, {}));
  EXPECT_TRUE(is_new_fencing(in_contact, {cut_off}));
  EXPECT_FALSE(is_new_fencing(cut_off, {in_contact}));
  EXPECT_FALSE(is_new_fencing(in_contact, {cut_off, in_contact}));
}

TEST(ClusterChanges, AreNotedByTheNodeThatTheyConcern) {
  using enum EventType;
  using testing::ElementsAre;
  const CrmStatus before{.nodes = {{.name = "n1"}, {.name = "n2"}},
                         .resources = {{.id = "web", .agent = "ocf:ha-xvm:guest", .nodes = {"n1"}}},
                         .is_quorate = true};
  EXPECT_THAT(types_of(changes_between({}, before, "n1")),
              ElementsAre(joined, unstandby, quorum_regained, running));
  CrmStatus now = before;
  now.nodes[0].standby = now.resources[0].disabled = true;
  now.resources[0].nodes.clear();
  EXPECT_THAT(types_of(changes_between(before, now, "n1")), ElementsAre(standby, disabled));
  now.is_quorate = false;
  EXPECT_THAT(types_of(changes_between(before, now, "n2")), ElementsAre(quorum_lost));
}

// crm_mon reports every pending node as being in standby.
TEST(ClusterChanges, ShowNoStandbyOfAPendingNode) {
  const CrmStatus member{.nodes = {{.name = "n1", .pending = false, .standby = true}}};
  const CrmStatus pending{.nodes = {{.name = "n1", .pending = true, .standby = true}}};
  EXPECT_THAT(types_of(changes_between({}, pending, "n1")),
              testing::ElementsAre(EventType::joined));
  EXPECT_THAT(types_of(changes_between(pending, member, "n1")),
              testing::ElementsAre(EventType::standby));
}

TEST(ClusterChanges, AreLookedForOnlyAfterWritesThatCanCauseThem) {
  const auto settings = [](const std::string& root, const std::string& name) {
    return noticeable_settings(
        "<cib " + root +
        "><configuration><nodes><node "
        "uname='n1'/></nodes><resources><primitive><meta_attributes><nvpair name='" +
        name + "' value='1'/></meta_attributes></primitive></resources></configuration></cib>");
  };
  const std::string before = settings("epoch='1' have-quorum='1'", "priority");
  EXPECT_EQ(settings("epoch='2' have-quorum='1'", "xvm-job"), before);
  EXPECT_NE(settings("epoch='2' have-quorum='1'", "target-role"), before);
  EXPECT_NE(settings("epoch='1' have-quorum='0'", "priority"), before);
  const auto of_node = [](const std::string& state) {
    return noticeable_settings("<cib><configuration/><status><node_state " + state +
                               "</node_state></status></cib>");
  };
  const std::string member = of_node("expected='member' crm-debug-origin='a'>");
  EXPECT_EQ(of_node("expected='member' crm-debug-origin='b'><lrm id='1'/>"), member);
  EXPECT_NE(of_node("expected='down' crm-debug-origin='a'>"), member);
}

}  // namespace
}  // namespace xvm::agent
