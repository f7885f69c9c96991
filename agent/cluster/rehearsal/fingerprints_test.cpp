#include "agent/cluster/rehearsal/fingerprints.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>

#include <filesystem>

namespace xvm::agent {
namespace {

using Fingerprints = RealFolder;

TEST_F(Fingerprints, TellFilesOfOneSizeApartUnlessTheGuestWritesThem) {
  const auto of = [this](const char* element, bool is_written, const char* text) {
    put("file", text);
    return fingerprint_of({.kind = HostNeed::Kind::image,
                           .name = path_ + "/file",
                           .element = element,
                           .is_written = is_written},
                          nullptr);
  };
  EXPECT_NE(of("initrd", false, "a"), of("initrd", false, "b"));
  EXPECT_NE(of("disk", false, "a"), of("disk", false, "b"));
  EXPECT_EQ(of("disk", true, "a"), of("disk", true, "longer"));
  EXPECT_EQ(of("loader", false, "a"), "1 bytes");
  EXPECT_EQ(fingerprint_of({HostNeed::Kind::image, path_ + "/none"}, nullptr), "");
}

TEST_F(Fingerprints, TellWhatAGuestSeesOfANetwork) {
  std::filesystem::create_directories(path_ + "/sys/class/net/virbr0");
  put("sys/class/net/virbr0/flags", "0x1002\n");
  put("sys/class/net/virbr0/mtu", "1400\n");
  const ConnectionHandle own(virConnectOpen("test:///default"));
  EXPECT_EQ(fingerprint_of({HostNeed::Kind::network, "default"}, own.get(), path_),
            "nat, 192.168.122.1 with DHCP, bridge down with MTU 1400");
}

}  // namespace
}  // namespace xvm::agent
