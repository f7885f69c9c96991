// The resolver against the installed Pacemaker, on configurations with competing sets.
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/system/process/testing/command_folder.hpp"
#include "model/machine/dice.hpp"

#include <fmt/format.h>

namespace xvm::agent::pacemaker {
namespace {

class CompetingSets : public CommandFolder {
 protected:
  // Up to three, each with a value of its own for that name. No "#default": beside other values,
  // it means something else in each version of Pacemaker.
  std::string sets(const char* element, const char* name) {
    std::string text;
    for (std::size_t i = dice_.below(4); i > 0; --i) {
      const std::string id = fmt::format("v{}", ++last_id_);
      const auto score = dice_.pick(std::array{"", "", R"(score="5")", R"(score="INFINITY")"});
      text += fmt::format(R"(<{0} id="{1}" {2}><nvpair id="{1}-p" name="{3}" value="{1}"/></{0}>)",
                          element, id, score, name);
    }
    return text;
  }
  std::string attributes() {
    return sets("instance_attributes", "domain") + sets("meta_attributes", "note");
  }
  static std::string cib(const std::string& options, const std::string& rest) {
    return fmt::format(
        R"(<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">)"
        R"(<configuration><crm_config>{}</crm_config><nodes><node id="1" uname="n1"/></nodes>)"
        "{}<constraints/></configuration><status/></cib>",
        options, rest);
  }
  std::string asked_of_pacemaker(const std::string& words) const {
    const std::string line = "CIB_file=" + at("cib") + " /usr/sbin/crm_resource -r web " + words;
    const CommandRun run =
        run_command({.program = "/bin/sh", .words = {"-c", line}, .timeout_ms = 120'000});
    return run.output.substr(0, run.output.find('\n'));
  }

 private:
  Dice dice_{1};
  unsigned last_id_ = 0;
};

TEST_F(CompetingSets, GiveTheParameterAndTheMetaAttributeThatPacemakerTakes) {
  for (int i = 0; i < 25; ++i) {
    std::string resources = R"(<resources><template id="t" class="ocf" provider="x" type="y">)";
    resources += attributes() + R"(</template><group id="g">)";
    resources += attributes() + R"(<primitive id="web" template="t">)";
    resources += attributes() + "</primitive></group></resources><rsc_defaults>";
    resources += sets("meta_attributes", "note") + "</rsc_defaults>";
    const std::string text = cib("", resources);
    put("cib", text, 0600);
    pugi::xml_document document;
    ASSERT_TRUE(document.load_string(text.c_str()));
    const pugi::xml_node all = document.child("cib").child("configuration");
    const CibValues values(all, with_id(all, "web"));
    EXPECT_EQ(values.parameter("domain"), asked_of_pacemaker("-g domain")) << text;
    EXPECT_EQ(values.meta("note"), asked_of_pacemaker("--meta -g note")) << text;
  }
}

TEST_F(CompetingSets, GiveTheClusterOptionThatTheSchedulerTakes) {
  const auto option = [](const char* id, const char* score, const char* value) {
    return fmt::format(R"(<cluster_property_set id="{0}" score="{1}"><nvpair id="{0}-m" )"
                       R"(name="maintenance-mode" value="{2}"/></cluster_property_set>)",
                       id, score, value);
  };
  for (const char* first : {"cib-bootstrap-options", "first"}) {
    for (const char* score : {"0", "INFINITY", "-1"}) {
      const std::string text =
          cib(option(first, "0", "true") + option("second", score, "false"),
              R"(<resources><primitive id="web" class="ocf" provider="x" type="y"/></resources>)");
      pugi::xml_document document;
      ASSERT_TRUE(document.load_string(text.c_str()));
      const Schedule schedule = CrmClient{}.schedule(text);
      ASSERT_EQ(schedule.status.resources.size(), 1U) << schedule.trouble;
      const pugi::xml_node all = document.child("cib").child("configuration");
      EXPECT_EQ(is_true(cluster_option(all, "maintenance-mode")),
                !schedule.status.resources[0].managed)
          << text;
    }
  }
}

}  // namespace
}  // namespace xvm::agent::pacemaker
