#include "agent/cluster/ocf/other_agents.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {

// A guest that VirtualDomain runs is none of ours: both would start it, on two nodes.

namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> served(const std::string& resource) {
  const std::string xml = fmt::format(
      "<pacemaker-result><nodes><node name='n1'/></nodes><resources>{}</resources>"
      "</pacemaker-result>",
      resource);
  return of_other_agents(read_crm_status(xml).value_or(CrmStatus{}));
}

TEST(OtherAgents, AreKnownUnderAnyProvider) {
  EXPECT_TRUE(runs_guests("ocf:site:VirtualDomain"));
  EXPECT_FALSE(runs_guests("ocf:site:NoVirtualDomain"));
}

TEST(OtherAgents, AreThoseThatTheClusterIsToRun) {
  const std::string agent = "<resource id='vd' resource_agent='ocf:heartbeat:VirtualDomain' {}/>";
  EXPECT_THAT(served(fmt::format(fmt::runtime(agent), "managed='true'")), ElementsAre("vd"));
  EXPECT_THAT(served(fmt::format(fmt::runtime(agent), "target_role='Stopped'")), IsEmpty());
  EXPECT_THAT(served(fmt::format(fmt::runtime(agent), "managed='false'")), IsEmpty());
  EXPECT_THAT(served("<resource id='web' resource_agent='ocf:ha-xvm:guest'/>"), IsEmpty());
}

TEST(OtherAgents, NameTheDefinitionOfTheirGuest) {
  const std::string cib =
      "<resources><template id='vms' class='ocf' provider='heartbeat' type='VirtualDomain'>"
      "<instance_attributes id='v'><nvpair id='v1' name='config' value='/vm/all.xml'/>"
      "</instance_attributes></template><group id='g'><primitive id='vd'><instance_attributes "
      "id='a'><nvpair id='a1' name='hypervisor' value='qemu:///system'/><nvpair id='a2' "
      "name='config' value='/vm/web.xml'/></instance_attributes></primitive></group>"
      "<primitive id='of-a-template' template='vms'/><primitive id='old'><instance_attributes "
      "id='o'><nvpair id='o1' name='xmfile' value='/etc/xen/old.cfg'/></instance_attributes>"
      "</primitive></resources>";
  std::vector<std::string> files;
  for (const OtherGuest& g : definitions_in(cib, {"vd", "of-a-template", "old", "gone"})) {
    files.push_back(g.resource + " " + g.file);
  }
  EXPECT_THAT(files,
              ElementsAre("vd /vm/web.xml", "of-a-template /vm/all.xml", "old /etc/xen/old.cfg"));
  EXPECT_THAT(definitions_in("no XML", {"vd"}), IsEmpty());
}

}  // namespace

}  // namespace xvm::agent::pacemaker
