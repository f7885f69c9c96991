#include "agent/administration/orders.hpp"

#include "agent/store/admin_folder.hpp"
#include "agent/store/real_folder_test_context.hpp"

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
    order.pacemaker_commands = path_ + "/bin";
    order.timeout_s = 20;
    command("crm_resource", "exit 0");
    command("cibadmin", "echo '<cib><configuration/></cib>'");
    foresees("");
  }

  void command(const std::string& name, const std::string& text) const {
    const std::string path = path_ + "/bin/" + name;
    std::ofstream(path) << "#!/bin/sh\necho \"" << name << " $*\" >> " << path_ << "/said\n"
                        << text << "\n";
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  }
  void foresees(const std::string& action) const {
    command("cibadmin",
            "echo '<cib><configuration><resources><primitive id=\"web-rs\"/></resources>"
            "</configuration></cib>'");
    command("crm_simulate", "cat >/dev/null; echo '<pacemaker-result><cluster_status/><actions>" +
                                action + "</actions></pacemaker-result>'");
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
    auto end = std::async(std::launch::async, [this] { return call_off(order); });
    // Its first word to the cluster shows that it has found the move.
    while (said().empty() &&
           end.wait_for(std::chrono::milliseconds(5)) != std::future_status::ready) {
    }
    claim({3, ClaimState::held, owner, other, false});
    return end.get();
  }
  std::string said() const {
    std::ifstream file(path_ + "/said");
    return {std::istreambuf_iterator<char>(file), {}};
  }

  static constexpr NodeId n1{0};
  static constexpr NodeId n2{1};
  SwitchOrder order;
};

TEST_F(CallOff, TouchesNothingWhereNothingMoves) {
  claim({1, ClaimState::held, n1, NodeId::none, false});
  EXPECT_THAT(call_off(order).error, HasSubstr("does not move"));
  EXPECT_EQ(said(), "");
}

TEST_F(CallOff, HasPacemakerLeaveTheGuestAloneUntilItHasLookedAgain) {
  moves();
  const SwitchEnd end = call_off_while_it_settles(n1, n2);
  EXPECT_EQ(end.error, "");
  EXPECT_EQ(end.output, "web-rs stays on n1: the move to n2 is called off\n");
  EXPECT_EQ(said(),
            "crm_resource --resource web-rs --meta --set-parameter is-managed --parameter-value "
            "false\n"
            "crm_resource --clear --resource web-rs --node n2\n"
            "crm_resource --wait\n"
            "crm_resource --refresh --resource web-rs\n"
            "crm_resource --wait\n"
            "cibadmin --query\n"
            "crm_simulate --xml-pipe --simulate --output-as=xml\n"
            "crm_resource --resource web-rs --meta --delete-parameter is-managed\n");
}

TEST_F(CallOff, HasPacemakerLeaveTheGuestAloneForGoodWhereItWouldMoveItAgain) {
  foresees("<rsc_action action=\"migrate\" resource=\"web-rs\" source=\"n1\" dest=\"n2\"/>");
  moves();
  const SwitchEnd end = call_off_while_it_settles(n1, n2);
  EXPECT_EQ(end.exit_code, 0);
  EXPECT_THAT(end.output, HasSubstr("Pacemaker would move it again"));
  EXPECT_THAT(said(), ::testing::Not(HasSubstr("--delete-parameter")));
}

TEST_F(CallOff, ComesTooLateForAGuestThatHasArrived) {
  moves();
  EXPECT_THAT(call_off_while_it_settles(n2, n1).error, HasSubstr("web-rs has arrived on n2"));
  EXPECT_THAT(said(), HasSubstr("--delete-parameter"));
}

TEST_F(CallOff, IsRefusedWhereTheClusterWouldResetTheNodeForAStopThatFails) {
  order.common.cluster_commands = path_ + "/bin";
  command("clrg", "exit 0");
  command("scha_resource_get", "echo HARD");
  moves();
  EXPECT_THAT(call_off(order).error, HasSubstr("would reset n1"));
  EXPECT_FALSE(std::filesystem::exists(path_ + "/admin/web-rs/hint"));
}

}  // namespace
}  // namespace xvm::agent
