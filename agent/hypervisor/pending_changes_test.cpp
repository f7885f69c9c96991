#include "agent/hypervisor/pending_changes.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::string domain_with(const std::string& memory_kib, const std::string& devices) {
  return "<domain><memory unit='KiB'>" + memory_kib + "</memory><vcpu>2</vcpu><devices>" + devices +
         "</devices></domain>";
}

TEST(PendingChanges, AreNotWhatLibvirtFillsIn) {
  const std::string live = domain_with(
      "100352", "<interface><source network='lan' bridge='br0'/><alias name='net0'/></interface>");
  EXPECT_THAT(pending_changes(
                  live, domain_with("100000", "<interface><source network='lan'/></interface>")),
              IsEmpty());
  EXPECT_THAT(pending_changes("name='web'", "name='db'"), IsEmpty());
}

TEST(PendingChanges, TellTheDisksWhoseSettingsHaveNeverStarted) {
  const auto edited = [](const std::string& file, const std::string& settings) {
    const auto with = [](const std::string& image, const std::string& more) {
      return domain_with(
          "1", "<disk><source file='" + image + "'/><target dev='vda'/>" + more + "</disk>");
    };
    return edited_disks(with("/a", "<driver type='qcow2'/><alias name='d'/>"),
                        with(file, settings));
  };
  EXPECT_THAT(edited("/a", "<driver type='qcow2' cache='none'/>"), IsEmpty());
  EXPECT_THAT(edited("/b", "<driver type='raw'/>"), ElementsAre(EditedDisk{"vda", false}));
  EXPECT_THAT(edited("/a", "<readonly/>"), ElementsAre(EditedDisk{"vda", false}));
  EXPECT_THAT(edited("/a", "<driver type='raw'/>"), ElementsAre(EditedDisk{"vda", true}));
  EXPECT_THAT(edited("/a", "<driver type='qcow2'/><blockio logical_block_size='4000'/>"),
              ElementsAre(EditedDisk{"vda", false}));
}

TEST(PendingChanges, TellWhatHasNeverBooted) {
  const auto with = [](const std::string& kernel, const std::string& kib, const std::string& more) {
    return "<domain><memory>" + kib + "</memory><os><kernel>" + kernel + "</kernel></os>" + more +
           "</domain>";
  };
  const std::string live = with("/a", "4096", "");
  EXPECT_THAT(untried_changes(live, with("/a", "8192", "<title>t</title>")), IsEmpty());
  EXPECT_THAT(untried_changes(
                  live, with("/b", "2048", "<q:commandline><q:arg value='-x'/></q:commandline>")),
              ElementsAre("boot settings", "QEMU options", "smaller memory"));
}

TEST(PendingChanges, TellAnInterfaceThatWouldBeOnAnotherNetwork) {
  const auto with = [](const std::string& settings) {
    return domain_with("1", "<interface><mac address='m'/>" + settings + "</interface>");
  };
  const std::string live = with("<source network='lan' bridge='br0'/><vlan><tag id='7'/></vlan>");
  EXPECT_THAT(untried_changes(live, with("<source network='lan'/>")), IsEmpty());
  EXPECT_THAT(untried_changes(live, with("<source network='dmz'/>")), ElementsAre("interface m"));
}

TEST(PendingChanges, NameWhatWasEdited) {
  EXPECT_THAT(pending_changes(domain_with("1024", "<disk><source file='/a'/></disk>"),
                              domain_with("2048", "<disk><source file='/b'/></disk><tpm/>")),
              ElementsAre("memory", "disks", "devices"));
}

TEST(HotPluggedDevices, AreThoseThatTheNextBootLacks) {
  const auto with = [](const std::string& disks) {
    std::string xml = "<domain><devices>";
    for (const char letter : disks)
      xml += std::string("<disk><target dev='vd") + letter + "'/></disk>";
    return xml + "</devices></domain>";
  };
  EXPECT_EQ(hot_plugged_devices(with("ab"), with("ac")), std::vector<std::string>{"disk vdb"});
}

}  // namespace
}  // namespace xvm::agent
