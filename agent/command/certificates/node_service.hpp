// The part of `xvm certificates` that runs on each node. A node creates its own keys and signs its
// own certificates, so its keys never leave it.
#pragma once

#include "agent/command/certificates/node_protocol.hpp"
#include "agent/command/certificates/tls_socket.hpp"

#include <ctime>
#include <functional>
#include <string>
#include <vector>

namespace xvm::agent::certificates {

struct NodeSystem {
  std::string root;  // of the file system; empty except in tests
  DaemonAccess daemons;
  std::function<std::time_t()> clock;
  std::function<std::vector<std::string>()> names_and_addresses;
  std::function<Reply(const std::string& self, const std::vector<Peer>&)> test_peers;
  std::function<std::uint16_t()> listen_on_migration_port;
};

Reply answer_request(const NodeSystem& system, const Request& request);

// Answers the requests on standard input until it ends. Only one process on a node does so.
int serve_requests();

}  // namespace xvm::agent::certificates
