// Keys and certificates as PEM text, made and read by GnuTLS. A text may hold several certificates
// and a key. What creates something throws std::runtime_error when it cannot.
#pragma once

#include <ctime>
#include <string>
#include <vector>

namespace xvm::agent::certificates {

inline constexpr std::time_t day_s = std::time_t{24} * 60 * 60;

struct Certificate {
  std::string pem{};
  std::string subject{};
  std::string key_id{};
  std::time_t valid_from = 0;
  std::time_t valid_until = 0;
  bool is_ca = false;
  std::vector<std::string> host_names{};  // the alternative names that are not addresses
  std::string libvirt_subject{};          // as libvirt spells it, in the other order
};

// Empty if the text has none, or a damaged one.
std::vector<Certificate> read_certificates(const std::string& pem);

// Certificate::libvirt_subject of a certificate that is still to be issued.
std::string in_order_of_libvirt(const std::string& subject);

// Empty if the text has no private key, or an encrypted one.
std::string id_of_key(const std::string& pem);

// Whether a TLS client accepts it for this host name or address.
bool is_valid_for(const Certificate& certificate, const std::string& host);

// Checks the signatures only, not the dates.
bool is_issued_by(const Certificate& certificate, const std::string& ca_pem);

std::string create_key();

// The certificate of a new CA, followed by its key.
std::string create_ca(const std::string& name, std::time_t now);

// The same CA with new dates: what it has signed stays valid.
std::string extend_ca(const std::string& ca_and_key, std::time_t now);

struct SigningRequest {
  std::string key{};
  std::string subject{};
  std::vector<std::string> hosts{};  // names and addresses
  bool is_server = false;
  std::time_t now = 0;
  std::time_t valid_until = 0;
};

std::string issue(const SigningRequest& request, const Certificate& ca, const std::string& ca_key);

std::string date_text(std::time_t time);  // 2036-12-23

}  // namespace xvm::agent::certificates
