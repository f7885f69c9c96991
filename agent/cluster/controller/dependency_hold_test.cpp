// Holds with dependencies from their beginning to their end, judged by Pacemaker's own scheduler.
#include "agent/cluster/controller/testing/controlled_cluster.hpp"
#include "agent/cluster/ocf/new_hold.hpp"
#include "model/jobs/hold_edit.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using node::HoldPurpose;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class DependencyHold : public ControlledCluster {
 protected:
  static std::string primitive(const std::string& id, const std::string& inside = "") {
    return fmt::format(
        "<primitive id='{}' class='ocf' provider='pacemaker' type='Dummy'>{}</primitive>", id,
        inside);
  }
  static std::string meta(const std::string& name, const std::string& value) {
    return fmt::format(
        "<meta_attributes id='{0}-set'><nvpair id='{0}' name='{0}' value='{1}'/></meta_attributes>",
        name, value);
  }
  static std::string needs(const std::string& dependent, const std::string& needed) {
    return fmt::format(
        "<rsc_order id='{0}-after' first='{1}' then='{0}'/>"
        "<rsc_colocation id='{0}-with' rsc='{0}' with-rsc='{1}' score='INFINITY'/>",
        dependent, needed);
  }
  void add_storage(const std::string& inside = primitive("fs")) const {
    cluster.add("<clone id='store'>" + inside + "</clone>", needs("web-rs", "store"));
  }
  pacemaker::HoldResult fail_to_drain(const std::string& target = "n2") const {
    cluster.put_in_standby("n1");
    return pacemaker::take_hold(crm, {"web-rs", node::HoldCause::failed_migration, "n1", target});
  }
  void run(HoldPurpose purpose) { EXPECT_EQ(review(purpose), ""); }
  // As any service does. `leaving`: the node where Pacemaker is about to be stopped.
  void revise(const std::string& leaving = "") const {
    const CibSnapshot s(crm, get("cib"));
    jobs::Configuration next = s.configuration;
    next.holds = jobs::HoldEdit(s, s.node_called(leaving)).revision();
    EXPECT_EQ(change_cib(crm, [&] { return s.change_to(next); }), "");
  }
  std::vector<std::string> planned() const {
    const Schedule next = crm.schedule(get("cib"));
    EXPECT_EQ(next.trouble, "");
    std::vector<std::string> all;
    for (const ScheduledAction& a : next.actions) {
      all.push_back(fmt::format("{} {} {}", a.action, a.subject.substr(0, a.subject.find(':')),
                                a.to.empty() ? a.from : a.to));
    }
    return all;
  }
};

TEST_F(DependencyHold, KeepsAClonedGroupUnderTheGuestAndLeavesNothingBehind) {
  add_storage("<group id='base'>" + primitive("dlm", meta("is-managed", "true")) + primitive("fs") +
              "</group>");
  cluster.put_in_standby("n1");
  const std::string before = cluster.configuration();
  EXPECT_EQ(fail_to_drain().error, "");
  cluster.fail();
  EXPECT_THAT(planned(), IsEmpty());
  run(HoldPurpose::check);
  EXPECT_THAT(marks().dependencies, ElementsAre("dlm", "fs"));
  EXPECT_THAT(planned(), IsEmpty());
  run(HoldPurpose::retry);
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(DependencyHold, ClearsAMonitorOfTheTargetThatHasOutlivedTheRefresh) {
  add_storage();
  EXPECT_EQ(fail_to_drain().error, "");
  cluster.run("./happen -i web-rs_monitor_10000@n2=7");
  run(HoldPurpose::retry);
  EXPECT_THAT(planned(), testing::Contains("migrate web-rs n2"));
}

TEST_F(DependencyHold, KeepsAMirrorPromotedUnderTheGuest) {
  cluster.run("for n in n1 n2; do ./crm_attribute -N $n -n master-drbd -v 10; done");
  cluster.add("<clone id='mirror'>" + meta("promotable", "true") + meta("promoted-max", "2") +
                  primitive("drbd") + "</clone>",
              "<rsc_order id='after' first='mirror' first-action='promote' then='web-rs' "
              "then-action='start'/>"
              "<rsc_colocation id='with' rsc='web-rs' with-rsc='mirror' with-rsc-role='Master' "
              "score='INFINITY'/>");
  EXPECT_EQ(fail_to_drain().error, "");
  run(HoldPurpose::check);
  EXPECT_THAT(marks().dependencies, ElementsAre("drbd"));
  EXPECT_THAT(planned(), IsEmpty());
}

TEST_F(DependencyHold, IsNoneWherePacemakerWouldStopTheStorageAllTheSame) {
  add_storage(primitive("fs",
                        "<meta_attributes id='always' score='INFINITY'><rule id='rule' score='1'>"
                        "<date_expression id='date' operation='gt' start='2000-01-01'/></rule>"
                        "<nvpair id='managed' name='is-managed' value='true'/></meta_attributes>"));
  EXPECT_THAT(fail_to_drain().error, HasSubstr("would stop fs"));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr(".xvm-")));
}

TEST_F(DependencyHold, TriesOneMoreNodeWhileTheAddressIsDown) {
  cluster.add_third_node();
  cluster.add(primitive("ip"), needs("ip", "web-rs"));
  cluster.run("./happen -i ip_stop_0@n1=0");
  EXPECT_EQ(fail_to_drain("n2").error, "");
  run(HoldPurpose::check);
  EXPECT_THAT(planned(), ElementsAre("migrate web-rs n3", "start ip n3"));
  EXPECT_THAT(fail_to_drain("n3").error, HasSubstr("ip must run with it"));
}

TEST_F(DependencyHold, EndsWhenAnotherNodeNeedsTheStorage) {
  add_storage();
  EXPECT_EQ(fail_to_drain().error, "");
  cluster.add_third_node();
  revise();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr(".xvm-")));
  EXPECT_TRUE(fail_to_drain().is_unsafe);
}

TEST_F(DependencyHold, EndsBeforePacemakerStopsOnAnyNodeOfTheStorage) {
  add_storage();
  EXPECT_EQ(fail_to_drain().error, "");
  revise("n2");
  EXPECT_THAT(planned(), ElementsAre("migrate web-rs n2", "stop fs n1"));
}

TEST_F(DependencyHold, GetsNoNodeFencedThatHasLeftWithTheStorage) {
  cluster.add_third_node();
  cluster.add("<primitive id='fence' class='stonith' type='fence_any'/>",
              "<rsc_location id='at' rsc='fence' node='n2' score='INFINITY'/>");
  add_storage();
  EXPECT_EQ(fail_to_drain().error, "");
  cluster.run(R"(sed -i '/"fencing"/s/false/true/; /node_state id="3"/{s/"online"/"offline"/;)"
              R"(s/"member"/"down"/g}' cib)");
  run(HoldPurpose::retry);
  cluster.run(R"(sed -i '/node_state id="3"/s/in_ccm="true"/in_ccm="false"/' cib)");
  EXPECT_THAT(planned(), ElementsAre("migrate web-rs n2", "stop fs n1"));
}

TEST_F(DependencyHold, KeepsTheStorageUnderAGuestThatAnAdministratorUnmanages) {
  add_storage();
  EXPECT_EQ(fail_to_drain().error, "");
  cluster.set_managed("false");
  revise();
  EXPECT_THAT(planned(), IsEmpty());
  cluster.set_managed("true");
  revise();
  EXPECT_THAT(planned(), ElementsAre("migrate web-rs n2", "stop fs n1"));
}

TEST_F(DependencyHold, KeepsThatStorageWhilePacemakerPlansNothingForIt) {
  add_storage();
  EXPECT_EQ(fail_to_drain().error, "");
  cluster.set_managed("false");
  const std::vector<std::pair<std::string, std::string>> interludes{
      {"./crm_attribute -n maintenance-mode -v true", "./crm_attribute -n maintenance-mode -D"},
      {"./crm_attribute -N n1 -n maintenance -v true", "./crm_attribute -N n1 -n maintenance -D"},
      {R"(./cibadmin --delete-all --force --xpath '//lrm_resource[@id="fs"]')", "true"}};
  for (const auto& [begin, end] : interludes) {
    cluster.run(begin);
    revise();
    EXPECT_THAT(marks().dependencies, ElementsAre("fs")) << begin;
    cluster.run(end);
  }
}

TEST_F(DependencyHold, ExtendsAndEndsAHoldOfVersion110) {
  add_storage();
  cluster.add(
      "<primitive id='web-rs'><meta_attributes id='meta'>"
      "<nvpair id='web-rs-is-managed.xvm-stay.was-true' name='is-managed' value='Off'/>"
      "</meta_attributes></primitive>",
      "");
  revise();
  EXPECT_THAT(cluster.configuration(),
              HasSubstr(R"(id="fs-is-managed.xvm-dependency" name="is-managed" value="OFF")"));
  run(HoldPurpose::check);
  EXPECT_THAT(cluster.configuration(),
              HasSubstr(R"(id="web-rs-is-managed" name="is-managed" value="true")"));
  EXPECT_THAT(marks().dependencies, IsEmpty());
}

TEST_F(DependencyHold, SendsNoGuestWhereAnotherWouldHaveToMakeWay) {
  cluster.add_third_node();
  cluster.add(primitive("other"),
              "<rsc_location id='at' rsc='other' node='n3' score='100'/>"
              "<rsc_colocation id='apart' rsc='other' with-rsc='web-rs' score='-INFINITY'/>");
  EXPECT_EQ(fail_to_drain().error, "");
  run(HoldPurpose::retry);
  EXPECT_THAT(planned(), ElementsAre("migrate web-rs n2"));
}

TEST_F(DependencyHold, ExtendsToAGuestThatAChainOfAntiColocationsWouldReboot) {
  cluster.add_third_node();
  cluster.add_guest("db-rs", "n3");
  cluster.run("./crm_resource -r db-rs --meta -p allow-migrate -v false");
  cluster.add(primitive("app"),
              "<rsc_location id='db-at' rsc='db-rs' node='n3' score='5000'/>"
              "<rsc_colocation id='one' rsc='app' with-rsc='db-rs' score='-INFINITY'/>"
              "<rsc_colocation id='two' rsc='web-rs' with-rsc='app' score='-INFINITY'/>");
  cluster.prefer("n3", "500");
  ASSERT_THAT(planned(), ElementsAre("migrate web-rs n3"));
  EXPECT_EQ(pacemaker::take_hold(crm, {"web-rs", node::HoldCause::failed_migration, "n1"}).error,
            "");
  revise();
  EXPECT_THAT(planned(), IsEmpty());
  run(HoldPurpose::retry);
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr(".xvm-")));
}

TEST_F(DependencyHold, BeginsForTheStorageOfAnUnmanagedGuestWhoseStopIsRefused) {
  add_storage();
  cluster.set_managed("false");
  EXPECT_EQ(fail_to_drain().error, "");
  EXPECT_THAT(marks().dependencies, IsEmpty());
  EXPECT_EQ(pacemaker::take_hold(crm, {"web-rs", node::HoldCause::refused_stop, "n1"}).error, "");
  EXPECT_THAT(marks().dependencies, ElementsAre("fs"));
}

// web-rs is left behind on n1, and app, which is ordered after it, is down.
class GuestLeftBehind : public DependencyHold {
 protected:
  void leave_it_behind() const {
    cluster.add("<primitive id='fence' class='stonith' type='fence_any'/>" + primitive("app"),
                "<rsc_location id='at' rsc='fence' node='n2' score='INFINITY'/>"
                "<rsc_location id='app-at' rsc='app' node='n2' score='INFINITY'/>"
                "<rsc_order id='later' first='web-rs' then='app'/>");
    EXPECT_EQ(pacemaker::take_hold(crm, {"web-rs", node::HoldCause::cancellation}).error, "");
    cluster.command("crm_resource", "true");  // its refresh would bring n1 back
    cluster.run("./happen -i app_stop_0@n2=0");
    cluster.run(R"(sed -i '/"fencing"/s/false/true/; /node_state id="1"/{s/"online"/"offline"/;)"
                R"(s/"member"/"down"/g}' cib)");
  }
  void stop_corosync() const {
    cluster.run(R"(sed -i '/node_state id="1"/s/in_ccm="true"/in_ccm="false"/' cib)");
  }
  // Returns where it was asked to shut down.
  std::string rescue(Seen seen) {
    std::string nodes;
    access.observe = [seen](auto&&...) { return seen; };
    access.send_shutdown = [&nodes](const Options&, const std::string& node) {
      nodes += node;
      return std::string();
    };
    access.could_boot = [](const Options&, const std::string& from, const std::string& to) {
      return from == "n1" && to == "n2";
    };
    run(HoldPurpose::rescue);
    return nodes;
  }
};

TEST_F(GuestLeftBehind, IsShutDownAndBootsElsewhereWhileCorosyncRunsOnItsNode) {
  add_storage();
  leave_it_behind();
  EXPECT_EQ(rescue(Seen::executing), "n1");
  EXPECT_EQ(rescue(Seen::defined), "");
  cluster.run("./happen -S");
  EXPECT_EQ(cluster.node_of("web-rs"), "n2");
  EXPECT_EQ(cluster.node_of("app"), "n2");
}

TEST_F(GuestLeftBehind, IsNotShutDownWhileItsFileSystemCannotFollow) {
  cluster.add(primitive("fs"), needs("web-rs", "fs"));
  leave_it_behind();
  EXPECT_EQ(rescue(Seen::executing), "");
  stop_corosync();
  EXPECT_EQ(rescue(Seen::executing), "n1");
}

TEST_F(GuestLeftBehind, IsNotShutDownOnANodeThatIsJoining) {
  leave_it_behind();
  cluster.run(
      R"(sed -i '/node_state id="1"/{s/"offline"/"online"/;s/join="down"/join="pending"/}' cib)");
  EXPECT_EQ(rescue(Seen::executing), "");
}

TEST_F(GuestLeftBehind, DoesNotBecomeOverdueWhileCorosyncRunsOnItsNode) {
  const auto becomes_overdue = [this] {
    const CibSnapshot s(crm, get("cib"));
    jobs::Host host{.self = s.node_called("n2"), .runs_jobs = false};
    (void)decide(s, host);
    return host.guests.front().memory.left_s != 0;
  };
  leave_it_behind();
  EXPECT_FALSE(becomes_overdue());
  stop_corosync();
  EXPECT_TRUE(becomes_overdue());
}

}  // namespace
}  // namespace xvm::agent
