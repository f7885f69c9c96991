#include "agent/command/certificates/tls_examination.hpp"

#include "agent/command/certificates/testing/fake_host.hpp"

namespace xvm::agent::certificates {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class TlsExamination : public testing::Test {
 protected:
  TlsExamination() { EXPECT_EQ(host.answer(request).error, ""); }
  TlsFacts facts() { return examine_tls(host.root, host.systemd.access(), host.clock); }
  void configure(const std::string& text) { host.put("/etc/libvirt/libvirtd.conf", text); }

  FakeHost host{"n1"};
  Request request = first_install("n1");
};

TEST_F(TlsExamination, FindsACaOfSomebodyElseWithoutAList) {
  EXPECT_EQ(facts(), TlsFacts{});
  host.put(FakeHost::ca_file,
           host.get(FakeHost::ca_file) + first_install("company").libvirt.certificates);
  EXPECT_THAT(facts().faults, ElementsAre(HasSubstr("admits every client certificate")));
  ASSERT_EQ(host.answer(request).error, "");
  EXPECT_EQ(facts(), (TlsFacts{.admitted_nodes = {"n1"}}));
  configure("tls_allowed_dn_list = ['*']\ntls_no_verify_certificate = 1\n");
  EXPECT_THAT(facts().exposures, ElementsAre(HasSubstr("admits anybody"), HasSubstr("matches *")));
}

TEST_F(TlsExamination, FindsAListThatTheDaemonHasNotRead) {
  request.libvirt.is_stored = false;
  host.systemd.busy_guest = "web";
  EXPECT_THAT(host.answer(request).error, HasSubstr("guest web"));
  EXPECT_THAT(facts().faults, ElementsAre(HasSubstr("has not been restarted")));
  host.systemd.busy_guest.clear();
  host.systemd.commands.clear();
  EXPECT_EQ(host.answer(request).error, "");
  EXPECT_THAT(host.systemd.commands, testing::Contains("systemctl restart libvirtd.service"));
  EXPECT_THAT(facts().faults, testing::IsEmpty());
}

TEST_F(TlsExamination, FindsCertificatesThatQemuCannotUse) {
  std::filesystem::remove(host.root + "/etc/pki/qemu/client-key.pem");
  EXPECT_THAT(facts().migration_fault, HasSubstr("client-key.pem is missing"));
  host.clock += 4'000 * day_s;
  EXPECT_THAT(facts().migration_fault, HasSubstr("server-cert.pem has expired"));
}

}  // namespace
}  // namespace xvm::agent::certificates
