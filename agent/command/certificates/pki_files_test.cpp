#include "agent/command/certificates/pki_files.hpp"

#include "agent/command/certificates/testing/fake_host.hpp"

namespace xvm::agent::certificates {
namespace {

class PkiFiles : public testing::Test {
 protected:
  PkiPlan plan() const {
    return plan_pki_files(libvirt_layout(host.root), request.libvirt, request, hosts, host.clock);
  }
  void apply() const {
    for (const PkiFile& file : plan().files) write_pki_file(file);
  }
  unsigned mode_of(const std::string& path) const {
    return static_cast<unsigned>(std::filesystem::status(host.root + path).permissions());
  }

  FakeHost host{"n1"};
  Request request = first_install("n1");
  std::vector<std::string> hosts{"n1"};
};

TEST_F(PkiFiles, KeysAreForRootAloneAndCertificatesForAll) {
  apply();
  EXPECT_EQ(mode_of(FakeHost::server_key), 0600U);
  EXPECT_EQ(mode_of(FakeHost::stored_ca), 0600U);
  EXPECT_EQ(mode_of("/etc/pki/libvirt/private"), 0700U);
  EXPECT_EQ(mode_of(FakeHost::server_certificate), 0644U);
  EXPECT_THAT(host.get(FakeHost::ca_file), testing::Not(testing::HasSubstr("PRIVATE")));
}

TEST_F(PkiFiles, ARunThatStopsAfterAnyFileIsCompletedByTheNext) {
  const std::size_t count = plan().files.size();
  ASSERT_EQ(count, 6U);
  for (std::size_t written = 1; written <= count; ++written) {
    std::filesystem::remove_all(host.root + "/etc/pki");
    std::vector<PkiFile> files = plan().files;
    files.resize(written);
    files.back().mode = 0600;  // before chmod
    for (const PkiFile& file : files) write_pki_file(file);
    apply();
    for (const PkiFile& file : files) EXPECT_EQ(read_pki_file(file.path), file.content);
    EXPECT_EQ(mode_of(FakeHost::ca_file), 0644U);
    EXPECT_TRUE(host.trusts(host));
    EXPECT_TRUE(plan().files.empty());
  }
}

TEST_F(PkiFiles, RenewalStarts90DaysBeforeExpiryAndKeepsKeyAndSubject) {
  apply();
  const Certificate old = host.server();
  host.clock = old.valid_until - 91 * day_s;
  EXPECT_TRUE(plan().files.empty());
  host.clock += 2 * day_s;
  request.node = "other";
  apply();
  EXPECT_EQ(host.server().valid_until, host.clock + 3650 * day_s);
  EXPECT_EQ(host.server().key_id, old.key_id);
  EXPECT_EQ(host.server().subject, old.subject);
}

TEST_F(PkiFiles, ANewAddressIsAddedAndOldNamesStay) {
  hosts = {"n1", "n1-migration"};
  apply();
  hosts = {"n1", "192.0.2.9"};
  apply();
  EXPECT_TRUE(is_valid_for(host.server(), "192.0.2.9"));
  EXPECT_TRUE(is_valid_for(host.server(), "n1-migration"));
}

TEST_F(PkiFiles, AnUnreadableKeyIsReplacedOnlyOnRequestAndKept) {
  host.put(FakeHost::server_key, "encrypted");
  EXPECT_THROW(plan(), std::runtime_error);
  request.new_keys = true;
  apply();
  const std::string backup = std::string(FakeHost::server_key) + ".old-1";
  EXPECT_EQ(host.get(backup), "encrypted");
  EXPECT_EQ(mode_of(backup), 0600U);
  EXPECT_EQ(id_of_key(host.get(FakeHost::server_key)), host.server().key_id);
}

TEST_F(PkiFiles, QemuConfNamesTheDirectoryAndTheOwner) {
  host.put(
      "/etc/libvirt/qemu.conf",
      "#user = \"root\"\r\n user='+107' # comment\r\ndefault_tls_x509_cert_dir = \"/a b\"\r\n");
  const PkiLayout layout = qemu_layout(host.root).value_or(PkiLayout{});
  EXPECT_EQ(layout.trusted, host.root + "/a b/ca-cert.pem");
  EXPECT_EQ(layout.key_owner, uid_t{107});
}

}  // namespace
}  // namespace xvm::agent::certificates
