#include "agent/command/operations/node_operations.hpp"

#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/command/operations/guest_operations.hpp"
#include "agent/command/operations/testing/operated_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

class NodeOperation : public OperatedCluster {
 protected:
  static DrainOrder drain_of_n1(Leaving how, const std::string& guest = "web-rs") {
    return {.node = "n1", .describe = [how, guest](const Schedule&) {
              return LeavePlan{"n1", {{.resource = guest, .how = how, .from = "n1", .to = "n2"}}};
            }};
  }

  // Of four nodes only `open` takes a migration; the others leave the guest held, and are noted in
  // the file `refused`. Pacemaker prefers n3, and after a failure the next node in turn.
  void refuse_migrations_but_to(const std::string& open) const {
    cluster.prefer("n3", "50");
    cluster.run(R"(for n in 3 4; do
sed -i -e "s|</nodes>|<node id=\"$n\" uname=\"n$n\"/>&|" -e "s|</status>|<node_state id=\"$n\" \
uname=\"n$n\" in_ccm=\"true\" crmd=\"online\" join=\"member\" expected=\"member\"/>&|" cib
done; ./happen -S; ./cibadmin -Q -o status >well; cp cib managed)");
    ASSERT_EQ(pacemaker::take_hold(order.crm, {"web-rs"}).error, "");
    cluster.run("./cibadmin -Q -o resources >held; mv managed cib; mv happen succeed; : >refused");
    // A migration takes longer than the reading that follows a write.
    cluster.command("cibadmin", R"(CIB_file=cib /usr/sbin/cibadmin "$@" || exit
[ "$1" != --query ] || ./happen -S)");
    cluster.command("happen", "open=" + open + R"(
to=$(./crm_simulate -x cib -R | sed -n 's/.*Migrate.*-> \(n[0-9]\).*/\1/p')
[ "${to:-$open}" != "$open" ] || exec ./succeed "$@"
printf '%s ' "$to" >>refused
sed -i '/id="home"/{s/"n2"/"n5"/;s/"n3"/"n2"/;s/"n4"/"n3"/;s/"n5"/"n4"/}' cib
# As take_hold() does for a guest with dependencies.
! grep -q rsc_order cib || sed -i '/cli-prefer.*+1000000/d' cib
CIB_file=cib /usr/sbin/cibadmin --modify -o resources --xml-file held)");
  }
};

TEST_F(NodeOperation, BringsBackWhatADrainSentAway) {
  EXPECT_THAT(to_text(drain_node(drain_of_n1(Leaving::moves), order)),
              HasSubstr("web-rs: running on n2\nn1 runs no cluster resource: safe to reboot"));
  EXPECT_THAT(to_text(undrain_node("n1", false, order)), HasSubstr("web-rs: running on n1"));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("xvm-drained-from")));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(NodeOperation, StopsNoStorageUnderAGuest) {
  order.find_storage_losses = [](const Schedule&, const Schedule&) {
    return std::vector<StorageLoss>{{LossCause::unprotected, "n1", "storage", "build"},
                                    {LossCause::lacks_rules, "n1", "storage", "www", "vd"}};
  };
  DrainOrder drain = drain_of_n1(Leaving::moves);
  drain.consent = {true, true};
  const std::string before = cluster.configuration();
  const std::string refusal = drain_node(drain, order).error;
  EXPECT_THAT(refusal, HasSubstr("stop storage under build on n1"));
  EXPECT_THAT(refusal, HasSubstr("Also at risk: www"));
  EXPECT_EQ(stop_guests({"web-rs"}, order).error, refusal);
  EXPECT_EQ(cluster.configuration(), before);
  EXPECT_EQ(stop_guests({}, order).error, "");
}

TEST_F(NodeOperation, NeedsConsentToStopStorageWhereLibvirtDoesNotAnswer) {
  order.find_storage_losses = [](const Schedule&, const Schedule&) {
    return std::vector<StorageLoss>{{LossCause::not_listed, "n1", "storage"}};
  };
  DrainOrder drain = drain_of_n1(Leaving::moves);
  EXPECT_THAT(drain_node(drain, order).error, HasSubstr("such a guest with --allow-stop"));
  EXPECT_THAT(stop_guests({"web-rs"}, order).error, HasSubstr("command there. Nothing was"));
  drain.consent.stop = true;
  EXPECT_THAT(drain_node(drain, order).summary, HasSubstr(": safe to reboot"));
}

TEST_F(NodeOperation, NeedsConsentToStopStorageThatAGuestMayUse) {
  order.find_storage_losses = [](const Schedule&, const Schedule&) {
    return std::vector<StorageLoss>{{LossCause::unknown_disks, "n1", "storage", "build"}};
  };
  DrainOrder drain = drain_of_n1(Leaving::moves);
  EXPECT_THAT(drain_node(drain, order).error, HasSubstr("unknown whether build has files"));
  drain.consent.stop = true;
  EXPECT_THAT(drain_node(drain, order).summary, HasSubstr(": safe to reboot"));
}

TEST_F(NodeOperation, KeepsAJoiningNodeFromStoppingOnlyIfAJobMayHaveBroughtAGuest) {
  cluster.run(R"(sed -i '/<node_state id="2"/s/join="member"/join="pending"/' cib)");
  order.timeout_s = 0;
  order.is_dry_run = true;  // or the command would take the job over
  EXPECT_EQ(drain_before_shutdown("n2", order), "");
  cluster.run("./crm_resource -r web-rs --meta -p xvm-job -v 'migrate migrating n1 n2'");
  EXPECT_THAT(drain_before_shutdown("n2", order), HasSubstr("still busy"));
}

TEST_F(NodeOperation, CallsNoNodeSafeThatWasUndrainedMeanwhile) {
  cluster.run("mv cibadmin alone");
  cluster.command("cibadmin", R"(./alone "$@" && sed -i '/name="standby"/d' cib)");
  const Outcome outcome = drain_node(drain_of_n1(Leaving::moves), order);
  EXPECT_THAT(outcome.summary, HasSubstr("out of standby"));
  EXPECT_TRUE(outcome.needs_attention);
}

TEST_F(NodeOperation, FindsTheNodeThatTakesAGuestThoughPacemakersChoiceShifts) {
  refuse_migrations_but_to("n2");
  EXPECT_THAT(to_text(drain_node(drain_of_n1(Leaving::moves), order)),
              HasSubstr("web-rs: running on n2\nn1 runs no cluster resource: safe to reboot"));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

// A service removes the pin of a guest that is still held.
TEST_F(NodeOperation, PinsAHeldGuestOnlyInTheChangeThatReleasesIt) {
  refuse_migrations_but_to("n2");
  cluster.run("mv cibadmin alone");
  cluster.command("cibadmin", R"(./alone "$@" || exit
if grep -q 'cli-prefer.*node="n2"' cib && grep -q xvm-retry cib; then
  sed -i /cli-prefer/d cib
fi)");
  EXPECT_THAT(to_text(drain_node(drain_of_n1(Leaving::moves), order)),
              HasSubstr("web-rs: running on n2"));
}

TEST_F(NodeOperation, GivesUpWhenEachOtherNodeHasHadItsTurn) {
  refuse_migrations_but_to("none");
  EXPECT_THAT(drain_node(drain_of_n1(Leaving::moves), order).summary, HasSubstr("NOT safe"));
  EXPECT_EQ(cluster.run("cat refused"), "n3 n4 n3 n2 ");
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(NodeOperation, TellsWhetherTheGuestOfAnotherAgentWasRebooted) {
  const auto warnings_of_drain = [&] {
    DrainOrder drain = drain_of_n1(Leaving::moves, "vd");
    drain.consent.reboot = true;
    return drain_node(drain, order).warnings;
  };
  add_virtual_domain();
  EXPECT_THAT(warnings_of_drain(), testing::IsEmpty());
  EXPECT_EQ(undrain_node("n1", true, order).error, "");
  cluster.run("./crm_resource -r vd --meta -p allow-migrate -v false");
  EXPECT_THAT(warnings_of_drain(), testing::ElementsAre("vd was rebooted"));
}

TEST_F(NodeOperation, TellsOfOurGuestsRebootOnlyIfTheAgentHasBootedIt) {
  cluster.run("./crm_resource -r web-rs --meta -p allow-migrate -v false");
  DrainOrder drain = drain_of_n1(Leaving::moves);
  drain.consent.reboot = true;
  EXPECT_THAT(drain_node(drain, order).warnings, testing::IsEmpty());
  drain.has_booted = [](const std::string&) { return true; };
  EXPECT_THAT(drain_node(drain, order).warnings, testing::ElementsAre("web-rs was rebooted"));
}

TEST_F(NodeOperation, TellsWhereAnAddressHasGoneRatherThanWhereItWasPlanned) {
  cluster.add_third_node();
  cluster.add(R"(<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/>)",
              R"(<rsc_location id="ip-home" rsc="ip" node="n1" score="100"/>
                 <rsc_location id="ip-next" rsc="ip" node="n3" score="50"/>)");
  cluster.command("cibadmin", R"(CIB_file=cib /usr/sbin/cibadmin "$@" || exit
[ "$1" = --query ] || { sed -i '/id="ip-next"/s/"n3"/"n2"/' cib && ./happen -S; })");
  EXPECT_THAT(to_text(drain_node(drain_of_n1(Leaving::moves), order)), HasSubstr("move ip to n2"));
}

// No service runs here, so the command has to end the hold and the restart itself.
TEST_F(NodeOperation, NamesTheLaterGuestsOfOneThatItHadToReboot) {
  // Without a feature set, crm_diff makes patches of an old format, which cannot end app's hold.
  cluster.run(R"(sed -i 's/<cib /&crm_feature_set="3.0.14" /' cib)");
  cluster.add_guest("app", "n2");
  cluster.add("", R"(<rsc_order id="after" first="web-rs" then="app"/>)");
  refuse_migrations_but_to("none");
  order.consent.reboot = true;
  cluster.run("mv happen refuse");
  cluster.command("happen", R"(grep -q xvm-restart cib && cp succeed refuse; exec ./refuse "$@")");
  DrainOrder drain = drain_of_n1(Leaving::moves);
  order.access.obstacle = [](const Options&, const std::string&) { return std::string(); };
  drain.has_booted = [](const std::string&) { return true; };
  drain.consent.reboot = true;
  EXPECT_THAT(drain_node(drain, order).warnings,
              testing::ElementsAre("web-rs was rebooted", "app was rebooted"));
}

TEST_F(NodeOperation, DoesNotClaimToEndAStandbyThatThereWasNot) {
  cluster.put_in_standby("n1");
  cluster.run("./happen -S");
  EXPECT_EQ(undrain_node("n2", true, order).summary,
            "n2 was not in standby. In standby: n1. It is fit for guests.");
  EXPECT_EQ(undrain_node("n1", true, order).summary,
            "n1 is no longer in standby. It is fit for guests.");
  EXPECT_EQ(undrain_node("n1", true, order).summary,
            "n1 was not in standby. It is fit for guests.");
}

TEST_F(NodeOperation, MakesAStandbyOutlastTheReboot) {
  cluster.run(R"(./cibadmin -M -o status -X '<node_state id="1"><transient_attributes id="1">)"
              R"(<instance_attributes id="s"><nvpair id="s-1" name="standby" value="on"/>)"
              R"(</instance_attributes></transient_attributes></node_state>')");
  order.does_not_wait = true;
  EXPECT_EQ(drain_node({.node = "n1"}, order).error, "");
  EXPECT_THAT(cluster.configuration(), HasSubstr("standby"));
}

TEST_F(NodeOperation, WritesNothingIfAnotherDrainHasOutdatedItsPlan) {
  DrainOrder drain = drain_of_n1(Leaving::moves);
  DrainOrder overtaken = drain;
  overtaken.describe = [&](const Schedule& goal) {
    cluster.put_in_standby("n2");
    return drain.describe(goal);
  };
  EXPECT_THAT(drain_node(overtaken, order).error, HasSubstr("would stop web-rs"));
  EXPECT_THAT(status(), HasSubstr("Started n1"));
  EXPECT_EQ(undrain_node("n2", true, order).error, "");
  EXPECT_THAT(drain_node(drain, order).summary, HasSubstr("no cluster resource"));
}

TEST_F(NodeOperation, WaitsForAClusterThatIsForming) {
  cluster.run("cp cib formed; sed -i '/<node_state/,/<.node_state>/d' cib");
  OperationOrder hurried = order;
  hurried.timeout_s = 0;
  EXPECT_THAT(drain_node(drain_of_n1(Leaving::moves), hurried).error, HasSubstr("not formed"));
  order.tell = [&](const std::string& line) {
    if (line.ends_with("to form")) cluster.run("mv formed cib");
  };
  EXPECT_THAT(to_text(drain_node(drain_of_n1(Leaving::moves), order)),
              HasSubstr("web-rs: running on n2"));
}

TEST_F(NodeOperation, CostsNoGuestWithoutConsent) {
  EXPECT_THAT(drain_node(drain_of_n1(Leaving::boots), order).error, HasSubstr("--allow-reboot"));
  EXPECT_THAT(drain_node(drain_of_n1(Leaving::ends), order).error, HasSubstr("--allow-stop"));
  EXPECT_THAT(status(), Not(HasSubstr("standby")));
}

TEST_F(NodeOperation, CallsNoNodeSafeToRebootThatHasAGuestOrThatQuorumNeeds) {
  cluster.set_managed("false");
  DrainOrder drain = drain_of_n1(Leaving::stays);
  EXPECT_THAT(drain_node(drain, order).summary,
              testing::AllOf(HasSubstr("NOT safe"), Not(HasSubstr("--allow-reboot"))));
  cluster.set_managed("true");
  cluster.run("./happen -S");
  std::vector<RebootObstacle> obstacles{{"build is not protected", true}};
  drain.obstacles = [&](const Schedule&) { return obstacles; };
  EXPECT_THAT(drain_node(drain, order).summary,
              testing::AllOf(HasSubstr("NOT safe"), HasSubstr("--allow-stop")));
  drain.consent.stop = true;
  EXPECT_THAT(drain_node(drain, order).summary, HasSubstr(": safe to reboot"));
  obstacles.push_back({"no quorum without it"});
  const Outcome outcome = drain_node(drain, order);
  EXPECT_THAT(to_text(outcome), testing::AllOf(HasSubstr("NOT safe"), HasSubstr("no quorum")));
  EXPECT_TRUE(outcome.needs_attention);
}

TEST_F(NodeOperation, FailsForAnUnfitNodeAndBringsItsGuestsBackWhenRepeated) {
  ASSERT_EQ(drain_node(drain_of_n1(Leaving::moves), order).error, "");
  cluster.run("./crm_resource -r web-rs --ban --node n1");
  const auto unfit = [](const std::string&) { return NodeFitness{{"images"}, {"no images"}}; };
  EXPECT_EQ(undrain_node("n1", false, order, unfit).error, "n1 is NOT fit for guests: no images");
  cluster.run("./crm_resource -r web-rs --meta -p resource-stickiness -v 1000");
  cluster.run("./crm_resource -r web-rs --clear --node n1");
  EXPECT_THAT(to_text(undrain_node("n1", false, order)),
              testing::AllOf(HasSubstr("web-rs: running on n1"), HasSubstr("It is fit")));
}

}  // namespace
}  // namespace xvm::agent
