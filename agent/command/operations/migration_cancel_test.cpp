#include "agent/command/operations/migration_cancel.hpp"
#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/command/operations/switch_over.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <future>

namespace xvm::agent {
namespace {

using ::testing::HasSubstr;

// The guest `test` of libvirt's test driver on n1, and commands of a cluster that keep what they
// were told.
class CallOff : public RealFolder {
 protected:
  CallOff() {
    namespace fs = std::filesystem;
    for (const char* name : {"admin", "admin/web-rs", "state", "bin"}) {
      fs::create_directory(path_ + "/" + name);
    }
    fs::permissions(path_ + "/admin/web-rs", fs::perms::owner_all);
    std::ofstream(path_ + "/config") << "DOMAIN=test\nFAILOVER=migrate\nADMIN=" << path_
                                     << "/admin\nURI=test:///default\nNODELIST=n1,n2\n";
    order.common.resource = "web-rs";
    order.common.group = "web-rg";
    order.common.config = path_ + "/config";
    order.common.state_folder = path_ + "/state";
    order.common.cluster_commands = path_ + "/none";
    order.common.node = "n1";
    order.crm.directory = path_ + "/bin";
    order.timeout_s = 180;
    cluster.emplace(path_ + "/bin");
  }

  void claim(const Claim& next) const {
    const ClaimIdentity identity{"web-rs", "6695eb01-f6a4-8304-79aa-97f2502e193f", "n1"};
    const ClaimStore store({path_ + "/admin", "web-rs"}, *records::NodeNames::of({"n1", "n2"}),
                           identity);
    EXPECT_EQ(store.link(next, "then").linked.outcome, LinkOutcome::won);
  }
  void moves() const {
    claim({1, ClaimState::held, n1, NodeId::none, false});
    claim({2, ClaimState::moving, n1, n2, false});
  }
  // While the method that runs the copy settles.
  SwitchEnd call_off_while_it_settles(NodeId owner, NodeId other) const {
    cluster->command("cibadmin", "touch asked; CIB_file=cib exec /usr/sbin/cibadmin \"$@\"");
    auto end = std::async(std::launch::async, [this] { return call_off(order); });
    // Its first word to the cluster shows that it has found the move.
    while (!std::filesystem::exists(path_ + "/bin/asked") &&
           end.wait_for(std::chrono::milliseconds(5)) != std::future_status::ready) {
    }
    claim({3, ClaimState::held, owner, other, false});
    return end.get();
  }

  static constexpr NodeId n1{0};
  static constexpr NodeId n2{1};
  SwitchOrder order;
  std::optional<FileCluster> cluster;
};

TEST_F(CallOff, TouchesNothingWhereNothingMoves) {
  claim({1, ClaimState::held, n1, NodeId::none, false});
  const SwitchEnd end = call_off(order);
  EXPECT_THAT(end.output, HasSubstr("is not migrating"));
  EXPECT_EQ(end.exit_code, 0);
  EXPECT_FALSE(end.has_changed);
  EXPECT_THAT(cluster->configuration(), ::testing::Not(HasSubstr("is-managed")));
}

TEST_F(CallOff, HasPacemakerLeaveTheGuestAloneUntilItHasLookedAgain) {
  const std::string before = cluster->configuration();
  cluster->run("./crm_resource -r web-rs --move --node n2 && rm said");
  cluster->fail();
  moves();
  const SwitchEnd end = call_off_while_it_settles(n1, n2);
  EXPECT_EQ(end.error, "");
  EXPECT_EQ(end.output, "web-rs stays on n1: the migration to n2 was cancelled\n");
  EXPECT_EQ(cluster->said(), "--refresh --resource web-rs --force\n");
  EXPECT_EQ(cluster->configuration(), before);
}

TEST_F(CallOff, HasPacemakerLeaveTheGuestAloneWhileItWouldMoveItAgain) {
  cluster->put_in_standby("n1");
  moves();
  const SwitchEnd end = call_off_while_it_settles(n1, n2);
  EXPECT_EQ(end.exit_code, 0);
  EXPECT_THAT(end.output, HasSubstr("Pacemaker would migrate it again"));
  EXPECT_THAT(cluster->configuration(), HasSubstr(".xvm-stay"));
}

TEST_F(CallOff, KeepsTheIsManagedOfAnAdministrator) {
  cluster->set_managed("false");
  const std::string before = cluster->configuration();
  moves();
  EXPECT_EQ(call_off_while_it_settles(n1, n2).exit_code, 0);
  EXPECT_EQ(cluster->configuration(), before);
}

TEST_F(CallOff, ComesTooLateForAGuestThatHasArrived) {
  moves();
  EXPECT_THAT(call_off_while_it_settles(n2, n1).error, HasSubstr("web-rs has arrived on n2"));
  EXPECT_THAT(cluster->configuration(), ::testing::Not(HasSubstr("is-managed")));
}

TEST_F(CallOff, IsRefusedWhereTheClusterWouldResetTheNodeForAStopThatFails) {
  order.common.cluster_commands = path_ + "/bin";
  cluster->command("clrg", "exit 0");
  cluster->command("scha_resource_get", "echo HARD");
  moves();
  EXPECT_THAT(call_off(order).error, HasSubstr("would reset n1"));
  EXPECT_FALSE(std::filesystem::exists(path_ + "/admin/web-rs/hint"));
}

}  // namespace
}  // namespace xvm::agent
