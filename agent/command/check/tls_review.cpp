#include "agent/command/check/tls_review.hpp"

#include "agent/guest/definitions/firmware_file.hpp"
#include "agent/guest/driver/migration_order.hpp"
#include "agent/hypervisor/migration_stream.hpp"
#include "agent/system/config/node_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

constexpr const char* certificates_cure = "xvm certificates";

bool has_node(const std::vector<std::string>& nodes, const std::string& node) {
  return std::ranges::any_of(nodes, [&](const std::string& one) { return same_node(one, node); });
}

}  // namespace

std::vector<CheckFinding> review_admission(const std::string& node, const TlsFacts& facts,
                                           const std::vector<std::string>& peers,
                                           const std::vector<std::string>& members) {
  std::vector<std::string> faults = facts.faults;
  for (const std::string& peer : peers) {
    if (facts.admitted_nodes.empty() || has_node(facts.admitted_nodes, peer)) continue;
    faults.push_back(fmt::format("libvirt does not admit the certificate of {}", peer));
  }
  for (const std::string& admitted : facts.admitted_nodes) {
    if (members.empty() || has_node(members, admitted)) continue;
    faults.push_back(fmt::format(
        "libvirt admits the certificate of {}, which is not a node of the cluster", admitted));
  }
  std::vector<CheckFinding> findings;
  for (const std::string& text : faults)
    findings.push_back({Severity::warning, "", node, text, certificates_cure});
  for (const std::string& text : facts.exposures)
    findings.push_back({Severity::warning, "", node, text});
  for (const std::string& text : facts.notes) findings.push_back({Severity::note, "", node, text});
  return findings;
}

std::vector<CheckFinding> review_encryption(const InquiredGuest& guest, const NodeAccess& node,
                                            const std::string& lack, std::uint64_t qemu_version) {
  const Config& config = guest.config;
  if (config.failover == FailoverType::normal || config.peer_uri == no_peer_uri ||
      guest.nodes.size() < 2)
    return {};
  const std::string& resource = guest.guest.resource;
  const bool is_home = node.name == guest.guest.home;
  const std::optional<bool>& tls = config.migration.tls;
  MigrationOrder order = migration_order(config, node.name, true);
  const std::string obstacle = obstacle_to_tls(order, {});
  if (tls == true && is_qemu(node.uri) && !(lack.empty() && obstacle.empty())) {
    // From its home, whatever the target.
    return {{Severity::warning, resource, is_home ? "" : node.name,
             fmt::format("no live migration: {}, but migrate_tls is true",
                         lack.empty() ? obstacle : lack),
             lack.empty() ? "" : certificates_cure, true}};
  }
  const bool has_tpm = config.copy_firmware == CopyFirmware::encrypted &&
                       std::ranges::any_of(firmware_files(guest.definition), &FirmwareFile::is_tpm);
  const auto in_clear = [&](const std::string& why, const char* cure = "") {
    return std::vector<CheckFinding>{{has_tpm ? Severity::warning : Severity::note, resource, "",
                                      fmt::format("a live migration sends its {} unencrypted: {}",
                                                  has_tpm ? "memory and TPM state" : "memory", why),
                                      cure}};
  };
  if (tls != false && is_qemu(node.uri) && !lack.empty()) return in_clear(lack, certificates_cure);
  // The rest is the same on every node.
  if (node.name != (guest.guest.home.empty() ? guest.nodes.front().name : guest.guest.home))
    return {};
  if (is_xen(node.uri)) return in_clear("libvirt cannot encrypt it for Xen");
  if (!is_qemu(node.uri)) return {};
  if (tls == false) return in_clear("migrate_tls is false");
  if (!obstacle.empty()) return in_clear(obstacle);
  if (config.migration.post_copy) order.post_copy = PostCopy::begin;
  const std::string risk = obstacle_to_tls(order, {qemu_version, guest.guest.memory_kib / 1024});
  if (risk.empty()) return {};
  if (!tls) return in_clear(risk);
  return {{Severity::note, resource, "", "no post-copy: " + risk}};
}

}  // namespace xvm::agent
