#include "agent/cluster/node/joined_nodes.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class NodesThatJoined : public RealFolder {
 protected:
  NodesThatJoined() {
    options.resource = "web";
    options.state_folder = path_;
  }
  Options options;
};

constexpr const char* crm_mon =
    "<pacemaker-result><nodes><node name='n1'/><node name='n2'/><node name='n3'/>"
    "<node name='inside' type='remote' id_as_resource='app'/></nodes></pacemaker-result>";

TEST_F(NodesThatJoined, AreThoseThatTheLastMethodDidNotKnow) {
  const LocalFolder folder(path_, "web");
  ASSERT_TRUE(folder.create());
  pacemaker::remember_nodes(folder, {"n1", "n2"});
  EXPECT_THAT(JoinedNodes(read_crm_status(crm_mon).value_or(CrmStatus{})).of(options),
              ElementsAre("n3"));
  EXPECT_THAT(JoinedNodes({}).of(options), IsEmpty());
  JoinedNodes(read_crm_status(crm_mon).value_or(CrmStatus{})).remember(options);
  EXPECT_THAT(JoinedNodes(read_crm_status(crm_mon).value_or(CrmStatus{})).of(options), IsEmpty());
}

TEST_F(NodesThatJoined, AreNoneWhereAnAdministratorListsTheNodes) {
  EXPECT_THAT(JoinedNodes(read_crm_status(crm_mon).value_or(CrmStatus{})).of(options), IsEmpty());
}

}  // namespace

}  // namespace xvm::agent
