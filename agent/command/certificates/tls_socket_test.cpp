#include "agent/command/certificates/tls_socket.hpp"

#include "agent/command/certificates/testing/fake_host.hpp"

namespace xvm::agent::certificates {
namespace {

using testing::Contains;
using testing::ElementsAre;

TEST(TlsSocket, LibvirtdRestartsOnceAndReloadsLater) {
  FakeSystemd systemd;
  const TlsSocket socket(systemd.access());
  socket.open(true);
  EXPECT_THAT(systemd.commands, Contains("systemctl restart libvirtd.service libvirtd-tls.socket"));
  EXPECT_TRUE(socket.needed_changes().empty());
  systemd.commands.clear();
  socket.open(true);
  EXPECT_THAT(systemd.commands,
              ElementsAre("virt-admin -c libvirtd:///system server-update-tls libvirtd"));
}

TEST(TlsSocket, OfModularDaemonsOnlyTheProxyRestarts) {
  FakeSystemd systemd{.active = {"virtqemud.socket"}, .busy_guest = "web"};
  TlsSocket(systemd.access()).open(true);
  EXPECT_THAT(systemd.enabled, ElementsAre("virtproxyd-tls.socket"));
  EXPECT_THAT(systemd.commands, testing::Each(testing::HasSubstr("virtproxyd")));
}

TEST(TlsSocket, LibvirtdDoesNotRestartDuringAMigration) {
  FakeSystemd systemd{.busy_guest = "web"};
  EXPECT_THROW(TlsSocket(systemd.access()).open(true), std::runtime_error);
  EXPECT_FALSE(systemd.active.contains("libvirtd-tls.socket"));
}

TEST(TlsSocket, ADaemonThatFailedIsStartedAgain) {
  FakeSystemd systemd{.active = {"libvirtd.socket", "libvirtd-tls.socket"},
                      .failed = {"libvirtd.service"}};
  TlsSocket(systemd.access()).open(true);
  EXPECT_THAT(systemd.commands, Contains("systemctl restart libvirtd.service"));
}

TEST(TlsSocket, AMaskedSocketIsLeftAlone) {
  FakeSystemd systemd{.masked = {"libvirtd-tls.socket"}};
  TlsSocket(systemd.access()).open(true);
  EXPECT_THAT(systemd.commands, ElementsAre(testing::StartsWith("virt-admin")));
}

}  // namespace
}  // namespace xvm::agent::certificates
