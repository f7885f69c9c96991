#include "agent/command/certificates/tls_examination.hpp"

#include "agent/command/certificates/admitted_clients.hpp"
#include "agent/command/certificates/pki_files.hpp"
#include "agent/hypervisor/libvirt_conf.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <stdexcept>

namespace xvm::agent::certificates {
namespace {

// Asking systemd takes several processes, which a node without TLS can spare.
bool may_serve_tls(const std::string& root) {
  const auto names_a_ca = [&](const char* daemon) {
    const std::string path = fmt::format("{}/etc/libvirt/{}.conf", root, daemon);
    return find_setting(read_pki_file(path), "ca_file").has_value();
  };
  return ::access(libvirt_layout(root).trusted.c_str(), F_OK) == 0 || names_a_ca("libvirtd") ||
         names_a_ca("virtproxyd");
}

void examine_libvirt(const std::string& root, const TlsSocket& socket, TlsFacts& facts) {
  if (!socket.is_open()) return;
  const std::string path = socket.configuration_path();
  const std::string configuration = read_pki_file(root + path);
  PkiLayout layout = libvirt_layout(root);
  if (const std::string other = setting_value(configuration, "ca_file"); !other.empty())
    layout.trusted = root + other;
  const AdmittedClients admitted = read_admitted(configuration);
  // With SASL, a certificate alone opens nothing.
  const bool needs_login = setting_value(configuration, "auth_tls") == "sasl";
  const bool is_shared = !needs_login && trusts_foreign_ca(find_authority(layout));
  if (!needs_login && setting_value(configuration, "tls_no_verify_certificate") == "1") {
    facts.exposures.push_back(fmt::format(
        "libvirt admits anybody with the rights of root: remove tls_no_verify_certificate from {}",
        path));
  }
  if (!admitted.patterns) {
    if (is_shared) {
      facts.faults.emplace_back(
          "libvirt admits every client certificate of its CA with the rights of root, not only "
          "those of the nodes");
    }
    return;
  }
  for (const std::string& pattern : *admitted.patterns) {
    if (!is_shared || pattern.find('*') == std::string::npos) continue;
    (pattern == "*" ? facts.exposures : facts.notes)
        .push_back(fmt::format("libvirt admits every certificate of its CA that matches {} with "
                               "the rights of root: see tls_allowed_dn_list in {}",
                               pattern, path));
  }
  for (const NodeSubject& one : admitted.nodes) facts.admitted_nodes.push_back(one.node);
  const auto own = read_certificates(read_pki_file(layout.pairs.back().certificate));
  if (!admitted.nodes.empty() && !own.empty() && !admitted.admits(own.front().libvirt_subject)) {
    facts.faults.push_back(fmt::format(
        "its client certificate has a subject that tls_allowed_dn_list lacks ({}), so the other "
        "nodes may refuse it",
        own.front().libvirt_subject));
  }
  if (::access((root + restart_marker).c_str(), F_OK) == 0) {
    facts.faults.push_back(fmt::format(
        "{} has not been restarted since tls_allowed_dn_list changed", socket.daemon()));
  }
}

std::string fault_of_pair(const KeyPairFiles& pair, const PkiLayout& layout, std::time_t now) {
  const std::string text = read_pki_file(pair.certificate);
  // A certificate that is missing can be seen from any node.
  if (text.empty()) return {};
  const std::vector<Certificate> found = read_certificates(text);
  if (found.empty()) return pair.certificate + " is damaged";
  if (now < found.front().valid_from || now > found.front().valid_until)
    return pair.certificate + " has expired, or is not valid yet";
  if (!is_issued_by(found.front(), read_pki_file(layout.trusted)))
    return fmt::format("{} is not signed by {}", pair.certificate, layout.trusted);
  struct stat key {};
  if (::stat(pair.key.c_str(), &key) != 0) return pair.key + " is missing";
  if (layout.key_owner && key.st_uid != *layout.key_owner && (key.st_mode & 0044U) == 0)
    return "QEMU cannot read " + pair.key;
  return {};
}

void examine_qemu(const PkiLayout& layout, std::time_t now, TlsFacts& facts) {
  const FoundAuthority found = find_authority(layout);
  if (found.trusted.empty()) return;
  for (const KeyPairFiles& pair : layout.pairs) {
    if (facts.migration_fault.empty()) facts.migration_fault = fault_of_pair(pair, layout, now);
  }
  // libvirt gives QEMU no list of subjects.
  if (!trusts_foreign_ca(found)) return;
  facts.notes.push_back(fmt::format(
      "while a guest arrives, its QEMU accepts any certificate of the CA in {}: open TCP ports "
      "49152 to 49215 to the nodes only",
      layout.trusted));
}

}  // namespace

TlsFacts examine_tls(const std::string& root, const DaemonAccess& daemons, std::time_t now) {
  TlsFacts facts;
  try {
    if (may_serve_tls(root)) examine_libvirt(root, TlsSocket(daemons), facts);
    if (const auto qemu = qemu_layout(root)) examine_qemu(*qemu, now, facts);
  } catch (const std::runtime_error& fault) {
    // Other users cannot read these files, and a host without systemd has no such socket.
    if (::geteuid() == 0 && ::access(libvirt_layout(root).trusted.c_str(), F_OK) == 0)
      facts.notes.push_back(fmt::format("its certificates were not checked: {}", fault.what()));
  }
  return facts;
}

}  // namespace xvm::agent::certificates
