#include "agent/cluster/ocf/take_over_plan.hpp"
#include "agent/cluster/ocf/virtual_domain.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pugixml.hpp>

#include <sstream>

namespace xvm::agent::pacemaker {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::Pair;

std::string cib(const std::string& resources, const std::string& options = "",
                const std::string& more = "") {
  return "<cib epoch='7' num_updates='12' admin_epoch='1'><configuration><crm_config>" + options +
         "</crm_config><nodes><node id='1' uname='n1'/><node id='2' "
         "uname='n2'/></nodes><resources>" +
         resources + "</resources><constraints>" + more + "</constraints></configuration></cib>";
}

// `pcs resource create web VirtualDomain config=... migration_transport=ssh meta ...`
std::string by_pcs(const std::string& name, const std::string& more = "") {
  const std::string set = name + "-instance_attributes";
  return "<primitive id='" + name +
         "' class='ocf' type='VirtualDomain' provider='heartbeat'><instance_attributes id='" + set +
         "'><nvpair id='" + set + "-config' name='config' value='/etc/libvirt/qemu/" + name +
         ".xml'/><nvpair id='" + set +
         "-migration_transport' name='migration_transport' value='ssh'/></instance_attributes>"
         "<meta_attributes id='" +
         name + "-meta_attributes'><nvpair id='" + name +
         "-meta_attributes-allow-migrate' name='allow-migrate' value='true'/></meta_attributes>"
         "<operations><op id='" +
         name +
         "-monitor-interval-10s' name='monitor' interval='10s' timeout='30s'/></operations>" +
         more + "</primitive>";
}

pugi::xml_node find(const pugi::xml_document& document, const std::string& id) {
  return document.find_node([&](pugi::xml_node n) { return n.attribute("id").value() == id; });
}
// The resource in that configuration, without its parameters.
std::string frame_of(const std::string& cib_text, const std::string& resource) {
  pugi::xml_document document;
  EXPECT_TRUE(document.load_string(cib_text.c_str()));
  pugi::xml_node found = find(document, resource);
  while (found.remove_child("instance_attributes")) {
  }
  std::ostringstream out;
  found.print(out, "", pugi::format_raw);
  return out.str();
}
Parameters parameters_in(const std::string& cib_text, const std::string& resource) {
  pugi::xml_document document;
  EXPECT_TRUE(document.load_string(cib_text.c_str()));
  Parameters all;
  for (const pugi::xpath_node& pair :
       find(document, resource).select_nodes("instance_attributes/nvpair")) {
    all.emplace(pair.node().attribute("name").value(), pair.node().attribute("value").value());
  }
  return all;
}
// Without the numbers, which only grow.
std::string configuration(const std::string& cib_text) {
  pugi::xml_document document;
  EXPECT_TRUE(document.load_string(cib_text.c_str()));
  std::ostringstream out;
  document.child("cib").child("configuration").print(out, "", pugi::format_raw);
  return out.str();
}

const Places web_on_n1{{"web", {"n1"}}};
const TakeOverWishes with_admin{.admin = "/global/xvm"};
std::vector<std::string> obstacles(const TakeOverPlan& plan, std::size_t guest = 0) {
  std::vector<std::string> all;
  for (const Remark& r : plan.guests.at(guest).obstacles) all.push_back(r.parameter + r.text);
  return all;
}

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  return text.replace(text.find(from), from.size(), to);
}

TEST(TakeOverPlan, TakesACopyOfTheAgentUnlessItHasParametersOfItsOwn) {
  const std::string copy = replaced(by_pcs("web"), "'heartbeat'", "'local'");
  const TakeOverPlan plan = plan_take_over(cib(copy), {}, {});
  EXPECT_THAT(to_text(plan), HasSubstr("ocf:local:VirtualDomain becomes ocf:ha-xvm:guest"));
  EXPECT_THAT(ours_among(plan.begun, {{"web", {}}}), ElementsAre("web"));
  EXPECT_THAT(given_back(plan.begun), HasSubstr("provider=\"local\""));
  const std::string more = cib(replaced(copy, "name='migration_transport'", "name='warm_up'"));
  EXPECT_THAT(to_text(plan_take_over(more, {}, {})), HasSubstr("! warm_up: "));
  EXPECT_NE(plan_take_over(more, {.given_up = {"warm_up"}}, {}).begun, "");
}

TEST(TakeOverPlan, RefusesTwoResourcesOfOneGuest) {
  const std::string twin = replaced(by_pcs("spare"), "qemu/spare.xml", "qemu/web.xml");
  const TakeOverPlan plan = plan_take_over(cib(by_pcs("web") + twin), {}, {});
  EXPECT_EQ(plan.begun, "");
  EXPECT_THAT(to_text(plan), HasSubstr("! config: is also used by spare"));
}

TEST(TakeOverPlan, ChangesTheAgentAndItsParametersAlone) {
  const std::string before = cib(by_pcs("web",
                                        "<utilization id='u'><nvpair id='c' name='cpu' "
                                        "value='2'/></utilization>"));
  const TakeOverPlan plan = plan_take_over(before, with_admin, web_on_n1);
  EXPECT_EQ(plan.trouble, "");
  ASSERT_EQ(plan.guests.size(), 1u);
  EXPECT_THAT(parameters_in(plan.begun, "web"),
              ElementsAre(Pair("admin", "/global/xvm"), Pair("domain", "/etc/libvirt/qemu/web.xml"),
                          Pair("peer_uri", "qemu+ssh://%n/system")));
  std::string frame = frame_of(before, "web");
  frame.replace(frame.find("VirtualDomain"), 13, "guest");
  frame.replace(frame.find("heartbeat"), 9, "ha-xvm");
  EXPECT_EQ(frame_of(plan.begun, "web"), frame);
}

TEST(TakeOverPlan, KeepsGroupsConstraintsAndOtherResources) {
  const std::string ip = "<primitive id='ip' class='ocf' provider='heartbeat' type='IPaddr2'/>";
  const std::string order = "<rsc_order id='o' first='web' then='db'/>";
  const std::string before =
      cib("<group id='g'>" + ip + by_pcs("web") + "</group>" + by_pcs("db"), "", order);
  const TakeOverPlan plan = plan_take_over(before, {.resources = {"g"}, .admin = "/global/xvm"},
                                           {{"web", {"n1"}}, {"db", {"n2"}}});
  ASSERT_EQ(plan.guests.size(), 1u) << "db was not named";
  EXPECT_THAT(plan.begun, AllOf(HasSubstr("<rsc_order id=\"o\" first=\"web\" then=\"db\""),
                                HasSubstr("type=\"IPaddr2\""),
                                HasSubstr("<primitive id=\"db\" class=\"ocf\" "
                                          "type=\"VirtualDomain\"")));
  pugi::xml_document document;
  ASSERT_TRUE(document.load_string(plan.begun.c_str()));
  EXPECT_STREQ(find(document, "web").parent().attribute("id").value(), "g");
  EXPECT_EQ(find(document, "web").previous_sibling(), find(document, "ip"));
}

TEST(TakeOverPlan, PutsTheClusterIntoMaintenanceAndEndsIt) {
  for (const char* options :
       {"",
        "<cluster_property_set id='cib-bootstrap-options'><nvpair id='s' "
        "name='stonith-enabled' value='true'/></cluster_property_set>",
        "<cluster_property_set id='cib-bootstrap-options'><nvpair id='m' name='maintenance-mode' "
        "value='false'/></cluster_property_set>"}) {
    const std::string before = cib(by_pcs("web"), options);
    const TakeOverPlan plan = plan_take_over(before, with_admin, web_on_n1);
    EXPECT_THAT(plan.begun, HasSubstr("name=\"maintenance-mode\" value=\"true\""));
    const std::string end = concluded(plan.begun);
    EXPECT_THAT(end, Not(HasSubstr("name=\"maintenance-mode\" value=\"true\"")));
    EXPECT_THAT(end, HasSubstr("type=\"guest\""));
    EXPECT_EQ(unfinished(end), std::nullopt);
    EXPECT_EQ(concluded(end), "");
    // Given back, it is what it was to the last letter.
    const std::string back = given_back(plan.begun);
    EXPECT_THAT(back, HasSubstr("name=\"maintenance-mode\" value=\"true\""));
    EXPECT_EQ(configuration(concluded(back)), configuration(before));
  }
}

TEST(TakeOverPlan, HasANewNumberEachTime) {
  const TakeOverPlan plan = plan_take_over(cib(by_pcs("web")), with_admin, web_on_n1);
  EXPECT_THAT(plan.begun, HasSubstr("<cib epoch=\"8\" num_updates=\"0\" admin_epoch=\"1\""));
  EXPECT_THAT(given_back(plan.begun), HasSubstr("<cib epoch=\"9\""));
}

TEST(TakeOverPlan, RemembersInTheConfigurationWhatItWas) {
  const std::string before = cib(by_pcs("web") + by_pcs("off"));
  EXPECT_EQ(unfinished(before), std::nullopt);
  const TakeOverPlan plan = plan_take_over(before, with_admin, web_on_n1);
  const auto left = unfinished(plan.begun);
  ASSERT_TRUE(left);
  EXPECT_FALSE(left->gives_back);
  EXPECT_THAT(left->places, ElementsAre(Pair("off", IsEmpty()), Pair("web", ElementsAre("n1"))));
  EXPECT_TRUE(unfinished(given_back(plan.begun))->gives_back);
}

// crmsh writes short ids, and one that is shared as $id-ref.
TEST(TakeOverPlan, ReadsWhatOthersRefersTo) {
  const std::string shared =
      "<primitive id='a' class='ocf' provider='heartbeat' type='VirtualDomain'>"
      "<instance_attributes id='common'><nvpair id='h' name='hypervisor' value='xen:///'/>"
      "</instance_attributes><instance_attributes id='a-own'><nvpair id='ac' name='config' "
      "value='/a.xml'/></instance_attributes></primitive>"
      "<primitive id='b' class='ocf' provider='heartbeat' type='VirtualDomain'>"
      "<instance_attributes id-ref='common'/><instance_attributes id='b-own'><nvpair id='bc' "
      "name='config' value='/b.xml'/></instance_attributes></primitive>";
  const TakeOverPlan both = plan_take_over(cib(shared), with_admin, {});
  EXPECT_EQ(both.guests[0].after.at("uri"), "xen:///");
  EXPECT_EQ(both.guests[1].after.at("uri"), "xen:///");
  const TakeOverPlan one =
      plan_take_over(cib(shared), {.resources = {"a"}, .admin = "/global/xvm"}, {});
  EXPECT_THAT(obstacles(one), ElementsAre(HasSubstr("shares a part of its configuration with b")));
  EXPECT_EQ(one.begun, "");
}

// `crm configure rsc_template vm ocf:heartbeat:VirtualDomain ...; primitive web @vm ...`
TEST(TakeOverPlan, ChangesATemplateForAllThatUseIt) {
  const std::string outline =
      "<template id='vm' class='ocf' provider='heartbeat' type='VirtualDomain'>"
      "<instance_attributes id='vm-i'><nvpair id='vm-t' name='migration_transport' value='tcp'/>"
      "</instance_attributes><operations><op id='vm-m' name='monitor' interval='10s'/></operations>"
      "</template>";
  const auto user = [](const std::string& name) {
    return "<primitive id='" + name + "' template='vm'><instance_attributes id='" + name +
           "-i'><nvpair id='" + name + "-c' name='config' value='/" + name +
           ".xml'/></instance_attributes></primitive>";
  };
  const std::string before = cib(outline + user("web") + user("db"));
  const TakeOverPlan both = plan_take_over(before, with_admin, {});
  EXPECT_THAT(both.begun, HasSubstr("<template id=\"vm\" class=\"ocf\" provider=\"ha-xvm\" "
                                    "type=\"guest\"><operations>"));
  EXPECT_THAT(both.begun, HasSubstr("<primitive id=\"web\" template=\"vm\"><instance"));
  EXPECT_EQ(parameters_in(both.begun, "db").at("peer_uri"), "qemu+tcp://%n/system");
  EXPECT_EQ(configuration(concluded(given_back(both.begun))), configuration(before));
  const TakeOverPlan one =
      plan_take_over(before, {.resources = {"web"}, .admin = "/global/xvm"}, {});
  EXPECT_THAT(obstacles(one), ElementsAre(HasSubstr("with db")));
}

TEST(TakeOverPlan, TakesTheValueThatPacemakerTakes) {
  const auto with = [](const std::string& sets) {
    return plan_take_over(cib("<primitive id='web' class='ocf' provider='heartbeat' "
                              "type='VirtualDomain'>" +
                              sets + "</primitive>"),
                          with_admin, {})
        .guests.at(0)
        .after["domain"];
  };
  const std::string first = "<nvpair id='1' name='config' value='/first'/></instance_attributes>";
  const std::string last = "<nvpair id='2' name='config' value='/last'/></instance_attributes>";
  EXPECT_EQ(with("<instance_attributes id='a'>" + first + "<instance_attributes id='b'>" + last),
            "/last");
  EXPECT_EQ(with("<instance_attributes id='a' score='5'>" + first + "<instance_attributes id='b'>" +
                 last),
            "/first");
}

TEST(TakeOverPlan, KeepsARuleWhereTheValueMeansTheSame) {
  const auto at_night = [](const std::string& name) {
    return by_pcs("web",
                  "<instance_attributes id='night' score='2'><rule id='r' score='0'>"
                  "<date_expression id='e' operation='date_spec'><date_spec id='d' hours='0-5'/>"
                  "</date_expression></rule><nvpair id='n' name='" +
                      name + "' value='900'/></instance_attributes>");
  };
  const TakeOverPlan speed = plan_take_over(cib(at_night("migration_speed")), with_admin, {});
  EXPECT_THAT(speed.begun,
              HasSubstr("<nvpair id=\"n\" name=\"migrate_bandwidth\" value=\"900\"/>"));
  const TakeOverPlan other = plan_take_over(cib(at_night("migration_transport")), with_admin, {});
  EXPECT_THAT(obstacles(other), ElementsAre(HasSubstr("depends on a rule")));
}

TEST(TakeOverPlan, LeavesAloneWhomItWouldHarm) {
  EXPECT_THAT(obstacles(plan_take_over(cib("<clone id='c'>" + by_pcs("web") + "</clone>"),
                                       with_admin, web_on_n1)),
              ElementsAre(HasSubstr("part of the clone c")));
  EXPECT_THAT(obstacles(plan_take_over(cib(by_pcs("web")), with_admin, {{"web", {"n1", "n2"}}})),
              ElementsAre(HasSubstr("runs on n1 and n2 at once")));
  const std::string remote =
      "<meta_attributes id='r'><nvpair id='rn' name='remote-node' "
      "value='inside'/></meta_attributes>";
  EXPECT_THAT(obstacles(plan_take_over(cib(by_pcs("web", remote)), with_admin, web_on_n1)),
              ElementsAre(HasSubstr("is a node of this cluster")));
}

TEST(TakeOverPlan, GoesOnWithTheOthers) {
  const TakeOverPlan plan = plan_take_over(
      cib("<clone id='c'>" + by_pcs("many") + "</clone>" + by_pcs("web")), with_admin, web_on_n1);
  EXPECT_THAT(unfinished(plan.begun)->places, ElementsAre(Pair("web", ElementsAre("n1"))));
  EXPECT_THAT(to_text(plan), HasSubstr("many (is off) stays with VirtualDomain, because\n  ! is"));
}

TEST(TakeOverPlan, SaysWhomItDoesNotKnow) {
  const std::string all = cib(by_pcs("web") + "<primitive id='ip' type='IPaddr2'/>");
  const auto trouble = [&](const std::string& name) {
    return plan_take_over(all, {.resources = {name}}, {}).trouble;
  };
  EXPECT_EQ(trouble("wbe"), "the cluster has no resource wbe");
  EXPECT_EQ(trouble("ip"), "ip is not run by VirtualDomain");
  EXPECT_EQ(plan_take_over("no", {}, {}).trouble, "the cluster's configuration cannot be read");
}

TEST(TakeOverPlan, HasNothingToDoTwice) {
  const TakeOverPlan plan = plan_take_over(cib(by_pcs("web")), with_admin, web_on_n1);
  const TakeOverPlan again =
      plan_take_over(concluded(plan.begun), {.resources = {"web"}}, web_on_n1);
  EXPECT_EQ(again.trouble, "");
  EXPECT_THAT(again.guests, IsEmpty());
}

TEST(TakeOverPlan, TellsEachParameter) {
  EXPECT_EQ(to_text(plan_take_over(cib(by_pcs("web")), with_admin, web_on_n1)),
            "web (runs on n1): ocf:heartbeat:VirtualDomain becomes ocf:ha-xvm:guest\n"
            "  - config=/etc/libvirt/qemu/web.xml\n"
            "  - migration_transport=ssh\n"
            "  + admin=/global/xvm\n"
            "  + domain=/etc/libvirt/qemu/web.xml\n"
            "  + peer_uri=qemu+ssh://%n/system\n"
            "  * config: libvirt deletes /etc/libvirt/qemu/web.xml when the guest "
            "stops or leaves a node; each node keeps a copy in /var/lib/ha-xvm/web/domain.xml, "
            "which the saved resources name instead\n"
            "  * config: a restart no longer applies edits of the file: use xvm definition web "
            "--use FILE, or virsh edit on the running guest\n");
}

TEST(TakeOverPlan, LeavesAWayBackThatNeedsNoFileOfLibvirt) {
  const std::string before = cib(by_pcs("web") + by_pcs("db"));
  const std::string back =
      way_back(before, plan_take_over(before, {.resources = {"web"}}, web_on_n1));
  const TakeOverPlan again = plan_take_over(back, {}, web_on_n1);
  ASSERT_EQ(again.guests.size(), 2U);
  EXPECT_EQ(again.guests[0].before.at("config"), "/var/lib/ha-xvm/web/domain.xml");
  EXPECT_EQ(again.guests[1].before.at("config"), "/etc/libvirt/qemu/db.xml");
}

}  // namespace
}  // namespace xvm::agent::pacemaker
