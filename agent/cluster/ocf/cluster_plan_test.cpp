#include "agent/cluster/ocf/cluster_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {
namespace {

ClusterPlan plan_beside(const std::string& options, const std::string& resources = "") {
  const std::string xml = "<configuration><crm_config><cluster_property_set id='s'>" + options +
                          "</cluster_property_set></crm_config><resources>" + resources +
                          "</resources></configuration>";
  pugi::xml_document cib;
  EXPECT_TRUE(cib.load_string(xml.c_str()));
  return make_plan({}, cib.document_element());
}
std::string option(const std::string& name, const std::string& value) {
  return "<nvpair id='" + name + "' name='" + name + "' value='" + value + "'/>";
}

TEST(ClusterPlan, LeavesOutAnOptionThatIsSet) {
  EXPECT_EQ(plan_beside(option("fencing-enabled", "true")).options.size() + 1,
            make_plan({}).options.size());
}

TEST(ClusterPlan, AddsNoFenceDeviceBesideADeviceOrAWatchdog) {
  EXPECT_TRUE(plan_beside("", "<primitive id='f' class='stonith' type='fence_x'/>").fences.empty());
  const std::string watchdog = option("have-watchdog", "true");
  EXPECT_FALSE(plan_beside(watchdog).fences.empty()) << "SBD with a disk has a device";
  EXPECT_FALSE(plan_beside(watchdog + option("stonith-watchdog-timeout", "0")).fences.empty());
  EXPECT_TRUE(plan_beside(watchdog + option("stonith-watchdog-timeout", "10")).fences.empty());
  EXPECT_TRUE(plan_beside(watchdog + option("stonith-watchdog-timeout", "-1")).fences.empty());
  EXPECT_TRUE(plan_beside(watchdog + option("fencing-watchdog-timeout", "10s")).fences.empty());
  EXPECT_FALSE(plan_beside(option("stonith-watchdog-timeout", "10")).fences.empty());
}

}  // namespace

}  // namespace xvm::agent::pacemaker
