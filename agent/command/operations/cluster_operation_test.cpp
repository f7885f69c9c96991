#include "agent/command/operations/cluster_operation.hpp"

#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using jobs::Command;
using ChangePlan = RealFolder;

std::string refusal_of_move(const FileCluster& cluster, node::Consent consent) {
  ClusterOperation operation({.crm = cluster.programs().crm, .is_dry_run = true});
  (void)operation.apply({.command = Command::migrate, .consent = consent}, {"web-rs"}, "n2");
  return operation.outcome.error;
}

std::string section_of(const std::string& cib, const char* path) {
  pugi::xml_document document;
  EXPECT_TRUE(document.load_string(cib.c_str()));
  // Requests are no part of a goal.
  pacemaker::erase_job_marks(pacemaker::configuration_of(document));
  return pacemaker::to_raw_xml(document.select_node(path).node());
}

TEST_F(ChangePlan, KnowsTheRebootOfAGuestThatFollowsAnotherResource) {
  const FileCluster cluster(path_);
  const auto add = [&](const std::string& scope, const std::string& xml) {
    cluster.run("./cibadmin -C -o " + scope + " -X '" + xml + "' && ./happen -S");
  };
  add("resources", R"(<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>)");
  add("constraints", R"(<rsc_order id="after" first="ip" then="web-rs"/>)");
  add("constraints", R"(<rsc_location id="ip-home" rsc="ip" node="n1" score="10"/>)");
  const auto refusal = [&] { return refusal_of_move(cluster, {}); };
  EXPECT_EQ(refusal(), "");
  add("constraints", R"(<rsc_colocation id="with" rsc="web-rs" with-rsc="ip" score="INFINITY"/>)");
  EXPECT_TRUE(refusal().ends_with("add --allow-reboot"));
  cluster.run("./crm_resource -r web-rs --ban --node n2");
  add("constraints",
      R"(<rsc_location id="cli-prefer-web-rs" rsc="web-rs" node="n1" score="INFINITY"/>)");
  EXPECT_TRUE(refusal().ends_with("add --allow-reboot")) << "after an earlier move and a ban";
  cluster.run("rm crm_simulate");
  EXPECT_TRUE(refusal().starts_with("crm_simulate"));
  EXPECT_EQ(refusal().find("--allow-reboot"), std::string::npos);
}

TEST_F(ChangePlan, RebootsAGuestThatMayNotMigrateOnlyWithConsent) {
  const FileCluster cluster(path_);
  cluster.run("./crm_resource -r web-rs --meta -p allow-migrate -v false");
  EXPECT_THAT(refusal_of_move(cluster, {}), testing::EndsWith("add --allow-reboot"));
  EXPECT_EQ(refusal_of_move(cluster, {.reboot = true}), "");
}

TEST_F(ChangePlan, NamesTheGuestThatHasToMakeWay) {
  const FileCluster cluster(path_);
  cluster.add(R"(<primitive id="vd" class="ocf" provider="heartbeat" type="VirtualDomain"/>)",
              R"(<rsc_colocation id="apart" rsc="vd" with-rsc="web-rs" score="-INFINITY"/>)");
  const auto refusal = [&](node::Consent consent) { return refusal_of_move(cluster, consent); };
  EXPECT_THAT(refusal({}), testing::HasSubstr("would reboot vd;"));
  EXPECT_EQ(refusal({.reboot = true}), "");
  cluster.run("./crm_resource -r vd --ban --node n1");
  EXPECT_THAT(refusal({.reboot = true}), testing::MatchesRegex(".*would stop vd;.* --allow-stop"));
  EXPECT_EQ(refusal({.stop = true}), "");
}

TEST_F(ChangePlan, ForecastsTheConfigurationThatIsThenWritten) {
  const FileCluster cluster(path_);
  const CrmClient crm = cluster.programs().crm;
  cluster.add(R"(<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/>)",
              R"(<rsc_order id="o" first="web-rs" then="ip"/>)");
  // Without a feature set, crm_diff makes patches of an old format, which cannot reorder.
  cluster.run(R"(sed 's/<cib /&crm_feature_set="3.0.14" /' cib >plain)");
  for (const std::string before : {"--ban --node n2", "--move --node n2 --lifetime PT1H", "hold"}) {
    cluster.run("cp plain cib" +
                (before == "hold" ? "" : " && ./crm_resource -r web-rs " + before));
    if (before == "hold") {
      ASSERT_EQ(pacemaker::take_hold(crm, {"web-rs"}).error, "");
    }
    for (const Command command : {Command::stop, Command::start, Command::begin_maintenance,
                                  Command::end_maintenance, Command::drain, Command::undrain}) {
      SCOPED_TRACE(fmt::format("{} after {}", to_text(command), before));
      const bool is_of_node = command >= Command::drain;
      ClusterOperation operation({.crm = crm, .timeout_s = 60});
      ASSERT_TRUE(operation.apply({.command = command, .consent = {true, true}},
                                  is_of_node ? ResourceNames{} : ResourceNames{"web-rs"},
                                  is_of_node ? "n1" : ""));
      if (command == Command::drain) {
        EXPECT_TRUE(operation.follow(
            {}, [&] { return operation.status_of("web-rs").hold == node::Hold::none; }));
      }
      EXPECT_EQ(section_of(operation.snapshot().schedule_of(operation.plan().goal).cib,
                           "//configuration"),
                section_of(cluster.run("cat cib"), "//configuration"));
    }
  }
}

TEST_F(ChangePlan, ForecastsTheConstraintsOfAMigrationInATransition) {
  const FileCluster cluster(path_);
  const CrmClient crm = cluster.programs().crm;
  for (const auto& [before, target] :
       {std::pair{"--ban --node n2", "n2"},
        std::pair{"--move --node n2 --lifetime PT1H && ./happen -S", "n1"}}) {
    cluster.run(
        fmt::format("./crm_resource -r web-rs --clear && ./crm_resource -r web-rs {}", before));
    ClusterOperation operation({.crm = crm, .timeout_s = 60});
    ASSERT_TRUE(operation.apply({.command = Command::migrate}, {"web-rs"}, target));
    EXPECT_THAT(operation.outcome.planned,
                testing::ElementsAre(PlannedAction{"web-rs", "migrate", target, true}));
    EXPECT_EQ(
        section_of(operation.snapshot().schedule_of(operation.plan().goal).cib, "//constraints"),
        section_of(cluster.run("cat cib"), "//constraints"))
        << before;
  }
}

TEST_F(ChangePlan, IsUnderWayWhileTheStopOfACloneIsOnlyPlanned) {
  const FileCluster cluster(path_);
  cluster.add(R"(<clone id="all"><primitive id="fs" class="ocf" provider="pacemaker" type="Dummy"/>
              </clone>)",
              "");
  cluster.put_in_standby("n2");
  ClusterOperation operation({.crm = cluster.programs().crm});
  ASSERT_TRUE(operation.read());
  EXPECT_TRUE(operation.is_busy_with({"fs"}));
  cluster.run("./happen -S");
  ASSERT_TRUE(operation.read());
  EXPECT_FALSE(operation.is_busy_with({"fs"}));
}

TEST_F(ChangePlan, DoesNotCallAGuestStoppedWhosePlaceAJobLetsPacemakerProbe) {
  const FileCluster cluster(path_);
  cluster.run("./crm_resource -r web-rs --meta -p xvm-job -v 'migrate probing n1 n2'");
  cluster.run("sed -i '/<lrm_resource id=\"web-rs\"/,/<.lrm_resource>/d' cib");
  ClusterOperation operation({.crm = cluster.programs().crm, .is_dry_run = true});
  ASSERT_TRUE(operation.read());
  ASSERT_EQ(operation.node_of("web-rs"), "");
  operation.report("web-rs");
  EXPECT_EQ(operation.outcome.resources.front().state, "migrating");
}

TEST_F(ChangePlan, EndsAHoldWhoseFailureHasOutlastedTheRefresh) {
  const FileCluster cluster(path_);
  ASSERT_EQ(pacemaker::take_hold(cluster.programs().crm, {"web-rs"}).error, "");
  cluster.fail();
  cluster.command("crm_resource", "mkdir once || ./cibadmin -R --scope status --xml-file well");
  ClusterOperation operation({.crm = cluster.programs().crm, .timeout_s = 100});
  operation.settle({"web-rs"});
  EXPECT_EQ(operation.status_of("web-rs").hold, node::Hold::none);
}

}  // namespace
}  // namespace xvm::agent
