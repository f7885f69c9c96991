#include "agent/service/loose_ports.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <filesystem>

namespace xvm::agent {
namespace {

using LoosePorts = RealFolder;

TEST_F(LoosePorts, AreThoseOfALinuxBridgeThatHaveNoMaster) {
  for (const char* directory :
       {"in/master", "out", "nat", "apart", "ovs", "vif", "unplugged", "macvtap"})
    std::filesystem::create_directories(path_ + "/sys/class/net/" + directory);
  std::filesystem::create_directories(path_ + "/run/libvirt/qemu");
  put("run/libvirt/qemu/web.xml", R"(<domstatus><domain><uuid>1</uuid><devices>
<interface type='bridge'><source bridge='br0'/><target dev='in'/></interface>
<interface type='bridge'><source bridge='br0'/><target dev='out'/></interface>
<interface type='bridge'><source bridge='br0'/><target dev='gone'/></interface>
<interface type='network'><source network='default'/><target dev='nat'/>
  <actual type='network'><source bridge='virbr0'/></actual></interface>
<interface type='bridge'><source bridge='br0'/><target dev='apart'/>
  <port isolated='yes'/></interface>
<interface type='bridge'><source bridge='ovs0'/><target dev='ovs'/><virtualport/></interface>
<interface type='bridge'><source bridge='br0'/><target dev='unplugged'/>
  <link state='down'/></interface>
<interface type='bridge'><source bridge='br0'/><target dev='vif'/><script path='r'/></interface>
<interface type='network'><source network='direct'/><target dev='macvtap'/></interface>
</devices></domain></domstatus>)");
  EXPECT_THAT(find_loose_ports(path_),
              testing::ElementsAre(LoosePort{"1", "out", "br0"}, LoosePort{"1", "nat", "virbr0"},
                                   LoosePort{"1", "apart", "br0", false}));
}

}  // namespace
}  // namespace xvm::agent
