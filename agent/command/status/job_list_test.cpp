#include "agent/command/status/job_list.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(JobList, CreditsEachJobToItsOwnRequestOrToItsDrain) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<configuration><nodes><node uname="n1"><instance_attributes>
    <nvpair name="xvm-drain" value="migrating id=7"/>
    <nvpair name="xvm-request"
      value='{"id":7,"user":"root","node":"n2","at_ms":1000,"reason":"new\u001bkernel"}'/>
    </instance_attributes></node></nodes><resources>
    <primitive id="web"><meta_attributes>
      <nvpair name="xvm-job" value="evacuate migrating n1 n3 id=8"/></meta_attributes></primitive>
    <primitive id="db"><meta_attributes><nvpair name="xvm-job" value="stop queued n2 -"/>
      <nvpair name="xvm-request" value='{"id":3,"user":"old","node":"n2","at_ms":1,"reason":""}'/>
    </meta_attributes></primitive></resources></configuration>)"));
  const JobList list = list_jobs(cib);
  std::vector<std::string> credits;
  for (const ListedJob& job : list.jobs) credits.push_back(job.goal + " by " + job.user);
  EXPECT_THAT(credits, testing::ElementsAre("stop by ", "drain by root", "evacuate by root"));
  EXPECT_THAT(to_text(list),
              testing::ContainsRegex("8 +web +evacuate +migrating +n1 +n3 .*kernel"));
  EXPECT_THAT(to_text(list), testing::Not(testing::HasSubstr("\x1b")));
}

TEST(JobList, HasEachOpenRequestOnce) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<configuration><resources>
    <primitive id="web"><meta_attributes><nvpair name="xvm-job" value="restart queued n1 - id=8"/>
      <nvpair name="xvm-guest-request" value="settle n1 - id=8"/></meta_attributes></primitive>
    <primitive id="db"><meta_attributes><nvpair name="xvm-guest-request" value="cancel n1 n2 id=9"/>
      <nvpair name="xvm-requester" value='{"id":9,"user":"root","node":"n2","at_ms":1,"reason":""}'/>
    </meta_attributes></primitive></resources></configuration>)"));
  const JobList list = list_jobs(cib);
  EXPECT_EQ(list.jobs.size(), 2U);
  EXPECT_THAT(to_text(list), testing::ContainsRegex("9 +db +cancel +requested +n1 +n2 .*by root"));
}

TEST(JobList, NamesTheRequesterOfAMigrationThatWasLeftToPacemaker) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<cib><configuration><resources><primitive id="web">
    <meta_attributes><nvpair name="xvm-guest-request" value="settle n1 - id=9"/>
      <nvpair name="xvm-requester" value='{"id":9,"user":"root","node":"n2","at_ms":1,"reason":""}'/>
    </meta_attributes></primitive></resources></configuration><status><node_state join="member"><lrm>
    <lrm_resources><lrm_resource id="web" provider="ha-xvm">
      <lrm_rsc_op operation="migrate_to" op-status="-1" migrate_source="n1" migrate_target="n2"/>
    </lrm_resource></lrm_resources></lrm></node_state></status></cib>)"));
  EXPECT_THAT(to_text(list_jobs(cib.child("cib"))),
              testing::ContainsRegex("9 +web +migrate +by-pacemaker +n1 +n2 .*by root"));
}

TEST(JobList, HasAMigrationThatPacemakerRunsByItself) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<cib><configuration/><status><node_state join="member"><lrm>
    <lrm_resources><lrm_resource id="web" provider="ha-xvm">
      <lrm_rsc_op operation="migrate_to" op-status="-1" migrate_source="n1" migrate_target="n2"/>
    </lrm_resource><lrm_resource id="db" provider="ha-xvm">
      <lrm_rsc_op operation="migrate_to" op-status="0" migrate_source="n1" migrate_target="n2"/>
    </lrm_resource></lrm_resources></lrm></node_state></status></cib>)"));
  const JobList list = list_jobs(cib.child("cib"));
  EXPECT_EQ(list.jobs.size(), 1U);
  EXPECT_THAT(to_text(list), testing::ContainsRegex("web +migrate +by-pacemaker +n1 +n2"));
}

}  // namespace
}  // namespace xvm::agent
