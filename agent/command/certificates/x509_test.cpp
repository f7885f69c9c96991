#include "agent/command/certificates/x509.hpp"

#include "agent/command/certificates/testing/fake_host.hpp"

namespace xvm::agent::certificates {
namespace {

Certificate issued_for_hosts(const std::string& ca, std::vector<std::string> hosts) {
  const SigningRequest request{create_key(), "CN=n1",    std::move(hosts),
                               true,         test_epoch, test_epoch + day_s};
  return read_certificates(issue(request, read_certificates(ca).at(0), ca)).at(0);
}

TEST(X509, ACertificateIsValidForItsNamesAndAddressesOnly) {
  const Certificate made = issued_for_hosts(create_ca("test", test_epoch),
                                            {"n1", "n1.example.org", "192.0.2.1", "2001:db8::1"});
  for (const char* host : {"n1", "N1.example.org", "192.0.2.1", "2001:db8:0::1"}) {
    EXPECT_TRUE(is_valid_for(made, host)) << host;
  }
  for (const char* host : {"n2", "192.0.2.2"}) EXPECT_FALSE(is_valid_for(made, host)) << host;
  EXPECT_THAT(made.host_names, testing::ElementsAre("n1", "n1.example.org"));
  EXPECT_EQ(date_text(made.valid_from), "2027-01-14");
  EXPECT_FALSE(made.is_ca);
}

TEST(X509, AnExtendedCaStillVouchesForWhatItSigned) {
  const std::string ca = create_ca("test", test_epoch);
  const Certificate made = issued_for_hosts(ca, {"n1"});
  EXPECT_TRUE(is_issued_by(made, extend_ca(ca, test_epoch + 1000 * day_s)));
  EXPECT_FALSE(is_issued_by(made, create_ca("test", test_epoch)));
}

TEST(X509, DamagedTextHasNoCertificateAndNoKey) {
  const std::string ca = create_ca("test", test_epoch);
  for (const std::string& text : {std::string(), std::string("text"), ca.substr(0, 200)}) {
    EXPECT_TRUE(read_certificates(text).empty());
    EXPECT_EQ(id_of_key(text), "");
  }
}

}  // namespace
}  // namespace xvm::agent::certificates
