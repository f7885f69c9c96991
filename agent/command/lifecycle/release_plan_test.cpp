#include "agent/command/lifecycle/release_plan.hpp"

#include "agent/command/lifecycle/node_cleanup.hpp"
#include "agent/command/lifecycle/testing/sample_cib.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/marked_attribute.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;

class Release : public testing::Test {
 protected:
  NextCib begin(const std::string& cib) {
    Schedule now{.status = {.nodes = {{.name = "n4"}}}};
    for (const std::string& node : online)
      now.status.nodes.push_back({.name = node, .online = true});
    for (const auto& [name, nodes] : cluster.places)
      now.status.resources.push_back({.id = name, .nodes = {nodes.begin(), nodes.end()}});
    return with_release_begun(cib, now, guests, run_scheduler);
  }
  std::string refreshed(const std::string& cib) const {
    return pacemaker::without_history(cib, {{"web", {}}});
  }

  const std::string web = "<primitive id='web' class='ocf' provider='ha-xvm' type='guest'/>";
  const std::string app = "<primitive id='app' class='ocf' provider='pacemaker' type='Dummy'/>";
  const std::string beside = "<rsc_colocation id='by' rsc='app' with-rsc='web' score='INFINITY'/>";
  const std::set<std::string> online{"n1", "n2", "n3"};
  SampleCib cluster{.resources = web + app, .places = {{"web", {"n1"}}, {"app", {"n1"}}}};
  std::vector<GuestToRelease> guests{
      {.order = {.resource = "web", .uri = "qemu:///system", .home = "n1"}, .is_active = true}};
};

TEST_F(Release, DeletesTheResourceOnlyOncePacemakerHasForgottenIt) {
  cluster.resources = "<group id='shop'>" + web + app + "</group>";
  const std::string begun = begin(cluster.xml()).configuration;
  EXPECT_EQ(count_in_cib(begun, "//resources/primitive[@id='web']//nvpair[@value='false']"), 1);
  EXPECT_EQ(count_in_cib(begun, "//crm_config//nvpair[@value='n1 n2 n3 n4']"), 1);
  EXPECT_EQ(begin(begun).configuration, "");
  const ReleaseStep early = next_release_step(begun, online);
  EXPECT_THAT(early.to_refresh, testing::ElementsAre("web"));
  EXPECT_EQ(early.configuration, "");
  const std::string done = next_release_step(refreshed(begun), online).configuration;
  EXPECT_EQ(count_in_cib(done, "//group/primitive"), 1);
  EXPECT_EQ(count_in_cib(done, "//*[@id='web' or @rsc='web']"), 0);
}

TEST_F(Release, RemovesWhatWouldBeLeftEmpty) {
  cluster.resources = "<group id='shop'>" + web + "</group>" + app;
  cluster.constraints =
      "<rsc_location id='home' rsc='shop' node='n1' score='5'/>"
      "<rsc_location id='stay' rsc='app' node='n1' score='5'/>"
      "<rsc_order id='both'><resource_set id='a'><resource_ref id='web'/></resource_set>"
      "<resource_set id='b'><resource_ref id='app'/></resource_set></rsc_order>";
  const std::string begun = begin(cluster.xml()).configuration;
  EXPECT_THAT(guests[0].notes,
              testing::ElementsAre("leaves constraint both", "removes the empty group shop",
                                   "removes constraint home"));
  EXPECT_EQ(count_in_cib(begun, "//resource_set"), 1);
}

TEST_F(Release, IsRefusedIfAnotherResourceWouldMove) {
  cluster.constraints = beside + "<rsc_location id='a' rsc='app' node='n2' score='5'/>" +
                        "<rsc_location id='b' rsc='web' node='n1' score='50'/>";
  EXPECT_THAT(begin(cluster.xml()).refusal, HasSubstr("would then move app"));
}

TEST_F(Release, IsRefusedIfTheGuestHasMovedSinceItWasExamined) {
  cluster.places["web"] = {"n2"};
  EXPECT_THAT(begin(cluster.xml()).refusal, HasSubstr("now has web on n2"));
}

TEST_F(Release, KeepsTheEncryptionThatAMistypedValueHasTurnedOn) {
  cluster.resources =
      "<template id='base' class='ocf' provider='ha-xvm' type='guest'><instance_attributes id='p'>"
      "<nvpair id='t' name='migrate_tls' value='ture'/></instance_attributes></template>"
      "<primitive id='web' template='base'/>";
  cluster.places.erase("app");
  guests[0].config = "/srv/web.xml";
  EXPECT_EQ(
      count_in_cib(begin(cluster.xml()).configuration, "//nvpair[starts-with(@value, '--tls')]"),
      1);
}

TEST_F(Release, ProtectsDependentsUntilVirtualDomainHasFoundTheGuest) {
  cluster.constraints = beside + "<rsc_location id='b' rsc='web' node='n1' score='50'/>";
  guests[0].config = "/srv/web.xml";
  const std::string begun = begin(cluster.xml()).configuration;
  EXPECT_EQ(count_in_cib(begun, "//primitive[@type='VirtualDomain']//*[@value='/srv/web.xml']"), 1);
  EXPECT_EQ(count_in_cib(begun, "//primitive[@id='app']//nvpair[@name='is-managed']"), 1);
  EXPECT_THAT(next_release_step(refreshed(begun), online).waits_for,
              HasSubstr("has not found web on n1"));
  const std::string probed = pacemaker::as_probed(begun, {{"web", {"n1"}}}, online);
  const std::string done = next_release_step(probed, online).configuration;
  EXPECT_EQ(count_in_cib(done, "//rsc_colocation"), 1);
  EXPECT_EQ(count_in_cib(done, "//nvpair[@name='is-managed']"), 0);
}

TEST_F(Release, IsRefusedDuringAJobOrADrain) {
  pugi::xml_document document;
  ASSERT_TRUE(pacemaker::load_cib(document, cluster.xml()));
  const pugi::xml_node cib = document.child("cib");
  const pugi::xml_node primitive = pacemaker::find_primitive(cib, "web");
  pacemaker::set_job(primitive, pacemaker::read_job_mark("stop shutting-down n1 -"));
  EXPECT_THAT(begin(pacemaker::to_raw_xml(cib)).refusal, HasSubstr("has not ended"));
  pacemaker::set_job(primitive, {});
  ASSERT_EQ(pacemaker::set_drain(cib, "n1", {jobs::DrainStage::blocked}), "");
  EXPECT_THAT(begin(pacemaker::to_raw_xml(cib)).refusal, HasSubstr("xvm undrain n1"));
}

TEST_F(Release, NamesWhatStandsInItsWay) {
  EXPECT_EQ(obstacle_to_release(cluster.xml(), "web", false), "");
  EXPECT_THAT(obstacle_to_release(cluster.xml(), "app", false), HasSubstr("not an ha-xvm"));
  cluster.constraints =
      "<rsc_location id='x' rsc-pattern='^w' node='n1' score='0' resource-discovery='exclusive'/>";
  EXPECT_THAT(obstacle_to_release(cluster.xml(), "web", false), HasSubstr("constraint x"));
  cluster.resources = "<clone id='many'>" + web + "</clone>";
  EXPECT_THAT(obstacle_to_release(cluster.xml(), "web", true), HasSubstr("clone"));
}

TEST(CleanupOrders, SurviveTheCibAndNameNoOtherDirectory) {
  pacemaker::CleanupOrder order{.resource = "web",
                                .uuid = "0f0e0d0c-0b0a-4908-8706-050403020100",
                                .state_directory = "/var/lib/ha-xvm",
                                .admin = "/global/a b",
                                .nodes = {"n1", "n2"}};
  pugi::xml_document configuration;
  pacemaker::put_cleanup_order(configuration, order);
  EXPECT_THAT(pacemaker::cleanup_orders(configuration), testing::ElementsAre(order));
  EXPECT_TRUE(is_well_formed(order));
  EXPECT_FALSE(is_well_formed({.resource = "..", .state_directory = "/var/lib/ha-xvm"}));
  EXPECT_FALSE(is_well_formed({.resource = "web", .uuid = "..", .state_directory = "/var"}));
  order.nodes.clear();
  pacemaker::put_cleanup_order(configuration, order);
  EXPECT_THAT(pacemaker::cleanup_orders(configuration), testing::IsEmpty());
}

}  // namespace
}  // namespace xvm::agent
