#include "agent/hypervisor/host_needs.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;

std::string domain_with(const std::string& inner) {
  return "<domain type='test'><name>web</name><memory unit='gib'>1</memory>" + inner + "</domain>";
}

std::string needs_in_short(const std::string& inner, const std::string& live = {}) {
  std::vector<std::string> all;
  for (const HostNeed& need : needs_of(domain_with(inner), live)) {
    all.push_back(fmt::format("{} {}{}{}", to_text(need.kind), need.name,
                              need.detail.empty() ? "" : " " + need.detail,
                              need.is_written ? " written" : ""));
  }
  return fmt::format("{}", fmt::join(all, "; "));
}

TEST(HostNeeds, AreFoundInEveryKindOfDevice) {
  const std::pair<const char*, const char*> cases[] = {
      {"<disk><source file='/a'/><backingStore><source dev='/dev/b'/></backingStore></disk>",
       "image /a written; file /dev/b"},
      {"<disk device='cdrom'><source file='/a'/></disk><disk device='cdrom'/>", "image /a"},
      {"<disk><source pool='p' volume='v'/><mirror><source file='/copy'/></mirror></disk>",
       "pool p v written"},
      {"<disk><source protocol='rbd'><host name='mon'/><auth><secret type='ceph' "
       "usage='c'/></auth></source></disk>",
       "server mon rbd; secret c ceph"},
      {"<disk><source protocol='nbd'><host name='h' port='7'/></source></disk>", "server h 7"},
      {"<disk type='nvme'><source><address bus='0x1f' slot='2' function='1'/></source></disk>",
       "host-device /sys/bus/pci/devices/0000:1f:02.1"},
      {"<filesystem><source dir='/d'/></filesystem>", "directory /d"},
      {"<interface type='network'><source network='n' portgroup='g' bridge='virbr0'/><filterref "
       "filter='f'/></interface>",
       "network n g; filter f"},
      {"<interface type='direct'><source dev='eth1' mode='bridge'/></interface>", "interface eth1"},
      {"<interface type='ethernet'><target dev='tap0'/></interface>", ""},
      {"<interface type='vhostuser'><source path='/s/x' mode='server'/></interface>",
       "directory /s /s/x"},
      {"<graphics port='5901' autoport='no' listen='192.0.2.1'/>",
       "listen-address 192.0.2.1; port 5901"},
      {"<graphics port='5901' autoport='yes' websocket='-1' listen='0.0.0.0'/>", ""},
      {"<serial type='dev'><source path='/dev/ttyS9'/><log file='/l/x'/></serial>",
       "file /dev/ttyS9; directory /l /l/x"},
      {"<serial type='pty'><source path='/dev/pts/3'/></serial>", ""},
      {"<channel type='unix'><source mode='bind' "
       "path='/var/lib/libvirt/qemu/channel/a'/></channel>",
       ""},
      {"<channel type='unix'><source mode='connect' path='/s'><reconnect "
       "enabled='yes'/></source></channel>",
       ""},
      {"<rng><backend model='random'>/dev/hwrng</backend></rng>", "file /dev/hwrng"},
      {"<tpm><backend type='passthrough'><device path='/dev/tpm0'/></backend></tpm>",
       "file /dev/tpm0"},
      {"<hostdev type='usb'><source><vendor id='0x1'/><product id='0x2'/></source></hostdev>",
       "usb-device 0x1 0x2"},
      {"<hostdev type='mdev'><source><address uuid='u'/></source></hostdev>",
       "host-device /sys/bus/mdev/devices/u"},
      {"<shmem><server path='/s'/></shmem><lease><target path='/l'/></lease>", "file /l; file /s"},
  };
  for (const auto& [device, needs] : cases) {
    EXPECT_EQ(needs_in_short(fmt::format("<devices>{}</devices>", device)), needs) << device;
  }
}

TEST(HostNeeds, AreFoundOutsideTheDevices) {
  EXPECT_EQ(
      needs_in_short("<os><kernel>\n /k\n</kernel><nvram template='/t'>/v/web.fd</nvram></os>"),
      "image /k; image /t /v/web.fd; directory /v /v/web.fd");
  EXPECT_EQ(needs_in_short("<os><varstore template='/t' path='/v/web.json'/></os>"),
            "image /t /v/web.json; directory /v /v/web.json");
  EXPECT_EQ(needs_in_short("<vcpu cpuset='2-3'/><numatune><memory nodeset='1'/></numatune>"),
            "cpus 2-3; numa-nodes 1");
  EXPECT_EQ(needs_in_short(
                "<memoryBacking><hugepages><page size='2' unit='M'/></hugepages></memoryBacking>"),
            "huge-pages 2048 1048576");
  EXPECT_EQ(needs_in_short("<seclabel model='selinux'/><seclabel model='none'/>"),
            "security-model selinux");
  EXPECT_EQ(needs_in_short("<q:commandline><q:arg value='file=/x,if=none'/></q:commandline>"),
            "file /x");
}

TEST(HostNeeds, IncludeTheLiveChainOnlyOfADiskThatTheDefinitionStillHas) {
  const std::string live = domain_with(
      "<devices><disk><source file='/top'/><backingStore><source "
      "file='/base'/></backingStore></disk></devices>");
  EXPECT_EQ(needs_in_short("<devices><disk><source file='/top'/></disk></devices>", live),
            "image /top written; image /base");
  EXPECT_EQ(needs_in_short("<devices><disk><source file='/new'/></disk></devices>", live),
            "image /new written");
}

TEST(HostNeeds, GuestsOfOneMakeDifferOnlyInTheirIdentity) {
  const auto with = [](const char* file, const char* bus) {
    return make_of(domain_with(fmt::format(
        "<devices><disk><source file='{}'/><target bus='{}'/></disk></devices>", file, bus)));
  };
  EXPECT_EQ(with("/a", "ide"), with("/b", "ide"));
  EXPECT_NE(with("/a", "ide"), with("/a", "virtio"));
}

TEST(HostNeeds, SetsHaveRangesAndExceptions) {
  EXPECT_THAT(members_of_set("1-4,^3, 6"), ElementsAre(1, 2, 4, 6));
  EXPECT_EQ(members_of_set("0-99999999999999999999").size(), 16'385U);
}

}  // namespace
}  // namespace xvm::agent
