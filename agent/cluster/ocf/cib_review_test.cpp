#include "agent/cluster/ocf/cib_review.hpp"
#include "agent/cluster/ocf/cluster_plan.hpp"
#include "agent/pacemaker/cib_values.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {

namespace {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;
using testing::IsEmpty;

// The template's configuration with one text in place of another.
std::vector<Deviation> review_with(const std::string& from, const std::string& to) {
  std::string xml = to_text(make_plan({}), PlanSyntax::xml);
  const std::size_t at = xml.find(from);
  EXPECT_NE(at, std::string::npos) << from << " is not in the template";
  if (at != std::string::npos) xml.replace(at, from.size(), to);
  return review_cib("<cib>" + xml + "</cib>", "web");
}

auto grave(const std::string& text) {
  return ElementsAre(
      AllOf(Field(&Deviation::is_grave, true), Field(&Deviation::text, HasSubstr(text))));
}
auto advises(const std::string& text) {
  return ElementsAre(
      AllOf(Field(&Deviation::is_grave, false), Field(&Deviation::text, HasSubstr(text))));
}

TEST(ReviewOfACib, FindsNothingInTheTemplate) { EXPECT_THAT(review_with("web", "web"), IsEmpty()); }

TEST(ReviewOfACib, WarnsOfATimeoutThatNoStartMeets) {
  EXPECT_THAT(review_with("timeout=\"300s\"", "timeout=\"300ms\""),
              grave("the start timeout is 300ms"));
}

TEST(ReviewOfACib, PredictsNoFailoverOnlyIfNoStartCanMeetTheTimeout) {
  EXPECT_TRUE(review_with("timeout=\"300s\"", "timeout=\"300ms\"").at(0).prevents_failover);
  EXPECT_FALSE(review_with("timeout=\"300s\"", "timeout=\"9s\"").at(0).prevents_failover);
}

TEST(ReviewOfACib, WarnsOfAnOldPacemaker) {
  const auto running = [](const std::string& version) {
    const std::string end = "</cluster_property_set>";
    return review_with(end, "<nvpair name='dc-version' value='" + version + "'/>" + end);
  };
  EXPECT_THAT(running("2.1.4-5.el9-dc6eb4362e"), grave("Pacemaker 2.1.4 may restart"));
  EXPECT_THAT(running("2.1.5-a3f44794f94"), IsEmpty());
  EXPECT_THAT(running("2.1.10-1.el9"), IsEmpty());
}

TEST(ReviewOfACib, WarnsOfWhatDelaysOrSpoilsARecovery) {
  const std::string end = "</cluster_property_set>";
  const auto with_option = [&](const std::string& name, const std::string& value) {
    return review_with(end, "<nvpair name='" + name + "' value='" + value + "'/>" + end);
  };
  EXPECT_THAT(with_option("transition-delay", "5s"), IsEmpty());
  EXPECT_THAT(with_option("transition-delay", "10min"), grave("transition-delay=10min delays"));
  EXPECT_THAT(with_option("startup-fencing", "off"), grave("started twice"));
  const std::string pair = R"(name="allow-migrate" value="true" />)";
  EXPECT_THAT(review_with(pair, pair + "<nvpair name='requires' value='quorum'/>"),
              grave("requires=quorum"));
  EXPECT_THAT(review_with(R"(name="start")", "name='start' start-delay='1h'"),
              grave("start-delay=1h"));
  EXPECT_THAT(review_with(R"(interval="1s")", "interval='1s' on-fail='ignore'"),
              grave("stays down"));
}

TEST(ReviewOfACib, AdvisesNoMigrationWithoutAConnection) {
  EXPECT_THAT(review_with("qemu+tls://%n/system", "none"),
              advises("recommended: allow-migrate=false"));
}

TEST(ReviewOfACib, OffersToEndAnAdministratorsHoldButNotTheAgents) {
  const std::string pair = R"(name="allow-migrate" value="true" />)";
  const auto held_by = [&](const std::string& attributes) {
    return review_with(pair, pair + R"(<nvpair name="is-managed" )" + attributes + "/>");
  };
  EXPECT_THAT(held_by(R"(id="m" value="false")"),
              ElementsAre(Field(&Deviation::cure, HasSubstr("is-managed"))));
  const auto ours = held_by(R"(id="m.xvm-retry" value="Off")");
  EXPECT_THAT(ours, advises("the agent keeps it unmanaged"));
  EXPECT_THAT(ours, ElementsAre(Field(&Deviation::cure, IsEmpty())));
}

TEST(ReviewOfACib, LeavesTheMaintenanceModeOfATakeOverToThatCommand) {
  const auto found = review_with("</cluster_property_set>",
                                 R"(<nvpair name="maintenance-mode" value="true"/>
    </cluster_property_set><cluster_property_set id="xvm-take-over">
    <nvpair value="&lt;take-over>&lt;guest resource='web'/>&lt;/take-over>"/>
    </cluster_property_set>)");
  EXPECT_THAT(found, grave("recovers no guest"));
  EXPECT_THAT(found,
              ElementsAre(Field(&Deviation::cure, "xvm take-over --from VirtualDomain web")));
}

TEST(ReviewOfACib, KnowsWhoseStorageMayComeWithIt) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<configuration><resources><primitive id="fs"/>
    <group id="g"><primitive id="first"/><primitive id="second"/><primitive id="migrates">
    <meta_attributes><nvpair name="allow-migrate" value="true"/></meta_attributes></primitive>
    </group><primitive id="ordered"/><primitive id="free"/></resources>
    <constraints><rsc_order first="fs" then="ordered"/></constraints></configuration>)"));
  for (const char* name : {"second", "ordered"}) {
    EXPECT_TRUE(follows_other_resources(cib.first_child(), name)) << name;
  }
  for (const char* name : {"first", "migrates", "free", "unknown"}) {
    EXPECT_FALSE(follows_other_resources(cib.first_child(), name)) << name;
  }
}

TEST(ReviewOfACib, FindsAnInvalidParameter) {
  EXPECT_THAT(
      review_with(R"(name="domain")", R"(name="on_io_error" value="resum"/><nvpair name="domain")"),
      grave("parameter on_io_error: invalid value 'resum'"));
}

TEST(ReviewOfACib, FindsFencingThatIsOff) {
  EXPECT_THAT(review_with(R"(name="stonith-enabled" value="true")",
                          R"(name="stonith-enabled" value="false")"),
              grave("the cluster's stonith-enabled=false; recommended: true (without fencing"));
}

TEST(ReviewOfACib, ReadsTheNewerNameOfTheOptionFirst) {
  const std::string old = R"(name="stonith-enabled" value="true")";
  EXPECT_THAT(review_with(old, old + R"(/><nvpair id="f" name="fencing-enabled" value="FALSE")"),
              grave("the cluster's fencing-enabled=FALSE; recommended: true"));
  EXPECT_THAT(review_with(old, R"(name="stonith-enabled" value="false"/>
                                  <nvpair id="f" name="fencing-enabled" value="true")"),
              IsEmpty());
}

TEST(ReviewOfACib, FindsThatNothingFences) {
  const std::string bare = R"(<cib><configuration><resources><primitive id="web"/></resources>
                              </configuration></cib>)";
  EXPECT_THAT(review_cib(bare, "web"),
              Contains(Field(&Deviation::text, HasSubstr("no fence device is configured"))));
}

TEST(ReviewOfACib, FindsAClusterThatGoesOnWithoutQuorum) {
  EXPECT_THAT(review_with(R"(value="stop")", R"(value="ignore")"),
              grave("no-quorum-policy=ignore"));
}

TEST(ReviewOfACib, FindsMoreMigrationsThanTheAgentLetsOut) {
  EXPECT_THAT(
      review_with(R"(name="migration-limit" value="2")", R"(name="migration-limit" value="-1")"),
      advises("migration-limit=-1; recommended: 2"));
}

TEST(ReviewOfACib, FindsThatASecondCopyWouldStopTheGoodOne) {
  EXPECT_THAT(review_with(R"(value="stop_unexpected")", R"(value="stop_start")"),
              advises("multiple-active=stop_start; recommended: stop_unexpected"));
}

TEST(ReviewOfACib, FindsAGuestThatNeverMigrates) {
  EXPECT_THAT(review_with(R"(name="allow-migrate")", R"(name="other")"),
              advises("allow-migrate is not set"));
}

TEST(ReviewOfACib, LetsAGuestBeThatIsNotToMigrate) {
  EXPECT_THAT(review_with(R"(name="allow-migrate" value="true" />)",
                          R"(name="allow-migrate" value="false"/></meta_attributes>
                          <instance_attributes id="x"><nvpair id="y" name="failover" value="normal"/>
                          </instance_attributes><meta_attributes id="z">)"),
              IsEmpty());
}

TEST(ReviewOfACib, FindsAStopThatIsTooShort) {
  EXPECT_THAT(review_with(R"(name="stop" interval="0" timeout="600s")",
                          R"(name="stop" interval="0" timeout="2min")"),
              advises("the stop timeout is 120 s; recommended: 600 s"));
}

TEST(ReviewOfACib, FindsPacemakersOwnTimeoutWhereNoneIsGiven) {
  EXPECT_THAT(
      review_with(R"(name="start" interval="0" timeout="300s")", R"(name="start" interval="0")"),
      advises("the start timeout is 20 s, Pacemaker's default; recommended: 300 s"));
}

TEST(ReviewOfACib, AcceptsHalfTheRecommendedTimeoutOfTheMonitor) {
  const std::string monitor = R"(name="monitor" interval="1s" timeout=)";
  EXPECT_THAT(review_with(monitor + R"("60s")", monitor + R"("30s")"), IsEmpty());
  EXPECT_THAT(review_with(monitor + R"("60s")", monitor + R"("29s")"),
              advises("the monitor timeout is 29 s; recommended: 60 s"));
}

TEST(ReviewOfACib, TakesTimeoutsFromTheDefaultsOfTheCluster) {
  EXPECT_THAT(review_with(R"(name="start" interval="0" timeout="300s" />)",
                          R"(name="start" interval="0"/>)")
                  .size(),
              1u);
  std::string xml = to_text(make_plan({}), PlanSyntax::xml);
  xml.replace(xml.find(R"( timeout="300s")"), 15, "");
  xml.replace(xml.find("</configuration>"), 0,
              R"(<op_defaults><meta_attributes id="o"><nvpair id="t" name="timeout" value="5min"/>
                 </meta_attributes></op_defaults>)");
  EXPECT_THAT(review_cib(xml, "web"), IsEmpty());
}

TEST(ReviewOfACib, FindsAGuestThatNobodyMonitors) {
  const std::string monitor = R"(name="monitor" interval="1s")";
  for (const char* no : {"false", "False", "off", "n", "0"}) {
    EXPECT_THAT(review_with(monitor, monitor + " enabled=\"" + no + "\""),
                grave("no monitor is configured"))
        << no;
  }
}

TEST(ReviewOfACib, FindsAFailedStopThatIsIgnored) {
  EXPECT_THAT(
      review_with(R"(name="stop" interval="0")", R"(name="stop" on-fail="ignore" interval="0")"),
      grave("on-fail=ignore"));
}

TEST(ReviewOfACib, FindsWhatAFailedMigrationMayNotDo) {
  const std::string op = R"(name="migrate_to" interval="0")";
  EXPECT_THAT(review_with(op, op + R"( on-fail="ignore")"),
              grave("assumes that the guest has migrated"));
  EXPECT_THAT(review_with(op, op + R"( on-fail="fence")"), advises("resets the node"));
  EXPECT_THAT(review_with(op, op + R"( on-fail="block")"), IsEmpty());
}

TEST(ReviewOfACib, FindsMetaAttributesOfTheGroupAndTheDefaults) {
  std::string xml = to_text(make_plan({}), PlanSyntax::xml);
  const std::string pair = R"(<nvpair id="web-meta_attributes-multiple-active" )"
                           R"(name="multiple-active" value="stop_unexpected" />)";
  ASSERT_NE(xml.find(pair), std::string::npos) << xml;
  xml.replace(xml.find(pair), pair.size(), "");
  xml.replace(
      xml.find("</configuration>"), 0,
      R"(<rsc_defaults><meta_attributes id="d">)" + pair + "</meta_attributes></rsc_defaults>");
  EXPECT_THAT(review_cib(xml, "web"), IsEmpty());
}

TEST(ReviewOfACib, SaysWhatItCannotRead) {
  EXPECT_THAT(review_cib("<cib", "web"), advises("cannot be read"));
  EXPECT_THAT(review_cib("", "web"), advises("cannot be read"));
  EXPECT_THAT(review_cib("<cib><configuration/></cib>", "web"), advises("has no resource web"));
}

}  // namespace

}  // namespace xvm::agent::pacemaker
