#include "agent/cluster/rehearsal/stand_in.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

// Each "OWN" is the guest's alone.
StandIn stand_in_for(int number, const char* bridge = "br0", const Config& config = {}) {
  const std::string xml = fmt::format(R"(<domain type='kvm'><name>OWN{0}</name><uuid>OWN{0}</uuid>
<memory>{0}000000</memory><memoryBacking><hugepages OWN=''/></memoryBacking>
<os><type machine='pc-q35-7.2'>hvm</type><loader>/fw</loader><nvram>/OWN{0}</nvram><kernel>OWN</kernel></os>
<cpu><model>EPYC</model><numa>OWN</numa></cpu><future>OWN</future>
<devices><disk><source file='OWN{0}'/></disk><lease>OWN</lease><hostdev>OWN</hostdev>
<serial type='file'>OWN</serial><graphics type='vnc' port='OWN{0}' passwd='OWN'/>
<tpm><backend type='emulator'><source path='OWN'/></backend></tpm>
<tpm><backend type='passthrough'>OWN</backend></tpm>
<interface type='direct'><source dev='OWN' mode='passthrough'/></interface>
<interface type='bridge'><mac address='OWN{0}'/><target dev='OWN'/><source bridge='{1}'/>
<virtualport type='openvswitch'><parameters interfaceid='OWN{0}'/></virtualport>
<link state='OWN'/></interface></devices></domain>)",
                                      number, bridge);
  return stand_in_of(xml, config).value_or(StandIn{});
}

TEST(StandIn, HasTheGuestsMakeAndNothingOfItsOwn) {
  const std::string xml = instance_of(stand_in_for(1), "name", "uuid", false);
  EXPECT_THAT(xml, Not(HasSubstr("OWN")));
  for (const char* kept : {"pc-q35-7.2", "/fw", "EPYC", "br0", "<tpm>", "state=\"down\""})
    EXPECT_THAT(xml, HasSubstr(kept));
  EXPECT_THAT(instance_of(stand_in_for(1), "name", "uuid", true),
              HasSubstr("<nvram template=\"/OWN1\"/>"));
}

TEST(StandIn, IsSharedByGuestsOfOneMakeAndSettings) {
  Config encrypted;
  encrypted.migration.tls = true;
  EXPECT_EQ(stand_in_for(1).kind, stand_in_for(2).kind);
  EXPECT_NE(stand_in_for(1).kind, stand_in_for(1, "br1").kind);
  EXPECT_NE(stand_in_for(1).kind, stand_in_for(1, "br0", encrypted).kind);
  EXPECT_FALSE(stand_in_of("<domain type='xen'/>", {}));
}

}  // namespace
}  // namespace xvm::agent
