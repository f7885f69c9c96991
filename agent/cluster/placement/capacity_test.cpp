// Capacity on Pacemaker's own scheduler.
#include "model/jobs/capacity.hpp"
#include "agent/cluster/controller/capacity_view.hpp"
#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/cluster/placement/free_room.hpp"
#include "agent/cluster/placement/node_memory.hpp"
#include "agent/cluster/placement/priority_edits.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/transient_amounts.hpp"
#include "agent/resource/ocf/capacity_repair.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

// Each guest has 400 MiB.
class KeptCapacity : public RealFolder {
 protected:
  KeptCapacity() {
    cluster.add_guest("toy", "n2");
    cluster.add(R"(<primitive id="fence" class="stonith" type="fence_dummy"/>)", "");
    cluster.run(
        "./crm_attribute -n xvm-memory-overcommit -v 1 && ./crm_attribute -n stonith-enabled -v "
        "true");
  }
  void update() {
    std::vector<NodeValue> reports;
    for (const auto& [node, limit] : limits) {
      placement::NodeMemory memory{8'000, limit};
      for (const char* guest : {"web-rs", "toy"}) {
        if (cluster.node_of(guest) == node)
          memory.domains.push_back({"", "", guest, placement::memory_name, 400});
      }
      reports.push_back({node, to_attribute(memory)});
    }
    EXPECT_EQ(keep(reports), jobs::CapacityNews::none);
    cluster.run("./happen -S");
  }
  // As the node that keeps the capacity.
  jobs::CapacityNews keep(const std::vector<NodeValue>& reports) const {
    const CrmClient crm = cluster.programs().crm;
    CibSnapshot s(crm, crm.cib().query().output);
    set_memory_reports(s, reports);
    const auto member = std::ranges::find_if(s.nodes, &jobs::NodeState::is_member);
    member->service = jobs::Service::running;
    jobs::Host host{.self = static_cast<jobs::Node>(member - s.nodes.begin())};
    jobs::Decision decision{s.configuration};
    jobs::Look look(s, host, decision);
    keep_capacity(look);
    EXPECT_EQ(change_cib(crm, [&] { return s.change_to(decision.next); }), "");
    return decision.capacity;
  }
  std::string priority_of(const std::string& id) const {
    return cluster.run("./crm_resource -Q -r " + id + " --meta -g priority 2>/dev/null || :");
  }
  void lose(const std::string& node) const { cluster.run("./happen -S --node-fail " + node); }

  FileCluster cluster{path_};
  std::map<std::string, std::int64_t> limits{{"n1", 600}, {"n2", 600}};
};

TEST_F(KeptCapacity, LetsTheHigherPriorityRunAsPredicted) {
  cluster.run("./crm_resource -r web-rs --meta -p priority -v 10");
  update();
  EXPECT_THAT(warnings_of_node_loss(cluster.programs().crm, cluster.programs().crm.read()),
              testing::ElementsAre("if n1 fails, there is no room for toy (shut down on n2)",
                                   "if n2 fails, there is no room for toy"));
  lose("n1");
  EXPECT_EQ(cluster.node_of("web-rs"), "n2");
  EXPECT_EQ(cluster.node_of("toy"), "");
  limits["n2"] = 800;
  update();
  EXPECT_EQ(cluster.node_of("toy"), "n2");
}

TEST_F(KeptCapacity, DisturbsNoGuestForAHigherPriorityThatHasRoomElsewhere) {
  cluster.add_third_node();
  limits["n3"] = 400;
  cluster.run("./crm_resource -r web-rs --meta -p priority -v 10");
  update();
  EXPECT_EQ(cluster.node_of("web-rs"), "n1");
  lose("n1");
  EXPECT_EQ(cluster.node_of("web-rs"), "n3");
  EXPECT_EQ(cluster.node_of("toy"), "n2");
  update();
  EXPECT_THAT(cluster.configuration(), testing::Not(testing::HasSubstr("xvm-room-for")));
}

TEST_F(KeptCapacity, StartsTheGuestsAgainAfterAToolHasRemovedPartOfIt) {
  update();
  const auto remove = [&](const std::string& path) {
    cluster.run("./cibadmin --delete-all --force --xpath '" + path + "' && ./happen -S");
  };
  remove("//nodes//utilization");
  EXPECT_EQ(cluster.node_of("toy"), "");
  update();
  EXPECT_NE(cluster.node_of("toy"), "");

  remove(R"(//nodes//utilization | //nvpair[@name="xvm-memory-overcommit"])");
  EXPECT_EQ(cluster.node_of("toy"), "");
  EXPECT_EQ(keep({}), jobs::CapacityNews::half_removed);
  cluster.run("./happen -S");
  EXPECT_NE(cluster.node_of("toy"), "");
  EXPECT_THAT(cluster.configuration(), testing::Not(testing::HasSubstr("xvm-")));
}

TEST_F(KeptCapacity, KeepsTheRoomOfAGuestInMaintenance) {
  cluster.run("./crm_resource -r web-rs --meta -p priority -v 10");
  update();
  cluster.run("./crm_resource -r toy --meta -p maintenance -v true && ./happen -S");
  const auto warnings = [this] {
    return warnings_of_node_loss(cluster.programs().crm, cluster.programs().crm.read());
  };
  const auto waits = testing::Contains("if n1 fails, there is no room for web-rs");
  EXPECT_THAT(warnings(), testing::Not(waits)) << "Pacemaker alone overfills n2";
  update();
  EXPECT_THAT(warnings(), waits);
  lose("n1");
  EXPECT_EQ(cluster.node_of("web-rs"), "");
  cluster.run("./crm_resource -r toy --meta -d maintenance && ./happen -S");
  update();
  EXPECT_EQ(cluster.node_of("web-rs"), "n2");
  EXPECT_THAT(cluster.configuration(), testing::Not(testing::HasSubstr("movable")));
}

TEST_F(KeptCapacity, StopsNoHealthyGuestForOneOfTheSamePriority) {
  update();
  EXPECT_THAT(warnings_of_node_loss(cluster.programs().crm, cluster.programs().crm.read()),
              testing::ElementsAre("if n1 fails, there is no room for web-rs",
                                   "if n2 fails, there is no room for toy"));
}

TEST_F(KeptCapacity, StopsNothingForAShrunkenNodeOrForUtilizationThatWasIgnored) {
  cluster.run("./crm_resource -r toy --utilization -p disks -v 2");
  limits["n2"] = 100;
  update();
  cluster.run("./crm_resource -r toy --utilization -p cpu -v 2 && ./happen -S");
  EXPECT_THAT(cluster.configuration(), testing::HasSubstr("placement-strategy"));
  EXPECT_EQ(cluster.node_of("toy"), "n2");
}

TEST_F(KeptCapacity, StartsAGuestThatOnlyAWishKeepsDown) {
  cluster.run("sed -i s/pacemaker-3.0/pacemaker-3.7/ cib");
  cluster.add_third_node();
  cluster.add("", R"(<rsc_colocation id="xvm-rule-c" rsc="toy" with-rsc="web-rs" score="-20"/>)");
  limits = {{"n1", 800}, {"n2", 600}, {"n3", 100}};
  update();
  lose("n2");
  EXPECT_EQ(cluster.node_of("toy"), "");
  update();
  cluster.run("./crm_resource -r toy --clear && ./happen -S");
  EXPECT_EQ(cluster.node_of("toy"), "n1");
}

TEST_F(KeptCapacity, AllowsNoHoldOfAGuestThatMakesWay) {
  cluster.add_third_node();
  limits["n3"] = 600;
  cluster.run("./crm_resource -r web-rs --meta -p priority -v 10");
  cluster.prefer("n3", "-INFINITY");
  update();
  const auto hold = [this] {
    return pacemaker::take_hold(cluster.programs().crm, {"toy", node::HoldCause::failed_migration});
  };
  cluster.run("cp cib whole && ./happen --node-fail n1");
  EXPECT_THAT(hold().error, testing::HasSubstr("toy has to make room"));
  cluster.run("cp whole cib");
  cluster.put_in_standby("n2");
  EXPECT_EQ(hold().error, "");
}

TEST_F(KeptCapacity, GivesAWaitingGuestNoRoomOfOneThatIsHeldAndRefreshed) {
  update();
  cluster.put_in_standby("n2");
  cluster.run("./happen -S");
  const CrmClient crm = cluster.programs().crm;
  ASSERT_EQ(pacemaker::take_hold(crm, {"web-rs"}).error, "");
  cluster.run(R"(./cibadmin -D --xpath '//node_state[@id="1"]//lrm_resource[@id="web-rs"]')");
  EXPECT_EQ(crm.read().describe_actions(), "");
}

TEST_F(KeptCapacity, KeepsTheRoomOfARefreshedGuestWhenAnotherIsHeld) {
  update();
  const CrmClient crm = cluster.programs().crm;
  ASSERT_EQ(pacemaker::take_hold(crm, {"web-rs"}).error, "");
  cluster.run(R"(./cibadmin -D --xpath '//node_state[@id="1"]//lrm_resource[@id="web-rs"]')");
  ASSERT_EQ(pacemaker::take_hold(crm, {"toy"}).error, "");
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(crm.cib().query().output.c_str()));
  auto nodes = pacemaker::read_capacity(cib.child("cib").child("configuration")).nodes;
  EXPECT_EQ(nodes["n1"]["movable-xvm-memory"], 200);
  EXPECT_EQ(nodes["n2"]["movable-xvm-memory"], 200);
}

TEST_F(KeptCapacity, IsRepairedByAStopAndKeepsTheNodeAttributes) {
  update();
  const CrmClient crm = cluster.programs().crm;
  const auto repairs = [&](const std::string& meanwhile) {
    const Schedule now = crm.read();
    pugi::xml_document cib;
    EXPECT_TRUE(cib.load_string(now.cib.c_str()));
    cluster.run(meanwhile);
    return pacemaker::repair_capacity(crm, cib.child("cib"), now.status.places());
  };
  EXPECT_FALSE(repairs("./crm_attribute -N n1 -n rack -v old"));
  cluster.run("./cibadmin --delete-all --force --xpath //nodes//utilization");
  EXPECT_NE(crm.read().describe_actions(), "");
  EXPECT_TRUE(repairs("./crm_attribute -N n1 -n rack -v new"));
  EXPECT_EQ(crm.read().describe_actions(), "");
  EXPECT_EQ(cluster.run("./crm_attribute -N n1 -n rack -G -q"), "new\n");
}

TEST_F(KeptCapacity, HasTransientCopiesFromPacemaker216On) {
  update();
  cluster.command("attrd_updater", R"(echo "$@" >>said)");
  pugi::xml_document document;
  ASSERT_TRUE(document.load_string(cluster.run("./cibadmin --query").c_str()));
  const auto said_for = [&](const char* feature_set) {
    pacemaker::set_attribute(document.child("cib"), "crm_feature_set", feature_set);
    const pugi::xml_node root = document.child("cib");
    if (const auto copies = pacemaker::read_transient_amounts(root, {"n2"})) {
      const placement::Capacity present = pacemaker::read_capacity(root.child("configuration"));
      EXPECT_TRUE(pacemaker::write_transient_amounts(cluster.programs().crm,
                                                     copy_amounts(present, *copies)));
    }
    return cluster.said();
  };
  EXPECT_EQ(said_for("3.9.0"), "");
  EXPECT_EQ(said_for("3.19.0"), "--utilization --node n2 --name xvm-memory --update=600\n");
}

TEST_F(KeptCapacity, MovesTheOptionsOf120OutOfPacemakersOwnSet) {
  cluster.run(R"(./cibadmin --delete-all --force --xpath '//nvpair[@name="xvm-memory-overcommit"]'
    ./cibadmin -M -c -o crm_config -X '<crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="a" name="xvm-memory-overcommit" value="1.5"/>
      <nvpair id="b" name="xvm-memory-reserve" value="7800"/>
      </cluster_property_set></crm_config>')");
  limits = {{"n1", 9'000}, {"n2", 9'000}};
  update();
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(cluster.configuration().c_str()));
  const auto settings =
      pacemaker::read_capacity(cib.first_child()).settings.value_or(placement::CapacitySettings{});
  EXPECT_EQ(settings.overcommit, 1.5);
  EXPECT_EQ(settings.reserve, 7'800);
  EXPECT_EQ(cib.select_nodes("//*[@id='ha-xvm-capacity']/nvpair").size(), 2);
  EXPECT_FALSE(cib.select_node("//*[@id='cib-bootstrap-options']/*[starts-with(@name,'xvm')]"));
}

TEST_F(KeptCapacity, LetsAPriorityHoldInsideAGroup) {
  cluster.run(R"(./crm_resource -r web-rs --meta -p priority -v 10
    sed -i '/<primitive id="web-rs"/,/<.primitive>/{s|<primitive|<group id="shop">&|
      s|</primitive>|&</group>|}' cib)");
  update();
  update();
  lose("n1");
  EXPECT_EQ(cluster.node_of("web-rs"), "n2");
  EXPECT_EQ(cluster.node_of("toy"), "");
}

TEST_F(KeptCapacity, LetsAPriorityHoldForWhatTheGuestNeeds) {
  cluster.add_guest("db", "n2");
  cluster.add("", R"(<rsc_order id="o" first="web-rs" then="db"/>)");
  cluster.run(R"(./crm_resource -r db --meta -p priority -v 10
    ./crm_resource -r toy --meta -p priority -v 5
    ./crm_resource -r web-rs --meta -p priority -v 2)");
  update();
  update();
  lose("n1");
  EXPECT_EQ(cluster.node_of("web-rs"), "n2");
  EXPECT_EQ(cluster.node_of("db"), "n2");
  EXPECT_EQ(cluster.node_of("toy"), "");
}

TEST_F(KeptCapacity, GivesANeededGuestBackThePriorityThatWasLastSet) {
  const std::string untie = R"(./cibadmin --delete --xml-text '<rsc_order id="o"/>')";
  const auto tie = [&] {
    cluster.add("", R"(<rsc_order id="o" first="web-rs" then="toy"/>)");
    update();
    EXPECT_EQ(priority_of("web-rs"), "10\n");
  };
  update();
  cluster.run("./crm_resource -r toy --meta -p priority -v 10");
  tie();
  cluster.run(untie);
  update();
  EXPECT_EQ(priority_of("web-rs"), "");
  tie();
  cluster.run("./crm_resource -r web-rs --meta -p priority -v 3");
  update();
  EXPECT_EQ(priority_of("web-rs"), "10\n");
  cluster.run(untie);
  update();
  EXPECT_EQ(priority_of("web-rs"), "3\n");
  tie();
  const CrmClient crm = cluster.programs().crm;
  const CibSnapshot s(crm, crm.cib().query().output);
  jobs::Configuration next = s.configuration;
  next.edits = with_effects_of_priority(
      s, crm, {.attributes = {{placement::Section::meta, "web-rs", "priority", "10"}}});
  ASSERT_EQ(change_cib(crm, [&] { return s.change_to(next); }), "");
  cluster.run(untie);
  update();
  EXPECT_EQ(priority_of("web-rs"), "10\n");
}

}  // namespace
}  // namespace xvm::agent
