// Capacity on Pacemaker's own scheduler.
#include "agent/placement/capacity_keeper.hpp"

#include "agent/crm/placement_edits.hpp"
#include "agent/pacemaker/new_hold.hpp"
#include "agent/placement/free_room.hpp"
#include "agent/placement/node_memory.hpp"
#include "agent/service/testing/file_cluster.hpp"
#include "agent/store/testing/real_folder.hpp"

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
    EXPECT_TRUE(update_utilization(cluster.programs().crm, reports,
                                   [](const std::string& line) { ADD_FAILURE() << line; }));
    cluster.run("./happen -S");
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
  std::string told;
  EXPECT_TRUE(update_utilization(cluster.programs().crm, {},
                                 [&](const std::string& line) { told += line; }));
  cluster.run("./happen -S");
  EXPECT_NE(cluster.node_of("toy"), "");
  EXPECT_THAT(told, testing::HasSubstr("xvm capacity on"));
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

}  // namespace
}  // namespace xvm::agent
