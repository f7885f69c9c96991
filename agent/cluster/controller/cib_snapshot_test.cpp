// The jobs on Pacemaker's own scheduler.
#include "agent/cluster/controller/cib_snapshot.hpp"

#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/system/files/testing/real_folder.hpp"
#include "model/jobs/controller.hpp"
#include "model/jobs/submission.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using jobs::JobState;
using jobs::Submission;
using jobs::Work;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class JobsInCib : public RealFolder {
 protected:
  CibSnapshot& read() {
    snapshot = std::make_unique<CibSnapshot>(cluster.programs().crm, cluster.run("cat cib"));
    EXPECT_EQ(snapshot->error(), "");
    for (jobs::NodeState& n : snapshot->nodes) n.service = jobs::Service::running;
    next = snapshot->configuration;
    return *snapshot;
  }
  // What is committed reads back as the same value, and has the effects that were forecast.
  void commit() {
    if (next == snapshot->configuration) return;
    const jobs::Configuration wanted = next;
    const jobs::Plan forecast = snapshot->forecast(wanted);
    ASSERT_EQ(change_cib(cluster.programs().crm, [&] { return snapshot->change_to(wanted); }), "");
    EXPECT_EQ(read().configuration, wanted);
    EXPECT_EQ(snapshot->plan, forecast);
  }
  // Returns the work on web-rs.
  Work look() {
    const jobs::Decision decision = decide(read(), host);
    next = decision.next;
    commit();
    return decision.steps[0].work;
  }
  jobs::Job job() const { return next.resources[0].job; }
  void add_guest(const std::string& id, const std::string& constraints) const {
    cluster.add(
        fmt::format(R"(<primitive id="{}" class="ocf" provider="ha-xvm" type="guest"/>)", id),
        constraints);
  }

  FileCluster cluster{path_};
  std::unique_ptr<CibSnapshot> snapshot;
  jobs::Configuration next;
  jobs::Host host{.self = 0};
};

// The service forgets a removed node only by a status with quorum.
TEST_F(JobsInCib, HaveAStatusThatTellsTheQuorum) {
  EXPECT_EQ(read().schedule().status.is_quorate, true);
}

TEST_F(JobsInCib, LiftTheBanOfANodeThatIsHealthyAgain) {
  read();
  next.resources[0].health_bans = jobs::only(1);
  commit();
  look();
  EXPECT_THAT(cluster.configuration(), HasSubstr("xvm-job-unhealthy-n2-for-web-rs"));
  host.self = 1;
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("xvm-job")));
}

TEST_F(JobsInCib, DrainANodeThatItsGuestPrefersAndSetTheStandbyLast) {
  cluster.prefer("n1", "INFINITY");
  ASSERT_EQ(submit_drain(read(), next, 0, {}), Submission::queued);
  commit();
  look();
  EXPECT_EQ(look(), Work::migrate);
  EXPECT_FALSE(snapshot->is_busy());
  host.jobs[0].is_working = false;
  host.jobs[0].copy = jobs::Copy::at_target;
  look();
  EXPECT_EQ(snapshot->plan[0], (jobs::Effect{jobs::only(0), jobs::only(1), true}));
  EXPECT_FALSE(next.nodes[0].is_in_standby);
  cluster.run("./happen -S");
  look();
  EXPECT_TRUE(next.nodes[0].is_in_standby);
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("xvm-job")));
}

TEST_F(JobsInCib, LetTheNodesOfAClusterThatStopsGoTogether) {
  host.is_stopping = true;
  submit_drain(read(), next, 0, {.is_for_shutdown = true});
  submit_drain(*snapshot, next, 1, {.is_for_shutdown = true});
  commit();
  look();
  EXPECT_FALSE(job().exists());
  EXPECT_EQ(next.nodes[0].drain.stage, jobs::DrainStage::ready);
  EXPECT_EQ(next.nodes[1].drain.stage, jobs::DrainStage::ready);
}

TEST_F(JobsInCib, ShutAGuestDownWhoseCopyOutlastsItsHostsTime) {
  host.is_stopping = true;
  submit_drain(read(), next, 0, {.is_for_shutdown = true, .consent = {true, true}});
  commit();
  look();
  ASSERT_EQ(look(), Work::migrate);
  host.gives_up_copies = true;
  EXPECT_EQ(look(), Work::abort);
  host.jobs[0].is_working = false;
  Work work = Work::none;
  for (int looks = 0; looks < 6 && work == Work::none; ++looks) work = look();
  EXPECT_EQ(work, Work::shut_down);
}

TEST_F(JobsInCib, AbortABackupOnlyOnceTheDrainHasConsent) {
  submit_drain(read(), next, 0, {});
  commit();
  look();
  ASSERT_EQ(look(), Work::migrate);
  host.jobs[0].awaits_backup = true;
  look();
  EXPECT_TRUE(job().is_waiting);
  EXPECT_FALSE(decide(read(), host).steps[0].aborts_backup);
  submit_drain(read(), next, 0, {.consent = {.abort_backup = true}});
  commit();
  EXPECT_TRUE(decide(read(), host).steps[0].aborts_backup);
  host.jobs[0].awaits_backup = false;
  look();
  EXPECT_FALSE(job().is_waiting);
}

TEST_F(JobsInCib, KeepGuestsAwayFromANodeThatIsDrained) {
  add_guest("db.1", R"(<rsc_location id="db-home" rsc="db.1" node="n2" score="9"/>)");
  submit_drain(read(), next, 0, {});
  commit();
  cluster.put_in_standby("n2");
  EXPECT_EQ(read().destination_of(1), 0U);
}

TEST_F(JobsInCib, BlockADrainThatWouldStopAGuestUnasked) {
  submit_drain(read(), next, 0, {});
  commit();
  cluster.put_in_standby("n2");
  look();
  look();
  EXPECT_EQ(next.nodes[0].drain.stage, jobs::DrainStage::blocked);
  EXPECT_FALSE(snapshot->is_busy());
}

TEST_F(JobsInCib, DelayTheStandbyWhileItWouldStopStorageUnderAGuest) {
  read();
  next.nodes[1].drain.stage = jobs::DrainStage::migrating;
  commit();
  read().kills_guest = [](const jobs::Configuration& goal, node::Consent) {
    return goal.nodes[1].is_in_standby;
  };
  host.self = 1;
  next = decide(*snapshot, host).next;
  EXPECT_EQ(next.nodes[1].drain.stage, jobs::DrainStage::blocked);
  EXPECT_FALSE(next.nodes[1].is_in_standby);
  commit();
  look();
  EXPECT_TRUE(next.nodes[1].is_in_standby);
}

TEST_F(JobsInCib, StopAnotherAgentsResourceBeforeTheGuestThatItFollows) {
  cluster.add(R"(<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/>)",
              R"(<rsc_order id="o" first="web-rs" then="ip"/>)"
              R"(<rsc_colocation id="c" rsc="ip" with-rsc="web-rs" score="INFINITY"/>)");
  submit_shutdown(read(), next, {0}, {.goal = jobs::Goal::stop});
  commit();
  look();
  EXPECT_EQ(job().state, JobState::queued);
  cluster.run("./happen -S");
  look();
  EXPECT_EQ(look(), Work::shut_down);
  EXPECT_EQ(snapshot->destination_of(1), 0U);
  look();
  cluster.run("./happen -S");
  look();
  EXPECT_EQ(next.resources[0], (jobs::ResourceSettings{.role = jobs::TargetRole::stopped,
                                                       .is_disabled_itself = true}));
  EXPECT_EQ(next.resources[1], jobs::ResourceSettings{});
}

TEST_F(JobsInCib, AwaitTheShutdownOfALaterGuestThatIsBeingRefreshed) {
  add_guest("app", R"(<rsc_order id="o" first="web-rs" then="app"/>)");
  submit_shutdown(read(), next, {0}, {.goal = jobs::Goal::stop});
  commit();
  cluster.run(R"(./cibadmin --delete-all --force --xpath '//lrm_resource[@id="app"]')");
  look();
  EXPECT_EQ(snapshot->resources[1].nodes, 0U);
  EXPECT_EQ(job().state, JobState::queued);
}

TEST_F(JobsInCib, LeaveAShutdownToPacemakerIfALaterResourceHasStartedSince) {
  submit_shutdown(read(), next, {0}, {.goal = jobs::Goal::stop});
  commit();
  add_guest("app", R"(<rsc_order id="o" first="web-rs" then="app"/>)");
  look();
  EXPECT_EQ(job().state, JobState::stopping);
}

TEST_F(JobsInCib, ShutAGuestDownBesideOneThatIsOrderedOnlyAfterItsStart) {
  add_guest("app", R"(<rsc_order id="o" first="web-rs" then="app" symmetrical="false"/>)");
  submit_shutdown(read(), next, {0}, {.goal = jobs::Goal::stop});
  commit();
  look();
  EXPECT_EQ(look(), Work::shut_down);
}

TEST_F(JobsInCib, LeaveAMigrationToPacemakerIfANodeHasNoService) {
  read().nodes[1].service = jobs::Service::absent;
  EXPECT_EQ(submit_migration(*snapshot, next, 0, 1), Submission::by_pacemaker);
  EXPECT_EQ(submit_migration(read(), next, 0, 1), Submission::queued);
}

TEST_F(JobsInCib, ReserveTheTargetSoThatItsStorageStopsOnlyAfterTheJob) {
  cluster.add(
      R"(<clone id="all"><primitive id="fs" class="ocf" provider="pacemaker" type="Dummy"/>)"
      "</clone>",
      "");
  cluster.add("", R"(<rsc_order id="o" first="all" then="web-rs"/>)");
  ASSERT_EQ(submit_migration(read(), next, 0, 1), Submission::queued);
  commit();
  look();
  EXPECT_EQ(look(), Work::none) << "before its reservation has started";
  cluster.run("./happen -S");
  EXPECT_EQ(look(), Work::migrate);
  EXPECT_EQ(snapshot->resources.size(), 2U);
  for (const char* closing :
       {"crm_resource -r all --ban -N n2", "crm_attribute -N n2 -n standby -v on"}) {
    cluster.run(fmt::format("./crm_resource -r all --clear && ./{}", closing));
    EXPECT_THAT(cluster.run("./crm_simulate -x cib -R -D graph >/dev/null && cat graph"),
                HasSubstr(R"("xvm-job-target-n2_stop_0 n2" -> "all_stop_0")"));
    EXPECT_EQ(look(), Work::abort);
    EXPECT_TRUE(next.nodes[1].is_reserved);
  }
  host.jobs[0].is_working = false;
  look();
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("xvm-job-target")));
}

TEST_F(JobsInCib, GuardTheStorageOfEachNodeThatAsksUntilNoGuestNeedsIt) {
  const auto add_storage = [&](const char* id) {
    cluster.add(fmt::format(R"(<clone id="{0}"><primitive id="{0}-fs" class="ocf" )"
                            R"(provider="pacemaker" type="Dummy"/></clone>)",
                            id),
                fmt::format(R"(<rsc_order id="o-{0}" first="{0}" then="web-rs"/>)", id));
    cluster.run("./happen -S");
  };
  add_storage("one");
  host.self = 1;
  look();
  add_storage("two");
  look();
  cluster.run("./happen -S");
  EXPECT_EQ(read().resources.size(), 3U);
  EXPECT_FALSE(next.nodes[0].is_guarded);
  const auto graph_after = [&](const std::string& change) {
    return cluster.run(
        fmt::format("cp cib before && ./{} >/dev/null 2>&1 && ./crm_simulate -x cib "
                    "-R -D graph >/dev/null && cat graph && mv before cib",
                    change));
  };
  const auto guards = [](const char* storage) {
    return HasSubstr(fmt::format(R"("ha-xvm.guard.{0}_stop_0 n2" -> "{0}-fs_stop_0 n2")", storage));
  };
  EXPECT_THAT(graph_after("crm_attribute -N n1 -n standby -v on"),
              AllOf(HasSubstr("one-fs_stop_0 n1"), Not(HasSubstr("ha-xvm.guard"))));
  EXPECT_THAT(graph_after("crm_attribute -N n2 -n standby -v on"),
              AllOf(guards("one"), guards("two")));
  EXPECT_THAT(graph_after("crm_resource --resource two --ban --node n2"),
              AllOf(Not(guards("one")), guards("two")));

  cluster.run(R"(sed -i -E 's/<rsc_order id="o-two"[^>]*>//g' cib)");
  next = decide(read(), host).next;
  ASSERT_EQ(change_cib(cluster.programs().crm, [&] { return snapshot->change_to(next); }), "");
  cluster.run("./happen -S");
  look();
  EXPECT_THAT(cluster.configuration(),
              AllOf(HasSubstr("ha-xvm.guard.one"), Not(HasSubstr("ha-xvm.guard.two"))));
  cluster.run(R"(sed -i -E 's/<rsc_order id="o-one"[^>]*>//g' cib)");
  host.self = 0;
  next = decide(read(), host).next;
  ASSERT_EQ(change_cib(cluster.programs().crm, [&] { return snapshot->change_to(next); }), "");
  EXPECT_THAT(cluster.configuration(), HasSubstr("ha-xvm.guard")) << "until it has stopped";
  cluster.run("./happen -S");
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("ha-xvm.guard")));
}

}  // namespace
}  // namespace xvm::agent
