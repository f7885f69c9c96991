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
