#include "agent/command/nodes/reboot_safety.hpp"

#include "agent/command/check/testing/quorumtool_status.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::FieldsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class RebootSafety : public testing::Test {
 protected:
  // `probe_of_n1`: 5 where no guest can run.
  std::vector<RebootObstacle> obstacles(int probe_of_n1 = 7) {
    cluster.cib = "<cib><configuration/><status>";
    for (const CrmNode& node : cluster.status.nodes) {
      cluster.cib += fmt::format(
          "<node_state uname='{}' join='{}'><lrm><lrm_resources><lrm_resource provider='ha-xvm' "
          "type='guest'><lrm_rsc_op rc-code='{}'/></lrm_resource></lrm_resources></lrm>"
          "</node_state>",
          node.name, node.is_member() ? "member" : "down", node.name == "n1" ? probe_of_n1 : 7);
    }
    cluster.cib += "</status></cib>";
    return reboot_obstacles(there, cluster, quorum);
  }

  NodeGuests there{"n2"};
  Schedule cluster{.status = {.nodes = {{"n1", true}, {"n2", true}, {"n3", true}}}};
  std::string quorum = votes(3, 3, 2, "Quorate", "Name\n 1 1 n1\n 2 1 n2\n 3 1 n3\n");
};

TEST_F(RebootSafety, CountsADrainedHostAsGone) {
  EXPECT_THAT(obstacles(), IsEmpty());
  cluster.status.nodes[0].standby = true;
  EXPECT_THAT(obstacles(), ElementsAre(FieldsAre(HasSubstr("undrain n1 first"), false)));
}

TEST_F(RebootSafety, CountsOnANodeInStandbyThatOnlyVotes) {
  cluster.status.nodes[0].standby = true;
  EXPECT_THAT(obstacles(5), IsEmpty());
}

TEST_F(RebootSafety, NeedsNoQuorumOnceAllHostsAreDrained) {
  cluster.status.nodes[0].standby = cluster.status.nodes[2].standby = true;
  EXPECT_THAT(obstacles(), IsEmpty());
}

TEST_F(RebootSafety, NeedsQuorumBesideAHostThatIsDown) {
  cluster.status.nodes[0].online = false;
  quorum = votes(3, 2, 2, "Quorate", "Name\n 2 1 n2\n 3 1 n3\n");
  EXPECT_THAT(obstacles(), ElementsAre(FieldsAre(HasSubstr("without n2 the cluster"), false)));
}

TEST_F(RebootSafety, NeedsQuorumForANodeThatRunsOnlyOtherResources) {
  cluster.status.nodes[2].online = false;
  quorum = votes(3, 2, 2, "Quorate", "Name\n 1 1 n1\n 2 1 n2\n");
  EXPECT_THAT(obstacles(5), ElementsAre(FieldsAre(HasSubstr("without n2 the cluster"), false)));
}

TEST_F(RebootSafety, GoesByWhatTheHypervisorRuns) {
  there.guests = {{{"www"}, "web", KnownPlace::elsewhere}, {{"sql"}, "db"}, {{"build"}}};
  EXPECT_THAT(obstacles(), ElementsAre(FieldsAre(HasSubstr("web runs on n2"), false),
                                       FieldsAre(HasSubstr("build is not protected"), true)));
}

TEST_F(RebootSafety, TakesNoSilentHypervisorForEmpty) {
  there.is_complete = false;
  EXPECT_THAT(obstacles(), ElementsAre(FieldsAre(HasSubstr("does not answer"), true)));
  cluster.status.nodes[1].online = false;
  EXPECT_THAT(obstacles(), testing::SizeIs(1));
}

TEST_F(RebootSafety, IsNotPromisedIfCorosyncDoesNotTellTheVotes) {
  quorum.clear();
  cluster.status.nodes[0].standby = true;
  EXPECT_THAT(obstacles(), testing::SizeIs(1));
}

}  // namespace
}  // namespace xvm::agent
