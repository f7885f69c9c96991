#include "agent/cluster/node/certificate_dates.hpp"

#include "agent/system/config/config_file.hpp"

#include <fmt/format.h>
#include <gnutls/x509.h>

#include <ctime>

namespace xvm::agent {
namespace {

// Of the first certificate in the text; -1: there is none.
std::time_t expiry_in(std::string pem) {
  gnutls_x509_crt_t certificate = nullptr;
  if (gnutls_x509_crt_init(&certificate) < 0) return -1;
  const gnutls_datum_t data{reinterpret_cast<unsigned char*>(pem.data()),
                            static_cast<unsigned>(pem.size())};
  const bool is_read = gnutls_x509_crt_import(certificate, &data, GNUTLS_X509_FMT_PEM) >= 0;
  const std::time_t expiry = is_read ? gnutls_x509_crt_get_expiration_time(certificate) : -1;
  gnutls_x509_crt_deinit(certificate);
  return expiry;
}

}  // namespace

std::vector<std::string> tls_files() {
  return {"/etc/pki/CA/cacert.pem", "/etc/pki/libvirt/servercert.pem",
          "/etc/pki/libvirt/clientcert.pem", "/etc/pki/libvirt/private/clientkey.pem"};
}

bool uses_tls_files(const std::string& uri) {
  const std::string scheme = uri.substr(0, uri.find("://"));
  return (scheme == "qemu" || scheme == "xen" || scheme.ends_with("+tls")) &&
         uri.find(":///") == std::string::npos && uri.find("pkipath=") == std::string::npos;
}

std::string certificate_dates(const std::string& root) {
  std::string dates;
  for (const std::string& path : tls_files()) {
    if (!path.ends_with("cert.pem")) continue;
    const TextFile file = read_text_file(root + path);
    // Every node is asked for its files.
    if (!file.missing) dates += fmt::format("{} {} ", path, expiry_in(file.text));
  }
  return dates;
}

PrivateAttribute certificate_attribute() { return PrivateAttribute("ha-xvm-certificates"); }

}  // namespace xvm::agent
