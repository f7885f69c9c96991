#include "agent/cluster/ocf/parameters.hpp"
#include "agent/cluster/ocf/meta_data.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pugixml.hpp>

#include <set>

namespace xvm::agent::pacemaker {

namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

using Values = std::map<std::string, std::string>;

Values with(Values more) {
  more.insert({{"domain", "web1"}, {"admin", "/global/xvm"}});
  return more;
}

std::vector<std::string> lines_of(const Taken& taken) {
  std::vector<std::string> lines;
  for (const ParameterError& e : taken.errors) lines.push_back(to_line(e));
  return lines;
}

TEST(Parameters, AreTheKeysOfTheFileButThoseOfAnotherClusterManager) {
  std::set<std::string_view> missing;
  for (const Key& key : config_keys()) missing.insert(key.name);
  for (const Parameter& p : parameters()) missing.erase(p.key);
  EXPECT_EQ(missing, (std::set<std::string_view>{"RS", "RG", "AFFINITIES", "ALLOW_201"}));
}

TEST(Parameters, DefaultsOfTheMetaDataAreThoseThatCount) {
  const Taken without = take_parameters(with({}));
  ASSERT_THAT(without.errors, IsEmpty());
  for (const Parameter& p : parameters()) {
    if (p.default_value.empty()) continue;
    const Taken given =
        take_parameters(with({{std::string(p.name), std::string(p.default_value)}}));
    EXPECT_THAT(given.errors, IsEmpty()) << p.name;
    EXPECT_EQ(given.settings.config, without.settings.config) << p.name;
    EXPECT_EQ(given.settings.stop_grace_s, without.settings.stop_grace_s) << p.name;
    EXPECT_EQ(given.settings.state_folder, without.settings.state_folder) << p.name;
  }
}

TEST(Parameters, TakeWhatTheClustersToolsWriteForYesAndNo) {
  for (const char* yes : {"true", "True", "1", "yes", "on"}) {
    EXPECT_EQ(take_parameters(with({{"migrate_tls", yes}})).settings.config.migration.tls, true)
        << yes;
  }
  EXPECT_FALSE(take_parameters(with({{"strict_peers", "0"}})).settings.config.strict_peers);
  EXPECT_THAT(lines_of(take_parameters(with({{"utilization", "maybe"}}))),
              ElementsAre("parameter utilization: invalid value 'maybe'; allowed: true, false"));
}

TEST(Parameters, MistypedEncryptionEncrypts) {
  const Taken taken = take_parameters(with({{"migrate_tls", "ture"}}));
  EXPECT_THAT(lines_of(taken), ElementsAre(HasSubstr("migrate_tls: invalid value 'ture'")));
  EXPECT_EQ(taken.settings.config.migration.tls, true);
}

TEST(Parameters, AHealthCheckMustFailThreeTimesUnlessToldOtherwise) {
  Values values = with({{"plugin_probe", "/bin/true"}});
  EXPECT_EQ(take_parameters(values).settings.config.plugin_failures, 3U);
  values["plugin_failures"] = "1";
  EXPECT_EQ(take_parameters(values).settings.config.plugin_failures, 1U);
}

TEST(Parameters, FailoverNeedsNoBlank) {
  const auto failover = [](const char* text) {
    return take_parameters(with({{"failover", text}})).settings.config.failover;
  };
  EXPECT_EQ(failover("migrate-live"), FailoverType::migrate_live);
  EXPECT_EQ(failover("migrate -live"), FailoverType::migrate_live);
  EXPECT_EQ(failover("migrate"), FailoverType::migrate);
}

TEST(Parameters, ForcedStopIsOneWithoutGrace) {
  EXPECT_EQ(take_parameters(with({{"force_stop", "true"}})).settings.stop_grace_s, 0u);
  EXPECT_EQ(take_parameters(with({{"force_stop", "false"}})).settings.stop_grace_s, std::nullopt);
  EXPECT_EQ(take_parameters(with({{"stop_grace", "90"}})).settings.stop_grace_s, 90u);
}

TEST(Parameters, EveryMistakeIsNamedAndLeavesTheDefault) {
  const Taken taken = take_parameters({{"domain", "a b"},
                                       {"migrate_slots", "many"},
                                       {"plugin_timeot", "3"},
                                       {"crm_feature_set", "3.16.2"}});
  EXPECT_THAT(lines_of(taken),
              ElementsAre(AllOf(HasSubstr("parameter domain: 'a b'"), HasSubstr("allowed: ")),
                          HasSubstr("parameter migrate_slots: 'many' is not a whole number"),
                          HasSubstr("plugin_timeot: unknown parameter; did you mean "
                                    "plugin_timeout?")));
  EXPECT_EQ(taken.settings.config.migration.slots, 2u);
}

TEST(Parameters, TakeWhatPeopleType) {
  const Taken t = take_parameters({{"domain", "web"},
                                   {"failover", "live"},
                                   {"stop_grace", "2min"},
                                   {"migrate_downtime", "1s"},
                                   {"migrate_auto_converge", "No"}});
  EXPECT_TRUE(t.errors.empty());
  EXPECT_EQ(t.settings.config.failover, FailoverType::migrate_live);
  EXPECT_EQ(t.settings.stop_grace_s, 120u);
  EXPECT_EQ(t.settings.config.migration.downtime_ms, 1000u);
  EXPECT_FALSE(t.settings.config.migration.auto_converge);
}

TEST(Parameters, StateDirLeadsToStateFolder) {
  const Taken t = take_parameters({{"domain", "web"}, {"state_dir", "/srv"}});
  ASSERT_EQ(t.errors.size(), 1u);
  EXPECT_THAT(to_line(t.errors[0]), testing::HasSubstr("did you mean state_folder?"));
}

TEST(Parameters, WithoutAFolderTheClusterKeepsTheClaims) {
  EXPECT_EQ(take_parameters({{"domain", "web"}}).settings.config.admin,
            admin_in_cluster("/var/lib/ha-xvm"));
  EXPECT_EQ(take_parameters({{"domain", "web"}, {"state_folder", "/srv"}}).settings.config.admin,
            admin_in_cluster("/srv"));
  // A mistake in it must not make a guest that is kept in a folder look like one that nobody has.
  EXPECT_EQ(take_parameters({{"domain", "web"}, {"admin", "global"}}).settings.config.admin, "");
}

TEST(Parameters, OfVirtualDomainAreNotTakenSilently) {
  EXPECT_THAT(lines_of(take_parameters(with({{"config", "/etc/web1.xml"}}))),
              ElementsAre(HasSubstr("config: unknown parameter")));
}

pugi::xml_document parsed() {
  pugi::xml_document document;
  const std::string text = meta_data({});
  EXPECT_TRUE(document.load_string(text.c_str()));
  return document;
}

TEST(MetaData, DeclaresNothingToACallerThatKnowsOcf11) {
  EXPECT_NE(meta_data({}).find("<!ATTLIST"), std::string::npos);
  const std::string text = meta_data({"OCF_RA_VERSION_MAJOR=1", "OCF_RA_VERSION_MINOR=1"});
  EXPECT_EQ(text.find("<!ATTLIST"), std::string::npos);
  EXPECT_TRUE(pugi::xml_document().load_string(text.c_str()));
}

TEST(MetaData, HasEveryParameterInTheOrderOfTheTable) {
  const pugi::xml_document document = parsed();
  pugi::xml_node node = document.select_node("//parameter").node();
  for (const Parameter& p : parameters()) {
    EXPECT_EQ(node.attribute("name").value(), p.name);
    EXPECT_EQ(node.attribute("required").as_bool(), p.required) << p.name;
    EXPECT_EQ(node.child("content").attribute("default").value(), p.default_value) << p.name;
    node = node.next_sibling();
  }
  EXPECT_FALSE(node);
}

TEST(MetaData, SaysWhichChangesNeedNoRestart) {
  const pugi::xml_document document = parsed();
  const auto reloadable = [&](const char* name) {
    const std::string path = std::string("//parameter[@name='") + name + "']";
    return document.select_node(path.c_str()).node().attribute("reloadable").as_bool();
  };
  EXPECT_TRUE(document.select_node("//action[@name='reload-agent']"));
  EXPECT_TRUE(reloadable("plugin_probe"));
  EXPECT_FALSE(reloadable("domain"));
  EXPECT_FALSE(reloadable("state_folder"));
  EXPECT_TRUE(reloadable("admin"));
}

}  // namespace

}  // namespace xvm::agent::pacemaker
