#include "agent/cluster/ocf/fencing_review.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent::pacemaker {
namespace {

using testing::HasSubstr;

// Its id is its type.
std::string fence_device(const std::string& type, const std::string& set = "meta",
                         const std::string& name = "note", const std::string& value = "") {
  return fmt::format(
      "<primitive id='{0}' class='stonith' type='fence_{0}'><{1}_attributes id='{0}-set'>"
      "<nvpair id='{0}-pair' name='{2}' value='{3}'/></{1}_attributes></primitive>",
      type, set, name, value);
}

std::string fencing_level(int index, const std::string& devices) {
  return fmt::format("<fencing-level target-pattern='n.' index='{}' devices='{}'/>", index,
                     devices);
}

using FencingReview = std::optional<Deviation>(pugi::xml_node);

Deviation review_of_pair(FencingReview review, const std::string& devices,
                         const std::string& levels = "") {
  pugi::xml_document cib;
  EXPECT_TRUE(cib.load_string(
      fmt::format("<configuration><nodes><node uname='n1'/><node uname='n2'/></nodes><resources>{}"
                  "</resources><fencing-topology>{}</fencing-topology></configuration>",
                  devices, levels)
          .c_str()));
  return review(cib.first_child()).value_or(Deviation{});
}

std::string fault_of_fencing(const std::string& devices, const std::string& levels = "") {
  return review_of_pair(review_fabric_fencing, devices, levels).text;
}

TEST(BmcFencing, NeedsASecondWayThatWorksWithoutTheHostsPower) {
  const auto finding = [](const std::string& more, const std::string& levels = "") {
    return review_of_pair(review_bmc_fencing, fence_device("ipmilan") + more, levels).text;
  };
  EXPECT_THAT(finding(""), HasSubstr("only a BMC can fence n1, n2"));
  EXPECT_THAT(finding(fence_device("kdump")), HasSubstr("n1, n2"));
  EXPECT_THAT(finding(fence_device("apc", "instance", "pcmk_host_list", "n1")),
              HasSubstr("can fence n2."));
  EXPECT_THAT(finding(fence_device("apc"), fencing_level(1, "ipmilan,apc")), HasSubstr("n1, n2"));
  EXPECT_EQ(finding(fence_device("apc"), fencing_level(1, "ipmilan") + fencing_level(2, "apc")),
            "");
  EXPECT_EQ(finding(fence_device("sbd")), "");
}

TEST(FenceRace, NeedsDelaysThatDiffer) {
  const auto race = [](const std::string& name, const std::string& value) {
    return review_of_pair(review_fence_race, fence_device("apc", "instance", name, value));
  };
  EXPECT_THAT(race("note", "").text, HasSubstr("n1 and n2 have the same fencing delay"));
  EXPECT_THAT(race("pcmk_delay_base", "2s").cure, HasSubstr("n1:7s;n2:2s"));
  EXPECT_EQ(race("pcmk_delay_base", "n1:7s;n2:2s").text, "");
  EXPECT_EQ(race("pcmk_delay_max", "10").text, "");
}

TEST(FabricFencing, IsKnownByItsAgentOrItsSettings) {
  for (const std::string& device :
       {fence_device("scsi"), fence_device("mpath"), fence_device("aws_vpc_net"),
        fence_device("own", "meta", "provides", "unfencing"),
        fence_device("azure_arm", "instance", "network-fencing", "on"),
        std::string("<template id='t' class='stonith' type='fence_ifmib'/>"
                    "<clone id='c'><primitive id='p' template='t'/></clone>")})
    EXPECT_THAT(fault_of_fencing(device), HasSubstr("leaves n1, n2 running")) << device;
  for (const char* type : {"ipmilan", "sbd", "kdump", "azure_arm"})
    EXPECT_EQ(fault_of_fencing(fence_device(type)), "") << type;
}

TEST(FabricFencing, IsNotMadeSafeByAnotherDeviceBesideIt) {
  const std::string both = fence_device("scsi") + fence_device("ipmilan");
  EXPECT_THAT(fault_of_fencing(both), HasSubstr("fencing by scsi leaves"));
  EXPECT_THAT(fault_of_fencing(both, fencing_level(1, "ipmilan") + fencing_level(2, "scsi")),
              HasSubstr("fencing by scsi leaves"));
}

TEST(FabricFencing, IsSafeWithAResetInEachLevel) {
  const std::string both = fence_device("scsi") + fence_device("ipmilan");
  for (const char* level : {"scsi,ipmilan", "scsi,watchdog", "ipmilan"})
    EXPECT_EQ(fault_of_fencing(both, fencing_level(1, level)), "") << level;
}

TEST(FabricFencing, CountsOnlyWhereItWouldBeUsed) {
  EXPECT_EQ(fault_of_fencing(fence_device("scsi", "meta", "target-role", "Stopped")), "");
  EXPECT_THAT(fault_of_fencing(fence_device("scsi", "instance", "pcmk_host_list", "n2 far") +
                               "<primitive id='far' class='ocf' type='remote'/>"),
              HasSubstr("leaves far, n2 running"));
}

}  // namespace
}  // namespace xvm::agent::pacemaker
