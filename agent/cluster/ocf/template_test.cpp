// The template is tried with the tools that it is made for, on a file in place of a cluster.
#include "agent/cluster/ocf/cib_review.hpp"
#include "agent/cluster/ocf/cluster_plan.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/files/testing/real_folder.hpp"
#include "agent/system/process/command_run.hpp"

#include <gmock/gmock.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <iostream>
#include <set>

namespace xvm::agent::pacemaker {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const PlanWishes wishes{
    .resource = "web",
    .nodes = {"n1", "n2"},
    .affinities = {{AffinityKind::strong_negative, "db"}, {AffinityKind::weak_positive, "cache"}},
    .stays_after_failed_move = true};

class Template : public RealFolder {
 protected:
  Template() { shell("cibadmin --empty > " + cib()); }

  std::string cib() const { return path_ + "/cib.xml"; }

  std::string shell(const std::string& line) const {
    const CommandRun run = run_command({.program = "/bin/sh",
                                        .words = {"-c", "exec 2>&1; cd " + path_ + "; " + line},
                                        .timeout_ms = 240'000,
                                        .environment = tool_environment()});
    EXPECT_TRUE(run.succeeded()) << line << "\n" << run.note << "\n" << run.output;
    return run.output;
  }
  std::vector<std::string> tool_environment() const {
    std::vector<std::string> all = own_environment();
    all.push_back("CIB_file=" + cib());
    all.push_back("HOME=" + path_);
    return all;
  }
  void load(PlanSyntax syntax, const std::string& command) const {
    put("template", to_text(make_plan(wishes), syntax));
    shell(command);
  }
  // The two that the affinities name.
  void add_neighbours() const {
    for (const std::string name : {"db", "cache"}) {
      shell("cibadmin --create --scope resources --xml-text '<primitive id=\"" + name +
            "\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"/>'");
    }
  }

  // What counts, whatever the tools call it: elements with their values, without the ids that each
  // tool makes up.
  std::set<std::string> meaning() const {
    pugi::xml_document document;
    EXPECT_TRUE(document.load_file(cib().c_str()));
    std::set<std::string> found;
    for (const auto& each : document.select_nodes(
             "//crm_config//nvpair | //primitive//nvpair | //op | //rsc_colocation | "
             "//rsc_location | //primitive")) {
      const pugi::xml_node n = each.node();
      std::set<std::string> values{n.name()};
      for (const pugi::xml_attribute a : n.attributes()) {
        const std::string value = a.value();
        if (std::string_view(a.name()) != "id") {
          values.insert(std::string(a.name()) + "=" + (value == "0s" ? "0" : value));
        }
      }
      for (pugi::xml_node up = n.parent(); up; up = up.parent()) {
        if (std::string_view(up.name()) == "primitive") values.insert(up.attribute("id").value());
      }
      std::string text;
      for (const std::string& value : values) text += value + " ";
      found.insert(text);
    }
    return found;
  }
};

constexpr const char* load_xml = "cibadmin -M -c -o configuration -x template";

TEST_F(Template, IsLoadedAsItsFirstLineSays) {
  EXPECT_THAT(to_text(make_plan(wishes), PlanSyntax::xml),
              HasSubstr("cibadmin -M -c -o configuration -x FILE"));
  add_neighbours();
  load(PlanSyntax::xml, load_xml);
  EXPECT_THAT(get("cib.xml"), HasSubstr("stop_unexpected"));
}

TEST_F(Template, HasNoComplaintFromPacemaker) {
  add_neighbours();
  load(PlanSyntax::xml, load_xml);
  EXPECT_EQ(shell("crm_verify --verbose --xml-file cib.xml"), "");
}

TEST_F(Template, StartsTheGuestApartFromTheOneThatItIsToAvoid) {
  add_neighbours();
  load(PlanSyntax::xml, load_xml);
  const std::string plan =
      shell("crm_simulate --simulate --xml-file cib.xml --node-up n1 --node-up n2 --quorum 1");
  const auto place = [&](const std::string& name) {
    const std::string line = plan.substr(plan.rfind("* " + name + "\t"));
    return line.substr(0, line.find('\n')).substr(line.find("Started"));
  };
  EXPECT_THAT(place("web"), HasSubstr("Started n"));
  EXPECT_NE(place("web"), place("db")) << plan;
  EXPECT_EQ(place("web"), place("cache")) << plan;
}

TEST_F(Template, LeavesNothingToBeSaidOfItself) {
  add_neighbours();
  load(PlanSyntax::xml, load_xml);
  EXPECT_THAT(review_cib(get("cib.xml"), "web"), IsEmpty());
}

TEST_F(Template, IsComparedWithTheClusterThatRuns) {
  add_neighbours();
  load(PlanSyntax::xml, load_xml);
  put("corosync.conf", "nodelist {\n node {\n }\n node {\n }\n}\n");
  ::setenv("CIB_file", cib().c_str(), 1);
  const auto found = review_live_cluster("web", 60'000, path_ + "/corosync.conf");
  ::unsetenv("CIB_file");
  ASSERT_EQ(found.size(), 1u);
  EXPECT_THAT(found[0].text, HasSubstr("two nodes without two_node: 1"));
}

// A cluster that people have set up as they like: the template adds a guest, and that is all.
TEST_F(Template, LeavesEverythingElseAsItWas) {
  shell(R"(cibadmin --modify --allow-create --scope configuration --xml-text '<configuration>
      <crm_config><cluster_property_set id="cib-bootstrap-options">
        <nvpair id="q" name="no-quorum-policy" value="freeze"/>
        <nvpair id="m" name="migration-limit" value="5"/></cluster_property_set></crm_config>
      <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
      <resources><primitive id="power" class="stonith" type="fence_x"/>
        <group id="both"><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/></group>
        <primitive id="cache" class="ocf" provider="pacemaker" type="Dummy"/></resources>
      <constraints><rsc_location id="home" rsc="db" node="a" score="5"/></constraints>
      </configuration>')");
  const std::set<std::string> before = meaning();
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(get("cib.xml").c_str()));
  put("template",
      to_text(make_plan(wishes, cib.child("cib").child("configuration")), PlanSyntax::xml));
  shell(load_xml);
  const std::set<std::string> after = meaning();
  EXPECT_TRUE(std::includes(after.begin(), after.end(), before.begin(), before.end()));
  for (const std::string& one : after) {
    const bool is_ours = one.find("web") != std::string::npos ||
                         one.find("type=guest") != std::string::npos ||
                         one.find("stonith-enabled") != std::string::npos;
    EXPECT_TRUE(is_ours || before.count(one) > 0) << one;
  }
}

// What another agent looked after, with its group and constraints.
TEST_F(Template, TakesThePlaceOfAnotherResource) {
  add_neighbours();
  shell(R"(cibadmin --modify --allow-create --scope configuration --xml-text '<configuration>
      <resources><group id="both"><primitive id="web" class="ocf" provider="heartbeat"
        type="VirtualDomain"><instance_attributes id="old"><nvpair id="old-config" name="config"
        value="/web.xml"/></instance_attributes></primitive></group></resources>
      <constraints><rsc_colocation id="c" rsc="web" with-rsc="db" score="5"/></constraints>
      </configuration>')");
  PlanWishes replaces = wishes;
  replaces.replaces = true;
  put("template", to_text(make_plan(replaces), PlanSyntax::xml));
  shell("cibadmin --replace --xml-file template");
  const std::string cib = get("cib.xml");
  EXPECT_THAT(cib, HasSubstr("rsc_colocation"));
  EXPECT_THAT(cib, HasSubstr("<group id=\"both\">"));
  EXPECT_THAT(cib, Not(HasSubstr("VirtualDomain")));
  EXPECT_THAT(cib, Not(HasSubstr("old-config")));
  EXPECT_THAT(cib, HasSubstr("type=\"guest\""));
}

struct Tool {
  const char* name;
  PlanSyntax syntax;
  const char* load;
};

class TemplateOf : public Template, public testing::WithParamInterface<Tool> {};

TEST_P(TemplateOf, MeansTheSameAsTheXml) {
  const std::string program = "/usr/sbin/" + std::string(GetParam().name);
  if (::access(program.c_str(), X_OK) != 0) {
    std::cout << "skipped: no " << program << " here\n";
    GTEST_SKIP() << "no " << program << " here";
  }
  add_neighbours();
  load(PlanSyntax::xml, load_xml);
  const std::set<std::string> wanted = meaning();
  shell("cibadmin --empty > " + cib());
  add_neighbours();
  load(GetParam().syntax, GetParam().load);
  EXPECT_EQ(meaning(), wanted);
}

// --force and -F: the agents need not be installed where the template is tried.
INSTANTIATE_TEST_SUITE_P(
    Tools, TemplateOf,
    testing::Values(Tool{"pcs", PlanSyntax::pcs,
                         "pcs() { command pcs -f cib.xml --force \"$@\"; }; . ./template"},
                    Tool{"crm", PlanSyntax::crmsh, "crm -F configure load update template"}),
    [](const auto& one) { return std::string(one.param.name); });

TEST(Policy, HasTheTimesOfTheAgentsMetaData) {
  for (const settings::OperationAdvice& advised : settings::guest_operations) {
    bool found = false;
    for (const ActionAdvice& action : actions()) {
      if (action.name != advised.name) continue;
      found = true;
      EXPECT_EQ(action.timeout_s, advised.timeout_s) << action.name;
      EXPECT_EQ(action.interval_s, advised.interval_s) << action.name;
    }
    EXPECT_TRUE(found) << advised.name;
  }
}

}  // namespace

}  // namespace xvm::agent::pacemaker
