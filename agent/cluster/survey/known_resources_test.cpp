#include "agent/cluster/survey/known_resources.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

// Pacemaker's own commands, on a CIB in a file. No action has run on this node.
class ResourcesOfTheCib : public CommandFolder {
 protected:
  void SetUp() override {
    if (::access("/usr/sbin/cibadmin", X_OK) != 0) GTEST_SKIP() << "Pacemaker is not installed";
    ::setenv("CIB_file", at("cib").c_str(), 1);
  }
  void TearDown() override {
    ::unsetenv("CIB_file");
    (void)known_resources(at("state"));  // no later test gets this answer
  }

  std::vector<std::string> configure(const std::string& resources) {
    put("cib",
        fmt::format(R"(<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/>
<node id="3" uname="quorum"/></nodes><resources>{}</resources><constraints/>
</configuration><status/></cib>)",
                    resources),
        0600);
    return known_resources("/var/lib/ha-xvm", at("xvm_config"));
  }
  static std::string values(const std::string& id,
                            const std::map<std::string, std::string>& pairs) {
    std::string text;
    for (const auto& [name, value] : pairs) {
      text += fmt::format(R"(<nvpair id="{0}-{1}" name="{1}" value="{2}"/>)", id, name, value);
    }
    return fmt::format(R"(<instance_attributes id="{}-set">{}</instance_attributes>)", id, text);
  }
  static std::string guest(const std::string& id, const std::map<std::string, std::string>& pairs) {
    return fmt::format(R"(<primitive id="{}" class="ocf" provider="ha-xvm" type="guest">{})"
                       "</primitive>",
                       id, values(id, pairs));
  }
  std::string find(const std::string& name) {
    found = {};
    found.resource = name;
    found.node = "n2";
    found.cluster_commands = at("none");
    return complete(found, at("xvm_config"));
  }

  Options found;
};

TEST_F(ResourcesOfTheCib, AreFoundWhateverTheirParametersHold) {
  EXPECT_THAT(configure(guest("web-rs", {{"domain", "web"},
                                         {"state_folder", at("elsewhere")},
                                         {"heartbeat", "often"},
                                         {"plugin_probe", "/bin/test &quot;Bob's&quot;"}}) +
                        R"(<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/>)"),
              testing::AllOf(testing::Contains("web-rs"), testing::Not(testing::Contains("ip"))));
  ASSERT_EQ(find("web-rs"), "");
  EXPECT_EQ(found.state_folder, at("elsewhere"));
  EXPECT_THAT(parameter_mistakes("web-rs"),
              testing::ElementsAre(testing::StartsWith("parameter heartbeat: 'often'")));
  const Config config = settings_of(found);
  EXPECT_EQ(config.admin, admin_in_cluster(at("elsewhere")));
  EXPECT_EQ(config.plugin_probe, "/bin/test \"Bob's\"");
  EXPECT_THAT(config.nodelist, testing::ElementsAre("n1", "n2", "quorum"));
  EXPECT_THAT(known_resources(at("another"), at("xvm_config")), testing::IsEmpty());
}

TEST_F(ResourcesOfTheCib, InheritFromTheirTemplateAndGroup) {
  configure(R"(<template id="t" class="ocf" provider="ha-xvm" type="guest">)" +
            values("t", {{"admin", "/template"}, {"domain", "any"}}) + "</template>" +
            R"(<group id="g">)" + values("g", {{"admin", "/group"}, {"nodelist", "n2,n1"}}) +
            R"(<primitive id="db-rs" template="t">)" + values("db", {{"domain", "db"}}) +
            "</primitive></group>");
  ASSERT_EQ(find("db-rs"), "");
  EXPECT_EQ(settings_of(found).domain.text, "db");
  EXPECT_EQ(settings_of(found).admin, "/template");
  EXPECT_THAT(settings_of(found).nodelist, testing::ElementsAre("n2", "n1"));
}

TEST_F(ResourcesOfTheCib, AnswerToTheNameOfTheirGuestWhereThatIsUnambiguous) {
  const std::string file = put("guest.xml",
                               "<domain type='kvm'><name>mail</name><memory>1</memory>"
                               "<os><type>hvm</type></os></domain>",
                               0600);
  configure(guest("a", {{"domain", "b"}}) + guest("b", {{"domain", "web"}}) +
            guest("c", {{"domain", file}}) + guest("d", {{"domain", "twice"}}) +
            guest("e", {{"domain", "twice"}}));
  for (const auto& [name, resource] : {std::pair("web", "b"), {"b", "b"}, {"mail", "c"}}) {
    EXPECT_EQ(find(name), "");
    EXPECT_EQ(found.resource, resource);
  }
  EXPECT_EQ(find("twice"), "guest 'twice' has several resources; specify one of: d, e");
  EXPECT_THAT(find("nobody"), testing::StartsWith("no resource 'nobody' is known here"));
  EXPECT_THAT(find("n1"), testing::HasSubstr("n1 is a node"));
}

TEST_F(ResourcesOfTheCib, AreNotGuessedAt) {
  configure(guest("typo", {{"domain", "web"}, {"admin", "relative"}}) +
            R"(<primitive id="ruled" class="ocf" provider="ha-xvm" type="guest">)" +
            values("ruled", {{"domain", "db"}}) +
            R"(<instance_attributes id="on-n1"><rule id="r" score="INFINITY">
<expression id="x" attribute="#uname" operation="eq" value="n1"/></rule>
<nvpair id="there" name="admin" value="/mnt"/></instance_attributes></primitive>)");
  EXPECT_THAT(find("typo"), testing::StartsWith("typo: parameter admin: "));
  EXPECT_THAT(find("ruled"), testing::HasSubstr("depend on a rule"));
}

}  // namespace
}  // namespace xvm::agent
