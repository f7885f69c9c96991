#include "agent/hypervisor/host_ties.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

namespace xvm::agent {
namespace {

std::vector<HostTie> ties_in(const std::string& devices, const std::string& others) {
  return read_host_ties(
      "<domain type='kvm'>" + others + "<devices>" + devices + "</devices></domain>",
      [](const ImageSource& image) { return image.path == "/local" || image.pool == "local"; });
}

TEST(HostTies, EachKindIsFoundAndNamed) {
  using K = HostTie::Kind;
  const std::vector<HostTie> all{
      {K::host_device, "pci"},     {K::host_device, "52"}, {K::nvme_disk, "a"},
      {K::transient_disk, "b"},    {K::image_format, "c"}, {K::shared_memory, "s"},
      {K::host_directory, "home"}, {K::invariant_tsc},     {K::accelerated_3d},
      {K::encrypted_memory},       {K::local_disk, "d"},   {K::local_disk, "e"}};
  EXPECT_EQ(ties_in(R"(<hostdev type='pci'/><interface type='vdpa'><mac address='52'/></interface>
      <disk type='nvme'><target dev='a'/></disk><disk><transient/><target dev='b'/></disk>
      <disk><backingStore><format type='vmdk'/></backingStore><target dev='c'/></disk>
      <disk><source file='/local'/><target dev='d'/></disk>
      <disk><source pool='local' volume='v'/><target dev='e'/></disk>
      <shmem name='s'/><filesystem><target dir='home'/></filesystem>
      <video><model><acceleration accel3d='yes'/></model></video>)",
                    "<cpu><feature name='invtsc' policy='require'/></cpu><launchSecurity/>"),
            all);
}

TEST(HostTies, WhatLibvirtMigratesIsNone) {
  EXPECT_EQ(ties_in(R"(<hostdev type='usb'/><shmem role='master'/>
      <interface type='hostdev'><teaming type='transient'/></interface>
      <disk><source file='/local'/><readonly/></disk><disk><source dev='/local'/></disk>
      <disk><driver type='qcow2'/><source file='/shared'/></disk>)",
                    "<cpu><feature name='invtsc' policy='require'/></cpu>"
                    "<clock><timer name='tsc' frequency='1'/></clock>"),
            std::vector<HostTie>{});
}

TEST(HostTies, ALocalFileSystemIsSharedOnlyWhereQemuConfSaysSo) {
  const std::string conf = testing::TempDir() + "qemu.conf." + std::to_string(::getpid());
  std::ofstream(conf) << "#shared_filesystems = [\"/proc\"]\nshared_filesystems = [\"/pro\"]\n";
  EXPECT_EQ(is_on_shared_storage("/proc/version", conf), false);
  std::ofstream(conf) << "shared_filesystems = [\n \"/srv\",\n \"/proc\"\n]\n";
  EXPECT_EQ(is_on_shared_storage("/proc/version", conf), true);
  EXPECT_EQ(is_on_shared_storage("/proc/none", conf), std::nullopt);
  ::unlink(conf.c_str());
}

}  // namespace
}  // namespace xvm::agent
