#include "agent/cluster/gds/resource_status.hpp"
#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/gds/testing/fake_cluster.hpp"

namespace xvm::agent {

namespace {

using testing::HasSubstr;
using testing::Not;

class ProcessMonitor : public FakeCluster {
 protected:
  ProcessMonitor() {
    does("EXTENSION.PMF_managed", "echo SCHA_ERR_PROP >&2; exit 15");  // SUNW.gds
    does("pmfadm-q", "[ -f '" + at("tag") + "' ]");
    does("pmfadm-s", "rm '" + at("tag") + "'");
    put("tag", "", 0600);
  }
  CallOutcome silence(std::uint32_t bound_ms = 20'000) const {
    return facts_of(subject(), {}, bound_ms).silence_process_monitor();
  }
  bool is_watching() const { return std::filesystem::exists(at("tag")); }
};

TEST_F(ProcessMonitor, IsTakenFromTheTagOfTheService) {
  EXPECT_EQ(silence(), CallOutcome::ok);
  EXPECT_FALSE(is_watching());
  EXPECT_THAT(said(), HasSubstr("pmfadm -s web-rg,web-rs,0.svc\n"));  // and no signal
}

TEST_F(ProcessMonitor, ThatDoesNotWatchIsLeftAlone) {
  std::filesystem::remove(at("tag"));
  EXPECT_EQ(silence(), CallOutcome::ok);
  EXPECT_THAT(said(), Not(HasSubstr("pmfadm -s")));
}

TEST_F(ProcessMonitor, IsNotAskedForAResourceThatIsNotUnderIt) {
  answer("EXTENSION.PMF_managed", "BOOLEAN\nFALSE");
  EXPECT_EQ(silence(), CallOutcome::ok);
  EXPECT_THAT(said(), Not(HasSubstr("pmfadm")));
  EXPECT_THAT(said(), HasSubstr("-O EXTENSION -R web-rs -G web-rg PMF_managed\n"));
}

TEST_F(ProcessMonitor, IsTakenAwayWhenThePropertySaysSoOrCannotBeRead) {
  for (const char* shell : {"echo BOOLEAN; echo TRUE", "echo FALSE", "kill -KILL $$"}) {
    put("tag", "", 0600);
    does("EXTENSION.PMF_managed", shell);
    EXPECT_EQ(silence(), CallOutcome::ok);
    EXPECT_FALSE(is_watching()) << shell;
  }
}

TEST_F(ProcessMonitor, WhoseTagGoesMeanwhileIsSilent) {
  does("pmfadm-s", "rm '" + at("tag") + "'; exit 1");
  EXPECT_EQ(silence(), CallOutcome::ok);
}

TEST_F(ProcessMonitor, ThatRefusesSaysWhy) {
  does("pmfadm-s", "echo 'not permitted' >&2; exit 1");
  const ProcessMonitorEnd end =
      silence_pmf(ClusterCommands(settings(), 20'000), "web-rs", "web-rg");
  EXPECT_EQ(end.outcome, CallOutcome::refused);
  EXPECT_EQ(end.note, at("pmfadm") + " exited with status 1: not permitted");
}

TEST_F(ProcessMonitor, ThatHangsMayHaveDoneIt) {
  hangs("pmfadm-s");
  EXPECT_EQ(silence(1'000), CallOutcome::unknown);
}

TEST_F(ProcessMonitor, ThatIsNotInstalledRefuses) {
  std::filesystem::remove(at("pmfadm"));
  EXPECT_EQ(silence(), CallOutcome::refused);
}

ResourceStatus shown(Result result, Reason reason, std::uint8_t plugin = 0) {
  return report_status({result, reason, NodeId::none, plugin}).status;
}

TEST(ResourceStatusOf, AHealthyDomainIsOk) {
  EXPECT_EQ(report_status({Result::success, Reason::healthy, NodeId::none}),
            (StatusReport{ResourceStatus::ok, "the domain is running"}));
  EXPECT_EQ(shown(Result::plugin, Reason::plugin_said, 0), ResourceStatus::ok);
}

TEST(ResourceStatusOf, ADomainThatSomebodyShouldLookAtIsDegraded) {
  EXPECT_EQ(shown(Result::degraded, Reason::healthy_paused), ResourceStatus::degraded);
  EXPECT_EQ(shown(Result::degraded, Reason::unknown_within_grace), ResourceStatus::degraded);
  EXPECT_EQ(shown(Result::plugin, Reason::plugin_said, 1), ResourceStatus::degraded);
  EXPECT_EQ(shown(Result::plugin, Reason::plugin_said, 99), ResourceStatus::degraded);
}

TEST(ResourceStatusOf, ADomainThatIsNotServingIsFaulted) {
  EXPECT_EQ(shown(Result::unhealthy, Reason::guest_crashed), ResourceStatus::faulted);
  EXPECT_EQ(shown(Result::not_running, Reason::shut_off), ResourceStatus::faulted);
  EXPECT_EQ(shown(Result::failed, Reason::none), ResourceStatus::faulted);
  EXPECT_EQ(shown(Result::plugin, Reason::plugin_said, 100), ResourceStatus::faulted);
  EXPECT_EQ(shown(Result::plugin, Reason::plugin_said, 201), ResourceStatus::faulted);
}

TEST(ResourceStatusOf, APluginTellsItsNumber) {
  EXPECT_EQ(report_status({Result::plugin, Reason::plugin_said, NodeId::none, 50}).message,
            "the plugin probe exited with status 50");
}

TEST(ResourceStatusOf, AnyReasonIsOneLineOfWords) {
  for (std::size_t i = 0; i < enum_count<Reason>; ++i) {
    const std::string message =
        report_status({Result::failed, static_cast<Reason>(i), NodeId::none}).message;
    EXPECT_NE(message, "") << i;
    EXPECT_EQ(message.find_first_of("-\n"), std::string::npos) << message;
  }
}

class ShownStatus : public FakeCluster {
 protected:
  ShownStatus() {
    answer("RESOURCE_STATE", "ONLINE");
    does("scha_resource_setstatus", "exit 0");
  }
  std::string show(const StatusReport& report, std::uint32_t bound_ms = 20'000) const {
    return show_status(ClusterCommands(settings(), bound_ms), subject(), report);
  }
  const StatusReport paused_{ResourceStatus::degraded, "the domain is paused"};
  const StatusReport runs_{ResourceStatus::ok, "the domain is running"};
};

TEST_F(ShownStatus, IsSetForTheResourceOnThisNode) {
  EXPECT_EQ(show(paused_), "");
  EXPECT_THAT(
      said(),
      HasSubstr("scha_resource_setstatus -R web-rs -G web-rg -s DEGRADED -m the domain is paused"));
}

TEST_F(ShownStatus, IsOkAgainOnceAllIsWell) {
  answer("STATUS", "DEGRADED\nthe domain is paused");
  EXPECT_EQ(show(runs_), "");
  EXPECT_THAT(said(), HasSubstr("-s OK -m the domain is running"));
}

TEST_F(ShownStatus, ThatIsShownAlreadyIsNotSetAgain) {
  EXPECT_EQ(show(runs_), "");
  answer("STATUS", "DEGRADED\nthe domain is paused");
  EXPECT_EQ(show(paused_), "");
  EXPECT_THAT(said(), Not(HasSubstr("setstatus")));
}

TEST_F(ShownStatus, StaysWhereTheResourceIsOffline) {
  answer("RESOURCE_STATE", "OFFLINE");
  answer("STATUS", "OFFLINE");
  EXPECT_EQ(show({ResourceStatus::faulted, "the domain is not defined on this node"}), "");
  EXPECT_EQ(show(runs_), "");
  EXPECT_THAT(said(), Not(HasSubstr("setstatus")));
}

TEST_F(ShownStatus, OfTroubleIsSetWhereNothingCanBeRead) {
  is_no_tag("RESOURCE_STATE");
  is_no_tag("STATUS");
  EXPECT_EQ(show(paused_), "");
  EXPECT_THAT(said(), HasSubstr("-s DEGRADED"));
}

TEST_F(ShownStatus, ThatCannotBeSetIsALineForTheLog) {
  does("scha_resource_setstatus", "echo denied >&2; exit 6");
  EXPECT_THAT(show(paused_), HasSubstr("cannot set the resource status"));
  EXPECT_THAT(show(paused_), HasSubstr("exited with status 6: denied"));
}

TEST_F(ShownStatus, OfAHangingClusterKeepsNobodyWaiting) {
  hangs("scha_resource_setstatus");
  const TimeTaken time;
  EXPECT_NE(show(paused_, 300), "");
  EXPECT_LT(time.ms(), 5'000);
}

}  // namespace

}  // namespace xvm::agent
