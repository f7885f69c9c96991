#include "agent/command/certificates/node_service.hpp"

#include "agent/command/certificates/testing/fake_host.hpp"

namespace xvm::agent::certificates {
namespace {

TEST(NodeService, QemusCertificatesGiveNoAccessToLibvirt) {
  FakeHost host("n1");
  ASSERT_EQ(host.answer(first_install("n1")).error, "");
  const Certificate qemu = read_certificates(host.get("/etc/pki/qemu/client-cert.pem")).at(0);
  EXPECT_TRUE(is_issued_by(qemu, host.get("/etc/pki/qemu/ca-cert.pem")));
  EXPECT_FALSE(is_issued_by(qemu, host.get(FakeHost::ca_file)));
}

TEST(NodeService, ARestartThatHadToWaitIsMadeByTheNextRun) {
  FakeHost host("n1");
  host.systemd.has_virt_admin = false;
  Request request = first_install("n1");
  ASSERT_EQ(host.answer(request).error, "");
  request.renew = true;
  host.systemd.busy_guest = "web";
  EXPECT_THAT(host.answer(request).error, testing::HasSubstr("guest web"));
  request.renew = false;
  host.systemd.busy_guest.clear();
  for (const int restarts : {1, 0}) {
    host.systemd.commands.clear();
    EXPECT_EQ(host.answer(request).error, "");
    EXPECT_EQ(std::ranges::count(host.systemd.commands, "systemctl restart libvirtd.service"),
              restarts);
  }
}

TEST(NodeService, ADaemonWithOtherPathsIsNotTouched) {
  FakeHost host("n1");
  host.put("/etc/libvirt/libvirtd.conf", "key_file = \"/srv/key.pem\"\n");
  EXPECT_THAT(host.answer(first_install("n1")).error, testing::HasSubstr("sets key_file"));
  EXPECT_TRUE(host.pki().empty());
  EXPECT_TRUE(host.systemd.commands.empty());
}

}  // namespace
}  // namespace xvm::agent::certificates
