#include "agent/command/check/downtime_estimate.hpp"

#include "agent/pacemaker/placement_edits.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

class DowntimeOfWeb : public testing::Test {
 protected:
  DowntimeOfWeb() {
    EXPECT_TRUE(document.load_string(R"(<configuration><crm_config/>
        <nodes><node uname="n1"/><node uname="n2"/></nodes><resources>
        <primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes>
        <nvpair name="pcmk_delay_base" value="n2:9s;n1:4s"/></instance_attributes></primitive>
        </resources></configuration>)"));
    facts.configuration = document.first_child();
  }
  DowntimeEstimate estimate() {
    estimate_downtimes(facts, cluster);
    return cluster.guests[0].downtime.value_or(DowntimeEstimate{});
  }

  const std::string nas = nfs_store("192.0.2.9");
  pugi::xml_document document;
  DowntimeFacts facts{.detection_ms = 8'000};
  ObservedCluster cluster{.guests = {{.resource = "web", .home = "n1"}}};
};

TEST_F(DowntimeOfWeb, HasTheDelayOfItsHostAndTheStartsOfItsHistory) {
  facts.history = {{.type = EventType::started,
                    .at_ms = 80'000,
                    .resource = "web",
                    .since_ms = 5'000,
                    .waited_ms = 70'000}};
  EXPECT_EQ(estimate().parts, (DowntimeParts{8'000, 7'000, 0, 5'000}));
  EXPECT_THAT(estimate().remedy, testing::HasSubstr("token"));
}

TEST_F(DowntimeOfWeb, LastsUntilTheLeaseEndsUnlessTheLocksAreReleased) {
  cluster.guests[0].stores = {{nas, 90}};
  EXPECT_EQ(estimate().total_ms, 92'000);
  EXPECT_EQ(estimate().largest, DowntimePart::storage);
  EXPECT_THAT(estimate().remedy, testing::HasSubstr("for 90 s. xvm lock-release on"));
  pacemaker::write_edits(facts.configuration, edits_for({"c1"}));
  facts.lock_reports = {{"n1", {.stores = {{nas, {"0x1"}}}}}, {"n2", {.stores = {{nas}}}}};
  EXPECT_EQ(estimate().parts.storage_ms, 1'000);
}

TEST_F(DowntimeOfWeb, HasTheWaitOfSbd) {
  facts.configuration.select_node("//primitive/@type").attribute().set_value("fence_sbd");
  facts.sbd_wait_s = 60;
  EXPECT_EQ(estimate().parts.fencing_ms, 67'000);
  EXPECT_THAT(estimate().remedy, testing::HasSubstr("before SBD"));
}

TEST_F(DowntimeOfWeb, HasNoWaitForALeaseThatEndsBeforeTheFencing) {
  cluster.guests[0].stores = {{nas, 15}};
  EXPECT_EQ(estimate().parts.storage_ms, 0);
}

}  // namespace
}  // namespace xvm::agent
