#include "agent/hypervisor/migration_stream.hpp"

#include "agent/hypervisor/libvirt_conf.hpp"

#include <fmt/format.h>
#include <libvirt/virterror.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <utility>

namespace xvm::agent {
namespace {

// Before it, a connection that fails while others still connect can crash the source.
constexpr std::uint64_t qemu_with_safe_connections = 9'000'000;
// Before it, GnuTLS can crash QEMU when it renews the key of the main connection, which takes tens
// of gigabytes (QEMU issue 1937). With parallel connections that one carries little.
constexpr std::uint64_t qemu_with_safe_rekeying = 10'001'000;
constexpr std::uint64_t safe_without_rekeying_mib = 16'384;

std::uint32_t connections_for(const MigrationOrder& order, bool is_encrypted,
                              const StreamFacts& facts) {
  if (order.post_copy != PostCopy::no) return 0;
  std::uint32_t count = order.parallel;
  // In clear one connection has no known crash, so more are used only where they have none either.
  // They would also change the kind of compression.
  const bool may_add = is_encrypted || (facts.qemu_version >= qemu_with_safe_connections &&
                                        !order.compress && !order.migrate_uri.starts_with("rdma:"));
  // One core sends each. For a small guest, more handshakes gain nothing.
  if (may_add && count == 0 && facts.memory_mib >= 2'048) count = 8;
  if (is_encrypted) count = std::max(count, 2U);
  return facts.qemu_version < qemu_with_safe_connections ? std::min(count, 2U) : count;
}

}  // namespace

std::string migration_tls_directory(std::string_view qemu_conf) {
  std::string directory = setting_value(qemu_conf, "migrate_tls_x509_cert_dir");
  if (directory.empty()) directory = setting_value(qemu_conf, "default_tls_x509_cert_dir");
  return (directory.starts_with('/') ? directory : "/etc/pki/qemu") + "/";
}

std::string missing_migration_certificate(const std::function<bool(const std::string&)>& lacks) {
  std::ostringstream file;
  file << std::ifstream("/etc/libvirt/qemu.conf").rdbuf();
  const std::string directory = migration_tls_directory(file.str());
  std::string verifies = setting_value(file.str(), "migrate_tls_x509_verify");
  if (verifies.empty()) verifies = setting_value(file.str(), "default_tls_x509_verify");
  std::vector<std::string> names{"ca-cert.pem", "server-cert.pem"};
  if (verifies != "0") names.emplace_back("client-cert.pem");
  for (const std::string& name : names) {
    if (lacks(directory + name)) return directory + name;
  }
  return {};
}

std::string obstacle_to_tls(const MigrationOrder& order, const StreamFacts& facts) {
  if (order.migrate_uri.starts_with("rdma:")) return "QEMU cannot encrypt RDMA";
  const bool may_crash = order.post_copy != PostCopy::no &&
                         facts.memory_mib > safe_without_rekeying_mib &&
                         facts.qemu_version < qemu_with_safe_rekeying;
  return may_crash ? "an encrypted post-copy of more than 16 GiB can crash QEMU before 10.1" : "";
}

MigrationStream choose_stream(const MigrationOrder& order, const StreamFacts& facts) {
  MigrationStream stream{.is_encrypted = order.tls.is_used.value_or(true),
                         .is_compressed = order.compress};
  const std::string obstacle = obstacle_to_tls(order, facts);
  if (const std::string& why = obstacle.empty() ? facts.lack : obstacle;
      !order.tls.is_used.has_value() && !why.empty()) {
    stream.is_encrypted = false;
    stream.remarks.push_back("without encryption: " + why);
  }
  // A post-copy that has begun has the guest on both nodes.
  if (stream.is_encrypted && order.post_copy != PostCopy::resume) stream.refusal = obstacle;
  // The name of a migration network is seldom in the certificate.
  if (!order.migrate_uri.empty()) stream.certified_name = order.tls.target_name;
  stream.parallel = connections_for(order, stream.is_encrypted, facts);
  if (stream.parallel < order.parallel) {
    stream.remarks.push_back(fmt::format(
        "with {} connections: more can crash a guest that was started by QEMU before 9.0",
        stream.parallel));
  }
  return stream;
}

// QEMU's own words are never translated.
bool adapt_stream(MigrationStream& stream, const MigrationOrder& order, int libvirt_code,
                  const std::string& message) {
  const auto says = [&](const char* words) { return message.find(words) != std::string::npos; };
  if (stream.is_encrypted && says("does not match the hostname")) {
    stream.certified_name = stream.certified_name.empty() ? order.tls.target_name : "";
    return !std::exchange(stream.has_tried_both_names, true);
  }
  // One of the emulators cannot load its own files: they have expired, or are not readable.
  if (stream.is_encrypted && !order.tls.is_used.has_value() && says("'object-add'")) {
    stream.is_encrypted = false;
    stream.parallel = std::min(stream.parallel, order.parallel);
    stream.remarks.push_back("without encryption: " + message);
    return true;
  }
  // Either side does not know an option. What only makes a copy faster is left out then.
  if (libvirt_code != VIR_ERR_INVALID_ARG && libvirt_code != VIR_ERR_ARGUMENT_UNSUPPORTED &&
      libvirt_code != VIR_ERR_OPERATION_UNSUPPORTED) {
    return false;
  }
  if (std::exchange(stream.is_compressed, false)) {
    stream.remarks.push_back("without compression: " + message);
    return true;
  }
  if (stream.is_encrypted || std::exchange(stream.parallel, 0) == 0) return false;
  stream.remarks.push_back("without parallel connections: " + message);
  return true;
}

}  // namespace xvm::agent
