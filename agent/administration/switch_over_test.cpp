#include "agent/administration/orders.hpp"

#include "agent/control/last_decision.hpp"
#include "agent/store/real_folder_test_context.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <thread>

namespace xvm::agent {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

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

// --- Pacemaker -----------------------------------------------------------------------------------

class SwitchByPacemaker : public SwitchOverTest {
 protected:
  SwitchByPacemaker() {
    order.common.cluster_commands = path_ + "/none";
    order.pacemaker_commands = path_ + "/bin";
  }
  void command(const std::string& name, const std::string& text) const {
    const std::string path = path_ + "/bin/" + name;
    std::ofstream(path) << "#!/bin/sh\n" << text << "\n";
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  }
  void crm_resource(const std::string& text) const {
    command("crm_resource", "echo \"$@\" >> " + path_ + "/said\n" + text);
  }
  void runs_on(const std::string& node) const {
    std::ofstream(path_ + "/now") << "<pacemaker-result><nodes><node name='n1'/><node name='n2'/>"
                                     "</nodes><resources><resource id='web-rs'><node name='"
                                  << node << "'/></resource></resources></pacemaker-result>";
    command("crm_mon", "cat " + path_ + "/now");
  }
  // As the source's method leaves it in ADMIN, a moment after the move began.
  void left_by_move(Result result, Reason reason, const std::string& because) {
    Options o = order.common;
    o.method = Method::hand_over;
    Decision decision{.result = result, .reason = reason};
    tell_because(decision.story, because);
    std::filesystem::create_directory(path_ + "/state/web-rs");
    leave_decision(o, prepare_resource(o), decision, CallTime());
    const std::string file = "admin/web-rs/decision.n1.hand-over";
    std::string text = content(file);
    const std::string ended = "\"ended\": \"2";
    ASSERT_NE(text.find(ended), std::string::npos) << text;
    text.replace(text.find(ended), ended.size(), "\"ended\": \"3");  // not before the move
    std::ofstream(path_ + "/" + file) << text;
  }
};

TEST_F(SwitchByPacemaker, LeavesNoPreferenceBehind) {
  crm_resource("exit 0");
  EXPECT_EQ(switch_over(order).exit_code, 0);
  EXPECT_EQ(content("said"),
            "--move --resource web-rs --node n2\n--wait\n--clear --resource web-rs --node n2\n");
}

// Its constraints draw it to n1, and nothing makes it stick.
TEST_F(SwitchByPacemaker, KeepsThePreferenceOfAGuestThatWouldGoBack) {
  crm_resource("case $1 in --wait) cp " + path_ + "/there " + path_ + "/now;; esac");
  runs_on("n2");
  std::filesystem::rename(path_ + "/now", path_ + "/there");
  runs_on("n1");
  command("cibadmin",
          "echo '<cib><configuration><constraints><rsc_location id=\"cli-prefer-web-rs\"/>"
          "<rsc_location id=\"home\"/></constraints></configuration></cib>'");
  command("crm_simulate", "cat > " + path_ +
                              "/asked; echo '<pacemaker-result><cluster_status/><actions>"
                              "<rsc_action action=\"migrate\" resource=\"web-rs\" source=\"n2\" "
                              "dest=\"n1\"/></actions></pacemaker-result>'");
  const SwitchEnd end = switch_over(order);
  EXPECT_EQ(end.exit_code, 0);
  EXPECT_THAT(end.output, HasSubstr("crm_resource --clear --resource web-rs"));
  EXPECT_EQ(content("said"), "--move --resource web-rs --node n2\n--wait\n");
  EXPECT_THAT(content("asked"), AllOf(HasSubstr("home"), Not(HasSubstr("cli-prefer"))));
}

TEST_F(SwitchByPacemaker, SaysThatTheGuestIsNotThere) {
  crm_resource("exit 0");
  runs_on("n1");
  left_by_move(Result::failed, Reason::migration_failed, "libvirt 38/7: no route to host");
  EXPECT_THAT(switch_over(order).error,
              HasSubstr("web-rs is on n1, not on n2: hand-over on n1: migration-failed: no route"));
}

TEST_F(SwitchByPacemaker, SaysThatTheMoveWasCalledOff) {
  crm_resource("exit 0");
  runs_on("n1");
  left_by_move(Result::failed, Reason::migration_failed,
               "libvirt 78/10: Operation abgebrochen: vom Client abgebrochen");
  EXPECT_EQ(switch_over(order).error, "web-rs stays where it runs: somebody called the move off");
}

// As Pacemaker 2.1.5 does once the guest is unmanaged: --wait returns while the copy runs.
class WaitThatEndsEarly : public SwitchByPacemaker {
 protected:
  void migrates_for_looks(int looks) const {
    crm_resource("exit 0");
    runs_on("n2");
    command(
        "crm_mon",
        "cd " + path_ + "; echo >>looks\n[ $(wc -l <looks) -le " + std::to_string(looks) +
            " ] || exec cat now\n"
            "sed \"s/'web-rs'><node name='n2'/'web-rs' role='Migrating'><node name='n1'/\" now");
  }
};

TEST_F(WaitThatEndsEarly, IsNotTakenForTheEndOfTheMove) {
  migrates_for_looks(3);
  const SwitchEnd end = switch_over(order);
  EXPECT_EQ(end.error, "");
  EXPECT_EQ(end.exit_code, 0);
}

TEST_F(WaitThatEndsEarly, KeepsTheTimeout) {
  migrates_for_looks(1'000);
  order.timeout_s = 2;
  EXPECT_THAT(switch_over(order).error, HasSubstr("web-rs is still on its way after 2 s"));
}

TEST_F(SwitchByPacemaker, SaysThatTheGuestIsThereButWasBootedAnew) {
  crm_resource("case $1 in --wait) cp " + path_ + "/there " + path_ + "/now;; esac");
  runs_on("n2");
  std::filesystem::rename(path_ + "/now", path_ + "/there");
  runs_on("n1");
  left_by_move(Result::failed, Reason::migration_failed, "no route");
  const SwitchEnd end = switch_over(order);
  EXPECT_EQ(end.exit_code, 3);
  EXPECT_THAT(end.output, HasSubstr("did not come alive: hand-over on n1: migration-failed"));
}

TEST_F(SwitchByPacemaker, MovesNothingThatIsThereAlready) {
  crm_resource("exit 0");
  runs_on("n2");
  EXPECT_EQ(switch_over(order).exit_code, 0);
  EXPECT_EQ(content("said"), "");
}

// Pacemaker would reboot a guest that loses its constraint half-way.
class LongMove : public SwitchByPacemaker {
 protected:
  void lasts_until_it_is_ended() const {
    put("moving", "");
    crm_resource("[ \"$1\" = --wait ] || exit 0\nwhile [ -e " + path_ +
                 "/moving ]; do sleep 0.05; done");
  }
  void expect_the_constraint_to_go_at_its_end() const {
    EXPECT_THAT(content("said"), Not(HasSubstr("--clear")));
    std::filesystem::remove(path_ + "/moving");
    for (int look = 0; look < 1'200 && content("said").find("--clear") == std::string::npos;
         ++look) {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    EXPECT_THAT(content("said"), testing::EndsWith("--clear --resource web-rs --node n2\n"));
  }
};

TEST_F(LongMove, KeepsItsConstraintPastTheTimeout) {
  lasts_until_it_is_ended();
  order.timeout_s = 1;
  EXPECT_THAT(switch_over(order).error, HasSubstr("still on its way"));
  expect_the_constraint_to_go_at_its_end();
}

TEST_F(SwitchByPacemaker, SaysThatNothingWasSwitched) {
  crm_resource("echo refused >&2; exit 1");
  EXPECT_THAT(switch_over(order).error, HasSubstr("nothing was switched"));
}

TEST_F(SwitchOverTest, RefusesANodeThatTheResourceDoesNotHave) {
  order.target = "n3";
  EXPECT_EQ(switch_over(order).error, "--to 'n3' is no node of this resource; it has n1, n2");
  EXPECT_EQ(content("said"), "");
}

TEST_F(SwitchOverTest, SwitchesNothingWhenTheHintCannotBeWritten) {
  std::filesystem::remove_all(path_ + "/admin");
  EXPECT_THAT(switch_over(order).error, HasSubstr("nothing was switched"));
  EXPECT_EQ(content("said"), "");
}

}  // namespace
}  // namespace xvm::agent
