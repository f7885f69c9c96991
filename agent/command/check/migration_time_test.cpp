#include "agent/command/check/migration_time.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

// Of equal guests on n1.
std::string findings_on_time(std::size_t count, std::uint64_t memory_gib, const char* option = "") {
  pugi::xml_document cib;
  EXPECT_TRUE(cib.load_string(fmt::format(R"(<configuration>
    <crm_config><cluster_property_set id="options">{}</cluster_property_set></crm_config>
    <resources><primitive id="db">
    <meta_attributes id="meta"><nvpair name="allow-migrate" value="true"/></meta_attributes>
    <operations><op name="migrate_to" interval="0" timeout="10min"/></operations>
    </primitive></resources></configuration>)",
                                          option)
                                  .c_str()));
  ObservedCluster cluster;
  cluster.guests.assign(count, {.resource = "db", .home = "n1", .memory_kib = memory_gib << 20U});
  review_migration_time({cib.first_child(), cib.select_node("//primitive").node()},
                        cluster.guests.front(), cluster.findings);
  review_shutdown_time(cib.first_child(), cluster);
  std::string text;
  for (const CheckFinding& finding : cluster.findings) text += finding.text;
  return text;
}

TEST(TimeToMigrate, OfALargeGuestIsComparedWithItsTimeout) {
  EXPECT_EQ(findings_on_time(1, 40), "");
  EXPECT_THAT(findings_on_time(1, 64), testing::MatchesRegex(".* 595 s .* 540 s: .* to 2400 s"));
}

TEST(TimeToMigrate, IsNoneAtARebootWithAShutdownLock) {
  EXPECT_EQ(findings_on_time(5, 40), "");
  EXPECT_THAT(findings_on_time(1, 1, "<nvpair name='shutdown-lock' value='yes'/>"),
              testing::HasSubstr("stops its guests"));
}

}  // namespace
}  // namespace xvm::agent
