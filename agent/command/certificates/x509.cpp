#include "agent/command/certificates/x509.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <gnutls/crypto.h>
#include <gnutls/x509.h>

#include <array>
#include <memory>
#include <stdexcept>
#include <string_view>

namespace xvm::agent::certificates {
namespace {

using CertificateHandle = std::unique_ptr<gnutls_x509_crt_int, decltype(&gnutls_x509_crt_deinit)>;
using KeyHandle = std::unique_ptr<gnutls_x509_privkey_int, decltype(&gnutls_x509_privkey_deinit)>;

constexpr std::time_t ca_lifetime_s = day_s * 365 * 30;

void require_gnutls(int result) {
  if (result < 0) {
    throw std::runtime_error(fmt::format("cannot create certificate: {}", gnutls_strerror(result)));
  }
}

gnutls_datum_t datum_of(std::string_view text) {
  return {reinterpret_cast<unsigned char*>(const_cast<char*>(text.data())),
          static_cast<unsigned>(text.size())};
}

std::string take_datum(const gnutls_datum_t& datum) {
  std::string text(reinterpret_cast<const char*>(datum.data), datum.size);
  gnutls_free(datum.data);
  return text;
}

CertificateHandle empty_certificate() {
  gnutls_x509_crt_t raw = nullptr;
  require_gnutls(gnutls_x509_crt_init(&raw));
  return {raw, gnutls_x509_crt_deinit};
}

KeyHandle empty_key() {
  gnutls_x509_privkey_t raw = nullptr;
  require_gnutls(gnutls_x509_privkey_init(&raw));
  return {raw, gnutls_x509_privkey_deinit};
}

std::vector<CertificateHandle> import_certificates(const std::string& pem) {
  const gnutls_datum_t data = datum_of(pem);
  gnutls_x509_crt_t* list = nullptr;
  unsigned count = 0;
  std::vector<CertificateHandle> all;
  if (gnutls_x509_crt_list_import2(&list, &count, &data, GNUTLS_X509_FMT_PEM, 0) < 0) return all;
  for (unsigned i = 0; i < count; ++i) all.emplace_back(list[i], gnutls_x509_crt_deinit);
  gnutls_free(static_cast<void*>(list));
  return all;
}

CertificateHandle import_certificate(const std::string& pem) {
  std::vector<CertificateHandle> all = import_certificates(pem);
  if (all.empty()) throw std::runtime_error("invalid certificate");
  return std::move(all.front());
}

int import_key_into(const KeyHandle& key, const std::string& pem) {
  const gnutls_datum_t data = datum_of(pem);
  return gnutls_x509_privkey_import2(key.get(), &data, GNUTLS_X509_FMT_PEM, nullptr,
                                     GNUTLS_PKCS_PLAIN);
}

KeyHandle import_key(const std::string& pem) {
  KeyHandle key = empty_key();
  require_gnutls(import_key_into(key, pem));
  return key;
}

std::string export_certificate(const CertificateHandle& certificate) {
  gnutls_datum_t out{};
  require_gnutls(gnutls_x509_crt_export2(certificate.get(), GNUTLS_X509_FMT_PEM, &out));
  return take_datum(out);
}

std::string export_key(const KeyHandle& key) {
  gnutls_datum_t out{};
  require_gnutls(gnutls_x509_privkey_export2_pkcs8(key.get(), GNUTLS_X509_FMT_PEM, nullptr,
                                                   GNUTLS_PKCS_PLAIN, &out));
  return take_datum(out);
}

// `get` fills a buffer and sets its size; empty if it fails.
template <class Get>
std::string bytes_from(const Get& get) {
  std::array<unsigned char, 2048> buffer{};
  std::size_t size = buffer.size();
  if (get(buffer.data(), &size) < 0) return {};
  return {reinterpret_cast<const char*>(buffer.data()), size};
}

std::string key_id_in(const CertificateHandle& certificate) {
  return bytes_from([&](unsigned char* into, std::size_t* size) {
    return gnutls_x509_crt_get_key_id(certificate.get(), 0, into, size);
  });
}

// libvirt uses this older function of GnuTLS.
std::string libvirt_subject_in(const CertificateHandle& certificate) {
  return bytes_from([&](unsigned char* into, std::size_t* size) {
    return gnutls_x509_crt_get_dn(certificate.get(), reinterpret_cast<char*>(into), size);
  });
}

std::vector<std::string> host_names_in(const CertificateHandle& certificate) {
  std::vector<std::string> names;
  for (unsigned i = 0;; ++i) {
    int kind = 0;
    std::string name = bytes_from([&](unsigned char* into, std::size_t* size) {
      return kind = gnutls_x509_crt_get_subject_alt_name(certificate.get(), i, into, size, nullptr);
    });
    if (kind < 0) return names;
    if (kind == GNUTLS_SAN_DNSNAME) names.push_back(std::move(name));
  }
}

void set_serial_and_dates(const CertificateHandle& certificate, std::time_t now,
                          std::time_t valid_until) {
  std::array<unsigned char, 16> serial{};
  require_gnutls(gnutls_rnd(GNUTLS_RND_NONCE, serial.data(), serial.size()));
  serial[0] = static_cast<unsigned char>((serial[0] & 0x3FU) | 0x40U);  // positive, full length
  require_gnutls(gnutls_x509_crt_set_serial(certificate.get(), serial.data(), serial.size()));
  // A node whose clock is behind must accept it at once.
  require_gnutls(gnutls_x509_crt_set_activation_time(certificate.get(), now - day_s));
  require_gnutls(gnutls_x509_crt_set_expiration_time(certificate.get(), valid_until));
}

CertificateHandle certificate_for(const KeyHandle& key, const std::string& subject, bool is_ca) {
  CertificateHandle made = empty_certificate();
  require_gnutls(gnutls_x509_crt_set_version(made.get(), 3));
  require_gnutls(gnutls_x509_crt_set_key(made.get(), key.get()));
  require_gnutls(gnutls_x509_crt_set_dn(made.get(), subject.c_str(), nullptr));
  require_gnutls(gnutls_x509_crt_set_basic_constraints(made.get(), is_ca ? 1 : 0, -1));
  // libvirt 9 and QEMU 7 insist on key encipherment, whatever the type of the key.
  const unsigned usage = is_ca ? GNUTLS_KEY_KEY_CERT_SIGN | GNUTLS_KEY_CRL_SIGN
                               : GNUTLS_KEY_DIGITAL_SIGNATURE | GNUTLS_KEY_KEY_ENCIPHERMENT;
  require_gnutls(gnutls_x509_crt_set_key_usage(made.get(), usage));
  const std::string id = key_id_in(made);
  require_gnutls(gnutls_x509_crt_set_subject_key_id(made.get(), id.data(), id.size()));
  return made;
}

void add_alternative_name(const CertificateHandle& certificate, const std::string& host) {
  const auto add = [&](gnutls_x509_subject_alt_name_t kind, const void* data, std::size_t size) {
    require_gnutls(gnutls_x509_crt_set_subject_alt_name(
        certificate.get(), kind, data, static_cast<unsigned>(size), GNUTLS_FSAN_APPEND));
  };
  std::array<unsigned char, 16> address{};
  if (::inet_pton(AF_INET, host.c_str(), address.data()) == 1) {
    add(GNUTLS_SAN_IPADDRESS, address.data(), 4);
  } else if (::inet_pton(AF_INET6, host.c_str(), address.data()) == 1) {
    add(GNUTLS_SAN_IPADDRESS, address.data(), address.size());
  } else {
    add(GNUTLS_SAN_DNSNAME, host.data(), host.size());
  }
}

std::string signed_by(const CertificateHandle& certificate, const CertificateHandle& ca,
                      const KeyHandle& key) {
  require_gnutls(
      gnutls_x509_crt_sign2(certificate.get(), ca.get(), key.get(), GNUTLS_DIG_SHA256, 0));
  return export_certificate(certificate);
}

std::string self_signed_ca(const KeyHandle& key, const std::string& subject, std::time_t now) {
  const CertificateHandle ca = certificate_for(key, subject, true);
  set_serial_and_dates(ca, now, now + ca_lifetime_s);
  return signed_by(ca, ca, key) + export_key(key);
}

}  // namespace

std::vector<Certificate> read_certificates(const std::string& pem) {
  std::vector<Certificate> all;
  for (const CertificateHandle& one : import_certificates(pem)) {
    gnutls_datum_t subject{};
    const bool has_subject = gnutls_x509_crt_get_dn3(one.get(), &subject, 0) >= 0;
    all.push_back({.pem = export_certificate(one),
                   .subject = has_subject ? take_datum(subject) : std::string(),
                   .key_id = key_id_in(one),
                   .valid_from = gnutls_x509_crt_get_activation_time(one.get()),
                   .valid_until = gnutls_x509_crt_get_expiration_time(one.get()),
                   .is_ca = gnutls_x509_crt_get_ca_status(one.get(), nullptr) > 0,
                   .host_names = host_names_in(one),
                   .libvirt_subject = libvirt_subject_in(one)});
  }
  return all;
}

std::string in_order_of_libvirt(const std::string& subject) {
  const CertificateHandle certificate = empty_certificate();
  require_gnutls(gnutls_x509_crt_set_dn(certificate.get(), subject.c_str(), nullptr));
  return libvirt_subject_in(certificate);
}

std::string id_of_key(const std::string& pem) {
  const KeyHandle key = empty_key();
  if (pem.empty() || import_key_into(key, pem) < 0) return {};
  return bytes_from([&](unsigned char* into, std::size_t* size) {
    return gnutls_x509_privkey_get_key_id(key.get(), 0, into, size);
  });
}

bool is_valid_for(const Certificate& certificate, const std::string& host) {
  const CertificateHandle imported = import_certificate(certificate.pem);
  return gnutls_x509_crt_check_hostname(imported.get(), host.c_str()) != 0;
}

bool is_issued_by(const Certificate& certificate, const std::string& ca_pem) {
  const std::vector<CertificateHandle> cas = import_certificates(ca_pem);
  std::vector<gnutls_x509_crt_t> raw;
  for (const CertificateHandle& ca : cas) raw.push_back(ca.get());
  constexpr unsigned any_date =
      GNUTLS_VERIFY_DISABLE_TIME_CHECKS | GNUTLS_VERIFY_DISABLE_TRUSTED_TIME_CHECKS;
  unsigned faults = 0;
  return !raw.empty() &&
         gnutls_x509_crt_verify(import_certificate(certificate.pem).get(), raw.data(),
                                static_cast<unsigned>(raw.size()), any_date, &faults) >= 0 &&
         faults == 0;
}

std::string create_key() {
  const KeyHandle key = empty_key();
  const unsigned bits = gnutls_sec_param_to_pk_bits(GNUTLS_PK_ECDSA, GNUTLS_SEC_PARAM_HIGH);
  require_gnutls(gnutls_x509_privkey_generate(key.get(), GNUTLS_PK_ECDSA, bits, 0));
  return export_key(key);
}

std::string create_ca(const std::string& name, std::time_t now) {
  // Two CAs in one file need different subjects. virt-pki-validate wants the CN to be the O of
  // the nodes' certificates.
  unsigned tag = 0;
  require_gnutls(gnutls_rnd(GNUTLS_RND_NONCE, &tag, sizeof tag));
  return self_signed_ca(import_key(create_key()), fmt::format("CN=ha-xvm,OU={} {:08x}", name, tag),
                        now);
}

std::string extend_ca(const std::string& ca_and_key, std::time_t now) {
  return self_signed_ca(import_key(ca_and_key), read_certificates(ca_and_key).at(0).subject, now);
}

std::string issue(const SigningRequest& request, const Certificate& ca, const std::string& ca_key) {
  const CertificateHandle issuer = import_certificate(ca.pem);
  const CertificateHandle made = certificate_for(import_key(request.key), request.subject, false);
  set_serial_and_dates(made, request.now, request.valid_until);
  for (const std::string& host : request.hosts) add_alternative_name(made, host);
  const char* purpose = request.is_server ? GNUTLS_KP_TLS_WWW_SERVER : GNUTLS_KP_TLS_WWW_CLIENT;
  require_gnutls(gnutls_x509_crt_set_key_purpose_oid(made.get(), purpose, 0));
  const std::string issuer_id = bytes_from([&](unsigned char* into, std::size_t* size) {
    return gnutls_x509_crt_get_subject_key_id(issuer.get(), into, size, nullptr);
  });
  if (!issuer_id.empty()) {
    require_gnutls(
        gnutls_x509_crt_set_authority_key_id(made.get(), issuer_id.data(), issuer_id.size()));
  }
  return signed_by(made, issuer, import_key(ca_key));
}

std::string date_text(std::time_t time) {
  std::tm parts{};
  ::gmtime_r(&time, &parts);
  return fmt::format("{}-{:02}-{:02}", parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday);
}

}  // namespace xvm::agent::certificates
