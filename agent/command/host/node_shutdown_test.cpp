#include "agent/command/host/node_shutdown.hpp"
#include "agent/cluster/node/known_guests.hpp"
#include "agent/cluster/ocf/held_guest.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/system/process/testing/command_folder.hpp"
#include "model/records/record_text.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

using testing::HasSubstr;

// Scripts stand for the commands of the host. Pacemaker stops as long as the file `holds` is there.
class HostShutdownTest : public CommandFolder {
 protected:
  HostShutdownTest() {
    common.state_folder = at("state");
    std::filesystem::create_directories(at("state/web"));
    ::chmod(at("state/web").c_str(), 0700);
    put("state/web/configuration", "DOMAIN=web\n", 0600);
    const Decision start{
        .resource = "web", .node = "n1", .method = Method::start, .result = Result::success};
    put("state/web/decision.n1.start", *records::print_record(start), 0600);
    put("holds", "", 0600);
    programs.systemctl =
        script("systemctl", "[ $1 = is-system-running ] && cat " + at("state-of-host") +
                                " && exit; [ -e " + at("holds") +
                                " ] && echo ActiveState=deactivating || echo ActiveState=inactive");
    programs.crm.directory = path_;
    script("crm_mon", "cat " + at("picture"));
    programs.xvm = script("xvm", "echo xvm $* >> " + at("calls"));
    picture("blocked='true'");
  }

  void picture(const std::string& how) const {
    put("picture",
        fmt::format("<r><nodes><node name='n1' online='true' shutdown='true'/></nodes><resources>"
                    "<resource id='web' {}><node name='n1'/></resource></resources></r>",
                    how),
        0600);
  }
  void cleanup_helps_at(int call) {
    script("crm_resource", fmt::format("echo cleanup >> {0}; [ $(grep -c cleanup {0}) -lt {1} ] "
                                       "|| rm {2}",
                                       at("calls"), call, at("holds")));
  }
  std::string said;
  Tell tell = [this](const std::string& line) { said += line + "\n"; };
  Options common;
  HostPrograms programs;
};

TEST_F(HostShutdownTest, AGuestWasFoundWhereOnlyProbesWereCalled) {
  const auto was_found = [this] {
    return remembered_guests(common.state_folder).at(0).history.was_found();
  };
  const Decision probe{
      .resource = "web", .node = "n1", .method = Method::probe, .result = Result::success};
  put("state/web/decision.n1.probe", *records::print_record(probe), 0600);
  EXPECT_FALSE(was_found()) << "it was started";
  std::filesystem::remove(at("state/web/decision.n1.start"));
  EXPECT_TRUE(was_found());
}

TEST_F(HostShutdownTest, ABlockedGuestMayMoveOnceMore) {
  ASSERT_EQ(remembered_guests(common.state_folder).size(), 1U);
  ASSERT_TRUE(pacemaker_stops(programs));
  ASSERT_TRUE(programs.crm.status());
  cleanup_helps_at(1);
  leave(common, programs, 60, tell);
  EXPECT_EQ(get("calls"), "cleanup\n");
  EXPECT_THAT(said, HasSubstr("web: blocked, and Pacemaker waits for it"));
}

TEST_F(HostShutdownTest, TheOtherNodesForgetABlockedGuestFirst) {
  put("picture",
      "<r><nodes><node name='n1' online='true' shutdown='true'/><node name='n2' online='true'/>"
      "</nodes><resources><resource id='web' blocked='true'><node name='n1'/></resource>"
      "</resources></r>",
      0600);
  script("crm_resource", "echo $1 $5 >> " + at("calls") + "; rm -f " + at("holds"));
  leave(common, programs, 60, tell);
  EXPECT_EQ(get("calls"), "--refresh n2\n--cleanup n1\n");
}

TEST_F(HostShutdownTest, AGuestThatIsBlockedAgainIsShutDown) {
  cleanup_helps_at(2);
  leave(common, programs, 60, tell);
  EXPECT_THAT(get("calls"), testing::MatchesRegex("cleanup\nxvm shutdown web .*\ncleanup\n"));
}

TEST_F(HostShutdownTest, PacemakerWaitsOnWhileNobodyKnowsWhetherTheGuestIsOff) {
  cleanup_helps_at(2);
  programs.xvm = script("xvm", "exit 1");
  leave(common, programs, 15, tell);
  EXPECT_EQ(get("calls"), "cleanup\n");
}

TEST_F(HostShutdownTest, NobodyIsTouchedWhilePacemakerGoesOnOrStopsByItself) {
  picture("pending='Migrating'");
  cleanup_helps_at(1);
  leave(common, programs, 3, tell);
  std::filesystem::remove(at("holds"));
  picture("blocked='true'");
  leave(common, programs, 60, tell);
  EXPECT_EQ(get("calls"), "");
}

TEST_F(HostShutdownTest, AHostThatRunsDoesNotGoDown) {
  put("state-of-host", "degraded\n", 0600);
  EXPECT_FALSE(host_goes_down(programs));
  put("state-of-host", "stopping\n", 0600);
  EXPECT_TRUE(host_goes_down(programs));
}

TEST_F(HostShutdownTest, GuestsAreShutDownSideBySide) {
  // None ends before all three have begun.
  programs.xvm =
      script("xvm", "cd " + path_ +
                        "; touch begun-$2\n"
                        "until [ -e begun-a -a -e begun-b -a -e begun-c ]; do sleep 0.05; done\n"
                        "[ $2 != deaf ] || exit 3; [ $2 != bad ]");
  EXPECT_EQ(shut_down({"a", "b", "c"}, common, programs, 10, tell), GuestsOff::cleanly);
  EXPECT_EQ(shut_down({"a", "deaf"}, common, programs, 10, tell), GuestsOff::by_power_cut);
  EXPECT_EQ(shut_down({"deaf", "bad"}, common, programs, 10, tell), GuestsOff::not_proven);
}

}  // namespace

}  // namespace xvm::agent
