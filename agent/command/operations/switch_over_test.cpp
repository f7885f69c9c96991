#include "agent/command/operations/switch_over.hpp"
#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <fstream>

namespace xvm::agent {
namespace {

using ::testing::HasSubstr;

// A resource of n1 and n2, seen from n1, and a clrg that keeps what it saw.
class SwitchOverTest : public RealFolder {
 protected:
  SwitchOverTest() {
    namespace fs = std::filesystem;
    for (const char* name : {"admin", "admin/web-rs", "state", "bin"}) {
      fs::create_directory(path_ + "/" + name);
    }
    fs::permissions(path_ + "/admin/web-rs", fs::perms::owner_all);
    std::ofstream(path_ + "/config") << "DOMAIN=web\nFAILOVER=migrate\nADMIN=" << path_
                                     << "/admin\nURI=test:///default\nNODELIST=n1,n2\n";
    clrg("echo \"$@\" > " + path_ + "/said; cp " + path_ + "/admin/web-rs/hint " + path_ +
         "/seen; exit 0");
    order.common.resource = "web-rs";
    order.common.group = "web-rg";
    order.common.config = path_ + "/config";
    order.common.state_folder = path_ + "/state";
    order.common.cluster_commands = path_ + "/bin";
    order.common.node = "n1";
    order.target = "n2";
  }

  void clrg(const std::string& text) const {
    std::ofstream(path_ + "/bin/clrg") << "#!/bin/sh\n" << text << "\n";
    std::filesystem::permissions(path_ + "/bin/clrg", std::filesystem::perms::owner_all);
  }
  std::string content(const std::string& name) const {
    std::ifstream file(path_ + "/" + name);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  bool hint_is_there() const { return std::filesystem::exists(path_ + "/admin/web-rs/hint"); }

  SwitchOrder order;
};

TEST_F(SwitchOverTest, RunsTheClustersSwitchWhileTheHintIsThere) {
  const SwitchEnd end = switch_over(order);
  EXPECT_EQ(end.error, "");
  EXPECT_EQ(end.exit_code, 0);
  EXPECT_EQ(content("said"), "switch -n n2 web-rg\n");
  EXPECT_THAT(content("seen"), HasSubstr("\"target\": \"n2\""));
}

TEST_F(SwitchOverTest, TakesTheHintAwayWhenTheSwitchIsOver) {
  switch_over(order);
  EXPECT_FALSE(hint_is_there());
}

TEST_F(SwitchOverTest, TakesTheHintAwayWhenTheClusterRefuses) {
  clrg("echo 'clrg: busy' >&2; exit 9");
  const SwitchEnd end = switch_over(order);
  EXPECT_EQ(end.exit_code, 9);
  EXPECT_THAT(end.output, HasSubstr("clrg: busy"));
  EXPECT_FALSE(hint_is_there());
}

TEST_F(SwitchOverTest, GivesUpAClusterCommandThatHangs) {
  clrg("exec sleep 60");
  order.timeout_s = 1;
  EXPECT_THAT(switch_over(order).error, HasSubstr("clrg"));
  EXPECT_FALSE(hint_is_there());
}

// Pacemaker carries out its plan after each change.
constexpr const char* acting_cibadmin = R"(CIB_file=cib /usr/sbin/cibadmin "$@" || exit
[ "$1" = --query ] || { touch changed; ./happen -S; })";

class SwitchByPacemaker : public SwitchOverTest {
 protected:
  SwitchByPacemaker() {
    order.common.cluster_commands = path_ + "/none";
    order.crm.directory = path_ + "/bin";
    order.timeout_s = 120;
    cluster.command("cibadmin", acting_cibadmin);
  }
  bool has_constraint() const {
    return cluster.configuration().find("cli-prefer") != std::string::npos;
  }
  void fail_after_the_move(const std::string& tool, const std::string& argument = "") const {
    cluster.command(
        tool, fmt::format(R"(case $* in *{}*)
  [ -e changed ] && ! grep -q cli-prefer cib && exit 1
esac
{})",
                          argument,
                          tool == "cibadmin" ? acting_cibadmin
                                             : "CIB_file=cib exec /usr/sbin/" + tool + " \"$@\""));
  }
  // As the source's method leaves it in ADMIN, a moment after the move began.
  void left_by_move(Result result, Reason reason, const std::string& because,
                    Method method = Method::hand_over) {
    Options o = order.common;
    o.method = method;
    Decision decision{.result = result, .reason = reason};
    tell_because(decision.story, because);
    std::filesystem::create_directory(path_ + "/state/web-rs");
    leave_decision(o, prepare_resource(o), decision, CallTime());
    const std::string file = "admin/web-rs/decision.n1." + std::string(to_text(method));
    std::string text = content(file);
    const std::string ended = "\"ended\": \"2";
    ASSERT_NE(text.find(ended), std::string::npos) << text;
    text.replace(text.find(ended), ended.size(), "\"ended\": \"3");  // not before the move
    std::ofstream(path_ + "/" + file) << text;
  }

  FileCluster cluster{path_ + "/bin"};
};

TEST_F(SwitchByPacemaker, LeavesNoPreferenceBehind) {
  const SwitchEnd end = switch_over(order);
  EXPECT_EQ(end.error + end.output, "");
  EXPECT_EQ(end.exit_code, 0);
  EXPECT_FALSE(has_constraint());
}

TEST_F(SwitchByPacemaker, KeepsThePreferenceOfAGuestThatWouldGoBack) {
  cluster.prefer("n1", "1000");
  const SwitchEnd end = switch_over(order);
  EXPECT_EQ(end.exit_code, 0);
  EXPECT_THAT(end.output, HasSubstr("xvm rule remove cli-prefer-web-rs"));
  EXPECT_THAT(cluster.configuration(), HasSubstr(R"(node="n2" score="INFINITY")"));
}

TEST_F(SwitchByPacemaker, NamesTheRuleThatForbidsTheTarget) {
  cluster.prefer("n2", "-INFINITY");
  EXPECT_THAT(switch_over(order).error, HasSubstr("web-rs must not run on n2"));
}

// xvm cannot tell which node that means.
constexpr const char* ban_by_node_id = R"(<rsc_location id="ban" rsc="web-rs">
  <rule id="r" score="-INFINITY"><expression id="e" attribute="#id" operation="eq" value="2"/>
  </rule></rsc_location>)";

TEST_F(SwitchByPacemaker, SaysThatTheGuestIsNotThere) {
  cluster.add("", ban_by_node_id);
  EXPECT_THAT(switch_over(order).error, HasSubstr("web-rs is on n1, not on n2: see xvm explain"));
  EXPECT_FALSE(has_constraint());
  left_by_move(Result::failed, Reason::migration_failed, "libvirt 38/7: no route to host");
  EXPECT_THAT(
      switch_over(order).error,
      HasSubstr("keeps running on n1: its migration to n2 failed: hand-over on n1: no route"));
}

TEST_F(SwitchByPacemaker, SaysThatTheMoveWasCalledOff) {
  cluster.add("", ban_by_node_id);
  left_by_move(Result::failed, Reason::migration_failed,
               "libvirt 78/10: Operation abgebrochen: vom Client abgebrochen");
  EXPECT_EQ(switch_over(order).error,
            "web-rs stays where it runs: the migration was cancelled; if nobody did that, "
            "journalctl -u ha-xvm on its node says why");
}

TEST_F(SwitchByPacemaker, KeepsItsConstraintPastTheTimeout) {
  cluster.command("cibadmin", R"(CIB_file=cib exec /usr/sbin/cibadmin "$@")");
  order.timeout_s = 1;
  EXPECT_THAT(switch_over(order).error, HasSubstr("still busy after 1 s, and goes on"));
  EXPECT_TRUE(has_constraint());
}

TEST_F(SwitchByPacemaker, SaysThatTheGuestIsThereButWasBootedAnew) {
  left_by_move(Result::failed, Reason::migration_failed, "no route");
  left_by_move(Result::success, Reason::started, "", Method::start);
  const SwitchEnd end = switch_over(order);
  EXPECT_EQ(end.exit_code, 3);
  EXPECT_THAT(end.output, HasSubstr("instead of migrated: hand-over on n1: no route"));
}

TEST_F(SwitchByPacemaker, ReportsARebootAlthoughTheConfigurationCannotBeRead) {
  left_by_move(Result::success, Reason::started, "", Method::start);
  fail_after_the_move("cibadmin", "configuration");
  EXPECT_EQ(switch_over(order).exit_code, 3);
}

TEST_F(SwitchByPacemaker, ClaimsNoArrivalThatNobodyConfirms) {
  fail_after_the_move("crm_simulate");
  order.timeout_s = 5;
  EXPECT_THAT(switch_over(order).error, HasSubstr("crm_simulate"));
}

TEST_F(SwitchByPacemaker, MovesNothingThatIsThereAlready) {
  order.target = "n1";
  EXPECT_EQ(switch_over(order).output, "web-rs is already on n1\n");
  EXPECT_EQ(cluster.said(), "");
}

TEST_F(SwitchByPacemaker, SaysWhyNothingWasSwitched) {
  order.timeout_s = 1;
  cluster.begin_action();
  EXPECT_THAT(switch_over(order).error, HasSubstr("Pacemaker is still busy with web-rs"));
  cluster.end_action();
  cluster.put_in_standby("n2");
  EXPECT_THAT(switch_over(order).error, HasSubstr("cannot migrate: n2 is in standby"));
  cluster.set_managed("false");
  EXPECT_THAT(switch_over(order).error, HasSubstr("cannot migrate: web-rs is unmanaged"));
  EXPECT_FALSE(has_constraint());
  cluster.command("cibadmin", "echo refused >&2; exit 1");
  EXPECT_THAT(switch_over(order).error, HasSubstr("cibadmin exited with status 1: refused"));
}

TEST_F(SwitchOverTest, RefusesANodeThatTheResourceDoesNotHave) {
  order.target = "n3";
  EXPECT_EQ(switch_over(order).error, "'n3' is not a node of this resource; its nodes are n1, n2");
  EXPECT_EQ(content("said"), "");
}

TEST_F(SwitchOverTest, SwitchesNothingWhenTheHintCannotBeWritten) {
  std::filesystem::remove_all(path_ + "/admin");
  EXPECT_THAT(switch_over(order).error, HasSubstr("cannot migrate"));
  EXPECT_EQ(content("said"), "");
}

}  // namespace
}  // namespace xvm::agent
