// This node on the network: its names and addresses, and whether it reaches its peers.
// Every call is bounded.
#pragma once

#include "agent/command/certificates/node_protocol.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent::certificates {

inline constexpr std::uint16_t libvirt_tls_port = 16514;

// A host name or an address: safe as an argument of ssh, in a URI and as a file name.
bool is_host_word(const std::string& word);

// Host name, FQDN, the addresses that peers can use, and their names.
std::vector<std::string> own_names_and_addresses();

// By its host name, its name in Pacemaker, or an address.
bool is_this_host(const std::string& node);

struct PortTest {
  enum class End : std::uint8_t { connected, unresolved, refused, unreachable };
  End end = End::unresolved;
  std::string address{};
  std::string reason{};
  bool is_local = false;  // the address is one of this node's
};

PortTest test_port(const std::string& host, std::uint16_t port);

// The likely cause of a failed connection to libvirt, and what to do about it.
std::string explain_connection(const std::string& from, const Peer& to, const PortTest& port,
                               const std::string& libvirt_error);

// Connects to each peer's libvirt as the agent does. Sets `failures` and `warnings`.
Reply test_peers(const std::string& self, const std::vector<Peer>& peers);

// Listens on a free port of QEMU's migration range, so that peers can test the firewall.
// Returns the port, or 0.
std::uint16_t listen_on_migration_port(Descriptor& listener);

}  // namespace xvm::agent::certificates
