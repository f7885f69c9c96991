#include "agent/cluster/locks/lock_report.hpp"

#include "agent/pacemaker/placement_edits.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using storage::FencingEnd;
using testing::HasSubstr;

class LockReleaseOfN1 : public testing::Test {
 protected:
  // Returns why its locks would stay.
  std::string fenced_by(const std::string& devices, const std::string& more = "") {
    const std::string xml = "<configuration><crm_config/><resources>" + devices + "</resources>" +
                            more + "</configuration>";
    EXPECT_TRUE(document.load_string(xml.c_str()));
    pacemaker::write_edits(document.first_child(), edits_for(settings));
    const auto troubles = lock_troubles(document.first_child(), reports, {"n1"});
    EXPECT_EQ(is_released(), troubles.empty());
    return troubles.empty() ? "" : troubles.front().text;
  }
  bool is_released() const { return would_release(document.first_child(), reports, "n1", store); }
  static std::string device(const std::string& type, const std::string& name = "x",
                            const std::string& value = "") {
    return fmt::format(R"(<primitive id="{0}" class="stonith" type="{0}"><instance_attributes>
        <nvpair name="{1}" value="{2}"/></instance_attributes></primitive>)",
                       type, name, value);
  }

  const std::string store = nfs_store("192.0.2.9");
  LockSettings settings{"c1", {}, {{"192.0.2.9", {"nas", "ssh-ed25519 AAAA"}}}};
  LockReports reports{{"n1", {.stores = {{store, {"0x1"}}}}}, {"n2", {.stores = {{store}}}}};
  pugi::xml_document document;
};

TEST_F(LockReleaseOfN1, NeedsADeviceThatConfirmsThePowerOff) {
  EXPECT_EQ(fenced_by(device("fence_ipmilan")), "");
  EXPECT_EQ(read_lock_settings(document.first_child()), settings);
  EXPECT_THAT(fenced_by(""), HasSubstr("no fence device"));
  EXPECT_THAT(fenced_by(device("fence_own")), HasSubstr("--power-agent fence_own"));
  settings.power_agents = {"fence_own", "fence_scsi", "fence_sbd", "fence_kdump"};
  EXPECT_EQ(fenced_by(device("fence_own")), "");
  for (const std::string& unfit :
       {device("fence_scsi"), device("fence_sbd"), device("fence_kdump"),
        device("fence_ipmilan", "method", "cycle"), device("fence_apc", "pcmk_off_action", "list")})
    EXPECT_THAT(fenced_by(unfit), testing::EndsWith("that the power is off")) << unfit;
}

TEST_F(LockReleaseOfN1, NeedsOneInEveryWayToFence) {
  const std::string both = device("fence_apc") + device("fence_scsi");
  EXPECT_THAT(fenced_by(both), HasSubstr("fence_scsi"));
  EXPECT_EQ(fenced_by(both, R"(<fencing-topology>
      <fencing-level target="n1" index="1" devices="fence_scsi,fence_apc"/></fencing-topology>)"),
            "");
  EXPECT_EQ(fenced_by(device("fence_apc") + device("fence_scsi", "pcmk_host_list", "n2")), "");
}

TEST_F(LockReleaseOfN1, NeedsEveryDeviceOfEveryNodeInTheCib) {
  reports["n2"].unlisted_device = "by-hand";
  EXPECT_THAT(fenced_by(device("fence_apc")), HasSubstr("n2 has the fence device by-hand"));
}

TEST_F(LockReleaseOfN1, NeedsAnotherNodeThatReachesTheServer) {
  (void)fenced_by(device("fence_apc"));
  reports["n2"].stores[0].trouble = "no route";
  EXPECT_FALSE(is_released());
  EXPECT_THAT(lock_troubles(document.first_child(), reports, {"n2"}).at(0).text,
              HasSubstr("nfs://192.0.2.9 does not work: no route"));
}

TEST(FencingAttempts, CountAsADevicesOnlyIfAnotherNodeHasRunIt) {
  const auto end_of = [](const std::string& attributes) {
    const auto all = read_fencing_attempts("<r><fence_event target='n1' action='off' " +
                                           attributes + "/><status code='0'/></r>");
    return all.value_or(std::vector<storage::FencingAttempt>()).at(0).end;
  };
  EXPECT_EQ(end_of("status='success' delegate='n2'"), FencingEnd::by_device);
  EXPECT_EQ(end_of("status='success' delegate='a human'"), FencingEnd::by_person);
  EXPECT_EQ(end_of("status='success' delegate='n1'"), FencingEnd::by_person);
  EXPECT_EQ(end_of("status='failed' delegate='n2'"), FencingEnd::failed);
  EXPECT_EQ(end_of("status='pending'"), FencingEnd::pending);
  EXPECT_FALSE(read_fencing_attempts("<r><status code='102'/></r>"));
}

}  // namespace
}  // namespace xvm::agent
