#include "agent/command/check/certificate_expiry.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

// Self-signed; its key was discarded.
constexpr const char* certificate_for_tests = R"(-----BEGIN CERTIFICATE-----
MIIBMjCB5aADAgECAhRlGmEGWZU+ikwFNziMoRlUj9RkojAFBgMrZXAwDzENMAsG
A1UEAwwEdGVzdDAeFw0yNjEyMjYwOTEyMzZaFw0yNzEyMjYwOTEyMzZaMA8xDTAL
BgNVBAMMBHRlc3QwKjAFBgMrZXADIQBqYBW0/uKmbFxXNxKGs92zt0Vaz8Qai3HX
+SutQ29+qKNTMFEwHQYDVR0OBBYEFPFmXlTUm5poFKBwjXk3dowIeP0pMB8GA1Ud
IwQYMBaAFPFmXlTUm5poFKBwjXk3dowIeP0pMA8GA1UdEwEB/wQFMAMBAf8wBQYD
K2VwA0EA9PKA/VtynPmU/gZb/dXm4UU6Oqs39L3t3WxfAjIUFnQbyfRo6FwlUytK
Rz36c/HqZTxh63WqWKm9Nn6WLk+2Cg==
-----END CERTIFICATE-----
)";
constexpr std::time_t its_expiry = 1829812356;

TEST(CertificateExpiry, IsReportedThirtyDaysAhead) {
  const std::string root = testing::TempDir() + "xvm-expiry-" + std::to_string(::getpid());
  std::filesystem::create_directories(root + "/etc/pki/CA");
  std::ofstream(root + "/etc/pki/CA/cacert.pem") << certificate_for_tests;
  const auto said = [&root](std::time_t days_left) {
    const auto found =
        review_certificates("n1", certificate_dates(root), its_expiry - days_left * 86'400);
    return found.empty() ? "" : found.front().text;
  };
  EXPECT_EQ(said(31), "");
  EXPECT_THAT(said(29), testing::EndsWith("cacert.pem expires in 29 days"));
  EXPECT_THAT(said(-1), testing::EndsWith("has expired"));
  std::filesystem::remove_all(root);
}

TEST(CertificateExpiry, MattersOnlyForTls) {
  EXPECT_TRUE(uses_tls_files("qemu://n2/system"));
  EXPECT_FALSE(uses_tls_files("qemu+ssh://n2/system"));
  EXPECT_FALSE(uses_tls_files("qemu:///system"));
}

}  // namespace
}  // namespace xvm::agent
