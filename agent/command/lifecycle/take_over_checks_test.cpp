#include "agent/command/lifecycle/take_over_checks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class TakeOverChecks : public testing::Test {
 protected:
  pacemaker::Examination result() const { return examine(guest, roles, found); }
  std::vector<std::string> refused() const {
    std::vector<std::string> names;
    for (const pacemaker::Remark& r : result().obstacles) names.push_back(r.parameter);
    return names;
  }

  pacemaker::PlannedGuest guest{.resource = "web", .is_fenced = true, .nodes = {"n1"}};
  NodeRoles roles;
  GuestFindings found{.self = "n1", .name = "web", .nodes = {{"n1", {}}, {"n2", {}}}};
};

TEST_F(TakeOverChecks, KeepAConnectionThatWorks) {
  EXPECT_FALSE(result().is_unconnected);
  EXPECT_THAT(refused(), IsEmpty());
}

TEST_F(TakeOverChecks, DoWithoutAConnectionOnlyWithFencingAndWithoutMigration) {
  found.nodes["n2"].silence = "Cannot read CA certificate";
  EXPECT_TRUE(result().is_unconnected);
  EXPECT_THAT(refused(), IsEmpty());
  EXPECT_THAT(result().barred, IsEmpty()) << "Pacemaker's probe must still find the agent there";
  guest.is_fenced = false;
  EXPECT_THAT(refused(), ElementsAre("stonith-enabled"));
  guest.migrates = true;
  EXPECT_THAT(refused(), ElementsAre("allow-migrate"));
}

TEST_F(TakeOverChecks, AssumeNoConnectionToAnOfflineNodeUnlessOneIsNamed) {
  found.nodes.erase("n2");
  roles.offline = {"n2"};
  EXPECT_TRUE(result().is_unconnected);
  guest.after["peer_uri"] = "qemu+ssh://%n/system";
  EXPECT_FALSE(result().is_unconnected);
}

TEST_F(TakeOverChecks, TakeASilentThirdNodeInStandbyForAVoter) {
  guest.migrates = true;
  found.nodes["n3"].silence = "Connection refused";
  roles.standby = {"n3"};
  EXPECT_THAT(refused(), IsEmpty());
  EXPECT_THAT(result().barred, ElementsAre("n3"));
  found.nodes.erase("n2");
  EXPECT_THAT(result().barred, IsEmpty());
}

TEST_F(TakeOverChecks, RefuseWhatWouldKeepTheAgentFromAStart) {
  found.fault = "line 3: no name";
  found.nodes["n2"] = {
      .lacks_agent = true, .lacks_admin = true, .autostarts = true, .has_saved_memory = true};
  EXPECT_THAT(refused(), ElementsAre("config", "", "--admin", "autostart", ""));
}

}  // namespace
}  // namespace xvm::agent
