// How QEMU sends a guest's memory: encrypted or not, and over how many connections. Chosen for each
// migration, from what its two nodes can do at that moment.
//
//   MigrationStream stream = choose_stream(order, facts);
//   while (!migrate(stream)) if (!adapt_stream(stream, order, error)) return failure;
#pragma once

#include "agent/hypervisor/hypervisor.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace xvm::agent {

// With a slash at its end. `qemu_conf` is the text of that file.
std::string migration_tls_directory(std::string_view qemu_conf);

// The first file that a node lacks for an encrypted migration; empty: none. The paths are those of
// this node's qemu.conf.
std::string missing_migration_certificate(const std::function<bool(const std::string&)>& lacks);

struct StreamFacts {
  std::uint64_t qemu_version = 0;  // of the source: major * 1'000'000 + minor * 1'000; 0: unknown
  std::uint64_t memory_mib = 0;
  std::string lack{};  // why one of the nodes cannot encrypt; empty: both seem to
};

// Why the connection that this order needs cannot be encrypted, whatever the certificates.
std::string obstacle_to_tls(const MigrationOrder& order, const StreamFacts& facts);

struct MigrationStream {
  bool is_encrypted = false;
  std::string certified_name{};  // empty: the host that QEMU connects to
  std::uint32_t parallel = 0;    // 0: a single connection
  bool is_compressed = false;
  bool has_tried_both_names = false;
  std::string refusal{};               // the migration must not begin
  std::vector<std::string> remarks{};  // what differs from the order, and why
};

MigrationStream choose_stream(const MigrationOrder& order, const StreamFacts& facts);

// After a failure: whether another attempt, with the changed `stream`, can succeed. Nothing that
// happens on the network turns the encryption off, or whoever can disturb it could read the memory.
bool adapt_stream(MigrationStream& stream, const MigrationOrder& order, int libvirt_code,
                  const std::string& message);

}  // namespace xvm::agent
